/** All servers of a cluster restart with new addresses. */

import { expect, it } from 'vitest';
import { putForSure, valueAt } from './gateway-client.ts';
import { ProcessCluster } from './process-cluster.ts';

const names = ['a', 'b', 'c'];

it('a cluster that has grown from one server finds its servers by --initial-cluster', async () => {
  const cluster = await ProcessCluster.prepare(names);
  await cluster.launch('a', 'new', ['a']).listening();
  await cluster.grow('b', 'a', ['a', 'b']);
  await cluster.grow('c', 'a', names);
  await putForSure(cluster.endpointOf('a'), 'before', 'value');
  // The servers still hold their ports, so the new ones differ.
  await cluster.chooseAddresses();
  await Promise.all(names.map((name) => cluster.server(name).end('SIGTERM')));

  const moved = names.map((name) => cluster.launch(name, 'existing'));

  await Promise.all(moved.map((server) => server.listening()));
  for (const name of names) await putForSure(cluster.endpointOf(name), name, 'value');
  expect(await valueAt(cluster.endpointOf('c'), 'before')).toBe('value');
  for (const { output } of moved) expect(output).not.toContain('wrongPeer');
});
