/** What an operator does with hosts and tables, on real files and sockets. */

import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { NoLeaderError } from '../../../runtime/base/errors.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { hostMetrics } from '../../../runtime/node/metrics/host-metrics.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { dropTable } from '../../../runtime/tables/drop-table.ts';
import { removeHost, retireHost } from '../../../runtime/tables/host-operations.ts';
import { HostTables, SHARD_GROUP_PREFIX } from '../../../runtime/tables/host-tables.ts';
import { MigrationCancelledError } from '../../../runtime/tables/manual-migration.ts';
import { RowCopy } from '../../../runtime/tables/row-copy.ts';
import { RunningAttempts } from '../../../runtime/tables/running-attempts.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { TableDroppedError } from '../../../runtime/tables/table-errors.ts';
import { addMigration, planMove } from '../../../runtime/tables/table-record.ts';
import { type TablesStatus, tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { eventually, pollPause } from '../../product/server/eventually.ts';
import { OpenedHosts, whenPossible } from '../groups/opened-hosts.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';

skipIdleTime();

const options = { splitBy: 'range' } as const;

async function statusWhen(
  host: RaftHost,
  isWanted: (status: TablesStatus) => boolean,
): Promise<TablesStatus> {
  for (; ; await pollPause()) {
    const status = await tablesStatus(host);
    if (isWanted(status)) return status;
  }
}

/** The sorted hosts of each shard, once the planner has nothing left to do. */
async function settledLayout(host: RaftHost): Promise<readonly string[]> {
  const { tables } = await statusWhen(host, ({ isSettled }) => isSettled);
  return tables.flatMap(({ parts }) => parts.map(({ hosts }) => hosts.toSorted().join()));
}

const hasStopped = (host: RaftHost) => [...host.openNodes.values()].every((node) => node.isStopped);

it('replaces a dead host, and keeps it out if it returns', async () => {
  const hosts = await OpenedHosts.open();
  const [one] = await hosts.table<number>('orders', options);
  const h1 = hosts.host('h1');
  await one.set('pear', 1);
  await expect(removeHost(h1, 'h3')).rejects.toThrow('it is running. Call retireHost');
  await expect(removeHost(h1, 'h9')).rejects.toThrow('the hosts are h1, h2, h3');

  await hosts.stop('h3');
  expect((await tablesStatus(h1)).problems).toEqual([expect.stringContaining('h3 is unreachable')]);
  expect(await hostMetrics(h1)).toContain('raftchart_table_under_replicated_shards{table="orders"} 1');
  await openTable(await hosts.join('h2'), 'orders', options);
  await removeHost(h1, 'h3');

  expect(await settledLayout(h1)).toEqual(['h1,h2,h4']);
  expect(await hostMetrics(h1)).toContain('raftchart_table_under_replicated_shards{table="orders"} 0');
  await expect(openTable(await hosts.start('h3'), 'orders', options)).rejects.toThrow('h3 was removed');
  await hosts.stop('h2');
  expect(await one.get('pear')).toBe(1);
});

it('removes a founder that was lost before the first table was opened', async () => {
  const hosts = await OpenedHosts.open();
  await hosts.stop('h3');
  const h1 = hosts.host('h1');
  await whenPossible(() => openTable(h1, 'orders', { ...options, copies: 1 }));

  await removeHost(h1, 'h3');

  expect((await tablesStatus(h1)).hosts).toContainEqual(
    expect.objectContaining({ name: 'h3', state: 'removed' }),
  );
});

it('refuses to remove a host that a group of the application needs', async () => {
  const hosts = await OpenedHosts.open();
  await hosts.table('orders', options);
  for (const name of ['h2', 'h3'] as const)
    await hosts.host(name).openGroup('pair', { members: ['h2', 'h3'] });
  await hosts.stop('h3');
  const remove = (allowDataLoss: boolean) => removeHost(hosts.host('h1'), 'h3', { allowDataLoss });

  await expect.poll(() => remove(false).catch(String)).toContain('the group "pair" has no majority');

  await remove(true);
});

it('refuses to remove a host if a group has lost another replica', async () => {
  const hosts = await OpenedHosts.open();
  await hosts.table('orders', options);
  await Promise.all((['h1', 'h2', 'h3'] as const).map((name) => hosts.host(name).openGroup('all')));
  const [h1, h2] = [hosts.host('h1'), hosts.host('h2')];
  await h2.removeGroup('all');
  await hosts.stop('h3');
  const refusal = () => removeHost(h1, 'h3').catch(String);

  await expect.poll(refusal).toContain('the group "all" has no majority');
});

it('removes a host although a former member of a group cannot read that group', async () => {
  const hosts = await OpenedHosts.open();
  await hosts.table('orders', options);
  const open = (name: 'h1' | 'h2' | 'h3') => hosts.host(name).openGroup('moved', { priorities: { h1: 1 } });
  const [one, two] = await Promise.all([open('h1'), open('h2'), open('h3')]);
  await eventually('h1 leads', () => [one, two].every((node) => node.status().leaderId === 'h1'));
  await two.close();
  await whenPossible(() => one.reconfigure((['h2', 'h3'] as const).map((id) => ({ kind: 'remove', id }))));
  await open('h2');
  await hosts.stop('h3');

  await expect.poll(() => removeHost(hosts.host('h1'), 'h3').catch(String)).toBeUndefined();
});

it('names joinExisting on a host whose new cluster gets no leader', async () => {
  const host = await (await OpenedHosts.stopped()).start('h1');
  const { directory } = await HostTables.of(host);
  // The real read would take its whole timeout to fail like this.
  vi.spyOn(directory, 'refresh').mockRejectedValue(new NoLeaderError('No leader.'));
  const advice = expect.stringContaining('joinExisting: true');

  await expect(openTable(host, 'orders', options)).rejects.toMatchObject({
    name: 'NoLeaderError',
    message: advice,
  });
  expect((await tablesStatus(host)).problems[0]).toEqual(advice);
});

it('names the argument that is missing', async () => {
  await expect(tablesStatus(undefined as never)).rejects.toThrow('Cannot use undefined as a host');
  await expect(openTable(await OpenedHosts.alone(), 'orders', undefined as never)).rejects.toThrow('splitBy');
});

it('follows copies, and retires a host once enough others remain and it runs no other group', async () => {
  const hosts = await OpenedHosts.open();
  const [one, two] = await hosts.table<number>('orders', { ...options, copies: 1 });
  const [h1, h2] = [hosts.host('h1'), hosts.host('h2')];
  await one.set('pear', 1);
  await openTable(h2, 'orders', { ...options, copies: 3 });
  await openTable(h2, 'orders', { ...options, copies: 2 });
  expect(await settledLayout(h2)).toEqual(['h1,h2,h3']);
  await expect(retireHost(h1, 'h1')).rejects.toThrow('needs 3 hosts, and only 2 would remain');
  await two.configure({ copies: 2 });

  const group = await h1.openGroup('own', { members: ['h1'] });
  const aborter = new AbortController();
  const aborted = expect(retireHost(h2, 'h1', { signal: aborter.signal })).rejects.toThrow('Enough.');
  await statusWhen(h2, ({ problems }) => problems.join().includes('runs the groups own'));
  aborter.abort(new Error('Enough.'));
  await aborted;
  expect((await tablesStatus(h2)).hosts[0]).toMatchObject({ name: 'h1', state: 'active' });
  const retirement = retireHost(h1, 'h1');
  await statusWhen(h2, ({ hosts }) => hosts[0]?.state === 'retiring');
  await group.close();
  expect((await tablesStatus(h2)).problems.join()).toContain('runs the groups own');
  await h1.removeGroup('own');
  await retirement;

  await eventually('h1 stops', () => hasStopped(h1));
  expect(await settledLayout(h2)).toEqual(['h2,h3']);
  expect(await two.get('pear')).toBe(1);
  expect(hosts.problems.join()).not.toContain('damagedPart');
});

it('cancels a move, and drops a table for all its handles, even if a shard is gone', async () => {
  const hosts = await OpenedHosts.open();
  const [one, two] = await hosts.table<number>('orders', { ...options, copies: 1 });
  const h1 = hosts.host('h1');
  await one.set('pear', 1);
  await expect(one.move('pear', ['h3'], { signal: AbortSignal.abort() })).rejects.toThrow(
    MigrationCancelledError,
  );
  await one.split('m');
  await one.move('pear', ['h3']);
  await one.move('apple', ['h1']);
  await hosts.stop('h3');

  await expect(dropTable(h1, 'orders')).rejects.toThrow('its shard on h3 has no quorum');
  await expect(removeHost(h1, 'h3')).rejects.toThrow('has no quorum without it');
  await removeHost(h1, 'h3', { allowDataLoss: true });
  expect([await dropTable(h1, 'orders'), await dropTable(h1, 'orders')]).toEqual([true, false]);

  const next = await openTable<number>(hosts.host('h2'), 'orders', { splitBy: 'hash' });
  expect(await next.get('pear')).toBeUndefined();
  await expect(one.get('apple')).rejects.toThrow(TableDroppedError);
  await expect(two.set('apple', 2)).rejects.toThrow(TableDroppedError);
});

it('does not take a host for dead because the caller has just started, and is still connecting', async () => {
  const hosts = await OpenedHosts.open();
  await hosts.table('orders', options);
  await hosts.stop('h1');
  const h1 = await hosts.start('h1');
  await eventually('h1 connects', () => ['h2', 'h3'].every((host) => h1.links.isReachable(host as NodeId)));
  const connecting = vi.spyOn(h1.links, 'isReachable').mockImplementation((host) => host !== 'h3');

  const refused = expect(removeHost(h1, 'h3')).rejects.toThrow('it is running');
  await HostTables.of(h1);
  await nextTurn();
  connecting.mockRestore();

  await refused;
});

it('refuses to drop a table while the target of a migration has no quorum', async () => {
  // Below table version 2, the planner cannot cancel the migration meanwhile.
  const hosts = await OpenedHosts.stopped({ machineVersionDelayMs: 2 ** 30 });
  await hosts.reopen();
  const [one] = await hosts.table<number>('orders', options);
  const tables = await HostTables.of(hosts.host('h1'));
  await one.set('pear', 1);
  await hosts.stop('h3');
  await whenPossible(() =>
    tables.change('orders', (known) => {
      const plan = known && planMove(known, '' as ByteString, { id: 99, members: ['h3'] });
      return known && plan && known.underWay.length === 0 ? addMigration(known, plan) : known;
    }),
  );

  await expect(dropTable(hosts.host('h1'), 'orders')).rejects.toThrow('its shard on h3 has no quorum');
  expect(await whenPossible(() => one.get('pear'))).toBe(1);
});

it('a known table opens without a read of the directory if that has no quorum', async () => {
  const hosts = await OpenedHosts.open();
  const [table] = await hosts.table('shop', { splitBy: 'range', copies: 1 });
  await whenPossible(() => table.move('a', ['h1']));
  const tables = await HostTables.of(hosts.host('h1'));
  await hosts.stop('h2');
  await hosts.stop('h3');
  await expect.poll(() => tables.view().isLive('h2') || tables.view().isLive('h3')).toBe(false);
  const refresh = vi.spyOn(tables.directory, 'refresh');

  const opened = await openTable(hosts.host('h1'), 'shop', { splitBy: 'range', copies: 1 });

  expect(refresh).not.toHaveBeenCalledWith('shop');
  await whenPossible(() => opened.set('a', 1));
});

it('a migration does not start over if its source elects another leader', async () => {
  const hosts = await OpenedHosts.open();
  const [table] = await hosts.table('shop', { splitBy: 'range' });
  await whenPossible(() => table.set('b', 1));
  const record = (await HostTables.of(hosts.host('h1'))).record('shop');
  const source = `${SHARD_GROUP_PREFIX}${record?.parts[0]?.id}`;
  const replicas = (['h1', 'h2', 'h3'] as const).map((name) => hosts.host(name).openNodes.get(source));
  const { catchUp } = RowCopy.prototype;
  const gate = new EventEmitter();
  const released = once(gate, 'open');
  const copies = vi.spyOn(RowCopy.prototype, 'catchUp').mockImplementation(async function (this: RowCopy) {
    await released;
    return await catchUp.call(this);
  });
  const queries = vi.spyOn(RunningAttempts.prototype, 'runsOn');
  onTestFinished(() => void vi.restoreAllMocks());
  const split = table.split('b');
  await expect.poll(() => copies).toHaveBeenCalled();

  // The preferred leader takes over again at once, possibly before the other one has seen the migration.
  const hasDeferred = async () => {
    await Promise.allSettled(replicas.map((node) => node?.transferLeadership(null)));
    return queries.mock.settledResults.some(({ value }) => value === true);
  };
  await expect.poll(hasDeferred).toBe(true);
  gate.emit('open');

  expect(await split).toBe(true);
  expect(await whenPossible(() => table.get('b'))).toBe(1);
});
