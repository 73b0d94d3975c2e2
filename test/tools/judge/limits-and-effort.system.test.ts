import { describe, expect, it } from 'vitest';
import { judge } from '../../../tools/judge/judge.ts';
import { keyValueStore } from '../../../tools/judge/models/key-value-store.ts';
import type { Progress } from '../../../tools/judge/verdict.ts';
import { linearizableHistory } from './generated-history.ts';

const large = linearizableHistory({ operations: 10_000, keys: 1, clients: 10, seed: 1, unknown: 0.02 });

/** Limits only the steps, because their number does not depend on the machine and its load. */
const onlySteps = (steps: number) => ({ steps, milliseconds: Number.POSITIVE_INFINITY });

describe('a judge that reaches a limit', () => {
  it.each([
    ['steps', { steps: 100 }],
    ['time', { milliseconds: 0 }],
    ['memory', { bytes: 20_000 }],
  ])('is undecided, and names the limit: %s', (limit, limits) => {
    expect(judge(large, keyValueStore, limits)).toMatchObject({
      verdict: 'undecided',
      limit,
      undecidedKeys: ['k0'],
    });
  });

  it('still finds an illegal key with few operations', () => {
    const input = { op: 'get', key: 'other' } as const;
    const wrongRead = { client: 1, input, output: { value: 'x' }, call: 0, return: 1 };

    expect(judge([...large, wrongRead], keyValueStore, { steps: 100 })).toMatchObject({
      verdict: 'illegal',
      key: 'other',
    });
  });
});

describe('the judge', () => {
  it('needs at most ten steps per operation for ten thousand operations on one key', () => {
    expect(judge(large, keyValueStore, onlySteps(100_000)).verdict).toBe('ok');
  });

  it('judges a hundred thousand operations on a hundred keys, and reports its progress', () => {
    const history = linearizableHistory({
      operations: 100_000,
      keys: 100,
      clients: 20,
      seed: 2,
      unknown: 0.01,
    });
    const reported: Progress[] = [];
    const verdict = judge(history, keyValueStore, {
      ...onlySteps(120_000),
      progress: (progress) => reported.push(progress),
    });

    expect(verdict).toMatchObject({ verdict: 'ok', operations: 100_000, keys: 100 });
    expect(reported.at(-1)).toMatchObject({ keysDone: 100, keys: 100 });
  });
});
