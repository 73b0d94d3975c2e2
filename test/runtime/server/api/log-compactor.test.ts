/** When the server takes a snapshot, in addition to the node's own thresholds. */
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import type { NodeStatus } from '../../../../runtime/raft/node-status.ts';
import { LogCompactor } from '../../../../runtime/server/api/etcd/background/log-compactor.ts';

const MEBIBYTE = 2 ** 20;

/** A node that has applied a log of `logBytes` in steps of 1 MiB. Returns the bytes at each snapshot. */
function compactedAt(
  logBytes: number,
  { storeBytes = 0, id = 'n1', progress = 'replicate.free', maxEntries = 1_000_000 } = {},
): number[] {
  const clock = new VirtualClock();
  const machine = { appliedBytes: 0, storeBytes };
  const status = {
    id,
    configuration: { voters: ['n2', 'n1', 'n3'] },
    followers: { n2: { progress } },
    snapshotIndex: 0,
    lastApplied: 0,
  };
  const compacted: number[] = [];
  const node = {
    status: () => status as unknown as NodeStatus,
    trigger: () => {
      compacted.push(machine.appliedBytes / MEBIBYTE);
      status.snapshotIndex = status.lastApplied;
    },
  };
  const limits = { maxEntries, maxBytes: 256 * MEBIBYTE };
  const compactor = new LogCompactor({ node, machine, clock, limits });
  while (machine.appliedBytes < logBytes) {
    machine.appliedBytes += MEBIBYTE;
    status.lastApplied += 1000;
    clock.advance(250);
  }
  compactor.stop();
  machine.appliedBytes *= 2;
  clock.advance(250);
  return compacted;
}

it('a log that outgrows a small store is compacted by a snapshot', () => {
  expect(compactedAt(80 * MEBIBYTE)).toEqual([24, 48, 72]);
});

it('a log that is smaller than the store is kept', () => {
  expect(compactedAt(80 * MEBIBYTE, { storeBytes: 50 * MEBIBYTE })).toEqual([50]);
});

it('servers with a large store stagger their snapshots, below the node’s own threshold', () => {
  const large = { storeBytes: 1000 * MEBIBYTE };

  const first = ['n1', 'n2', 'n3'].map((id) => compactedAt(256 * MEBIBYTE, { ...large, id })[0]);

  expect(first).toEqual([154, 192, 231]);
});

it('the entry-count threshold is staggered in the same way', () => {
  expect(compactedAt(20 * MEBIBYTE, { maxEntries: 10_000 })).toEqual([6, 12, 18]);
});

it('a snapshot is deferred while a follower is receiving one', () => {
  expect(compactedAt(80 * MEBIBYTE, { progress: 'snapshot.sending' })).toEqual([]);
});
