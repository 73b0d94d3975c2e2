/** Logs and old values do not fill the quota of a host, and are bounded all the same. */

import { expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { put } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import {
  ReplicaSpace,
  type ShardOutlook,
  shardCompactionLimits,
} from '../../../runtime/tables/replica-space.ts';
import { holdKey } from '../../../runtime/tables/scan-holds.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';
import { MachineCluster } from '../member/machines/machine-cluster.ts';

const QUOTA_BYTES = 2 ** 18;
const keys = Array.from({ length: 650 }, (_, at) => `page${at}/0`);

async function tableWith(quota: { bytes: number; indexBytes: number }) {
  const hosts = new VirtualHosts(['h1', 'h2', 'h3'], { quota });
  onTestFinished(() => Promise.all(['h1', 'h2', 'h3'].map((id) => hosts.host(id).close())).then(() => {}));
  const table = await hosts.table<number>('visits', { splitBy: 'range', keepTogether: '/' });
  const writeAll = async (value: number) => {
    // Unlike `set`, each of these takes a log entry of its own.
    await hosts.settle(Promise.all(keys.map((key) => table.changeAll([{ key, value }]))));
    await hosts.pass(50);
  };
  return { hosts, table, writeAll, space: (await HostTables.of(hosts.host('h1'))).space };
}

it('a half full table accepts overwrites while its log is kept for a host that is down', async () => {
  const { hosts, writeAll, space } = await tableWith({ bytes: QUOTA_BYTES, indexBytes: Infinity });
  await writeAll(0);
  hosts.setLinks('h3', 'cut');

  for (const value of [1, 2, 3]) await writeAll(value);

  expect(space.usedBytes).toBeLessThan(0.6 * QUOTA_BYTES);
});

it('writes are refused while the logs would overfill the heap, until a snapshot has replaced them', async () => {
  const { hosts, table, writeAll } = await tableWith({ bytes: Infinity, indexBytes: QUOTA_BYTES });

  await expect(writeAll(0).then(() => writeAll(1))).rejects.toMatchObject({ name: 'NoSpaceError' });

  await hosts.pass(3000);
  await hosts.settle(table.set('page0/0', 2));
});

const STABLE: ShardOutlook = { isMigrating: false, partBytes: Infinity };

/** The leader's replica of a shard. */
async function replica(outlook = () => STABLE) {
  const cluster = await MachineCluster.open({ compactionLimits: shardCompactionLimits });
  const node = cluster.node('n1');
  const space = new ReplicaSpace(node, cluster.clock, () => {}, outlook);
  const rows = openMap<number>(node, 'rows');
  const writeAll = () => cluster.until(Promise.all(keys.map((key) => rows.set(key, 0))));
  const freeGarbage = async (isTight: boolean) => {
    space.freeGarbage(true, isTight);
    await cluster.wait(300);
  };
  /** Writes rows of 50 kB, and resolves with the number of entries after the snapshot. */
  const writeRows = async (count: number, keyOf: (at: number) => number) => {
    for (let at = 0; at < count; at += 1) {
      await cluster.until(
        node.sharedStore.attempt(put(`row${keyOf(at)}` as ByteString, new Uint8Array(50_000))),
      );
      await freeGarbage(false);
    }
    const { lastApplied, snapshotIndex } = node.status();
    return lastApplied - snapshotIndex;
  };
  return { cluster, node, space, writeAll, writeRows, freeGarbage };
}

it('the log is kept for a follower that receives a snapshot, unless memory is tight', async () => {
  const { cluster, node, space, writeAll, freeGarbage } = await replica();
  cluster.isolate('n3');
  for (const _ of [1, 2]) await writeAll();
  await freeGarbage(false);
  cluster.bytesPerMs = 20;
  cluster.isLost = () => false;
  await cluster.wait(300);
  cluster.bytesPerMs = null;
  cluster.isLost = ({ type }) => type === 'InstallSnapshotRequest';
  await writeAll();
  const { snapshotIndex, followers } = node.status();
  expect(followers.n3?.progress).toMatch(/^snapshot.taking/);

  space.freeGarbage(true, false);
  const kept = space.snapshotBytes;
  await freeGarbage(true);

  expect(kept).toBe(0);
  expect(node.status().snapshotIndex).toBeGreaterThan(snapshotIndex);
});

it('many small entries get a snapshot before their size calls for one', async () => {
  const { cluster, node, freeGarbage } = await replica();
  const store = node.sharedStore;
  const write = (key: string, bytes: number) => store.attempt(put(key as ByteString, new Uint8Array(bytes)));
  for (const key of 'abcdef') await cluster.until(write(key, 2_000_000));
  node.trigger({ type: 'CompactionRequested' });
  await cluster.wait(1000);
  await freeGarbage(false);
  await cluster.until(Promise.all(Array.from({ length: 4200 }, () => write('small', 1))));

  await freeGarbage(false);
  await cluster.wait(1000);

  expect(node.status().snapshotIndex).toBeGreaterThan(4200);
});

it('a busy shard that only gets new rows has most of them in its snapshot', async () => {
  const { writeRows } = await replica();

  const loggedCount = await writeRows(40, (at) => at);

  expect(loggedCount).toBeLessThanOrEqual(10);
});

it('the target of a migration gets its snapshot when the migration has ended', async () => {
  let isMigrating = true;
  const { writeRows } = await replica(() => ({ ...STABLE, isMigrating }));
  const loggedCount = await writeRows(40, (at) => at);

  isMigrating = false;

  expect(loggedCount).toBeGreaterThanOrEqual(40);
  expect(await writeRows(1, () => 40)).toBe(0);
});

it('the log of a migration that never ends stays below twice the rows', async () => {
  const { writeRows } = await replica(() => ({ ...STABLE, isMigrating: true }));

  const loggedCount = await writeRows(60, (at) => at % 10);

  expect(loggedCount).toBeLessThan(30);
});

it.each([
  { writes: 'new rows', keyOf: (at: number) => 40 + at, fewest: 35, most: 35 },
  { writes: 'overwrites', keyOf: (at: number) => at, fewest: 0, most: 15 },
])('a shard near partBytes puts off its snapshot only for new rows: $writes', async (each) => {
  const { cluster, node, writeRows, freeGarbage } = await replica(() => ({
    ...STABLE,
    partBytes: 2_500_000,
  }));
  await writeRows(40, (at) => at);
  node.trigger({ type: 'CompactionRequested' });
  await cluster.wait(1000);
  await freeGarbage(false);

  const loggedCount = await writeRows(35, each.keyOf);
  const laterCount = await writeRows(10, (at) => each.keyOf(35 + at));

  expect(loggedCount).toBeGreaterThanOrEqual(each.fewest);
  expect(loggedCount).toBeLessThanOrEqual(each.most);
  expect(laterCount).toBeLessThanOrEqual(15);
});

it('the log that a restart has replayed counts towards the next snapshot', async () => {
  const { cluster, node, writeAll } = await replica();
  for (const _ of [1, 2]) await writeAll();
  const space = new ReplicaSpace(
    node,
    cluster.clock,
    () => {},
    () => STABLE,
  );

  space.freeGarbage(true, false);

  expect(space.snapshotBytes).toBeGreaterThan(0);
});

it('old values are kept for a scan, unless memory is tight', async () => {
  const { cluster, node, space, writeAll, freeGarbage } = await replica();
  await writeAll();
  await cluster.until(node.sharedStore.change(put(holdKey('reader'), new Uint8Array(0))));
  await writeAll();
  await freeGarbage(false);
  const wasScanned = space.isScanned;

  await freeGarbage(true);

  expect([wasScanned, space.isScanned]).toEqual([true, false]);
  expect(node.sharedStore.bytes - node.sharedStore.liveBytes).toBeLessThan(32 * 1024);
});
