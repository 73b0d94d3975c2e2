/** Locks and leases of tasks at a member that lags behind the leader, or that is overloaded. */

import { expect, it, onTestFinished } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { openActorsIn } from '../../../../runtime/actors/actors.ts';
import { systemEnvironment } from '../../../../runtime/actors/environment.ts';
import type { Lock, Locks } from '../../../../runtime/calls/locks/locks.ts';
import { actorStore } from '../../../../runtime/entry-points/actors.ts';
import type { MemoryPacket } from '../../../../runtime/raft/transport/memory-transport.ts';
import { ClientCluster } from '../../node/clients/client-cluster.ts';
import { bytesOf } from '../../raft/node-cluster.ts';
import { startedCluster } from '../../raft/started-cluster.ts';

const ttlMs = 2000;

/** Heartbeats are shorter than any message with an entry. */
const hasEntriesForN3 = ({ to, type, bytes }: MemoryPacket) =>
  to === 'n3' && type === 'AppendEntriesRequest' && bytes.length > 50;

/** n3 gets only heartbeats. */
function withholdEntries(cluster: ClientCluster): () => void {
  cluster.isLost = hasEntriesForN3;
  return () => (cluster.isLost = () => false);
}

/** Requests the lock for a job that runs until `release` is called. */
async function request(cluster: ClientCluster, { locks }: { readonly locks: Pick<Locks, 'request'> }) {
  const holder = { isHeld: () => false, release() {} };
  const job = ({ isHeld }: Lock) =>
    new Promise<void>((release) => Object.assign(holder, { isHeld, release }));
  locks.request('a', { ttlMs }, job).catch(() => undefined);
  await cluster.wait(500);
  return holder;
}

it.each(['member', 'client'])(
  'a %s keeps its lock until n3 has got no entry for 60 timeouts',
  async (who) => {
    const cluster = await ClientCluster.open({}, { requestLimits: { requestTimeoutMs: 250 } });
    const process = who === 'member' ? cluster.node('n3') : cluster.connect('client', { members: ['n3'] });
    const holders = [await request(cluster, process), await request(cluster, cluster.node('n2'))];

    withholdEntries(cluster);
    await cluster.wait(14_000);
    const early = holders.map(({ isHeld }) => isHeld());
    await cluster.wait(3 * ttlMs);

    expect(early).toEqual([true, false]);
    expect(holders.map(({ isHeld }) => isHeld())).toEqual([false, true]);
  },
);

it('a member whose disk hangs loses its lock after four timeouts', async () => {
  const cluster = await startedCluster(3, { requestLimits: { requestTimeoutMs: 250 } }, ['n3']);
  onTestFinished(() => cluster.passWithDisk(50));
  await cluster.elect('n1');
  const holders: string[] = [];
  for (const id of ['n3', 'n2']) {
    void cluster.node(id).locks.request('a', { ttlMs }, () => new Promise(() => holders.push(id)));
    await cluster.passWithDisk(500);
  }

  await cluster.pass(4 * 250 + 3 * ttlMs);

  expect(holders).toEqual(['n3', 'n2']);
});

it('a request that waits at such a member does not block the others', async () => {
  const cluster = await ClientCluster.open();
  const first = await request(cluster, cluster.node('n1'));
  await request(cluster, cluster.node('n3'));
  const last = await request(cluster, cluster.node('n2'));

  withholdEntries(cluster);
  first.release();
  await cluster.wait(3 * ttlMs);

  expect(last.isHeld()).toBe(true);
});

it('a job that gets its turn just before the TTL ends at such a member keeps its lock', async () => {
  const cluster = await ClientCluster.open();
  await Promise.all([cluster.node('n3').sharedStore.uniqueName(), cluster.wait(100)]);
  const catchUp = withholdEntries(cluster);
  const holder = await request(cluster, cluster.node('n3'));

  await cluster.wait(0.85 * ttlMs - 500);
  catchUp();
  await cluster.wait(2 * ttlMs);

  expect(holder.isHeld()).toBe(true);
});

it('renewals pass a full queue of commands, on a follower and on the leader', async () => {
  const cluster = await ClientCluster.open({}, { requestLimits: { maxOpenRequests: 4 } });
  const holder = await request(cluster, cluster.node('n3'));
  Object.assign(cluster, { bytesPerMs: 1_000_000, delayMs: 20 });
  const fill = (id: string) =>
    cluster
      .node(id)
      .propose(bytesOf('x'))
      .catch(() => undefined);

  for (let passedMs = 0; passedMs < 2 * ttlMs; passedMs += 5) {
    for (const id of ['n1', 'n3']) for (let count = 0; count < 4; count += 1) void fill(id);
    await cluster.advance(5);
  }

  expect(holder.isHeld()).toBe(true);
});

it('a worker at a member that lags keeps its tasks, although their renewals would fill a queue', async () => {
  const cluster = await ClientCluster.open({}, { machines: [actorStore] });
  const runs: string[] = [];
  const workOn = (id: string) => {
    const src = fromPromise(() => new Promise(() => runs.push(id)));
    const chart = createMachine({ id: 'long', invoke: { src: 'work' } }, { actors: { work: src } });
    const actors = openActorsIn({ ...systemEnvironment, clock: cluster.clock }, cluster.node(id), chart, {});
    actors.work({ leaseMs: ttlMs });
    return actors;
  };
  const actors = workOn('n3');
  const ids = Array.from({ length: 40 }, (_, number) => String(number).padEnd(500, '.'));
  await Promise.all([...ids.map((id) => actors.start(id)), cluster.wait(1000)]);
  workOn('n2');

  withholdEntries(cluster);
  await cluster.wait(4 * ttlMs);

  expect(runs).toEqual(ids.map(() => 'n3'));
});

it('a waiting request keeps its position while its member lags by four timeouts, or half its TTL', async () => {
  const cluster = await ClientCluster.open({}, { requestLimits: { requestTimeoutMs: 250 } });
  const holders = [];
  for (const id of ['n1', 'n3', 'n2']) holders.push(await request(cluster, cluster.node(id)));

  cluster.delayOf = (packet) => (hasEntriesForN3(packet) ? ttlMs / 2 : 0);
  await cluster.wait(4 * ttlMs);
  holders[0]?.release();
  await cluster.wait(2 * ttlMs);

  expect(holders.map(({ isHeld }) => isHeld())).toEqual([false, true, false]);
});
