/** What a client reports, and when, on the virtual clock. misconfigured.system.test.ts has real sockets. */

import { expect, it } from 'vitest';
import { type ClientProblem, openMap } from '../../../../runtime/entry-points/client.ts';
import { ClientCluster, collect, type PortSettings } from './client-cluster.ts';

async function watching(settings: PortSettings = {}, secret?: string) {
  const cluster = await ClientCluster.open(settings);
  const problems: ClientProblem[] = [];
  const client = cluster.connect('a', { secret, onProblem: (problem) => problems.push(problem) });
  const watch = collect(openMap(client, 'flags').watch());
  return { cluster, client, watch, problems, kinds: () => problems.map(({ kind }) => kind) };
}

it('a client that only watches reports each outage once, and is ready between them', async () => {
  const { cluster, client, watch, kinds } = await watching();
  await cluster.wait(200);
  expect(client.isReady()).toBe(true);

  for (const id of ['n1', 'n2']) await cluster.kill(id);
  await cluster.wait(12_000);
  expect([client.isReady(), kinds()]).toEqual([false, ['noLeader']]);

  await cluster.startMember('n1');
  await cluster.until(openMap(client, 'flags').set('checkout', true));
  await cluster.wait(200);
  expect([client.isReady(), watch.items.length]).toEqual([true, 1]);

  for (const id of ['n1', 'n3']) await cluster.kill(id);
  await cluster.wait(6000);
  expect(kinds()).toEqual(['noLeader', 'unreachable']);
});

it('a rolling restart reports nothing, and a closed client is not ready', async () => {
  const { cluster, client, problems } = await watching();

  for (const id of ['n1', 'n2', 'n3']) {
    await cluster.kill(id);
    await cluster.wait(6000);
    await cluster.startMember(id);
    await cluster.wait(1000);
  }
  expect([client.isReady(), problems]).toEqual([true, []]);

  await cluster.until(client.close());
  expect(client.isReady()).toBe(false);
});

it('an endpoint with another secret is reported once, although the others serve the client', async () => {
  const cluster = await ClientCluster.open({ secrets: ['new'] });
  cluster.openPort('n3', { secrets: ['old'] });
  const problems: ClientProblem[] = [];

  const client = cluster.connect('a', {
    secret: 'new',
    members: ['n2', 'n3'],
    onProblem: (one) => problems.push(one),
  });
  await cluster.wait(8000);

  expect(client.isReady()).toBe(true);
  expect(problems).toEqual([
    {
      kind: 'wrongSecret',
      endpoint: 'n3',
      detail: expect.stringMatching(/the secret is wrong.*Pass connect/),
    },
  ]);
});

it('a secret that stops working is not also reported as an outage', async () => {
  const { cluster, kinds } = await watching({ secrets: ['old'] }, 'old');
  await cluster.wait(200);

  for (const id of ['n1', 'n2', 'n3']) cluster.openPort(id, { secrets: ['new'] });
  await cluster.wait(8000);

  expect(kinds()).toEqual(['wrongSecret', 'wrongSecret', 'wrongSecret']);
});
