/** A store that fills up shows in the status, the metrics and the problems. */

import { expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { QuotaAlarm } from '../../../runtime/member/quota-alarm.ts';
import { nodeMetrics } from '../../../runtime/node/metrics/node-metrics.ts';
import { MachineCluster } from './machines/machine-cluster.ts';

const quotaBytes = 1_000_000;

it('each level is reported once, and again only after the size has fallen clearly below it', () => {
  const reports: string[] = [];
  const alarm = new QuotaAlarm('The maps', '', ({ kind, detail }) =>
    reports.push(`${kind} ${/\d+%/.exec(detail)}`),
  );

  for (const bytes of [79, 80, 79, 81, 100, 99, 101, 94, 102, 76, 82, 74, 83, 10, 103])
    alarm.observe(bytes, 100, bytes >= 100);

  expect(reports).toEqual([
    'storeNearlyFull 80%',
    'storeFull 100%',
    'storeFull 102%',
    'storeNearlyFull 83%',
    'storeFull 103%',
  ]);
});

async function filled() {
  const cluster = await MachineCluster.open({ quotaBytes });
  const orders = openMap(cluster.node('n1'), 'orders');
  for (let at = 0; at < 10; at += 1) await cluster.until(orders.set(`${at}`, 'x'.repeat(100_000)));
  await cluster.wait(100);
  const kindsOn = (id: string) =>
    cluster.problems.flatMap(({ kind, detail }) => (detail.includes(id) ? kind : []));
  return { cluster, orders, kindsOn };
}

it('every member shows the size and the quota of a store that fills up', async () => {
  const { cluster, orders, kindsOn } = await filled();

  await expect(cluster.until(orders.set('more', 'x'))).rejects.toMatchObject({ name: 'StoreFullError' });
  for (const id of ['n1', 'n2']) {
    const status = cluster.node(id).status();
    const metrics = await nodeMetrics(cluster.node(id));
    expect(kindsOn(id)).toEqual(['storeNearlyFull', 'storeFull']);
    expect([status.quotaBytes, Math.floor(status.storeBytes / 100_000)]).toEqual([quotaBytes, 10]);
    expect(metrics).toContain(`\netcd_mvcc_db_total_size_in_bytes ${status.storeBytes}\n`);
    expect(metrics).toContain(`\netcd_server_quota_backend_bytes ${quotaBytes}\n`);
    expect(metrics).toContain('\nraftchart_store_full 1\n');
  }
});

it('a member that gets a full store as a snapshot reports it, without a further write', async () => {
  const cluster = await MachineCluster.open({
    quotaBytes,
    compactionLimits: { maxEntries: 2, keptEntries: 0 },
  });
  const orders = openMap(cluster.node('n1'), 'orders');
  cluster.isolate('n3');
  for (let at = 0; at < 10; at += 1) await cluster.until(orders.set(`${at}`, 'x'.repeat(100_000)));
  // These commands put the last write into a snapshot. They are not for the store.
  await cluster.proposeMany(6);
  await cluster.wait(100);
  cluster.problems.length = 0;

  cluster.isLost = () => false;
  await cluster.wait(2000);

  expect(cluster.node('n3').status().snapshotIndex).toBeGreaterThan(0);
  expect(cluster.problems).toMatchObject([{ kind: 'storeFull', detail: expect.stringContaining('on n3') }]);
});

it('a member that restarts reports the present level, and not those of its replay', async () => {
  const { cluster, orders, kindsOn } = await filled();
  await cluster.until(orders.delete('0'));
  cluster.problems.length = 0;

  await cluster.restart('n2');
  await cluster.wait(1000);

  expect(kindsOn('n2')).toEqual(['storeNearlyFull']);
});
