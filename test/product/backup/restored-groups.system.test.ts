/** Restored hosts whose program uses only groups of its own. */

import { expect, it } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { skipIdleTime } from '../../runtime/node/system/quick-environment.ts';
import { LibraryCluster, newFile } from './library-cluster.ts';

skipIdleTime();

const onlyGroups = { machines: undefined, clients: undefined, joinExisting: false } as never;
const pay = (store: Parameters<typeof openMap>[0]) =>
  whenPossible(() => openMap(store, 'paid').set('order', 1));

/** Opens all founders, and the group on its members. Returns the first of those. */
async function start(cluster: LibraryCluster, members: readonly string[]) {
  const hosts = await Promise.all(cluster.founders.map((id) => cluster.host(id, onlyGroups)));
  const [host, ...others] = hosts.filter(({ id }) => members.includes(id)) as [RaftHost, ...RaftHost[]];
  const open = (each: RaftHost) => each.openGroup('orders', { members });
  const [group] = await Promise.all([open(host), ...others.map(open)]);
  return { host, others, group, hosts };
}

async function backupOf(...members: readonly string[]): Promise<string> {
  const { host, group } = await start(await LibraryCluster.prepare(...members), members);
  const file = newFile();
  await pay(group);
  await whenPossible(() => backUp(host, file));
  return file;
}

it.each([
  ['one of its members remains', ['d', 'x'], ['d', 'e']],
  ['all ids are new', ['x', 'y'], ['a', 'e']],
])(
  'a group that a minority of the hosts runs gets a leader and its voters if %s',
  async (_, old, members) => {
    const cluster = await LibraryCluster.restored(await backupOf(...old), 'a', 'b', 'c', 'd', 'e');

    const { group } = await start(cluster, members);

    expect(await whenPossible(() => openMap(group, 'paid').get('order'))).toBe(1);
    await expect.poll(() => group.status().committedConfiguration.voters).toEqual(members);
    expect(cluster.problems.join()).toContain(`"orders" has lost a member. Open it on ${members[0]}.`);
  },
);

const impatient = { requestLimits: { requestTimeoutMs: 1000 } };

it('a restored group is not ready, and takes no write, until it can lose a voter', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a', 'x', 'y'), 'a', 'b', 'c', 'd');
  const hosts = await Promise.all(['a', 'b', 'c'].map((id) => cluster.host(id, onlyGroups)));
  const [a, b, c] = hosts as [RaftHost, RaftHost, RaftHost];
  const [group] = await Promise.all([a.openGroup('orders', impatient), b.openGroup('orders')]);
  await expect.poll(() => group.status().committedConfiguration.voters).toEqual(['a', 'b']);
  expect(await whenPossible(() => openMap(group, 'paid').get('order'))).toBe(1);

  for (const _ of ['before a compaction', 'after it']) {
    await expect(openMap(group, 'paid').set('order', 2)).rejects.toMatchObject({ outcome: 'refused' });
    group.trigger({ type: 'CompactionRequested' });
  }
  expect(a.isReady()).toBe(false);
  await c.openGroup('orders');
  await pay(group);

  expect(group.status().committedConfiguration).toMatchObject({ voters: ['a', 'b', 'c'], oldVoters: [] });
  // The wait does not return, although d is still a future voter.
  await whenPossible(() => group.reconfigure([{ kind: 'remove', id: 'c' }]));
  await pay(group);
});

it('a group that has taken a write does not wait again if it restarts with more planned voters', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a', 'x'), 'a', 'b', 'c');
  const before = await start(cluster, ['a', 'b']);
  await pay(before.group);
  await Promise.all(before.hosts.map((host) => host.close()));

  const [a, b] = await Promise.all([cluster.host('a', onlyGroups), cluster.host('b', onlyGroups)]);
  const [group] = await Promise.all([a.openGroup('orders'), b.openGroup('orders')]);

  await pay(group);
  expect(group.status().configuration).toMatchObject({ voters: ['a', 'b'], futureVoters: ['c'] });
  await expect.poll(() => a.isReady()).toBe(true);
});

