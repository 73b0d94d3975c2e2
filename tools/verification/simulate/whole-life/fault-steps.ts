/** Members stop, start, crash, are cut off, and are lost. No step waits for the cluster to recover. */

import type { MemberMachine } from './member-machine.ts';
import { type Cluster, idsOf, type Step } from './operated-cluster.ts';

export async function stop({ operator }: Cluster, machine: MemberMachine): Promise<void> {
  const how = operator.random.pick(['close', 'close with handOver', 'kill', 'power off']);
  operator.note(`  ${how} ${machine.id}`);
  machine.state = 'down';
  if (how.startsWith('close'))
    await operator.attempt(() => machine.call(({ member }) => member.close({ handOver: how !== 'close' })));
  machine.hasPower = how !== 'power off';
  machine.crash();
}

/** Crashes a member while the next step is under way, and starts it again as its supervisor would. */
export async function crashSoon(cluster: Cluster): Promise<void> {
  const { operator } = cluster;
  const { random } = operator;
  // Steps take from milliseconds to seconds.
  await operator.sleep(random.below(random.pick([30, 300, 3000])));
  const [machine] = random.sample(cluster.running, 1);
  if (machine === undefined) return;
  machine.hasPower = random.chance(0.5);
  operator.note(`  meanwhile, ${machine.id} ${machine.hasPower ? 'crashes' : 'loses power'} and restarts`);
  machine.crash();
  await operator.sleep(random.pick([100, 2000]));
  if (machine.state === 'up') machine.start();
}

export const startMembers: Step = (cluster) => {
  const down = cluster.members.filter(({ state }) => state === 'down');
  if (down.length === 0) return null;
  return async () => {
    cluster.operator.note(`start ${idsOf(down)}`);
    await cluster.start(down);
  };
};

const stopMember: Step = (cluster) => {
  if (cluster.running.length < 2 || cluster.absent.length > 1) return null;
  return async () => {
    cluster.operator.note('stop a member');
    await stop(cluster, cluster.operator.random.pick(cluster.running));
  };
};

const restartMembers: Step = (cluster) => async () => {
  const { operator, running } = cluster;
  const machines = operator.random.sample(running, operator.random.pick([1, 1, running.length]));
  operator.note(`restart ${idsOf(machines)}`);
  for (const machine of machines) await stop(cluster, machine);
  await operator.sleep(operator.random.pick([100, 2000, 12_000]));
  await cluster.start(machines);
};

/** At most one member is lost at a time, and only where the manual says that the cluster survives it. */
export const loseMember: Step = (cluster) => {
  const { operator, members, running } = cluster;
  const machine = operator.random.pick(running);
  const canSurvive = cluster.isOfNodes ? members.length >= 3 : cluster.isRedundant;
  if (!canSurvive || running.length < 2 || members.some(({ state }) => state === 'lost')) return null;
  return async () => {
    operator.note(`lose ${machine.id}`);
    machine.state = 'lost';
    machine.hasPower = operator.random.chance(0.5);
    machine.crash();
  };
};

const partition: Step = (cluster) => async () => {
  const { operator } = cluster;
  const machine = operator.random.pick(cluster.running);
  await whileCutOff(cluster, [machine], () => operator.sleep(operator.random.between(500, 15_000)));
};

/** Partitions each of the machines from all others, in one direction or both, until `work` is done. */
export async function whileCutOff<Result>(
  { operator }: Cluster,
  machines: readonly MemberMachine[],
  work: () => Promise<Result>,
): Promise<Result> {
  const shape = operator.random.pick(['isolate', 'isolate', 'deaf', 'mute'] as const);
  const cuts = machines.map(({ number }) => ({ shape, server: number, other: 0, sides: 0 }));
  if (machines.length > 0) operator.note(`partition ${idsOf(machines)}: ${shape}`);
  for (const cut of cuts) operator.wires.cuts.change(cut, 1);
  const result = await work();
  for (const cut of cuts) operator.wires.cuts.change(cut, -1);
  for (const machine of machines) machine.disturbedTick = operator.tick;
  return result;
}

/** Groups quiesce, and the planner gets to act. */
const wait: Step =
  ({ operator }) =>
  async () => {
    operator.note('wait');
    await operator.sleep(operator.random.pick([1000, 3000, 12_000]));
  };

export const faultSteps = [stopMember, restartMembers, loseMember, partition, wait];
