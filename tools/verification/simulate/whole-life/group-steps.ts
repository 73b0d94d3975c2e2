/** The steps of docs/library/groups.md. Those that change the members also apply to a cluster of nodes. */

import { isDeepStrictEqual } from 'node:util';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { RequestedChange } from '../../../../runtime/raft/requests/requested-changes.ts';
import { checkOn } from './data-check.ts';
import { type Group, membersOf, newGroup } from './data-set.ts';
import type { MemberMachine } from './member-machine.ts';
import { MACHINE_PREFIX, type MemberProgram } from './member-program.ts';
import { type Cluster, idsOf, type Step, without } from './operated-cluster.ts';

const MAX_GROUPS = 3;
const MAX_NODES = 6;

function pickServing(cluster: Cluster): Group | undefined {
  return cluster.operator.random.pick(cluster.groups.filter((group) => cluster.serves(group)));
}

export const createGroup: Step = (cluster) => {
  const { operator, running } = cluster;
  const { random } = operator;
  if (cluster.groups.length >= MAX_GROUPS || !cluster.hasQuorum) return null;
  return async () => {
    // Until the directory has the addresses, the members must list each other.
    const first = random.pick(running);
    const isAlike = ({ setup }: MemberMachine) => isDeepStrictEqual(setup.peers, first.setup.peers);
    const candidates = cluster.hasDirectory ? running : running.filter(isAlike);
    const hosts = random.sample(candidates, random.pick([1, 2, 3, 3, running.length]));
    await foundGroup(cluster, cluster.newName(random.chance(0.3) ? MACHINE_PREFIX : 'g'), hosts);
  };
};

/** Deletes a group, and creates another one of that name on hosts that have never had it. */
const replaceGroup: Step = (cluster) => {
  const { operator } = cluster;
  const old = operator.random.pick(cluster.groups);
  if (old === undefined || cluster.absent.length > 0) return null;
  const hosts = operator.random.sample(strangersOf(cluster, old), operator.random.between(1, 3));
  if (hosts.length === 0) return null;
  return async () => {
    await removeGroup(cluster, old);
    // A host that has crashed meanwhile reports its deletion after the restart.
    await cluster.awaitCalm();
    const group = await foundGroup(cluster, old.name, hosts);
    group.formerHosts.push(...old.formerHosts);
  };
};

/** Resolves after the first write, because only then is the name certain to be taken. */
export async function foundGroup(cluster: Cluster, name: string, hosts: readonly MemberMachine[]) {
  const identity = cluster.newName(`${name}/`);
  const group = { ...newGroup(name, idsOf(hosts), name.startsWith(MACHINE_PREFIX)), identity };
  cluster.operator.note(`create ${name} on ${group.voters}`);
  cluster.addGroup(group);
  for (const host of hosts) await openReplica(cluster, host, group);
  await checkOn(cluster, cluster.operator.random.pick(hosts), group);
  await cluster.noteDirectory();
  return group;
}

/** The running hosts that have never had a replica of the group. */
export const strangersOf = ({ running }: Cluster, group: Group) =>
  running.filter(({ id }) => ![...membersOf(group), ...group.formerHosts].includes(id));

const deleteGroup: Step = (cluster) => {
  const group = cluster.operator.random.pick(cluster.groups);
  if (group === undefined) return null;
  const isDown = cluster.members.some(({ groups, state }) => groups.has(group.name) && state === 'down');
  return isDown || !cluster.hasQuorum ? null : () => removeGroup(cluster, group);
};

/** Deletes each replica, and gives up those of hosts that are gone but were not removed with `removeHost`. */
export async function removeGroup(cluster: Cluster, group: Group): Promise<void> {
  const { operator } = cluster;
  const hosts = cluster.members.filter(({ groups }) => groups.has(group.name));
  const gone = without(idsOf(hosts), ...idsOf(cluster.running));
  operator.note(`delete ${group.name}${gone.length > 0 ? `, and give up its replicas on ${gone}` : ''}`);
  // A program that restarts meanwhile must not open it again.
  for (const { groups } of hosts) groups.delete(group.name);
  for (const host of hosts) await deleteReplica(cluster, host, group);
  const giveUp = ({ host }: MemberProgram) =>
    host.removeGroup(group.name, { allowDataLoss: true }).catch(unlessDeleted);
  if (gone.length > 0)
    await operator.insist(`give up ${group.name}`, () => operator.random.pick(cluster.running).call(giveUp));
  cluster.delete(group);
}

/** An attempt that ended in a crash may have succeeded. */
const unlessDeleted = (error: Error) =>
  /has no data|no host has it/.test(error.message) || Promise.reject(error);