it('a leader that was once added to the group waits for three voters too', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a', 'x', 'y'), 'a', 'b', 'c', 'd');
  const [a, b] = await Promise.all([cluster.host('a', onlyGroups), cluster.host('b', onlyGroups)]);
  await cluster.host('c', onlyGroups);
  const first = await a.openGroup('orders');
  const added = await b.openGroup('orders', { ...impatient, joinExisting: true });
  await expect.poll(() => first.status().committedConfiguration.voters).toEqual(['a', 'b']);
  await whenPossible(() => first.transferLeadership('b'));
  await expect.poll(() => added.status().leaderId).toBe('b');

  await expect(openMap(added, 'paid').set('order', 2)).rejects.toMatchObject({ outcome: 'refused' });
});

it('a restored host is not ready alone, although its program has used no group yet', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a'), 'a', 'b');

  const host = await cluster.host('b', onlyGroups);
  await expect.poll(() => [...host.openNodes.values()].filter((node) => node.isRunning)).toHaveLength(2);

  expect(host.isReady()).toBe(false);
  await cluster.host('a', onlyGroups);
  await expect.poll(() => host.isReady()).toBe(true);
});

it('a group of all hosts survives the loss of the only one that remained, while the third is late', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('b', 'x', 'y'), 'a', 'b', 'c');
  const open = async (id: string) => {
    const host = await cluster.host(id, onlyGroups);
    return { host, group: await host.openGroup('orders') };
  };
  const [a, b] = await Promise.all([open('a'), open('b')]);
  await whenPossible(() => openMap(a.group, 'paid').set('order', 2));

  await b.host.close({ timeoutMs: 0 });
  await open('c');

  expect(await whenPossible(() => openMap(a.group, 'paid').get('order'))).toBe(2);
});

it('no group takes a write while the directory may be on the first host only, also after a restart', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a'), 'a', 'b');
  await (await cluster.host('a', onlyGroups)).close();
  const host = await cluster.host('a', onlyGroups);
  const group = await host.openGroup('orders', impatient);
  expect(await whenPossible(() => openMap(group, 'paid').get('order'))).toBe(1);

  await expect(openMap(group, 'paid').set('order', 2)).rejects.toMatchObject({ outcome: 'refused' });
  await cluster.host('b', onlyGroups);

  await pay(group);
});

it('a new group takes no write either while the directory may be on the first host only', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a'), 'a', 'b');
  const host = await cluster.host('a', onlyGroups);
  const group = await host.openGroup('stock', { ...impatient, members: ['a'] });

  await expect(openMap(group, 'paid').set('order', 2)).rejects.toMatchObject({ outcome: 'refused' });
  expect(group.isReady()).toBe(false);
  await cluster.host('b', onlyGroups);

  await pay(group);
});

it('the first host of a group is not ready on its election, but once a majority has the data', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a', 'b'), 'a', 'b');
  const [a, b] = await Promise.all([cluster.host('a', onlyGroups), cluster.host('b', onlyGroups)]);
  await pay(a);
  await expect.poll(() => a.healthProblems).toEqual({ orders: 'closed' });
  const readyAsLeader: boolean[] = [];
  await a.openGroup('orders', { onLeader: (id) => id === 'a' && readyAsLeader.push(a.isReady()) });

  await b.openGroup('orders');

  await expect.poll(() => a.isReady()).toBe(true);
  expect(readyAsLeader[0]).toBe(false);
});

it('a group that only one host has opened holds up no other write, but that host is not ready', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a', 'b', 'c'), 'a', 'b', 'c');
  const [a, b] = await Promise.all([cluster.host('a', onlyGroups), cluster.host('b', onlyGroups)]);
  await a.openGroup('orders');

  await Promise.all([pay(a), pay(b)]);

  expect(a.isReady()).toBe(false);
});

it('a host that has never run a restored group does not list it, or miss it once it is deleted', async () => {
  const file = await backupOf('b');
  const { host, hosts } = await start(await LibraryCluster.restored(file, 'a', 'b'), ['b']);
  expect(hosts.map(({ groupNames }) => groupNames)).toEqual([[], ['orders']]);

  await host.removeGroup('orders');

  expect(await whenPossible(() => backUp(host, newFile()))).toMatchObject({ missing: [] });
});

