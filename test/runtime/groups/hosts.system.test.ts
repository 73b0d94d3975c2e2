import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { hostMetrics } from '../../../runtime/node/metrics/host-metrics.ts';
import { eventually } from '../../product/server/eventually.ts';
import { Journal, proposeOnce, proposeText, readText } from '../../product/server/opened-nodes.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';
import { OpenedHosts } from './opened-hosts.ts';

skipIdleTime();

const first = (nodes: readonly RaftNode[]) => nodes[0] as RaftNode;

describe('three hosts', () => {
  it('run many groups side by side, and resume all of them after a restart', async () => {
    const hosts = await OpenedHosts.open();
    const names = Array.from({ length: 20 }, (_, at) => `orders ${at}`);
    const groups = await Promise.all(names.map((name) => hosts.group(name)));

    await Promise.all(groups.map((nodes, at) => proposeOnce(nodes[at % 3] as RaftNode, `put-${at}`)));
    await hosts.close();
    await hosts.reopen();

    const again = await Promise.all(names.map((name) => hosts.group(name)));
    await eventually('all groups have leaders', () =>
      again.flat().every((node) => node.status().leaderId !== null),
    );
    const texts = await Promise.all(again.map((nodes, at) => readText(nodes[(at + 1) % 3] as RaftNode)));
    expect(texts).toEqual(names.map((_, at) => `put-${at}`));
    expect(hosts.host('h1').groupNames).toEqual([...names].sort());
  });

  it('elect other leaders for all groups of a host that stops', async () => {
    const hosts = await OpenedHosts.open();
    const groups = await Promise.all(
      ['a', 'b', 'c', 'd'].map((name) => hosts.group(name, { priorities: { h3: 1 } })),
    );
    for (const nodes of groups) await proposeText(first(nodes), 'before');
    await eventually('h3 leads all groups', () =>
      groups.every((nodes) => first(nodes).status().leaderId === 'h3'),
    );

    await hosts.stop('h3');

    for (const nodes of groups) expect(await proposeText(first(nodes), 'after')).toBe('2');
  });

  it('give each group its own jobs, locks and maps', async () => {
    const hosts = await OpenedHosts.open();
    const [stock, prices] = await Promise.all([hosts.group('stock'), hosts.group('prices')]);
    const [inStock, ofPrices] = [
      openMap<number>(first(stock), 'pears'),
      openMap<number>(first(prices), 'pears'),
    ];

    await Promise.all([inStock.set('ripe', 12), ofPrices.set('ripe', 3)]);
    const job = Promise.any(stock.map((node) => node.whileLeading(({ isHeld }) => isHeld())));
    const locked = first(prices).locks.request('ripe', () =>
      first(stock).locks.request('ripe', () => 'both'),
    );

    expect([await inStock.get('ripe'), await ofPrices.get('ripe')]).toEqual([12, 3]);
    expect(await job).toBe(true);
    expect(await locked).toBe('both');
  });

  it('open and close a group without disturbing the others', async () => {
    const hosts = await OpenedHosts.open();
    const [kept, closed] = await Promise.all([hosts.group('kept'), hosts.group('closed')]);
    await Promise.all([proposeText(first(kept), 'one'), proposeText(first(closed), 'one')]);

    await Promise.all(closed.map((node) => node.close()));
    expect(await proposeText(first(kept), 'two')).toBe('2');

    expect(await proposeText(first(await hosts.group('closed')), 'two')).toBe('2');
  });

  it('export one set of metrics, labelled by group', async () => {
    const hosts = await OpenedHosts.open();
    const groups = await Promise.all(['orders', 'a "new" one'].map((name) => hosts.group(name)));
    await Promise.all(groups.map((nodes) => proposeText(first(nodes), 'one')));

    const few = (await hostMetrics(hosts.host('h1'), { maxGroups: 1 })).split('\n');
    const opening = hosts.host('h1').openGroup('not open yet');
    const lines = (await hostMetrics(hosts.host('h1'))).split('\n');
    await opening;

    expect(lines).toContain('etcd_server_has_leader{group="orders"} 1');
    expect(lines).toContain('etcd_server_has_leader{group="a \\"new\\" one"} 1');
    expect(lines).toContain('raftchart_peer_reachable{group="orders",member="h2"} 1');
    expect(lines).toContain('raftchart_groups{state="without leader"} 0');
    expect(new Set(lines.filter((line) => line.startsWith('# TYPE'))).size).toBe(
      lines.filter((line) => line.startsWith('# TYPE')).length,
    );
    expect(few.filter((line) => line.startsWith('etcd_server_has_leader{'))).toHaveLength(1);
    expect(few.filter((line) => line.startsWith('raftchart_groups{'))).toHaveLength(4);
  });

  it('reject opening a group twice, an unknown option, and the name of a removed group', async () => {
    const hosts = await OpenedHosts.open();
    const host = hosts.host('h1');
    const [node] = await hosts.group('old');
    await proposeText(node as RaftNode, 'one');

    await expect(host.openGroup('old')).rejects.toThrow('Cannot open the group "old" twice');
    await expect(host.openGroup('')).rejects.toThrow(/as the name of a group/);
    await expect(host.openGroup('new', { dataDir: 'x' } as object)).rejects.toThrow(
      /option dataDir of openGroup/,
    );
    await expect(host.removeGroup('new')).rejects.toThrow('this host has no data for it');
    await host.removeGroup('old');
    await expect(host.openGroup('old')).rejects.toThrow(/was removed from this host/);
    expect(host.groupNames).toEqual([]);
  });

  it('refuse to open a group with other members', async () => {
    const hosts = await OpenedHosts.open();
    await openMap(await hosts.host('h1').openGroup('orders', { members: ['h1'] }), 'notes').set('a', 1);
    await expect.poll(() => hosts.host('h2').knownGroups.groupsNamed('orders')[0]?.isFounded).toBe(true);

    const other = hosts.host('h2').openGroup('orders', { members: ['h1', 'h2', 'h3'] });

    await expect(other).rejects.toThrow('it exists on h1, and h2 is not a member');
  });

  it('reject a host that comes back with an older copy of its directory', async () => {
    const hosts = await OpenedHosts.open();
    const [node] = await hosts.group('orders');
    await proposeText(node as RaftNode, 'one');
    await hosts.stop('h3');
    const bringBack = hosts.copyOf('h3');
    await hosts.start('h3');
    const restarted = await hosts.host('h3').openGroup('orders', { stateMachine: new Journal() });
    // Through h3, so that a peer has seen its latest start.
    await proposeText(restarted, 'two');
    await hosts.stop('h3');
    bringBack();

    await hosts.start('h3');
    const failed = new Promise<Error>((resolve) => {
      const options = { stateMachine: new Journal(), onFailure: resolve };
      void hosts.host('h3').openGroup('orders', options).catch(resolve);
    });

    expect((await failed).message).toMatch(/h3 has an older copy of its data directory/);
  });
});

