/** A returning host receives the snapshots of its groups one after the other. */

import { expect, it, vi } from 'vitest';
import { SnapshotThrottle } from '../../../runtime/groups/snapshot-throttle.ts';
import { absentMachine } from '../../../runtime/raft/absent-machine.ts';
import { put } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { eventually } from '../../product/server/eventually.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';
import { OpenedHosts } from './opened-hosts.ts';

skipIdleTime();

const piece = { offset: 0, done: false };
const nextPiece = { offset: 4096, done: false };
const lastPiece = { offset: 8192, done: true };

it('lets two groups at a time send snapshots, until they finish or stall', () => {
  let nowMs = 0;
  const throttle = new SnapshotThrottle({ nowMs: () => nowMs });

  expect([1, 2, 3].map((group) => throttle.tryAcquire(group, piece))).toEqual([true, true, false]);
  expect(throttle.tryAcquire(1, lastPiece)).toBe(true);
  expect([3, 1, 2].map((group) => throttle.tryAcquire(group, piece))).toEqual([true, false, true]);
  nowMs = 900;
  expect([3, 1].map((group) => throttle.tryAcquire(group, nextPiece))).toEqual([true, false]);
  nowMs = 1100;
  // The chunks of group 2 may be waiting behind those of group 3.
  expect([1, 2, 3].map((group) => throttle.tryAcquire(group, piece))).toEqual([false, true, true]);
  nowMs = 2000;

  expect([2, 1].map((group) => throttle.tryAcquire(group, piece))).toEqual([false, true]);
});

it('gives the slot of a group to another one if its receiver cannot store the snapshot', () => {
  let nowMs = 0;
  const throttle = new SnapshotThrottle({ nowMs: () => nowMs });
  let count = 0;

  // Leaders resend a chunk that was not stored.
  for (; nowMs < 10_000; nowMs += 200)
    for (const group of [1, 2, 3]) if (throttle.tryAcquire(group, piece) && group === 3) count += 1;

  expect(count).toBeGreaterThan(10);
});

it('catches up a host that needs snapshots of many groups', async () => {
  const hosts = await OpenedHosts.open();
  const options = {
    stateMachine: absentMachine,
    compactionLimits: { maxEntries: 10, keptEntries: 0, pieceBytes: 4096 },
  };
  const names = Array.from({ length: 8 }, (_, at) => `group ${at}`);
  const groups = await Promise.all(names.map((name) => hosts.group(name, options)));
  await hosts.stop('h3');
  const value = new Uint8Array(10_000);
  for (let key = 0; key < 30; key += 1)
    await Promise.all(groups.map(([node]) => node?.sharedStore.change(put(`${key}` as ByteString, value))));
  const take = vi.spyOn(SnapshotThrottle.prototype, 'tryAcquire');

  await hosts.start('h3');
  const late = await Promise.all(names.map((name) => hosts.host('h3').openGroup(name, options)));
  const isThere = () =>
    late.every((node, at) => node.status().lastApplied >= (groups[at]?.[0]?.status().commitIndex ?? 0));
  await eventually('h3 has everything', isThere);

  const sent = take.mock.calls.filter(([, { done }]) => done).map(([group]) => group);
  expect(new Set(sent).size).toBe(names.length);
  take.mockRestore();
});