it('a restored group keeps its learners', async () => {
  const [old, file] = [await LibraryCluster.prepare('a', 'b'), newFile()];
  const { host, group } = await start(old, ['a']);
  await whenPossible(() => group.reconfigure([{ kind: 'addLearner', id: 'b', address: old.addressOf('b') }]));
  await pay(group);
  await whenPossible(() => backUp(host, file));

  const { hosts } = await start(await LibraryCluster.restored(file, 'a', 'b'), ['a']);

  const learner = await defined(hosts[1]).openGroup('orders', { joinExisting: true });
  expect(await whenPossible(() => openMap(learner, 'paid').get('order'))).toBe(1);
  expect(learner.status().configuration).toMatchObject({ voters: ['a'], learners: ['b'], futureVoters: [] });
});

/** a and b are restored, and `use` runs on b. Then c replaces b in the group, and a restarts. */
async function replaceAfter(use: (host: RaftHost) => unknown) {
  const file = await backupOf('a', 'b');
  const cluster = await LibraryCluster.restored(file, 'a', 'b');
  const { host, others, group } = await start(cluster, ['a', 'b']);
  await Promise.all(others.map(use));
  const options = {
    ...(onlyGroups as object),
    peers: { a: cluster.addressOf('a'), c: cluster.addressOf('c') },
  };
  await whenPossible(() =>
    group.reconfigure([{ kind: 'addFutureVoter', id: 'c', address: options.peers.c }]),
  );
  const added = await cluster.host('c', options);
  await pay(await added.openGroup('orders', { joinExisting: true }));
  await whenPossible(() => group.reconfigure([{ kind: 'remove', id: 'b' }]));
  await Promise.all([host, ...others].map((each) => each.close()));
  const kept = await cluster.host('a', options);
  await pay(await kept.openGroup('orders'));
  await expect.poll(() => added.links.isReachable('a' as never)).toBe(true);
  return { file, kept, added };
}

it('their groups are served and saved when the directory has lost its quorum, with the next step', async () => {
  const { file, kept, added } = await replaceAfter(() => undefined);

  for (const host of [kept, added]) {
    expect(host.isReady()).toBe(true);
    expect(await backUp(host, file, { allowMissing: true })).toMatchObject({
      items: [{ item: 'the group "orders"' }],
      missing: [expect.stringMatching(/^any group .* restore them on the present hosts/)],
    });
  }
});

it.each([
  ['a map', pay],
  [
    'a table',
    (host: RaftHost) => openTable(host, 'rows', { splitBy: 'hash' }).then((table) => table.set('row', 1)),
  ],
])('their backups do not leave out %s that another host has written', async (_, use) => {
  const { file, kept, added } = await replaceAfter(use);

  await expect(backUp(added, file)).rejects.toThrow(/was written, but lacks/);
  await expect(backUp(kept, file)).rejects.toMatchObject({ outcome: 'refused' });
});

it('a backup does not trust an empty replica while the other hosts are only down', async () => {
  const cluster = await LibraryCluster.restored(await backupOf('a'), 'a', 'b');
  const [host, other] = await Promise.all([cluster.host('a', onlyGroups), cluster.host('b', onlyGroups)]);
  await pay(await host.openGroup('orders'));
  await whenPossible(() => backUp(host, newFile()));

  await other.close();

  await expect(backUp(host, newFile())).rejects.toThrow(/was written, but lacks any group/);
});

it('a backup right after a start notices the groups of the other hosts', async () => {
  const cluster = await LibraryCluster.prepare('a', 'b');
  const [a, b] = await Promise.all([cluster.host('a', onlyGroups), cluster.host('b', onlyGroups)]);
  await pay(await b.openGroup('orders', { members: ['b'] }));
  await a.close();

  const backup = backUp(await cluster.host('a', onlyGroups), newFile());

  await expect(backup).rejects.toThrow(/was written, but lacks the group "orders"/);
});
