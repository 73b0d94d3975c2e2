/** Leases in the state machine. `swarm/` compares random requests with a model. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { SlicedWork } from '../../../runtime/raft/state-machine.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import { cutAt, wholeOf, writeAll } from '../contracts/snapshot-pieces.ts';
import {
  answerTo,
  ask,
  compact,
  del,
  grant,
  key,
  keysOf,
  leaseOf,
  put,
  range,
  revoke,
  txn,
} from './kv-driver.ts';

const everything = range('\0', { rangeEnd: key('\0') });
const takeToken = { kind: 'takeExpiryToken' } as const;
const allLeases = { kind: 'leases', from: key('') } as const;

function restoredFrom(machine: KeyValueMachine): KeyValueMachine {
  const restored = new KeyValueMachine();
  writeAll(restored.restore(), [wholeOf(machine.snapshot())]);
  return restored;
}

describe('a lease', () => {
  let machine: KeyValueMachine;
  beforeEach(() => {
    machine = new KeyValueMachine();
    ask(machine, grant(7n, 60));
    ask(machine, put('a', '1', { lease: 7n }));
    ask(machine, put('c', '2', { lease: 7n }));
    ask(machine, put('b', '3'));
  });

  it('has its keys in order, and keys show their lease', () => {
    expect(ask(machine, leaseOf(7n))).toEqual({
      kind: 'lease',
      revision: 4,
      ttl: 60,
      keys: ['a', 'c'],
      next: '',
    });
    expect(ask(machine, range('a'))).toMatchObject({ kvs: [{ lease: 7 }] });
  });

  it('deletes its keys at one revision when it is revoked', () => {
    expect(ask(machine, revoke(7n))).toEqual({ kind: 'done', revision: 5 });

    expect(keysOf(machine, everything)).toEqual(['b']);
    expect(ask(machine, leaseOf(7n))).toMatchObject({ ttl: 0, keys: [] });
    expect(ask(machine, revoke(7n))).toBe('leaseNotFound');
    expect(ask(machine, range('a', { revision: 4 }))).toMatchObject({ kvs: [{ lease: 7 }] });
  });

  it('without keys is revoked without a new revision', () => {
    ask(machine, grant(8n));

    expect(ask(machine, revoke(8n))).toEqual({ kind: 'done', revision: 4 });
  });

  it.each([
    ['overwritten without a lease', put('a', '1')],
    ['overwritten with another lease', put('a', '1', { lease: 8n })],
    ['deleted', del('a')],
  ])('does not delete a key that was %s', (_, request) => {
    ask(machine, grant(8n));
    ask(machine, request);
    if (request.kind === 'deleteRange') ask(machine, put('a', 'new'));

    ask(machine, revoke(7n));

    expect(keysOf(machine, everything)).toEqual(['a', 'b']);
  });

  it('keeps a key that is overwritten with ignoreLease', () => {
    ask(machine, put('a', 'new', { ignoreLease: true }));

    expect(ask(machine, leaseOf(7n))).toMatchObject({ keys: ['a', 'c'] });
  });

  it('can be compared in a transaction', () => {
    const isLeased = {
      key: key('a'),
      rangeEnd: key(''),
      result: 'equal',
      target: 'lease',
      value: 7n,
    } as const;

    expect(ask(machine, txn([isLeased], [put('d', '', { lease: 7n })]))).toMatchObject({ succeeded: true });
    expect(ask(machine, txn([isLeased], [put('e', '', { lease: 9n })]))).toBe('leaseNotFound');
  });

  it('is rejected if its id exists, or if the store has no space', () => {
    expect(ask(machine, grant(7n))).toBe('leaseExists');
    ask(machine, { kind: 'alarm', action: 'activate', member: 1n });
    expect(ask(machine, grant(8n))).toBe('noSpace');
    expect(ask(machine, revoke(7n))).toMatchObject({ kind: 'done' });
  });

  it('can only expire by the latest token: an earlier leader cannot end what a later one has renewed', () => {
    const [earlier, later] = [answerTo(machine, takeToken), answerTo(machine, takeToken)];

    expect([earlier, later]).toMatchObject([{ token: 1 }, { token: 2 }]);
    expect(ask(machine, revoke(7n, 1))).toBe('outdatedToken');
    expect(ask(restoredFrom(machine), revoke(7n, 1))).toBe('outdatedToken');
    expect(ask(machine, revoke(7n, 2))).toMatchObject({ kind: 'done', revision: 5 });
  });
});

describe('a snapshot', () => {
  it('has format 3 as soon as a lease was ever granted, and earlier formats before', () => {
    const machine = new KeyValueMachine();
    const formatOf = () => wholeOf(machine.snapshot())[6];
    const before = formatOf();
    for (const request of [grant(1n), put('a', '', { lease: 1n }), revoke(1n)]) ask(machine, request);

    expect([before, formatOf()]).toEqual([1, 3]);
    expect(ask(restoredFrom(machine), range('a', { revision: 2 }))).toMatchObject({ kvs: [{ lease: 1 }] });
  });

  it('has the leases of its beginning, while leases are granted, revoked and granted again', () => {
    const machine = new KeyValueMachine();
    const count = 10_000;
    for (let id = 1; id <= count; id++) ask(machine, grant(BigInt(id), id));
    const expected = wholeOf(machine.snapshot());
    const source = machine.snapshot();
    const pieces: Uint8Array[] = [];

    for (let id = 1; id <= count; id += 3) {
      if (id % 50 === 1) pieces.push(source.next() ?? new Uint8Array(0));
      for (const changed of [id, count - id]) ask(machine, revoke(BigInt(changed)));
      ask(machine, grant(BigInt(count - id), 1));
      ask(machine, grant(BigInt(count + id), 1));
    }

    const actual = Buffer.concat([...pieces, wholeOf(source)]);
    expect(pieces.filter(({ length }) => length > 0).length).toBeLessThan(5);
    expect(actual.equals(expected)).toBe(true);
  });

  it('restores leases with their keys, however it is cut', () => {
    const machine = new KeyValueMachine();
    const ids = [1n, 2n ** 62n, -1n];
    for (const [at, id] of ids.entries()) {
      ask(machine, grant(id, at + 1));
      for (let name = 0; name < 2000; name++)
        ask(machine, put(`${at}/${name}`, 'x'.repeat(20), { lease: id }));
    }
    const restored = new KeyValueMachine();

    writeAll(restored.restore(), cutAt(wholeOf(machine.snapshot()), [0.1, 0.35, 0.36, 0.9]));

    expect(answerTo(restored, allLeases)).toMatchObject({ ids });
    for (const id of ids) expect(ask(restored, leaseOf(id))).toEqual(ask(machine, leaseOf(id)));
    for (const each of [machine, restored]) ask(each, revoke(2n ** 62n));
    expect(Buffer.compare(wholeOf(restored.snapshot()), wholeOf(machine.snapshot()))).toBe(0);
  });
});

it('a lease with 100,000 keys is revoked in slices, and its keys are read in parts', () => {
  const machine = new KeyValueMachine();
  const count = 100_000;
  ask(machine, grant(1n));
  for (let name = 0; name < count; name++) ask(machine, put(`${name}`, '', { lease: 1n }));
  const keys: string[] = [];
  for (let from = key(''), parts = 0; parts === 0 || from !== ''; parts++) {
    const part = answerTo(machine, { ...leaseOf(1n), from });
    if (part?.kind !== 'lease') throw new Error(`The answer is ${part?.kind}.`);
    keys.push(...part.keys);
    from = part.next;
  }

  const work = machine.applyInSlices(encodeRequest(revoke(1n))) as SlicedWork;
  let [slices, answer] = [1, work.next()];
  for (; answer === null; slices++) answer = work.next();

  expect(new Set(keys).size).toBe(count);
  expect(slices).toBeGreaterThan(300);
  expect(decodeResult(answer)).toEqual({ kind: 'done', revision: count + 2 });
  expect(keysOf(machine, everything)).toEqual([]);
  ask(machine, compact(count + 2));
  expect(ask(machine, { kind: 'size' })).toMatchObject({ bytesInUse: 0 });
});