/** The first half of "Replace a damaged replica": the host stays a voter until a later step removes it. */
const deleteDamagedReplica: Step = (cluster) => {
  const group = pickServing(cluster);
  if (group === undefined || group.voters.length < 3) return null;
  const hosts = cluster.runnersOf(group);
  if (hosts.length < membersOf(group).length) return null;
  return async () => {
    const host = cluster.operator.random.pick(hosts);
    cluster.operator.note(`delete the replica of ${group.name} on ${host.id}`);
    await deleteReplica(cluster, host, group);
  };
};

const addMember: Step = (cluster) => {
  const { random } = cluster.operator;
  const group = pickServing(cluster);
  if (group === undefined) return null;
  const host = random.pick(strangersOf(cluster, group));
  if (cluster.isOfNodes ? cluster.members.length >= MAX_NODES : host === undefined) return null;
  return async () => {
    const machine = cluster.isOfNodes
      ? (cluster.install([cluster.newId()], cluster.running)[0] as MemberMachine)
      : host;
    const kind = random.pick(['addLearner', 'addFutureVoter', 'addFutureVoter'] as const);
    machine.groups.set(group.name, { joinExisting: true, hasStateMachine: group.hasStateMachine });
    machine.start();
    await openReplica(cluster, machine, group);
    (kind === 'addLearner' ? group.learners : group.voters).push(machine.id);
    await reconfigure(cluster, group, { kind, id: machine.id, address: machine.peerAddress });
  };
};

const promoteLearner: Step = (cluster) => {
  const group = pickServing(cluster);
  const id = group && idsOf(cluster.runnersOf(group)).find((each) => group.learners.includes(each));
  if (group === undefined || id === undefined) return null;
  return async () => {
    group.learners = without(group.learners, id);
    group.voters.push(id);
    await reconfigure(cluster, group, { kind: 'promote', id });
  };
};

const removeSomeMember: Step = (cluster) => {
  const group = pickServing(cluster);
  if (group === undefined) return null;
  const id = cluster.operator.random.pick(membersOf(group));
  // A host that is down could not delete its replica.
  const isDown = cluster.members.some((machine) => machine.id === id && machine.state === 'down');
  return isDown || !canRemove(cluster, group, id) ? null : () => removeMember(cluster, group, id);
};

export function canRemove(cluster: Cluster, group: Group, id: string): boolean {
  return cluster.serves(group) && cluster.hasMajority(group, without(group.voters, id));
}

export async function removeMember(cluster: Cluster, group: Group, id: string): Promise<void> {
  group.voters = without(group.voters, id);
  group.learners = without(group.learners, id);
  await reconfigure(cluster, group, { kind: 'remove', id });
  const machine = cluster.members.find((each) => each.id === id);
  if (machine === undefined) return;
  if (cluster.isOfNodes) cluster.discard(machine);
  else await deleteReplica(cluster, machine, group);
}

async function openReplica({ operator }: Cluster, machine: MemberMachine, { name }: Group): Promise<void> {
  await operator.insist(`open ${name}`, () => machine.call((program) => program.open(name)));
}

export async function deleteReplica({ operator }: Cluster, machine: MemberMachine, group: Group) {
  group.formerHosts.push(machine.id);
  machine.groups.delete(group.name);
  if (machine.state !== 'up') return;
  await operator.insist(`delete ${group.name} on ${machine.id}`, () =>
    machine.call(({ host }) => host.removeGroup(group.name).catch(unlessDeleted)),
  );
}

/** `group` already has the new members. Resolves once the change is complete, including a promotion. */
export async function reconfigure(cluster: Cluster, group: Group, change: RequestedChange): Promise<void> {
  const what = `${change.kind} ${change.id} in ${group.label}`;
  cluster.operator.note(what);
  await cluster.operator.insist(what, async () => {
    const { machine, node } = await leaderOf(cluster, group);
    // An earlier attempt may have taken effect.
    if (!hasCommitted(node, group, change.id)) await machine.call(() => node.reconfigure([change]));
    if (!hasCommitted(node, group, change.id)) throw new Error('The change is not complete.');
  });
}

async function leaderOf(cluster: Cluster, group: Group) {
  for (const machine of cluster.operator.random.sample(cluster.runnersOf(group))) {
    const node = await machine.program?.group(group.name);
    if (node?.status().role.startsWith('leader')) return { machine, node };
  }
  throw new Error('There is no leader.');
}

/** After a restart, `committedConfiguration` is stale until the whole log is committed. */
function hasCommitted(node: RaftNode, group: Group, id: string): boolean {
  const { committedConfiguration, commitIndex, lastLogIndex } = node.status();
  const { voters, oldVoters, learners } = committedConfiguration;
  const has = (ids: readonly string[]) => ids.includes(id);
  const isStable = commitIndex === lastLogIndex && !oldVoters?.length;
  return isStable && has(voters) === has(group.voters) && has(learners) === has(group.learners);
}

export const membershipSteps = [addMember, promoteLearner, removeSomeMember];
export const groupSteps = [deleteGroup, replaceGroup, deleteDamagedReplica];
