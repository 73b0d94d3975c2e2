/** Clients that are given one member, or a load balancer. */

import { describe, expect, it } from 'vitest';
import { openMachine } from '../../../../runtime/entry-points/client.ts';
import type { OpenConnection } from '../../../../runtime/node/clients/protocol.ts';
import { ClientCluster, counter, historyOf } from './client-cluster.ts';

const connectionsOf = (cluster: ClientCluster) =>
  [...cluster.ports.values()].map(({ status }) => status.connections);

async function start(advertise: (id: string) => string) {
  const cluster = await ClientCluster.open({ advertise });
  await cluster.wait(600);
  return cluster;
}

describe('a client with one endpoint', () => {
  it('finds the leader through a follower', async () => {
    const cluster = await start((id) => id);

    cluster.connect('a', { members: ['n3'] });
    await cluster.wait(20);

    expect(connectionsOf(cluster)).toEqual([1, 0, 0]);
  });

  it('follows a member that is added, and outlives the one that it was given', async () => {
    const cluster = await start((id) => id);
    const { commands } = openMachine(cluster.connect('a', { members: ['n1'] }), counter);
    await cluster.until(commands.add(1));
    await cluster.startNode('n4', { voters: [] });
    cluster.openPort('n4', { advertise: (id) => id });
    await cluster.until(cluster.node('n1').reconfigure([{ kind: 'addLearner', id: 'n4', address: 'n4' }]));
    await cluster.wait(600);

    cluster.isHeld = ({ member }) => member !== 'n4';
    await cluster.kill('n1');

    expect(await cluster.until(commands.add(1))).toBe(2);
  });

  it('forgets a removed member, and does not use one of another cluster', async () => {
    const cluster = await start((id) => id);
    const { queries } = openMachine(cluster.connect('a', { members: ['n1'] }), counter);
    await cluster.wait(20);
    await cluster.until(cluster.node('n1').reconfigure([{ kind: 'remove', id: 'n3' }]));
    await cluster.wait(300);

    cluster.openPort('n2', { history: historyOf('other') });
    await cluster.kill('n1');

    await expect(cluster.until(queries.count())).rejects.toThrow(
      /\(n1: connection refused; n2: it has the history "other" [^;]*\)\./,
    );
  });
});

describe('a client behind a load balancer', () => {
  /** The advertised addresses never respond. `route` chooses the member for the nth connection. */
  async function behind(route: (count: number) => string) {
    const cluster = await start((id) => `inner-${id}`);
    const seen = { dials: 0 };
    const balancer: OpenConnection = (events) => cluster.dial('a', route(seen.dials++))(events);
    const dialler = (): OpenConnection => () => ({ write() {}, setPaused() {}, close() {} });
    const client = cluster.connect('a', { endpoints: new Map([['balancer', balancer]]), dialler });
    return { cluster, seen, ...openMachine(client, counter) };
  }
  const inTurn = (count: number) => `n${3 - (count % 3)}`;

  it.each(['killed', 'silent', 'isolated', 'removed'] as const)(
    'finds the leader, and leaves it when it is %s',
    async (fault) => {
      const { cluster, commands } = await behind(inTurn);
      await cluster.wait(500);
      expect(connectionsOf(cluster)).toEqual([1, 0, 0]);

      if (fault === 'killed') await cluster.kill('n1');
      if (fault === 'silent') cluster.isHeld = ({ member }) => member === 'n1';
      if (fault === 'isolated') cluster.isolate('n1');
      if (fault === 'removed')
        await cluster.until(cluster.node('n1').reconfigure([{ kind: 'remove', id: 'n1' }]));
      const startMs = cluster.clock.nowMs();

      expect(await cluster.until(commands.add(1))).toBe(1);
      expect(cluster.clock.nowMs() - startMs).toBeLessThan(2000);
    },
  );

  it('uses a follower at once if it gets no other member, and dials ever more rarely', async () => {
    const { cluster, seen, commands } = await behind((count) => (count === 0 ? 'n1' : 'n2'));
    await cluster.until(commands.add(1));
    cluster.port('n1').close();
    const startMs = cluster.clock.nowMs();

    await cluster.until(commands.add(1));

    expect(cluster.clock.nowMs() - startMs).toBeLessThan(500);
    await cluster.wait(5000);
    expect(seen.dials).toBeLessThan(20);
  });

  it('does not leave a follower for the leader while a typed call has its second run there', async () => {
    const { cluster, commands } = await behind((count) => (count === 1 ? 'n2' : 'n1'));
    await cluster.until(commands.add(1));
    cluster.isHeld = ({ member }) => member === 'n2' && cluster.port('n2').status.calls > 0;

    const adding = commands.add(1);
    cluster.openPort('n1', {});
    await cluster.wait(900);

    expect(connectionsOf(cluster)).toEqual([1, 1, 0]);
    cluster.isHeld = () => false;
    expect(await cluster.until(adding)).toBe(2);
  });
});
