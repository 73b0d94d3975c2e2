/** The directory decides about names, whatever `peers` the hosts have. */

import { expect, it, vi } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { decode } from '../../../runtime/calls/stored-values.ts';
import type { OpenGroupOptions } from '../../../runtime/groups/group-options.ts';
import { DIRECTORY, type RaftHost } from '../../../runtime/groups/raft-host.ts';
import { StorageFailedError } from '../../../runtime/raft/storage/storage-errors.ts';
import { retireHost } from '../../../runtime/tables/host-operations.ts';
import { MemoryMembers, NAMES } from '../node/cluster/memory-members.ts';

/** Longer than a request's timeout, and than the time in which a host joins. */
const SETTLE_MS = 8000;

function hostsInMemory() {
  const members = new MemoryMembers('host');
  /** Lets the time pass that the call may need. */
  const settled = async <Result>(call: Promise<Result>): Promise<Result> => {
    await Promise.all([Promise.allSettled([call]), members.clock.skip(SETTLE_MS)]);
    return await call;
  };
  const write = (host: RaftHost, name: string, options: OpenGroupOptions = { members: [host.id] }) =>
    host
      .openGroup(name, { ...options, onFailure: () => undefined })
      .then((group) => openMap(group, 'notes').set('by', host.id));
  const founders = () =>
    Promise.all(NAMES.map((id) => members.host(id))) as Promise<[RaftHost, RaftHost, RaftHost]>;
  return { members, settled, write, founders };
}

it('the end of a chain of hosts cannot create a name while most of the directory is down', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const [n1] = await founders();
  await settled(write(n1, 'first'));
  await members.host('n4', ['n1', 'n4']);
  const n5 = await settled(members.host('n5', ['n4', 'n5'], true));
  await settled(write(n5, 'second'));

  for (const id of NAMES) await members.stop(id);

  await expect(settled(write(n5, 'third'))).rejects.toThrow(
    'The directory needs a majority of n1, n2, n3, n4, n5',
  );
});

it('a majority of the directory creates a group, although a listed host knows only the one that is down', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const [n1] = await founders();
  await settled(write(n1, 'first'));
  await members.host('n4', ['n1', 'n4'], true);
  const n2 = await settled(members.host('n2', [...NAMES, 'n4']));
  await members.stop('n1');
  await members.clock.skip(SETTLE_MS);

  await expect(settled(write(n2, 'second'))).resolves.toBeUndefined();
});

it('a host that was away does not revive a removed group beside its successor', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const [n1, n2] = await founders();
  await settled(n1.openGroup('orders'));
  await members.stop('n3');
  await settled(n1.removeGroup('orders').then(() => write(n1, 'orders')));

  const opened = [members.host('n3').then((n3) => n3.openGroup('orders')), n2.openGroup('orders')];

  const reason = { message: expect.stringContaining('it exists on n1') };
  expect(await settled(Promise.allSettled(opened))).toMatchObject([{ reason }, { reason }]);
});

it('hosts that list a sole founder use its directory, and found none of their own', async () => {
  const { members, settled, write } = hostsInMemory();
  const hosts = await settled(
    Promise.all([members.host('n1', ['n1']), members.host('n2'), members.host('n3')]),
  );

  const outcomes = await settled(Promise.allSettled(hosts.map((host) => write(host, 'orders'))));

  expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
  expect(hosts.map((host) => host.sharedVoters)).toEqual([['n1'], [], []]);
});

it('a host that is joining the directory asks no other host to found one', async () => {
  const { members, settled, write } = hostsInMemory();
  const [n1, n2] = await settled(
    Promise.all([members.host('n1', ['n1']), members.host('n2'), members.host('n3')]),
  );
  const calls = vi.spyOn(n2.links.calls, 'call');

  await settled(write(n1, 'orders'));

  const invitations = calls.mock.calls.filter(([, kind]) => kind === 'invite');
  expect(n2.hasGroup(DIRECTORY)).toBe(true);
  expect(invitations.map(([, , request]) => decode(request))).not.toContainEqual(
    expect.objectContaining({ isFounded: false }),
  );
});

it('lists that name no founders keep a group waiting, with the step that ends it', async () => {
  const { members, settled, write } = hostsInMemory();
  const ring = { n1: ['n1', 'n2'], n2: ['n2', 'n3'], n3: ['n3', 'n1'] };
  const [n1] = await settled(Promise.all(Object.entries(ring).map(([id, ids]) => members.host(id, ids))));

  await expect(settled(write(n1 as RaftHost, 'orders'))).rejects.toThrow(
    'List all hosts in peers on every host',
  );

  const again = await members.host('n1');
  for (const id of ['n2', 'n3']) await members.host(id);
  await members.clock.skip(SETTLE_MS);
  await expect(settled(write(again, 'orders'))).resolves.toBeUndefined();
});

