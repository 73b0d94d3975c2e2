/** The directory has the names of all groups, so a name is founded once. */

import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { absencesOf, listDueGroups } from '../../../runtime/node/backup/host-data.ts';
import { SessionMachine } from '../../../runtime/raft/sessions/session-machine.ts';
import { removeHost, retireHost } from '../../../runtime/tables/host-operations.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { LibraryCluster, newCounter, newFile } from '../../product/backup/library-cluster.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';
import { whenPossible } from './opened-hosts.ts';

skipIdleTime();

const onlyGroups = { machines: undefined, clients: undefined } as never;
const write = (group: RaftNode) => whenPossible(() => openMap(group, 'orders').set('1', 'paid'));
const read = (group: RaftNode) => whenPossible(() => openMap(group, 'orders').get('1'));
const namesOn = ({ knownGroups }: RaftHost) => knownGroups.records.groups.map(({ name }) => name);

async function threeHosts(options = onlyGroups) {
  const cluster = await LibraryCluster.prepare('a', 'b', 'c');
  const start = (id: string, more = {}) => cluster.host(id, { ...(options as object), ...more });
  const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);
  await expect
    .poll(() => [a, b, c].map(({ admission }) => admission?.awaitedUpgrade()))
    .toEqual([null, null, null]);
  return { cluster, start, a, b, c };
}

it('without the directory, a replica with data serves, and a new one waits and says why', async () => {
  const { start, a, b, c } = await threeHosts();
  await write(await c.openGroup('audit', { members: ['c'] }));
  await Promise.all([a, b, c].map((host) => host.close()));

  const again = await start('c');

  expect(await read(await again.openGroup('audit'))).toBe('paid');
  expect(again.isReady()).toBe(true);
  const stock = await again.openGroup('stock', { members: ['c'], requestLimits: { requestTimeoutMs: 1000 } });
  await expect(openMap(stock, 'orders').get('1')).rejects.toThrow(
    'The directory needs a majority of a, b, c',
  );
  await start('a');
  await write(stock);
});

it('added hosts that have not met the cluster found nothing, and can join the group later', async () => {
  const cluster = await LibraryCluster.prepare('a');
  const first = await cluster.host('a', onlyGroups);
  await write(await first.openGroup('orders'));
  await first.close();
  const peers = Object.fromEntries(['a', 'b', 'c'].map((id) => [id, cluster.addressOf(id)]));
  const added = await Promise.all(
    ['b', 'c'].map((id) => cluster.host(id, { ...(onlyGroups as object), peers })),
  );
  const failures: string[] = [];
  const options = {
    requestLimits: { requestTimeoutMs: 1000 },
    onFailure: (error: Error) => failures.push(error.message),
  };
  const [copy] = await Promise.all(added.map((host) => host.openGroup('orders', options)));
  await expect(openMap(copy as RaftNode, 'orders').get('1')).rejects.toThrow('Not connected: a.');

  const real = await (await cluster.host('a', onlyGroups)).openGroup('orders');

  await expect.poll(() => failures).toEqual(added.map(() => expect.stringContaining('it exists on a')));
  await expect.poll(() => added.flatMap(({ groupNames }) => groupNames)).toEqual([]);
  await whenPossible(() => real.reconfigure([{ kind: 'addLearner', id: 'b', address: peers.b ?? '' }]));
  expect(await read(await (added[0] as RaftHost).openGroup('orders', { joinExisting: true }))).toBe('paid');
});

it('of hosts that found one name with other members at once, at most one succeeds', async () => {
  const { a, b, c } = await threeHosts();
  const names = Array.from({ length: 30 }, (_, at) => `group ${at}`);

  const counts = names.map(async (name) => {
    const opened = [a, b, c].map((host) => host.openGroup(name, { members: [host.id] }).then(write));
    return (await Promise.allSettled(opened)).filter(({ status }) => status === 'fulfilled').length;
  });

  expect(Math.max(...(await Promise.all(counts)))).toBeLessThanOrEqual(1);
});

it('a group is founded while one host is down, which learns of it from a third', async () => {
  const { start, a, c } = await threeHosts();
  await c.close();
  await write(await a.openGroup('audit', { members: ['a'] }));
  await a.close();

  const again = await start('c');

  await expect.poll(() => namesOn(again)).toEqual(['audit']);
});

