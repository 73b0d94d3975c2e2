/** Snapshots keep the order of a transaction's changes, and the deletions of the compacted revision. */
import { expect, it } from 'vitest';
import { crc32 } from '../../../runtime/base/checksum.ts';
import { WITH_LISTED_REVISIONS } from '../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KvRequest } from '../../../runtime/store/requests.ts';
import { wholeOf, writeAll } from '../contracts/snapshot-pieces.ts';
import { ask, compact, del, put, txn } from './kv-driver.ts';

function machineAt(version: number, ...requests: KvRequest[]): KeyValueMachine {
  const machine = new KeyValueMachine();
  machine.onVersion(version);
  for (const request of requests) ask(machine, request);
  return machine;
}

function restored(snapshot: Uint8Array): KeyValueMachine {
  const machine = machineAt(WITH_LISTED_REVISIONS);
  writeAll(machine.restore(), [snapshot]);
  return machine;
}

const outOfOrder = txn([], [put('second'), put('first')]);

it.each<[string, number, KvRequest[], number]>([
  ['before the store version allows it', 2, [outOfOrder, del('first'), compact(3)], 1],
  ['while all transactions are in key order', 3, [txn([], [put('a'), put('b')]), del('a'), compact(2)], 1],
  ['after a transaction in another order', 3, [outOfOrder], 5],
  ['once that transaction is compacted', 3, [outOfOrder, put('a'), compact(3)], 1],
  ['after a compaction at a deletion', 3, [put('a'), del('a'), compact(3)], 5],
])('the snapshot format is the oldest possible one %s', (_, version, requests, format) => {
  expect(wholeOf(machineAt(version, ...requests).snapshot())[6]).toBe(format);
});

it('replicas list a revision from before that version in the same order, restored or not', () => {
  const original = machineAt(2, put('a'), put('b'), txn([], [del('b'), put('c'), del('a')]), put('d'));
  const replicas = [original, restored(wholeOf(original.snapshot()))];
  original.onVersion(WITH_LISTED_REVISIONS);

  for (const replica of replicas) ask(replica, compact(4));

  const [one, other] = replicas.map((replica) => wholeOf(replica.snapshot()));
  expect(one).toEqual(other);
});

it('a size request after a compaction takes nothing from an open snapshot', () => {
  const before = machineAt(WITH_LISTED_REVISIONS, put('a'), del('a'), put('b'), compact(3));
  const machine = restored(wholeOf(before.snapshot()));
  const [snapshot, expected] = [machine.snapshot(), wholeOf(machine.snapshot())];

  ask(machine, compact(4));
  ask(machine, { kind: 'size' });

  expect(Buffer.compare(wholeOf(snapshot), expected)).toBe(0);
});

it.each([[[]], [[compact(2)]]])('a list that contradicts the versions is rejected (%j)', (requests) => {
  const snapshot = Buffer.from(wholeOf(machineAt(WITH_LISTED_REVISIONS, outOfOrder, ...requests).snapshot()));

  snapshot.write('other', snapshot.lastIndexOf('first'));
  snapshot.writeUInt32LE(crc32(snapshot, 8, snapshot.length - 4), snapshot.length - 4);

  expect(() => restored(snapshot)).toThrow('it should hold the changes of revision 2');
});
