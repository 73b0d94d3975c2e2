/** Logs and old values do not fill the quota of a host, and are bounded all the same. */

import { expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../runtime/member/maps/shared-map.ts';
import { put } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { ReplicaSpace, shardCompactionLimits } from '../../../runtime/tables/replica-space.ts';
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

/** The leader's replica of a shard. */
async function replica() {
  const cluster = await MachineCluster.open({ compactionLimits: shardCompactionLimits });
  const node = cluster.node('n1');
  const space = new ReplicaSpace(node, cluster.clock, () => {});
  const rows = openMap<number>(node, 'rows');
  const writeAll = () => cluster.until(Promise.all(keys.map((key) => rows.set(key, 0))));
  const freeGarbage = async (isTight: boolean) => {
    space.freeGarbage(true, isTight);
    await cluster.wait(300);
  };
  return { cluster, node, space, writeAll, freeGarbage };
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
  const { cluster, node, freeGarbage } = await replica();

  for (let row = 0; row < 40; row += 1) {
    await cluster.until(node.sharedStore.attempt(put(`row${row}` as ByteString, new Uint8Array(50_000))));
    await freeGarbage(false);
  }

  const { lastApplied, snapshotIndex } = node.status();
  expect(lastApplied - snapshotIndex).toBeLessThanOrEqual(10);
});

it('the log that a restart has replayed counts towards the next snapshot', async () => {
  const { cluster, node, writeAll } = await replica();
  for (const _ of [1, 2]) await writeAll();
  const space = new ReplicaSpace(node, cluster.clock, () => {});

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