it('a host that knows only one of the others founds a group through it', async () => {
  const { cluster, start, b } = await threeHosts();
  const peers = { a: cluster.addressOf('a'), d: cluster.addressOf('d') };

  const added = await start('d', { peers });
  await write(await added.openGroup('audit', { members: ['d'] }));

  await expect.poll(() => namesOn(b)).toEqual(['audit']);
  expect(await backUp(added, newFile())).toMatchObject({ missing: [] });
});

it('a group that could never get a leader is refused with the reason', async () => {
  const { a, b, c } = await threeHosts();
  await Promise.all([a, b].map((host) => host.openGroup('gone').then(write)));
  for (const host of [a, b]) await host.removeGroup('gone');

  await expect(c.openGroup('gone')).rejects.toThrow('it was deleted');
  await expect(a.openGroup('other', { members: ['b'] })).rejects.toThrow('a is not among its members');
  await expect(a.openGroup('other', { members: ['a', 'x'] })).rejects.toThrow('no majority without x');
  await write(await c.openGroup('gone', { members: ['c'] }));
  await write(await a.openGroup('other', { members: ['a'] }));
});

it('a group refuses another kind of state machine, on a host with its data and on a new member', async () => {
  const { start, a, b, c } = await threeHosts();
  const open = (host: RaftHost) => host.openGroup('count', { stateMachine: newCounter() });
  const [group] = await Promise.all([open(a), open(b)]);
  await whenPossible(() => group.propose(Buffer.of(1)));
  await a.close();
  const again = await start('a');
  await expect
    .poll(() => c.knownGroups.records.named('count').map(({ machine }) => machine))
    .not.toContain(null);

  for (const host of [again, c]) {
    const opening = host.openGroup('count', { stateMachine: new SessionMachine(newCounter()) });
    await expect(opening).rejects.toThrow('a plain state machine');
    await open(host);
  }
});

it('a group whose host is gone is missing from backups until it is given up', async () => {
  const { start, a, c } = await threeHosts();
  await write(await a.openGroup('orders', { members: ['a'] }));
  await write(await c.openGroup('audit', { members: ['c'] }));
  await expect(a.removeGroup('audit', { allowDataLoss: true })).rejects.toThrow(
    'it is on c, which is running',
  );
  await c.close();
  await expect(backUp(a, newFile())).rejects.toMatchObject({
    name: 'IncompleteBackupError',
    result: { missing: ['the group "audit"'], items: [{ item: 'the group "orders"' }] },
  });

  await a.removeGroup('audit', { allowDataLoss: true });

  expect(await backUp(a, newFile())).toMatchObject({ missing: [] });
  const returned = await start('c');
  await expect.poll(() => namesOn(returned)).toEqual(['orders']);
  await expect(returned.openGroup('audit')).rejects.toThrow('it was given up on a');
});

it('a backup says so if too few hosts respond to know all groups', async () => {
  const { a, b, c } = await threeHosts();
  await write(await a.openGroup('orders', { members: ['a'] }));
  await Promise.all([b.close(), c.close()]);

  await expect(backUp(a, newFile())).rejects.toThrow(/lacks any group .*needs a majority of a, b, c/);
});

it('removeHost refuses a host that has the only replica of a group', async () => {
  const { a, c } = await threeHosts({} as never);
  await write(await c.openGroup('audit', { members: ['c'] }));
  await whenPossible(() => openMap(a, 'settings').set('colour', 'green'));
  await c.close();

  await expect.poll(() => removeHost(a, 'c').catch(String)).toContain('the group "audit" has no majority');
});

it('retireHost refuses a host that a closed group needs, until the group is moved', async () => {
  const { a, c } = await threeHosts({} as never);
  const audit = await c.openGroup('audit', { members: ['c'] });
  await write(audit);
  await whenPossible(() => openMap(a, 'settings').set('colour', 'green'));
  await audit.close();
  await expect.poll(async () => (await tablesStatus(a)).hosts.length).toBe(3);

  await expect(retireHost(a, 'c')).rejects.toThrow('the group "audit" would have no majority without it');
  await c.removeGroup('audit');
  await retireHost(a, 'c');
});

it('a group that is closed at once after a change of its members is known with the new ones', async () => {
  const { a, b } = await threeHosts();
  const options = { members: ['a', 'b'], priorities: { a: 1 } };
  const [audit] = await Promise.all([a.openGroup('audit', options), b.openGroup('audit', options)]);
  await expect.poll(() => audit.status().leaderId).toBe('a');
  await whenPossible(() => audit.reconfigure([{ kind: 'remove', id: 'b' }]));

  await audit.close();

  expect(a.knownGroups.groupsNamed('audit')).toMatchObject([{ voters: ['a'] }]);
});

