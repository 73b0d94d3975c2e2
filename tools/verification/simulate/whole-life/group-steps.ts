/** The steps of docs/library/groups.md. Those that change the members also apply to a cluster of nodes. */

import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { RequestedChange } from '../../../../runtime/raft/requests/requested-changes.ts';
import { type Group, membersOf, newGroup } from './data-set.ts';
import type { MemberMachine } from './member-machine.ts';
import { type Cluster, idsOf, type Step, without } from './operated-cluster.ts';

const MAX_GROUPS = 3;
const MAX_NODES = 6;

function pickServing(cluster: Cluster): Group | undefined {
  return cluster.operator.random.pick(cluster.groups.filter((group) => cluster.serves(group)));
}

export const createGroup: Step = (cluster) => {
  const { operator, running } = cluster;
  const { random } = operator;
  if (cluster.groups.length >= MAX_GROUPS) return null;
  return async () => {
    const hosts = random.sample(running, random.pick([1, 2, 3, 3, running.length]));
    const group = newGroup(cluster.newName('g'), idsOf(hosts), random.chance(0.3));
    operator.note(
      `create ${group.name} on ${group.voters}${group.hasStateMachine ? ', with a machine' : ''}`,
    );
    cluster.addGroup(group);
    for (const host of hosts) await openReplica(cluster, host, group);
  };
};

const deleteGroup: Step = (cluster) => {
  const group = cluster.operator.random.pick(cluster.groups);
  if (group === undefined) return null;
  const hosts = cluster.members.filter(({ groups }) => groups.has(group.name));
  if (hosts.some(({ state }) => state === 'down')) return null;
  return async () => {
    cluster.operator.note(`delete ${group.name}`);
    for (const host of hosts) await deleteReplica(cluster, host, group);
    cluster.data = without(cluster.data, group);
  };
};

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
  const used = [...membersOf(group), ...group.formerHosts];
  const host = random.pick(cluster.running.filter(({ id }) => !used.includes(id)));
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
  await operator.insist(`open ${name}`, () => machine.call((program) => program.group(name)));
}

async function deleteReplica({ operator }: Cluster, machine: MemberMachine, group: Group): Promise<void> {
  group.formerHosts.push(machine.id);
  if (!machine.groups.delete(group.name) || machine.state !== 'up') return;
  // An attempt that ended in a crash may have succeeded.
  const unlessDeleted = (error: Error) => error.message.includes('has no data') || Promise.reject(error);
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
export const groupSteps = [deleteGroup, deleteDamagedReplica];
