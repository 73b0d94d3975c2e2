/** The group of locks, maps and typed machines survives whatever the directory survives. */

import { describe, expect, it } from 'vitest';
import { isMajority, type NodeId } from '../../../generated/vocabulary.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { DIRECTORY, SHARED_GROUP } from '../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { DamagedStorageError } from '../../../runtime/raft/storage/storage-errors.ts';
import { removeHost, retireHost } from '../../../runtime/tables/host-operations.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { VirtualHosts } from './virtual-hosts.ts';

const FOUNDERS = ['h1', 'h2', 'h3'];
const FIVE = [...FOUNDERS, 'h4', 'h5'];

const prices = (hosts: VirtualHosts, name: string) => openMap<number>(hosts.host(name), 'prices');
const statusOn = (hosts: VirtualHosts, name: string) => hosts.settle(tablesStatus(hosts.host(name)));

/** No host opens a table. */
async function founded(founders: readonly string[]): Promise<VirtualHosts> {
  const hosts = new VirtualHosts(founders, { lostAfterMs: 5000 });
  await hosts.settle(Promise.all(founders.map((name) => prices(hosts, name).set('pear', 3))));
  return hosts;
}

function join(hosts: VirtualHosts, names: readonly string[]): void {
  for (const name of names) void hosts.join(name, ['h1']).sharedNode();
}

async function untilSettled(hosts: VirtualHosts, name: string): Promise<void> {
  while (!(await statusOn(hosts, name)).isSettled) await hosts.pass(100);
}

/** The configuration in the longest log of the group. */
function configurationOf(hosts: VirtualHosts, names: readonly string[], group: string) {
  const nodes = names.flatMap((name) => hosts.host(name).openNodes.get(group) ?? []);
  const statuses = nodes.filter(({ isRunning }) => isRunning).map((node) => node.status());
  return statuses.reduce((one, other) => (other.lastLogIndex > one.lastLogIndex ? other : one)).configuration;
}

/** Until both have their final voters, each quorum of the directory must be one of the shared group. */
async function expectSafeChange(
  hosts: VirtualHosts,
  live: readonly string[],
  isFinal: (voters: readonly string[]) => boolean,
) {
  const subsets = Array.from(
    { length: 2 ** live.length },
    (_, bits) => new Set(live.filter((_, at) => (bits >> at) % 2 === 1) as NodeId[]),
  );
  for (let ms = 0; ms < 30_000; ms += 10) {
    const directory = configurationOf(hosts, live, DIRECTORY);
    const shared = configurationOf(hosts, live, SHARED_GROUP);
    const unsafe = subsets.find((left) => isMajority(directory, left) && !isMajority(shared, left));
    expect(unsafe, JSON.stringify({ directory, shared })).toBeUndefined();
    if ([directory, shared].every(({ voters, oldVoters }) => oldVoters.length === 0 && isFinal(voters)))
      return;
    await hosts.pass(10);
  }
  throw new Error('The voters do not reach their final state.');
}

describe('each quorum of the directory is one of the shared group', () => {
  it.each([[['h1']], [FOUNDERS]])('while the founders %s grow to five hosts', async (founders) => {
    const hosts = await founded(founders);

    join(hosts, FIVE.slice(founders.length));

    await expectSafeChange(hosts, FIVE, (voters) => voters.length === 5);
  });

  it.each(FOUNDERS)('while %s retires, and a spare host takes its vote', async (name) => {
    const hosts = await founded(FOUNDERS);
    const all = [...FOUNDERS, 'h4'];
    join(hosts, ['h4']);
    await hosts.pass(3000);

    const retiring = retireHost(hosts.host('h4'), name);

    await expectSafeChange(hosts, all, (voters) => !voters.includes(name));
    await hosts.settle(retiring);
  });

  it('while five voters shrink to three', async () => {
    const hosts = await founded(FIVE);

    const retiring = retireHost(hosts.host('h2'), 'h1');

    await expectSafeChange(hosts, FIVE, (voters) => voters.length === 3);
    await hosts.settle(retiring);
  });

  it('while a lost host is replaced', async () => {
    const hosts = await founded(FOUNDERS);
    join(hosts, ['h4']);
    await hosts.pass(3000);

    hosts.setLinks('h1', 'cut');

    await expectSafeChange(hosts, ['h2', 'h3', 'h4'], (voters) => !voters.includes('h1'));
  });
});