it('the directory follows hosts that replace all founders without removeHost', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const [n1] = await founders();
  await settled(write(n1, 'first'));
  const added: RaftHost[] = [];

  for (const [at, founder] of NAMES.entries()) {
    added.push(await settled(members.host(`n${at + 4}`, [`n${at + 3}`, `n${at + 4}`])));
    await settled(members.stop(founder));
  }

  await expect(settled(write(added[0] as RaftHost, 'second'))).resolves.toBeUndefined();
});

it('a host that has joined a cluster with maps creates groups, and takes no part in the internal ones', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const [n1] = await founders();
  await settled(openMap(n1, 'prices').set('pear', 3));
  const n4 = await members.host('n4', ['n1', 'n4'], true);

  await settled(write(n4, 'orders'));

  expect(n4.storedGroups).toEqual(['orders']);
  await expect(settled(write(n1, 'orders'))).rejects.toThrow('it exists on n4');
});

it.each([
  ['keeps', false],
  ['deletes', true],
])(
  'a group that has moved while the directory was away keeps its name if its old host %s it',
  async (_, deletes) => {
    const { members, settled, write, founders } = hostsInMemory();
    const [n1] = await founders();
    await settled(openMap(n1, 'prices').set('pear', 3));
    const n4 = await members.host('n4', ['n1', 'n4'], true);
    const old = await settled(n1.openGroup('orders', { members: ['n1'] }));
    for (const id of ['n2', 'n3']) await members.stop(id);
    await settled(old.reconfigure([{ kind: 'addFutureVoter', id: 'n4', address: defined(n4.peers.n4) }]));
    const moved = await settled(n4.openGroup('orders', { joinExisting: true }));
    // A follower is not told of its removal, so its record is then outdated.
    if (deletes) await settled(old.transferLeadership('n4'));
    await settled((deletes ? moved : old).reconfigure([{ kind: 'remove', id: 'n1' }]));
    if (deletes) await settled(n1.removeGroup('orders'));

    await members.stop('n4');
    const n2 = await settled(members.host('n2'));

    await expect(settled(write(n2, 'orders'))).rejects.toThrow('it exists on n4');
  },
);

it('a host that has retired another stays ready without the directory', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const [n1] = await founders();
  await settled(write(n1, 'first'));
  await settled(members.host('n4', ['n1', 'n4'], true));
  await settled(retireHost(n1, 'n4'));

  for (const id of ['n2', 'n3']) await members.stop(id);
  await members.clock.skip(SETTLE_MS);

  expect(n1.healthProblems).toEqual({});
});

it('an empty shared group that is starting does not count as used, or a backup would miss it', async () => {
  const { settled, write, founders } = hostsInMemory();
  const [n1] = await founders();
  await settled(write(n1, 'first'));

  const starting = n1.openSharedGroup();

  expect(n1.internalGroups.inUse()).toEqual([]);
  await settled(starting);
});

it('a host whose replica of the directory stops keeps its groups, and creates more', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const [n1] = await founders();
  await settled(write(n1, 'first'));

  n1.nodeOf(DIRECTORY)?.stopWith(new StorageFailedError('The disk has failed.'));
  await members.clock.skip(SETTLE_MS);

  await settled(write(n1, 'second'));
  expect([n1.isReady(), members.failures]).toEqual([true, []]);
  expect(members.problems).toContainEqual(expect.objectContaining({ id: 'n1', kind: 'damagedPart' }));
});

it('a host is not ready while a group in which it votes is closed', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  await settled(Promise.all((await founders()).map((host) => write(host, 'orders', {}))));

  const n1 = await settled(members.host('n1'));
  expect(n1.healthProblems).toEqual({ orders: 'closed' });
  await settled(n1.openGroup('orders'));

  expect(n1.isReady()).toBe(true);
});

it('a host waits out a longer election timeout once for all groups, but again for one that it reopens', async () => {
  const { members, settled, write, founders } = hostsInMemory();
  const names = ['a', 'b', 'c'];
  const timeoutOf = (electionTimeoutMs: number) => ({ timers: { electionTimeoutMs } });
  const hosts = await founders();
  await settled(
    Promise.all(hosts.flatMap((host) => names.map((name) => write(host, name, timeoutOf(1400))))),
  );
  const n1 = await members.host('n1');
  const msToOpen = async (name: string, electionTimeoutMs: number) => {
    const beganMs = members.clock.nowMs();
    await n1.openGroup(name, timeoutOf(electionTimeoutMs));
    return Math.round((members.clock.nowMs() - beganMs) / 1000);
  };
  const openInTurn = async () => {
    const seconds = [await msToOpen('a', 400), await msToOpen('b', 400), await msToOpen('c', 1400)];
    await n1.nodeOf('c')?.close();
    return [...seconds, await msToOpen('c', 400)];
  };

  expect(await settled(openInTurn())).toEqual([1, 0, 0, 1]);
});
