/** The metrics of typed commands and queries. */

import { expect, it } from 'vitest';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { nodeMetrics } from '../../../runtime/node/metrics/node-metrics.ts';
import { ClientCluster } from '../node/clients/client-cluster.ts';
import { inventory } from './machines/inventory.ts';

async function start(quotaBytes = 2 ** 30) {
  const cluster = await ClientCluster.open({}, { machines: [inventory], quotaBytes });
  const sample = async (id: string, metric: string, name: string) => {
    const pattern = new RegExp(`^raftchart_machine_${metric}\\{.*name="${name}"\\} (.*)$`, 'm');
    return Number(pattern.exec(await nodeMetrics(cluster.node(id)))?.[1]);
  };
  /** The calls and the refusals on each member. */
  const countsOf = (name: string) =>
    Promise.all(
      ['n1', 'n2', 'n3'].map(async (id) =>
        [await sample(id, 'calls_total', name), await sample(id, 'refusals_total', name)].join('/'),
      ),
    );
  return { cluster, sample, countsOf };
}

it('a call is counted only on the member that receives it, also from a client', async () => {
  const { cluster, countsOf } = await start();
  const onFollower = openMachine(cluster.node('n2'), inventory);
  const onClient = openMachine(cluster.connect('a', { members: ['n3'] }), inventory);

  for (const { commands, queries } of [onFollower, onFollower, onClient]) {
    await cluster.until(commands.restock({ sku: 'pear' }));
    await cluster.until(commands.restock({ sku: 'pear', count: -1 }).catch(String));
    await cluster.until(commands.reserve({ id: 'a', sku: 'plum', count: 1 }).catch(String));
    await cluster.until(queries.available('pear'));
    await cluster.until(queries.available(7 as never).catch(String));
  }

  expect(await countsOf('restock')).toEqual(['0/0', '4/2', '2/1']);
  expect(await countsOf('reserve')).toEqual(['0/0', '2/2', '1/1']);
  expect(await countsOf('available')).toEqual(['0/0', '4/2', '2/1']);
});

it('each command of a batch is counted once, under its own name', async () => {
  const { cluster, countsOf } = await start();
  const { commands } = openMachine(cluster.node('n1'), inventory);

  const calls = Array.from({ length: 1000 }, (_, at) => [
    commands.restock({ sku: 'pear', count: at % 250 }),
    commands.reserve({ id: 'a', sku: at % 2 === 0 ? 'plum' : 'pear', count: at % 2 === 0 ? 1 : 0 }),
  ]);
  await cluster.until(Promise.allSettled(calls.flat()));

  expect(cluster.node('n1').status().lastLogIndex).toBeLessThan(1000);
  expect([(await countsOf('restock'))[0], (await countsOf('reserve'))[0]]).toEqual(['1000/4', '1000/500']);
});

it('a command that does not fit into the store counts as refused', async () => {
  const { cluster, countsOf } = await start(50_000);
  const { commands } = openMachine(cluster.node('n1'), inventory);

  let written = 0;
  const restock = () => commands.restock({ sku: `${written}`.padEnd(1000) }).then(() => ++written, String);
  while (typeof (await cluster.until(restock())) === 'number');

  expect((await countsOf('restock'))[0]).toBe(`${written + 1}/1`);
});

it('the latency includes the wait for a quorum', async () => {
  const { cluster, sample } = await start();
  const { commands } = openMachine(cluster.node('n2'), inventory);
  await cluster.until(commands.time());

  await cluster.kill('n1');
  await cluster.until(commands.discard('pear'));

  expect(await sample('n2', 'call_duration_seconds_sum', 'discard')).toBeGreaterThan(0.01);
});

it('a name that was not declared gets no series', async () => {
  const { cluster } = await start();
  const { commands } = openMachine(cluster.connect(), { ...inventory, name: 'unheard' as 'inventory' });

  await expect(cluster.until(commands.time())).rejects.toThrow('no such command');

  expect(await nodeMetrics(cluster.node('n1'))).not.toContain('unheard');
});
