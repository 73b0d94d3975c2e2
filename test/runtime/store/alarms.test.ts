import { beforeEach, describe, expect, it } from 'vitest';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KvRequest } from '../../../runtime/store/requests.ts';
import { wholeOf } from '../contracts/snapshot-pieces.ts';
import { answerTo, ask, compact, del, key, put, range, txn } from './kv-driver.ts';

const alarm = (action: 'activate' | 'deactivate', member: bigint) =>
  ({ kind: 'alarm', action, member }) as const;
const largest = 2n ** 64n - 1n;

describe('while an alarm is raised', () => {
  let machine: KeyValueMachine;
  beforeEach(() => {
    machine = new KeyValueMachine();
    for (const request of [put('a', '1'), put('b', '2'), alarm('activate', 7n)]) answerTo(machine, request);
  });

  it.each([
    ['a put', put('a')],
    ['a transaction that puts', txn([], [put('c')])],
    ['a transaction that would put on its other side', txn([], [], [put('c')])],
    ['a nested put', txn([], [txn([], [put('c')])])],
  ] as [string, KvRequest][])('%s is refused, also in slices', (_, request) => {
    const sliced = new KeyValueMachine({ limits: { keysAtOnce: 0, unitsPerSlice: 1 } });
    answerTo(sliced, alarm('activate', 7n));

    expect(ask(machine, request)).toBe('noSpace');
    expect(ask(sliced, request)).toBe('noSpace');
    expect(ask(machine, range('a'))).toMatchObject({ revision: 3, kvs: [{ value: '1' }] });
  });

  it('requests that free space or only read are accepted', () => {
    expect(ask(machine, del('a'))).toMatchObject({ deleted: 1 });
    expect(ask(machine, txn([], [del('b'), range('b')]))).toMatchObject({ succeeded: true });
    expect(ask(machine, compact(5))).toMatchObject({ kind: 'done' });
  });

  it('puts are rejected until the last alarm has ended', () => {
    answerTo(machine, alarm('activate', largest));

    expect(ask(machine, alarm('deactivate', 7n))).toMatchObject({ members: [7] });
    expect(ask(machine, put('a'))).toBe('noSpace');
    expect(answerTo(machine, alarm('deactivate', largest))).toMatchObject({ members: [largest] });
    expect(ask(machine, alarm('deactivate', 7n))).toMatchObject({ members: [] });

    expect(ask(machine, put('a'))).toMatchObject({ revision: 4 });
  });

  it('a restored machine has the same alarms and the same snapshot', () => {
    answerTo(machine, alarm('activate', largest));
    const restored = new KeyValueMachine();
    const sink = restored.restore();
    const snapshot = wholeOf(machine.snapshot());
    sink.write(snapshot);
    sink.finish();

    expect(answerTo(restored, { kind: 'alarms' })).toMatchObject({ members: [7n, largest] });
    expect(wholeOf(restored.snapshot())).toEqual(snapshot);
  });

  it('a snapshot has format 2 only if there are alarms: the first release reads format 1', () => {
    const formatOf = () => wholeOf(machine.snapshot())[6];

    const during = formatOf();
    answerTo(machine, alarm('deactivate', 7n));

    expect([during, formatOf()]).toEqual([2, 1]);
  });
});

describe('a machine with limited space', () => {
  const space = { bytes: 100_000, indexBytes: 50_000 };

  it.each([
    ['one key that is overwritten', () => put('a')],
    ['many small keys', (at: number) => put(`${at}`)],
    ['large values', (at: number) => put(`${at}`, 'x'.repeat(5000))],
    ['transactions', (at: number) => txn([], [put(`${at}`)])],
  ])('reports that it is full: by %s', (_, request) => {
    const machine = new KeyValueMachine({ space });
    let isFull = false;
    machine.whenFull(() => {
      isFull = true;
    });

    let count = 0;
    for (; !isFull; count++) answerTo(machine, request(count));

    expect(count).toBeGreaterThan(10);
    expect(machine.hasSpaceFor(0)).toBe(false);
  });

  it('has space again after keys were deleted and compacted', () => {
    const machine = new KeyValueMachine({ space });
    for (let at = 0; machine.hasSpaceFor(0); at++) answerTo(machine, put(`${at}`, 'x'.repeat(1000)));
    answerTo(machine, del('0', { rangeEnd: key(':') }));
    const revision = answerTo(machine, { kind: 'size' });

    answerTo(machine, compact(revision?.kind === 'size' ? revision.revision : 0));

    expect([machine.hasSpaceFor(0), machine.hasSpaceFor(100_000)]).toEqual([true, false]);
  });

  it('frees partly used memory when it is defragmented', () => {
    const machine = new KeyValueMachine();
    for (let at = 0; at < 2000; at++) answerTo(machine, put(`${10_000 + at}`, 'x'.repeat(1000)));
    for (let at = 0; at < 2000; at += 3) answerTo(machine, del(`${10_000 + at}`));
    answerTo(machine, compact(2668));
    const wasted = () => {
      const size = answerTo(machine, { kind: 'size' });
      return size?.kind === 'size' ? size.bytes / size.bytesInUse : 0;
    };

    const before = wasted();
    answerTo(machine, { kind: 'defragment' });

    expect(before).toBeGreaterThan(1.25);
    expect(wasted()).toBeLessThan(1.1);
    expect(ask(machine, range('10001'))).toMatchObject({ kvs: [{ value: 'x'.repeat(1000) }] });
  });
});

it('compacted history that a backup pins leaves room for a quarter of the quota', () => {
  const bytes = 8 * 2 ** 20;
  const later: (() => void)[] = [];
  const machine = new KeyValueMachine({
    space: { bytes, indexBytes: bytes },
    later: (work) => later.push(work),
  });
  const runDeferred = () => {
    while (later.length > 0) later.shift()?.();
  };
  const fill = () => {
    while (machine.hasSpaceFor(0)) answerTo(machine, put('a', 'x'.repeat(100_000)));
  };
  fill();
  const backup = machine.snapshot();

  answerTo(machine, compact(machine.watchers.latest));
  runDeferred();
  fill();

  expect(machine.storeBytes / bytes).toBeCloseTo(1.25, 1);
  backup.close();
  // The limit must not fall before the history is freed, or the next put would raise the alarm.
  expect(machine.hasSpaceFor(-bytes / 8)).toBe(true);
  runDeferred();
  expect(machine.hasSpaceFor(bytes / 2)).toBe(true);
});
