/** Programs open a group under a name that other hosts use. There must never be two groups of one name. */

import type { OpenGroupOptions } from '../../../../runtime/groups/raft-host.ts';
import { handleOf } from './data-check.ts';
import { type Group, newGroup } from './data-set.ts';
import { stop, whileCutOff } from './fault-steps.ts';
import { deleteReplica, strangersOf } from './group-steps.ts';
import type { MemberMachine } from './member-machine.ts';
import { stateMachineOption } from './member-program.ts';
import { type Cluster, idsOf, type Step, without } from './operated-cluster.ts';
import { textOf } from './operator.ts';

/** Long enough for a second group to elect a leader and to respond. */
const TRIAL_TICKS = 3000;

/** What a program has got from a group that it had no right to open. */
interface Trial {
  /** Whether the call has rejected, or the group has stopped, with InvalidOptionsError. */
  isRejected: boolean;
  /** The key of the acknowledged write. */
  written?: string;
  read?: readonly string[];
}

const openOnOtherHosts: Step = (cluster) => {
  const { random } = cluster.operator;
  const group = random.pick(cluster.groups);
  const hosts = group === undefined ? [] : random.sample(strangersOf(cluster, group), random.between(1, 3));
  return group === undefined || hosts.length === 0 ? null : () => openAsStrangers(cluster, group, hosts);
};

/** Hosts that are no members open the group, with default members or as its only ones. */
export async function openAsStrangers(cluster: Cluster, group: Group, hosts: readonly MemberMachine[]) {
  const { operator } = cluster;
  const options = operator.random.pick([{}, { members: idsOf(hosts) }]);
  const cutOff = operator.random.pick([[], [], cluster.runnersOf(group), hosts]);
  operator.note(`open ${group.name} on ${idsOf(hosts)} with ${JSON.stringify(options)}`);
  const trials = await whileCutOff(cluster, cutOff, () =>
    Promise.all(hosts.map((host) => tryGroup(cluster, host, group, options))),
  );
  const lost = trials.flatMap(({ read }) => (read === undefined ? [] : without(group.keys, ...read)));
  if (lost.length > 0) operator.fail('one group', `A second, empty ${group.name} serves on ${idsOf(hosts)}.`);
  // The next check of the data finds out whether these writes have gone to the real group.
  group.keys.push(...trials.flatMap(({ written }) => written ?? []));
  await cleanUp(cluster, group, hosts, trials);
}

/** Two sets of hosts create one name at the same time. Both may be rejected. */
const foundTwice: Step = (cluster) => {
  const { operator, running } = cluster;
  const { random } = operator;
  if (running.length < 2) return null;
  return async () => {
    const hosts = random.sample(running, random.between(2, 4));
    const first = hosts.slice(0, random.between(1, hosts.length - 1));
    const sideOf = (host: MemberMachine) => (first.includes(host) ? first : without(hosts, ...first));
    const group = newGroup(cluster.newName('g'), [], false);
    operator.note(`create ${group.name} on ${idsOf(first)}, and also on ${idsOf(without(hosts, ...first))}`);
    const trials = await whileCutOff(cluster, random.sample(running, random.pick([0, 0, 1])), () =>
      Promise.all(hosts.map((host) => tryGroup(cluster, host, group, { members: idsOf(sideOf(host)) }))),
    );
    const serving = hosts.filter((_, at) => (trials[at]?.written ?? trials[at]?.read) !== undefined);
    if (new Set(serving.map((host) => first.includes(host))).size > 1)
      operator.fail('one group', `Two groups with the name ${group.name} serve, on ${idsOf(serving)}.`);
    await cleanUp(cluster, group, hosts, trials);
  };
};

/**
 * Programs disagree about one name. In each round other hosts are down, and some of the rest open
 * the name, after those that have it may have removed it. A write must be in every later read, for as long as
 * the host that has acknowledged it keeps its replica.
 */
const contendForName: Step = (cluster) => {
  const { operator, members } = cluster;
  const { random } = operator;
  if (members.length < 3 || cluster.absent.length > 0) return null;
  return async () => {
    const group = newGroup(cluster.newName('g'), [], false);
    const holders = new Map<MemberMachine, Trial>();
    const usual = random.pick([{}, { members: idsOf(random.sample(members, 3)) }]);
    for (let round = random.between(3, 6); round > 0; round -= 1) {
      await leaveDown(cluster, random.sample(members, random.below(Math.ceil(members.length / 2))));
      if (random.chance(0.5))
        for (const host of cluster.running.filter((each) => holders.delete(each)))
          await deleteReplica(cluster, host, group);
      const hosts = random.sample(without(cluster.running, ...holders.keys()), random.pick([1, 1, 2]));
      const options = random.pick([usual, { members: idsOf(hosts) }]);
      await openInRound(cluster, group, { hosts, options }, holders);
    }
    await leaveDown(cluster, []);
    for (const host of holders.keys()) await deleteReplica(cluster, host, group);
  };
};

/** Stops these hosts, and starts all others. */
async function leaveDown(cluster: Cluster, hosts: readonly MemberMachine[]): Promise<void> {
  for (const host of hosts) if (host.state === 'up') await stop(cluster, host);
  await cluster.start(without(cluster.absent, ...hosts));
}

async function openInRound(
  cluster: Cluster,
  group: Group,
  { hosts, options }: { readonly hosts: readonly MemberMachine[]; readonly options: OpenGroupOptions },
  holders: Map<MemberMachine, Trial>,
): Promise<void> {
  const { operator } = cluster;
  const due = [...holders.values()].flatMap(({ written }) => written ?? []);
  operator.note(`open ${group.name} on ${idsOf(hosts)} with ${JSON.stringify(options)}`);
  const tryOn = async (host: MemberMachine) => {
    const trial = await tryGroup(cluster, host, group, options);
    if (trial.read !== undefined && without(due, ...trial.read).length > 0)
      operator.fail('one group', `A second ${group.name} serves on ${host.id}.`);
    if (!trial.isRejected) holders.set(host, trial);
  };
  await Promise.all(hosts.map(tryOn));
}

/** Opens the group, and reads and writes once. */
async function tryGroup(cluster: Cluster, machine: MemberMachine, group: Group, options: OpenGroupOptions) {
  const { operator } = cluster;
  const trial: Trial = { isRejected: false };
  const onFailure = (error: unknown) => {
    operator.note(`  ${machine.id}: ${textOf(error)}`);
    trial.isRejected ||= textOf(error).includes('InvalidOptionsError');
  };
  const key = `k${++cluster.writeCount}`;
  const use = machine.call(async ({ host }) => {
    const node = await host.openGroup(group.name, { ...options, ...stateMachineOption(group), onFailure });
    const handle = handleOf(node, group);
    trial.read = await handle.keys();
    await handle.add(key);
    trial.written = key;
  });
  await operator.attempt(() => use.catch(onFailure), TRIAL_TICKS);
  return trial;
}

/** A host that was rejected needs no care: it must not list the group, and must be able to join it later. */
async function cleanUp(cluster: Cluster, group: Group, hosts: readonly MemberMachine[], trials: Trial[]) {
  for (const [at, host] of hosts.entries())
    if (!trials[at]?.isRejected) await deleteReplica(cluster, host, group);
}

export const nameSteps = [openOnOtherHosts, foundTwice, contendForName];
