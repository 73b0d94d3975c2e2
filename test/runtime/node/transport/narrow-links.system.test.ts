/** Real nodes and hosts on the simulator's links, with 5 Mbit/s. A tick is a millisecond. */

import { expect, it } from 'vitest';
import { defined } from '../../../../runtime/base/assert.ts';
import type { Lock } from '../../../../runtime/calls/locks/locks.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { DIRECTORY } from '../../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { defaultCompactionLimits } from '../../../../runtime/raft/raft-node-options.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { put } from '../../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { drawDeploys } from '../../../../tools/verification/simulate/deploys/deploy-plan.ts';
import { drawHostsPlan, type HostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { ShardOwners } from '../../../../tools/verification/simulate/hosts/shard-owners.ts';
import { SimulatedHost } from '../../../../tools/verification/simulate/hosts/simulated-host.ts';
import { SimulatedWires } from '../../../../tools/verification/simulate/hosts/simulated-wires.ts';
import { WatchedGroups } from '../../../../tools/verification/simulate/hosts/watched-groups.ts';
import { SlowPrograms } from '../../../../tools/verification/simulate/slow/slow-programs.ts';
import { World } from '../../../../tools/verification/simulate/world.ts';

/** It takes a link four seconds. */
const DOCUMENT = 'x'.repeat(2_500_000);

type Kind = 'hosts' | 'typed nodes';

function planOf(kind: Kind, near: readonly number[]): HostsPlan {
  const plan = drawHostsPlan(1, 0, { slow: true });
  const members = plan.hosts.slice(0, 3);
  return {
    ...plan,
    hosts: members,
    groups: kind === 'hosts' ? [{ name: 'documents', members, use: 'map' }] : [],
    deploys: kind === 'hosts' ? null : { ...drawDeploys(new SeededRandom(1, 'nodes')), isOnNodes: true },
    groupLimits: { compactionLimits: defaultCompactionLimits, batchLimits: {}, flowLimits: {} },
    slow: { ...defined(plan.slow), roundTripTicks: 2, near },
    bytesPerTick: 625,
  };
}

const files = (node: RaftNode) => openMap<string>(node, 'files');

async function narrowCluster(kind: Kind, near: readonly number[] = []) {
  const world = new World(planOf(kind, near), null);
  world.timeline.settlesAllPromises = true;
  const hosts: SimulatedHost[] = [];
  const groups = new WatchedGroups({ world, hosts, tracedGroup: '', onGroup: () => undefined });
  const owners = new ShardOwners(world, () => undefined);
  const programs = world.plan.deploys && new SlowPrograms(world, groups);
  const wires = new SimulatedWires(world);
  for (const number of world.plan.hosts.keys())
    hosts.push(new SimulatedHost(number, { world, wires, hosts, groups, owners, programs, backup: [] }));
  const pass = (ticks: number) => world.advance(ticks, world.plan.eagerTurns);
  const ticksOf = async (call: Promise<unknown>) => {
    const beganTick = world.timeline.tick;
    let isSettled = false;
    void Promise.allSettled([call]).then(() => (isSettled = true));
    while (!isSettled && world.failure === null) await pass(1);
    expect(world.failure).toBeNull();
    await call;
    return world.timeline.tick - beganTick;
  };
  for (const host of hosts) host.switchOn();
  await pass(5000);
  const named = hosts.flatMap(({ program }) => [...defined(program).openNodes]);
  const nodes = named.flatMap(([name, node]) => (name === DIRECTORY ? [] : node));
  await ticksOf(Promise.all(nodes.map((node) => files(node).set('note', ''))));
  const leader = defined(nodes.find((node) => node.status().leaderId === node.id));
  return { hosts, leader, followers: nodes.filter((node) => node !== leader), pass, ticksOf };
}

it('with a typed machine, a read at a follower does not wait behind a large write', async () => {
  const { leader, followers, pass, ticksOf } = await narrowCluster('typed nodes');
  void files(leader).set('document', DOCUMENT);
  await pass(100);

  const ticks = await ticksOf(files(defined(followers[0])).get('note'));

  expect(ticks).toBeLessThan(50);
});

it.each(['hosts', 'typed nodes'] as const)('on %s, a lock outlasts an upload of its member', async (kind) => {
  const { leader, followers, pass, ticksOf } = await narrowCluster(kind, [0, 1]);
  const follower = defined([leader, ...followers].find(({ id }) => id === 'h3'));
  if (follower === leader) await Promise.all([leader.transferLeadership('h1'), pass(500)]);
  const upload = async ({ isHeld }: Lock) => files(follower).set('document', DOCUMENT).then(isHeld);

  const wasHeld = follower.locks.request('upload', { ttlMs: 2000 }, upload);

  expect(await ticksOf(wasHeld)).toBeGreaterThan(4000);
  expect(await wasHeld).toBe(true);
});

it('a leader that asks to quiesce stays in office while both followers upload a large value', async () => {
  const { leader, followers, ticksOf } = await narrowCluster('hosts');
  const { currentTerm } = leader.status();

  await ticksOf(Promise.all(followers.map((node) => files(node).set(node.id, DOCUMENT))));

  expect(leader.status()).toMatchObject({ currentTerm, leaderId: leader.id });
});

it('the results of 50,000 forwarded commands that commit together depose no leader', async () => {
  const { hosts, leader, followers, ticksOf } = await narrowCluster('hosts');
  const payload = encodeRequest(put('k' as never, new Uint8Array(1)));
  const command = forStore(encodeCommand({ kind: 'plain', payload }));
  // The manual allows disks that become slow gradually.
  for (const syncTicks of [150, 150, 1500, 1500]) {
    for (const { drive } of hosts) drive.syncTicks = syncTicks;
    await ticksOf(files(leader).set('note', ''));
  }
  const { currentTerm } = leader.status();

  const burst = (node: RaftNode) =>
    Array.from({ length: 25_000 }, () => node.sharedStore.relay('command', command));
  await ticksOf(Promise.allSettled(followers.flatMap(burst)));

  expect(leader.status()).toMatchObject({ currentTerm, leaderId: leader.id });
});
