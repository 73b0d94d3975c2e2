import { describe, expect, it } from 'vitest';
import { judge } from '../../../tools/judge/judge.ts';
import { keyValueStore } from '../../../tools/judge/models/key-value-store.ts';
import { UNKNOWN } from '../../../tools/judge/operation.ts';
import { chance, type KeyValueOperation, linearizableHistory } from './generated-history.ts';

const options = { operations: 2000, keys: 4, clients: 8, unknown: 0.02 };
const seeds = [1, 2, 3, 4, 5];

const verdictOf = (history: readonly KeyValueOperation[]) => judge(history, keyValueStore).verdict;
const endOf = ({ return: end }: KeyValueOperation) => end ?? Number.POSITIVE_INFINITY;

/** Replaces the response of the first get for which `change` returns a value. */
function withRead(
  history: readonly KeyValueOperation[],
  change: (read: KeyValueOperation, earlier: readonly KeyValueOperation[]) => string | null | undefined,
): readonly KeyValueOperation[] {
  const byCall = [...history].sort((one, other) => one.call - other.call);
  for (const read of byCall.slice(byCall.length >> 1)) {
    if (read.input.op !== 'get' || read.output === UNKNOWN) continue;
    const earlier = byCall.filter((other) => other.input.key === read.input.key && endOf(other) < read.call);
    const value = change(read, earlier);
    if (value !== undefined)
      return history.map((operation) =>
        operation === read ? { ...operation, output: { value } } : operation,
      );
  }
  throw new RangeError('Cannot change an answer: the history has no suitable get.');
}

/** A value that another put had certainly replaced before the read began. */
function staleValue(earlier: readonly KeyValueOperation[]): string | undefined {
  const puts = earlier.filter(({ input, output }) => input.op === 'put' && output !== UNKNOWN);
  const old = puts.find((put) => puts.some((later) => later.call > endOf(put)));
  return old?.input.op === 'put' ? old.input.value : undefined;
}

describe.each(seeds)('a generated history (seed %i)', (seed) => {
  const history = linearizableHistory({ ...options, seed });

  it('is linearizable', () => {
    expect(verdictOf(history)).toBe('ok');
  });

  it('is illegal with a stale read, and shrinks to at most four operations', () => {
    const verdict = judge(
      withRead(history, (_, earlier) => staleValue(earlier)),
      keyValueStore,
    );

    if (verdict.verdict !== 'illegal') throw new Error(`The verdict is ${verdict.verdict}.`);
    expect(verdict.shrunk.length).toBeLessThanOrEqual(4);
    expect(verdictOf(verdict.shrunk)).toBe('illegal');
    expect(verdict.shrunk.some(({ input }) => input.op === 'get')).toBe(true);
  });

  it('is illegal if a get does not find a key that was put', () => {
    const puts = history.filter(({ input }) => input.op !== 'delete' && input.key === 'k0');
    const seen = puts.filter(
      ({ input, output }) => input.op === 'put' || (output !== UNKNOWN && output.value),
    );
    const isPut = ({ input, output }: KeyValueOperation) => input.op === 'put' && output !== UNKNOWN;
    const lost = withRead(seen, (_, earlier) => (earlier.some(isPut) ? null : undefined));

    expect(verdictOf(seen)).toBe('ok');
    expect(verdictOf(lost)).toBe('illegal');
  });

  it('is illegal if a get returns a value that was never put', () => {
    const verdict = judge(
      withRead(history, () => 'never written'),
      keyValueStore,
    );

    expect(verdict).toMatchObject({
      verdict: 'illegal',
      unplaceable: { output: { value: 'never written' } },
    });
    expect(verdict).toMatchObject({ shrunk: [{ output: { value: 'never written' } }] });
  });

  it('is illegal if a get returns the value of another key', () => {
    const random = chance(seed);
    const other = history.find(({ input }) => input.op === 'put' && random() < 0.2);
    const value = other?.input.op === 'put' ? other.input.value : '';

    expect(
      verdictOf(withRead(history, ({ input }) => (input.key === other?.input.key ? undefined : value))),
    ).toBe('illegal');
  });
});

describe('a short history', () => {
  const put = (value: string, call: number, end: number | null): KeyValueOperation => ({
    client: 1,
    input: { op: 'put', key: 'x', value },
    output: end === null ? UNKNOWN : {},
    call,
    return: end,
  });
  const remove = (call: number, end: number): KeyValueOperation => ({
    client: 1,
    input: { op: 'delete', key: 'x' },
    output: {},
    call,
    return: end,
  });
  const get = (value: string | null, call: number, end: number): KeyValueOperation => ({
    client: 2,
    input: { op: 'get', key: 'x' },
    output: { value },
    call,
    return: end,
  });

  const legal: readonly (readonly [string, readonly KeyValueOperation[]])[] = [
    ['no operations', []],
    ['an unknown write that takes effect late', [put('a', 0, null), get(null, 1, 2), get('a', 50, 51)]],
    ['an unknown write that takes no effect', [put('a', 0, null), get(null, 1, 2), get(null, 50, 51)]],
    ['a read that begins exactly when the write ends', [put('a', 0, 5), get(null, 5, 6)]],
    ['a write and two reads at the same moment', [put('a', 5, 5), get(null, 5, 5), get('a', 5, 5)]],
  ];

  it.each(legal)('with %s is linearizable', (_, history) => {
    expect(verdictOf(history)).toBe('ok');
  });

  const illegal: readonly (readonly [string, readonly KeyValueOperation[]])[] = [
    ['a stale read', [put('a', 0, 1), put('b', 2, 3), get('a', 4, 5)]],
    ['a lost write', [put('a', 0, 1), get(null, 2, 3)]],
    [
      'a value that returns after its deletion',
      [put('a', 0, 1), remove(2, 3), get(null, 4, 5), get('a', 6, 7)],
    ],
    [
      'an unknown write that takes effect twice',
      [put('a', 0, null), get('a', 1, 2), remove(3, 4), get('a', 5, 6)],
    ],
    ['an unknown write whose value is read before its call', [get('a', 0, 1), put('a', 2, null)]],
    [
      'a read of the old value after a read of the new one',
      [put('a', 0, 9), get('a', 1, 2), get(null, 3, 4)],
    ],
  ];

  it.each(illegal)('with %s is illegal', (_, history) => {
    expect(verdictOf(history)).toBe('illegal');
  });

  it('with impossible times is refused', () => {
    expect(() => verdictOf([put('a', 3, 2)])).toThrow('use one clock for both');
    expect(() => verdictOf([{ ...put('a', 3, null), output: {} }])).toThrow('say when it returned');
  });
});
