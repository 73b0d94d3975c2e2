/** Hosts that join a running cluster, and the group behind the locks and maps of all hosts. */

import { describe, expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { type RaftHost, SHARED_GROUP } from '../../../runtime/groups/raft-host.ts';
import { removeHost, retireHost } from '../../../runtime/tables/host-operations.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';

const FOUNDERS = ['h1', 'h2', 'h3'];
const prices = (host: RaftHost) => openMap<number>(host, 'prices');

/** The founders, and h4, which has joined them. Nothing has used a lock or a map. */
async function fourHosts(): Promise<VirtualHosts> {
  const hosts = new VirtualHosts(FOUNDERS);
  hosts.join('h4', ['h1']);
  await hosts.table('orders', { splitBy: 'range' });
  return hosts;
}

function setOnFounders(hosts: VirtualHosts): Promise<unknown> {
  return hosts.settle(Promise.all(FOUNDERS.map((name) => prices(hosts.host(name)).set('pear', 3))));
}

describe('the shared group', () => {
  it('does not exist in a cluster that has only its founders, and uses neither locks nor maps', async () => {
    const hosts = new VirtualHosts(FOUNDERS);
    await hosts.table('orders', { splitBy: 'range' });

    await hosts.pass(3000);

    expect(FOUNDERS.flatMap((name) => hosts.host(name).storedGroups)).not.toContain(SHARED_GROUP);
  });

  it('passes the vote of a retiring host to one that has never used it', async () => {
    const hosts = await fourHosts();
    await setOnFounders(hosts);

    await hosts.settle(retireHost(hosts.host('h2'), 'h1'));

    const { voters } = (await hosts.host('h2').sharedNode()).status().configuration;
    expect(voters).toEqual(['h2', 'h3', 'h4']);
  });

  it('survives a second loss after a removed host was replaced by one that has never used it', async () => {
    const hosts = await fourHosts();
    await setOnFounders(hosts);
    hosts.setLinks('h1', 'cut');
    await hosts.pass(5000);

    await hosts.settle(removeHost(hosts.host('h3'), 'h1'));
    await hosts.pass(10_000);
    hosts.setLinks('h2', 'cut');
    await hosts.pass(5000);

    expect(await hosts.settle(prices(hosts.host('h3')).get('pear'))).toBe(3);
  });

  it.each([[['h1']], [FOUNDERS]])('keeps its data when the founders %s retire at once', async (founders) => {
    const hosts = new VirtualHosts(founders);
    await hosts.table('orders', { splitBy: 'range' });
    await hosts.settle(prices(hosts.host('h1')).set('pear', 3));
    for (const name of ['h4', 'h5', 'h6']) hosts.join(name, ['h1']);
    await hosts.table('orders', { splitBy: 'range' });

    await hosts.settle(Promise.all(founders.map((name) => retireHost(hosts.host('h4'), name))));
    await hosts.pass(10_000);

    expect(hosts.host('h5').isResting(SHARED_GROUP)).toBe(true);
    expect(await hosts.settle(prices(hosts.host('h5')).get('pear'))).toBe(3);
  });

  it.each(['h1', 'h4'])('works if only %s uses it', async (name) => {
    const hosts = await fourHosts();
    const map = prices(hosts.host(name));

    await hosts.settle(map.set('pear', 3));

    expect(await hosts.settle(map.get('pear'))).toBe(3);
  });
});

describe('the shared group, before its first use,', () => {
  async function expectToWorkOn(hosts: VirtualHosts, name: string): Promise<void> {
    const map = prices(hosts.host(name));
    await hosts.settle(map.set('pear', 3));
    expect(await hosts.settle(map.get('pear'))).toBe(3);
  }

  /** Without tables, nothing else delays the removal of a host. */
  async function withoutTables(founders: readonly string[]): Promise<VirtualHosts> {
    const hosts = new VirtualHosts(founders, { lostAfterMs: 5000 });
    await hosts.settle(Promise.all(founders.map((name) => tablesStatus(hosts.host(name)))));
    return hosts;
  }

  function join(hosts: VirtualHosts, names: readonly string[], known: string): Promise<unknown> {
    return hosts.settle(Promise.all(names.map((name) => HostTables.of(hosts.join(name, [known])))));
  }

  it.each([[['h1']], [FOUNDERS]])('outlives the founders %s, which retire at once', async (founders) => {
    const hosts = await withoutTables(founders);
    await join(hosts, ['h4', 'h5', 'h6'], 'h1');

    await hosts.settle(Promise.all(founders.map((name) => retireHost(hosts.host('h4'), name))));

    await expectToWorkOn(hosts, 'h5');
  });

  it('outlives founders that retire without a replacement', async () => {
    const hosts = await withoutTables(FOUNDERS);

    await hosts.settle(Promise.all(['h1', 'h2'].map((name) => retireHost(hosts.host('h3'), name))));

    await expectToWorkOn(hosts, 'h3');
  });

  it('outlives founders that die and are replaced one by one', async () => {
    const hosts = await withoutTables(FOUNDERS);

    for (const [dead, added] of Object.entries({ h1: 'h4', h2: 'h5' })) {
      hosts.setLinks(dead, 'cut');
      await hosts.pass(3000);
      await hosts.settle(removeHost(hosts.host('h3'), dead));
      await join(hosts, [added], 'h3');
      await hosts.pass(10_000);
    }

    await expectToWorkOn(hosts, 'h5');
  });

  it('removes a dead voter before a retiring one, whose vote it still needs', async () => {
    const hosts = await withoutTables(FOUNDERS);
    hosts.setLinks('h3', 'cut');
    await hosts.pass(3000);

    await hosts.settle(Promise.all([removeHost(hosts.host('h2'), 'h3'), retireHost(hosts.host('h2'), 'h1')]));

    await expectToWorkOn(hosts, 'h2');
  });

  it('outlives the only founder once the grown cluster is settled', async () => {
    const hosts = await withoutTables(['h1']);
    await join(hosts, ['h2', 'h3'], 'h1');
    while (!(await hosts.settle(tablesStatus(hosts.host('h1')))).isSettled) await hosts.pass(10);

    hosts.setLinks('h1', 'cut');
    await hosts.pass(3000);

    await expectToWorkOn(hosts, 'h2');
  });

  it('does not wait for a lost host to take the vote of a retiring one', async () => {
    const hosts = await withoutTables(FOUNDERS);
    await join(hosts, ['h4', 'h5'], 'h1');
    const { directory } = await HostTables.of(hosts.host('h1'));
    while (directory.node.status().committedConfiguration.voters.length < 4) await hosts.pass(10);
    hosts.setLinks('h4', 'cut');

    await hosts.settle(retireHost(hosts.host('h2'), 'h1'));

    await expectToWorkOn(hosts, 'h2');
  });

  it('starts with the founders as its voters, even if their peers were edited', async () => {
    const hosts = await withoutTables(FOUNDERS);
    Object.assign(hosts.host('h3').peers, { h4: 'h4:2380' });

    const nodes = await hosts.settle(Promise.all(FOUNDERS.map((name) => hosts.host(name).sharedNode())));

    for (const node of nodes) expect(node.status().configuration.voters).toEqual(FOUNDERS);
  });
});

it('a host opens the shared group with the recorded voters, whatever its own peers are', async () => {
  const hosts = await fourHosts();
  const h3 = hosts.host('h3');
  // As after a restart with an edited list.
  Object.assign(h3.peers, { h4: 'h4:2380' });

  await hosts.settle(prices(hosts.host('h1')).set('pear', 3));

  expect(await hosts.settle(prices(h3).get('pear'))).toBe(3);
});

describe('openTable on a host that cannot join', () => {
  const open = (host: RaftHost) => openTable(host, 'orders', { splitBy: 'range' });

  it('rejects while no peer is reachable, and succeeds once one is', async () => {
    const hosts = new VirtualHosts(['h1']);
    await hosts.table('orders', { splitBy: 'range' });
    const host = hosts.join('h2', ['h1']);
    hosts.setLinks('h2', 'cut');

    await expect(hosts.settle(open(host))).rejects.toMatchObject({
      name: 'RequestTimeoutError',
      message: expect.stringMatching(/^The host h2 has not joined .* cannot reach h1\./),
    });
    hosts.setLinks('h2', 'heal');

    expect((await hosts.settle(open(host))).name).toBe('orders');
  });

  it('rejects if the cluster has 64 hosts', async () => {
    const hosts = new VirtualHosts(['h1']);
    const { node } = (await hosts.settle(HostTables.of(hosts.host('h1')))).directory;
    await hosts.table('orders', { splitBy: 'range' });
    const others = Array.from({ length: 63 }, (_, at) => ({ kind: 'addLearner', id: `h${at + 2}` }) as const);
    await hosts.settle(node.reconfigure(others));

    await expect(hosts.settle(open(hosts.join('h65', ['h1'])))).rejects.toThrow('at most 64 hosts');
  });
});
