/** Adds and removes servers as etcd operators do: with `member add` and a start, or with `member remove`. */

import { beforeEach, expect, it } from 'vitest';
import { putForSure, valueAt } from './gateway-client.ts';
import { ProcessCluster } from './process-cluster.ts';

let cluster: ProcessCluster;
beforeEach(async () => {
  cluster = await ProcessCluster.prepare(['a', 'b', 'c', 'd']);
});

async function growToThree(): Promise<void> {
  await cluster.launch('a', 'new', ['a']).listening();
  await cluster.grow('b', 'a', ['a', 'b']);
  await cluster.grow('c', 'b', ['a', 'b', 'c']);
}

const put = (name: string, key: string) => putForSure(cluster.endpointOf(name), key, 'value');

it('a new server can replace a dead one, and the cluster survives the loss of its first (§6)', async () => {
  await growToThree();
  await put('c', 'k');
  await cluster.kill('b');

  await cluster.remove(await cluster.idOf('b', 'a'), 'a');
  await cluster.grow('d', 'c', ['a', 'c', 'd']);

  await cluster.kill('a');
  await put('d', 'l');
  for (const key of ['k', 'l']) expect(await valueAt(cluster.endpointOf('c'), key)).toBe('value');
});

it('a server without its disk is rejected until it is removed and added, and then has a new id', async () => {
  await growToThree();
  const before = await cluster.idOf('c', 'a');
  await cluster.kill('c');
  await cluster.wipe('c');
  const refused = cluster.launch('c', 'existing', ['a', 'b', 'c']);
  expect(await refused.failedStart()).toMatchObject({ code: 1, signal: null });
  expect(refused.output).toContain('it has been running before');

  await cluster.remove(before, 'b');
  await cluster.grow('c', 'b', ['a', 'b', 'c']);

  expect(await cluster.idOf('c', 'a')).not.toBe(before);
  await put('c', 'k');
});

const initialVoters = ['a', 'b', 'c'];

async function startInitialVoters(): Promise<void> {
  await Promise.all(initialVoters.map((name) => cluster.launch(name, 'new', initialVoters).listening()));
  await cluster.until('every member has been announced', async () =>
    (await cluster.members('a')).every((member) => 'clientURLs' in member),
  );
  // A server that was killed before its first write would report that the cluster has not begun. It responds
  // to a linearizable read only after it has applied entries, which are then durable.
  await Promise.all(initialVoters.map((name) => cluster.members(name)));
}

it('an initial voter without its disk is rejected even during an election after a restart', async () => {
  await startInitialVoters();
  await cluster.kill(...initialVoters);
  await cluster.wipe('c');
  await cluster.launch('a', 'new', initialVoters).listening();

  const refused = cluster.launch('c', 'new', initialVoters);
  cluster.launch('b', 'new', initialVoters);

  expect(await refused.failedStart()).toMatchObject({ code: 1, signal: null });
  expect(refused.output).toContain('it has been running before');
});

it('an initial voter without its disk is rejected even if all servers start at the same time', async () => {
  await startInitialVoters();
  await cluster.kill(...initialVoters);
  await cluster.wipe('c');

  const refused = cluster.launch('c', 'new', initialVoters);
  await cluster.until('c waits for the others', async () => refused.output.includes('has not met a, b'));
  cluster.launch('a', 'new', initialVoters);
  cluster.launch('b', 'new', initialVoters);

  expect(await refused.ended).toMatchObject({ code: 1, signal: null });
  expect(refused.output).toContain('Cannot run c with');
});

it('a single initial voter waits for others, and stops immediately on SIGTERM', async () => {
  const waiting = cluster.launch('a', 'new', initialVoters);
  await cluster.until('a waits for the others', async () => waiting.output.includes('has not met b, c'));
  expect(await waiting.end('SIGTERM')).toMatchObject({ code: 0, signal: null });

  await startInitialVoters();

  await put('b', 'k');
});

it('restarted servers do not confuse an added server with its predecessor', async () => {
  await startInitialVoters();
  await cluster.kill('c');
  await cluster.wipe('c');
  await cluster.remove(await cluster.idOf('c', 'a'), 'a');
  await cluster.add('c', 'a');
  const id = await cluster.idOf('c', 'a');
  await cluster.kill('a', 'b');
  await cluster.launch('a', 'new', initialVoters).listening();

  const added = cluster.launch('c', 'existing', initialVoters);
  await cluster.until('c waits for the list of members', async () =>
    added.output.includes('No server has sent the list of members yet'),
  );
  cluster.launch('b', 'new', initialVoters);

  await added.listening();
  const { header } = await cluster.call('c', 'maintenance/status', {});
  expect(header?.member_id).toBe(id);
});

it('an added server keeps its id through a restart', async () => {
  await cluster.launch('a', 'new', ['a']).listening();
  await cluster.grow('b', 'a', ['a', 'b']);
  const id = await cluster.idOf('b', 'a');

  await cluster.server('b').end('SIGTERM');
  await cluster.launch('b', 'existing', ['a', 'b']).listening();

  await put('b', 'k');
  expect(await cluster.idOf('b', 'b')).toBe(id);
});

it('a leader transfers leadership before it stops (§3.10)', async () => {
  await cluster.startWithoutElections(['a', 'b', 'c']);
  const [leader, other] = ['a', 'b'];
  const stopped = cluster.server(leader).end('SIGTERM');
  await cluster.until('another one leads', async () => (await cluster.leaderByStatus()) !== leader);

  await put(other, 'k');
  expect(await stopped).toMatchObject({ code: 0, signal: null });
  expect(cluster.server(leader).output).not.toContain('transferFailed');
});