it('a host removes a group whose directory a crash has kept it from creating', async () => {
  const hosts = await OpenedHosts.stopped();
  await (await hosts.start('h1', hosts.peersOf('h1'))).openGroup('new');
  await hosts.stop('h1');
  rmSync(join(hosts.dataDirOf('h1'), 'group-2'), { recursive: true });
  const host = await hosts.start('h1', hosts.peersOf('h1'));

  await host.removeGroup('new');

  expect(host.groupNames).toEqual([]);
});

it('a host deletes the directory of a removed group, also after a crash, and no others', async () => {
  const hosts = await OpenedHosts.stopped();
  const host = await hosts.start('h1', hosts.peersOf('h1'));
  for (const name of ['removed', 'kept']) await host.openGroup(name);
  await host.removeGroup('removed');
  await hosts.stop('h1');
  const snapshots = ['group-2', 'group-3'].map((name) => join(hosts.dataDirOf('h1'), name, '1.snapshot'));
  expect(snapshots.map((snapshot) => existsSync(dirname(snapshot)))).toEqual([false, true]);
  mkdirSync(join(hosts.dataDirOf('h1'), 'group-2'));
  for (const snapshot of snapshots) writeFileSync(snapshot, 'rows');

  await hosts.start('h1', hosts.peersOf('h1'));

  expect(snapshots.map((snapshot) => existsSync(snapshot))).toEqual([false, true]);
  expect(existsSync(join(hosts.dataDirOf('h1'), 'group-2'))).toBe(false);
});
