/** Snapshots of the key-value store, from a leader or from the disk. */

import { DamagedSnapshotError } from '../../../../runtime/base/errors.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import type { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../../runtime/store/requests.ts';
import {
  CHECKSUM_BYTES,
  FIRST_PREVIOUS,
  PREFACE,
  SECTION_HEAD_BYTES,
} from '../../../../runtime/store/snapshot-format.ts';
import { deleteRange, keyOf, machineAt, put } from '../key-value-requests.ts';
import { type FuzzTarget, mustEqualBytes, mustHold, type Verdict } from '../target.ts';

const newMachine = () => machineAt(STORE_VERSION, { checksum: zlibChecksum });
const value = new TextEncoder().encode('value');
const long = new Uint8Array(70_000).fill(0x61);

const announcements: readonly KvRequest[] = [
  {
    kind: 'announce',
    member: keyOf('n2'),
    name: keyOf('b'),
    clientUrls: [keyOf('http://127.0.0.1:2379'), keyOf('')],
  },
  { kind: 'announce', member: keyOf('n1'), name: keyOf('a'), clientUrls: [] },
];
const changes = [put('a', value), put('b', value), put('a', value), deleteRange('b'), put('b\0', value)];
const outOfOrder: KvRequest = {
  kind: 'txn',
  comparisons: [],
  success: [put('b', value), put('a', value)],
  failure: [],
};
const histories: readonly (readonly KvRequest[])[] = [
  [],
  [put('a', value)],
  [...announcements, ...changes],
  [...changes, { kind: 'compact', revision: 4 }, deleteRange('a', { rangeEnd: keyOf('\0') })],
  [put('a', long), put('a', long), put('b', value)],
  // The items of formats 2 to 5.
  [put('a', value), { kind: 'alarm', action: 'activate', member: 1n }],
  [{ kind: 'grantLease', id: 7n, ttl: 5 }, put('a', value, { lease: 7n })],
  [{ kind: 'auth', change: { action: 'addUser', user: keyOf('ann'), password: value } }],
  [...changes, { kind: 'compact', revision: 5 }, outOfOrder],
];

function snapshotOf(machine: KeyValueMachine): Uint8Array {
  const source = machine.snapshot();
  const chunks: Uint8Array[] = [];
  for (let chunk = source.next(); chunk !== null; chunk = source.next()) chunks.push(chunk);
  source.close();
  return Uint8Array.from(Buffer.concat(chunks));
}

function snapshotAfter(history: readonly KvRequest[]): Uint8Array {
  const machine = newMachine();
  for (const request of history) machine.apply(encodeRequest(request));
  return snapshotOf(machine);
}

/** Corrects the checksums of all complete sections. Each section contains the checksum of the one before. */
function seal(input: Uint8Array): void {
  const view = new DataView(input.buffer, input.byteOffset, input.length);
  let previous = FIRST_PREVIOUS;
  for (let at = PREFACE.length; at + SECTION_HEAD_BYTES + CHECKSUM_BYTES < input.length; ) {
    const rest = input.length - at - SECTION_HEAD_BYTES - CHECKSUM_BYTES;
    const contentBytes = Math.min(view.getUint32(at, true), rest);
    const end = at + SECTION_HEAD_BYTES + contentBytes;
    view.setUint32(at, contentBytes, true);
    view.setUint32(at + 4, previous, true);
    previous = zlibChecksum(input, at, end);
    view.setUint32(end, previous, true);
    at = end + CHECKSUM_BYTES;
  }
}

type Restore = (machine: KeyValueMachine, input: Uint8Array) => void;

/** Restores the snapshot from a short chunk, a longer one and the rest. */
const restore: Restore = (machine, input) => {
  const sink = machine.restore();
  for (const [from, to] of [[0, 3], [3, 100], [100]]) sink.write(input.subarray(from, to));
  sink.finish();
};

/** An injected bug: bytes after the end of the snapshot are ignored. */
const restoreCarelessly: Restore = (machine, input) => {
  try {
    restore(machine, input);
  } catch (thrown) {
    const isOver = thrown instanceof DamagedSnapshotError && thrown.expected === 'nothing after its end';
    if (!isOver) throw thrown;
    restore(machine, input.subarray(0, thrown.offset));
  }
};

function check(input: Uint8Array, restoreBy: Restore): Verdict {
  const machine = newMachine();
  machine.apply(encodeRequest(put('old', value)));
  const before = snapshotOf(machine);
  try {
    restoreBy(machine, input);
  } catch (thrown) {
    if (!(thrown instanceof DamagedSnapshotError)) throw thrown;
    mustHold(thrown.offset <= input.length, 'The reported offset is beyond the end of the input.');
    mustEqualBytes(snapshotOf(machine), before, 'A rejected snapshot changed the state.');
    return 'refused';
  }
  const written = snapshotOf(machine);
  // A restore completes a list that has lost its start. The result must round-trip.
  if (machine.incompleteRevision !== undefined) restore(machine, written);
  const expected = machine.incompleteRevision === undefined ? input : snapshotOf(machine);
  mustEqualBytes(written, expected, 'The input does not round-trip.');
  return 'accepted';
}

export const targets: readonly FuzzTarget[] = [
  {
    name: 'key-value-snapshots',
    promise: 'A snapshot round-trips, or is rejected with a typed error and changes nothing.',
    seeds: () => histories.map(snapshotAfter),
    fixChecksums: seal,
    check: (input) => check(input, restore),
  },
  {
    name: 'canary-snapshot-goes-on',
    promise: 'A canary with an injected bug, which must be detected.',
    seeds: () => histories.slice(0, 2).map(snapshotAfter),
    check: (input) => check(input, restoreCarelessly),
    canary: 'broken',
  },
];