it('a map survives two founders that die as soon as five hosts count as voters', async () => {
  const hosts = await founded(FOUNDERS);
  join(hosts, ['h4', 'h5']);
  while ((await statusOn(hosts, 'h3')).hosts.filter(({ isVoter }) => isVoter).length < 5);

  for (const name of ['h1', 'h2']) hosts.setLinks(name, 'cut');
  await hosts.pass(3000);
  for (const name of ['h1', 'h2']) await hosts.settle(removeHost(hosts.host('h3'), name));
  await untilSettled(hosts, 'h3');

  expect(await hosts.settle(prices(hosts, 'h5').get('pear'))).toBe(3);
});

it('the shared group returns to the voters of the directory if an announced change is no longer due', async () => {
  const hosts = await founded(FOUNDERS);
  join(hosts, ['h4']);
  await hosts.pass(3000);
  const { directory } = await HostTables.of(hosts.host('h1'));

  await hosts.settle(
    directory.changeShared(() => ({ from: FOUNDERS, to: ['h2', 'h3', 'h4'], isDone: false })),
  );
  await hosts.pass(5000);

  expect(configurationOf(hosts, FOUNDERS, SHARED_GROUP).voters).toEqual(FOUNDERS);
});

it('a host stops if it cannot open its replica of the shared group', async () => {
  const hosts = await founded(FOUNDERS);
  const host = hosts.join('h4', ['h1']);
  const damage = new DamagedStorageError({ path: 'log', offset: 0, expected: 'a record', actual: 'zeros' });
  hosts.failOpening('h4', SHARED_GROUP, damage);

  await hosts.settle(HostTables.of(host));
  await hosts.pass(3000);

  expect((await statusOn(hosts, 'h1')).problems).toEqual([
    expect.stringMatching(/^The host h4 is unreachable/),
  ]);
});

describe('a shared group that has lost its quorum while it was behind the directory', () => {
  /** As under an earlier release: h1 and h2 are gone, and the group has never added h4 and h5. */
  async function behind(): Promise<VirtualHosts> {
    const hosts = await founded(FOUNDERS);
    const nodesOf = (group: string) =>
      FOUNDERS.map((name) => hosts.host(name).openNodes.get(group) as RaftNode);
    for (const node of nodesOf(SHARED_GROUP)) node.reconfigure = () => Promise.reject(new Error('It lags.'));
    join(hosts, ['h4', 'h5']);
    await hosts.pass(5000);
    const leader = nodesOf(DIRECTORY).find((node) => node.status().leaderId === node.id) as RaftNode;
    const learners = leader.status().configuration.learners;
    await hosts.settle(leader.reconfigure(learners.map((id) => ({ kind: 'promote', id }))));
    const { isSettled, hosts: all } = await statusOn(hosts, 'h5');
    expect([isSettled, all.filter(({ isVoter }) => isVoter).map(({ name }) => name)]).toEqual([
      false,
      FOUNDERS,
    ]);
    for (const name of ['h1', 'h2']) hosts.setLinks(name, 'cut');
    await hosts.pass(3000);
    return hosts;
  }

  const noQuorum = /locks, maps and typed machines has no quorum\. Start h1, h2\. .* raftchart tables save/;

  it('is a problem on every host, also on one that is no member of it', async () => {
    const hosts = await behind();

    for (const name of ['h3', 'h5'])
      expect((await statusOn(hosts, name)).problems).toContainEqual(expect.stringMatching(noQuorum));
  });

  it('keeps its voters from being removed or retired', async () => {
    const hosts = await behind();
    const refusal = { name: 'HostChangeRefusedError', message: expect.stringMatching(noQuorum) };

    await expect(hosts.settle(removeHost(hosts.host('h5'), 'h1'))).rejects.toMatchObject(refusal);
    await expect(hosts.settle(retireHost(hosts.host('h5'), 'h3'))).rejects.toMatchObject(refusal);
  });

  it('is given up with allowDataLoss, and then holds up no change of the hosts', async () => {
    const hosts = await behind();

    for (const name of ['h1', 'h2'])
      await hosts.settle(removeHost(hosts.host('h5'), name, { allowDataLoss: true }));
    const { isSettled, problems } = await statusOn(hosts, 'h5');
    await hosts.settle(retireHost(hosts.host('h5'), 'h3'));

    expect(problems).toEqual([expect.stringMatching(/typed machines is lost for good.* tables save/)]);
    expect(isSettled).toBe(false);
  });
});
