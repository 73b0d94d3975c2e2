/** The quota of a host, and the space that deleted rows give back. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { hostMetrics } from '../../../runtime/node/metrics/host-metrics.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { openTable, type Table } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { OpenedHosts, whenPossible } from '../groups/opened-hosts.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';

skipIdleTime();

const MEBIBYTE = 2 ** 20;
const noSpace = { name: 'NoSpaceError', outcome: 'refused', message: expect.stringContaining('host h1') };

/** Writes until a write is refused for lack of space. Resolves with the keys that were written. */
async function fill(table: Table<string>): Promise<readonly string[]> {
  for (const keys: string[] = []; ; ) {
    const batch = Array.from({ length: 50 }, (_, at) => `a/${keys.length + at}`);
    const error = await table.changeAll(batch.map((key) => ({ key, value: 'x'.repeat(2000) }))).then(
      () => void keys.push(...batch),
      (cause: Error) => cause,
    );
    if (error?.name === 'NoSpaceError') return keys;
    expect(keys.length).toBeLessThan(20_000);
  }
}

/** Three hosts with a table. Only h1 has a quota. */
async function withSmallHost(copies: number) {
  const hosts = await OpenedHosts.stopped();
  await Promise.all([
    hosts.start('h1', undefined, { quotaBytes: 4 * MEBIBYTE }),
    hosts.start('h2'),
    hosts.start('h3'),
  ]);
  return {
    hosts,
    tables: await hosts.table<string>('full', { splitBy: 'range', keepTogether: '/', copies }),
  };
}

describe('a host at its quota', () => {
  it('refuses puts from every host, deletes, and resumes when a part of the rows is deleted', async () => {
    const [one, two] = (await withSmallHost(3)).tables;

    const keys = await fill(two);

    await expect(one.set('b', 'x')).rejects.toMatchObject(noSpace);
    await expect(two.compareAndSet('b', undefined, 'x')).rejects.toMatchObject(noSpace);
    expect(await two.get('b')).toBeUndefined();
    // The deletions are spread evenly, so that no chunk of memory becomes empty by itself.
    const keptBefore = (at: number) => Math.floor((at * 1200) / keys.length);
    const deleted = keys.filter((_, at) => keptBefore(at) === keptBefore(at + 1));
    expect(await Promise.all(deleted.map((key) => two.delete(key)))).not.toContain(false);
    await whenPossible(() => two.set('b', 'x'));
  });

  it('says so in its status and its metrics', async () => {
    const hosts = await OpenedHosts.stopped({ quotaBytes: MEBIBYTE });
    const host = await hosts.start('h1', hosts.peersOf('h1'));
    const table = await openTable<string>(host, 'full', { splitBy: 'range' });
    expect(await hostMetrics(host)).toContain('raftchart_table_host_full 0');

    // The row alone exceeds the quota, so the host stays full when it compacts its log.
    await whenPossible(() => table.set('a', 'x'.repeat(2 * MEBIBYTE)));

    const problems = async () => (await tablesStatus(host)).problems.join();
    await expect.poll(problems).toMatch(/writes to its shards are refused: it uses \d{7,} of 1048576 bytes/);
    const metrics = await hostMetrics(host);
    expect(metrics).toContain('raftchart_table_host_full 1');
    expect(metrics).toContain('raftchart_table_host_quota_bytes 1048576');
    expect(metrics).toMatch(/raftchart_table_host_used_bytes \d{7}/);
    expect(hosts.problems).toContainEqual(expect.stringMatching(/^storeFull: The tables on h1 use \d{7}/));
  });

  it('shows the store of its maps before any other group', async () => {
    const hosts = await OpenedHosts.stopped({ quotaBytes: MEBIBYTE });
    const host = await hosts.start('h1', hosts.peersOf('h1'));

    await whenPossible(() => openMap(host, 'notes').set('a', 'x'.repeat(900_000)));

    expect(host.status()).toEqual({ storeBytes: expect.closeTo(900_000, -5), quotaBytes: MEBIBYTE });
    expect(await hostMetrics(host, { maxGroups: 1 })).toContain(
      `etcd_server_quota_backend_bytes{group="raftchart/shared"} ${MEBIBYTE}`,
    );
    expect(hosts.problems).toContainEqual(
      expect.stringMatching(/^storeNearlyFull: .*"raftchart\/shared" on h1/),
    );
  });

  it('gives a shard away, and then accepts writes again', async () => {
    const { hosts, tables } = await withSmallHost(1);
    await tables[0].move('a', ['h1']);
    const keys = await fill(tables[0]);

    await tables[1].move('a', ['h2']);

    await tables[0].set('b', 'x');
    expect(await tables[2].get(keys.at(-1) as string)).toHaveLength(2000);
    const { space } = await HostTables.of(hosts.host('h1'));
    await expect.poll(() => space.usedBytes).toBeLessThan(MEBIBYTE);
  });

  it('does not block the remaining majority while it is down', async () => {
    const {
      hosts,
      tables: [, two],
    } = await withSmallHost(3);
    await fill(two);

    await hosts.stop('h1');

    await whenPossible(() => two.set('b', 'x'));
  });

  it('does not block the others after a restart without tables', async () => {
    const { hosts, tables } = await withSmallHost(3);
    const isReachable = () => hosts.host('h2').links.isReachable('h1' as NodeId);
    const flags = openMap((await HostTables.of(hosts.host('h2'))).directory.node, 'full hosts');
    await hosts.stop('h1');
    await expect.poll(isReachable).toBe(false);
    // As if the host had been full when it stopped.
    await whenPossible(() => flags.set('h1', true));

    await hosts.start('h1');

    await expect.poll(() => flags.get('h1')).toBeUndefined();
    await expect.poll(isReachable).toBe(true);
    await whenPossible(() => tables[1].set('b', 'x'));
  });
});

it('a host uses the quota that it was given, even above the default', async () => {
  const hosts = await OpenedHosts.stopped({ quotaBytes: 2 ** 50 });

  const status = await tablesStatus(await hosts.start('h1', hosts.peersOf('h1')));

  expect(status.hosts).toMatchObject([{ quotaBytes: 2 ** 50 }]);
});

it('a shard takes snapshots by size, and its deleted rows leave memory and snapshots', async () => {
  const hosts = await OpenedHosts.stopped();
  const host = await hosts.start('h1', hosts.peersOf('h1'));
  const table = await openTable<string>(host, 'emptied', { splitBy: 'range' });
  const keys = Array.from({ length: 100 }, (_, at) => `key ${at}`);
  const { space } = await HostTables.of(host);
  const snapshotBytes = () =>
    readdirSync(hosts.dataDirOf('h1'), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.snapshot'))
      .reduce(
        (sum, name) =>
          sum + (statSync(join(hosts.dataDirOf('h1'), name), { throwIfNoEntry: false })?.size ?? 0),
        0,
      );
  await Promise.all(keys.map((key) => table.set(key, 'x'.repeat(40_000))));
  await expect.poll(snapshotBytes).toBeGreaterThan(3_400_000);

  await Promise.all(keys.map((key) => table.delete(key)));

  await expect.poll(() => space.usedBytes).toBeLessThan(200_000);
  await expect.poll(snapshotBytes).toBeLessThan(300_000);
});
