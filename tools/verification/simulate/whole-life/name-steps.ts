/** Programs open a group under a name that other hosts use. There must never be two groups of one name. */

import type { OpenGroupOptions } from '../../../../runtime/groups/group-options.ts';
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

/** The older hosts and the newer ones are down in turn, and each side creates the same name. */
const createOnEachSide: Step = (cluster) => {
  const { operator, members } = cluster;
  const { random } = operator;
  if (members.length < 3 || cluster.absent.length > 0) return null;
  return async () => {
    const contest = new Contest(cluster);
    const mostFounders = Math.floor(operator.plan.founderCount / 2) + 1;
    const count = random.pick([mostFounders, random.between(1, members.length - 1)]);
    const older = members.slice(0, Math.min(count, members.length - 1));
    for (const side of random.sample([older, without(members, ...older).toReversed()])) {
      await leaveDown(cluster, without(members, ...side));
      const hosts = side.slice(0, random.pick([1, 1, 2]));
      await contest.open(hosts, { members: idsOf(hosts) });
    }
    await contest.end();
  };
};

/** A name is removed and created again while some hosts are down. Those then run their old program. */
const recreateWhileAway: Step = (cluster) => {
  const { operator, members } = cluster;
  const { random } = operator;
  if (members.length < 3 || cluster.absent.length > 0) return null;
  return async () => {
    const contest = new Contest(cluster);
    const founders = random.sample(members, 3);
    const usual = { members: idsOf(founders) };
    const first = founders.slice(0, random.pick([1, 1, 2]));
    await contest.open(first, usual);
    const away = random.sample(without(founders, ...first), random.between(1, 2));
    await leaveDown(cluster, away);
    await contest.remove();
    const successor = random.pick([...first, ...cluster.running]);
    await contest.open([successor], { members: [successor.id] });
    // A program opens its groups before its host has heard from the others.
    await whileCutOff(cluster, random.pick([away, away, []]), async () => {
      await cluster.start(away);
      await contest.open(away, usual);
    });
    await contest.open(without(founders, successor, ...away), usual);
    await contest.check(away);
    await contest.end();
  };
};

/** Stops these hosts, and starts all others. */
async function leaveDown(cluster: Cluster, hosts: readonly MemberMachine[]): Promise<void> {
  for (const host of hosts) if (host.state === 'up') await stop(cluster, host);
  await cluster.start(without(cluster.absent, ...hosts));
}

/** Programs disagree about one name. Every later read has a write, until its host removes the group. */
class Contest {
  readonly #cluster: Cluster;
  readonly #group: Group;
  readonly #holders = new Map<MemberMachine, Trial>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#group = newGroup(cluster.newName('g'), [], false);
  }

  async open(hosts: readonly MemberMachine[], options: OpenGroupOptions): Promise<void> {
    const due = this.#written;
    this.#cluster.operator.note(
      `open ${this.#group.name} on ${idsOf(hosts)} with ${JSON.stringify(options)}`,
    );
    const tryOn = async (host: MemberMachine) => {
      const trial = await tryGroup(this.#cluster, host, this.#group, options);
      this.#judge(host, due, trial.read);
      if (!trial.isRejected) this.#holders.set(host, trial);
    };
    await Promise.all(hosts.map(tryOn));
  }

  /** Reads from the replicas that are still open, which may have found a leader since. */
  async check(hosts: readonly MemberMachine[]): Promise<void> {
    const [due, group] = [this.#written, this.#group];
    for (const host of hosts) {
      const node = host.program?.host.nodeOf(group.name);
      if (node?.isRunning !== true) continue;
      const read = () => host.call(() => handleOf(node, group).keys());
      const keys = await this.#cluster.operator.attempt(read, TRIAL_TICKS);
      this.#judge(host, due, keys instanceof Error ? undefined : keys);
    }
  }

  /** Removes the replicas of the running hosts. */
  async remove(): Promise<void> {
    for (const host of this.#cluster.running.filter((each) => this.#holders.delete(each)))
      await deleteReplica(this.#cluster, host, this.#group);
  }

  async end(): Promise<void> {
    await leaveDown(this.#cluster, []);
    await this.remove();
  }

  get #written(): readonly string[] {
    return [...this.#holders.values()].flatMap(({ written }) => written ?? []);
  }

  #judge({ id }: MemberMachine, due: readonly string[], read: readonly string[] | undefined): void {
    if (read !== undefined && without(due, ...read).length > 0)
      this.#cluster.operator.fail('one group', `A second ${this.#group.name} serves on ${id}.`);
  }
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

export const nameSteps = [openOnOtherHosts, foundTwice, createOnEachSide, recreateWhileAway];