it('a replica that is left over after a deletion does not open, and says what to do', async () => {
  const { a, b, c } = await threeHosts();
  const [left, ...others] = await Promise.all([c, a, b].map((host) => host.openGroup('orders')));
  await Promise.all([left, ...others].map((group) => write(group as RaftNode)));
  await left?.close();

  for (const host of [a, b]) await host.removeGroup('orders');

  await c.knownGroups.read();
  await expect(c.openGroup('orders')).rejects.toThrow(/it has no majority. Call removeGroup on c/);
});

it('a group that only one of its members has opened fails no backup, and leaves its name free', async () => {
  const { a, b, c } = await threeHosts();
  await write(await b.openGroup('audit', { members: ['b'] }));
  await a.openGroup('feature');

  const { missing } = await backUp(b, newFile());
  await a.removeGroup('feature');
  const groups = await Promise.all([a, b, c].map((host) => host.openGroup('feature')));

  expect(missing).toEqual([]);
  await write(groups[0] as RaftNode);
});

it('a member that no host knows is refused', async () => {
  const { a } = await threeHosts();

  await expect(a.openGroup('orders', { members: ['a', 'b', 'cc'] })).rejects.toThrow(
    'its member cc is not in peers',
  );
});

it('a backup that began without a majority takes no older group for a new one', async () => {
  const { a, b, c } = await threeHosts();
  await write(await c.openGroup('stock', { members: ['c'] }));
  vi.spyOn(c.knownGroups, 'read').mockResolvedValue('No majority.');
  vi.spyOn(c, 'dialledMs', 'get').mockReturnValue(Number.NEGATIVE_INFINITY);
  const due = await listDueGroups(c);
  vi.restoreAllMocks();
  await Promise.all([a, b].map(async (host) => write(await host.openGroup('audit'))));

  const { missing } = await absencesOf(c, due, ['stock'], false);

  expect(missing).toEqual([{ group: 'audit', hosts: ['a', 'b'] }]);
});

it('a group that begins during a backup is in it', async () => {
  const { a, b, c } = await threeHosts();
  const openEverywhere = (name: string) => Promise.all([a, b, c].map((host) => host.openGroup(name)));
  await write((await openEverywhere('orders'))[0] as RaftNode);
  const readNames = a.knownGroups.read.bind(a.knownGroups);
  let count = 0;
  vi.spyOn(a.knownGroups, 'read').mockImplementation(async () => {
    if (++count === 3) await write((await openEverywhere('room'))[0] as RaftNode);
    return await readNames();
  });

  const { items, missing } = await backUp(a, newFile());

  expect([items.map(({ item }) => item), missing]).toEqual([['the group "orders"', 'the group "room"'], []]);
});

it.each([
  ['torn', (path: string) => appendFileSync(path, '0badc0de{"host"')],
  [
    'damaged',
    (path: string) => writeFileSync(path, readFileSync(path, 'utf8').replace('"audit"', '"audix"')),
  ],
  ['lost', rmSync],
])('a host whose records are %s gets them back', async (_, harm) => {
  const { cluster, start, a, c } = await threeHosts();
  await write(await c.openGroup('audit', { members: ['c'] }));
  await expect.poll(() => namesOn(a)).toEqual(['audit']);
  await a.close();

  harm(join(cluster.dataDirOf('a'), 'groups.log'));
  const again = await start('a');

  await expect.poll(() => namesOn(again)).toEqual(['audit']);
});

// Earlier releases have kept no records.
it('a group that was moved before it had records, and has been closed since, is not overlooked', async () => {
  const { cluster, start, a, b, c } = await threeHosts();
  const options = { members: ['a', 'b'], priorities: { a: 1 } };
  const [audit] = await Promise.all([a.openGroup('audit', options), b.openGroup('audit', options)]);
  await expect.poll(() => audit.status().leaderId).toBe('a');
  await whenPossible(() => audit.reconfigure([{ kind: 'remove', id: 'b' }]));
  await b.removeGroup('audit');
  await Promise.all([a, b, c].map((host) => host.close()));
  for (const { id } of [a, b, c]) rmSync(join(cluster.dataDirOf(id), 'groups.log'));

  const [, again] = await Promise.all([start('a'), start('b'), start('c')]);

  const { missing } = await whenPossible(() => backUp(again, newFile(), { allowMissing: true }));
  expect(missing).toEqual(['the group "audit"']);
});
