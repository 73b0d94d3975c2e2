/** Adds, retires and removes hosts, as in docs/library/tables.md. */

import { dropTable } from '../../../../runtime/tables/drop-table.ts';
import * as operations from '../../../../runtime/tables/host-operations.ts';
import { tablesStatus } from '../../../../runtime/tables/tables-status.ts';
import { type Group, membersOf } from './data-set.ts';
import { stop } from './fault-steps.ts';
import { canRemove, removeMember } from './group-steps.ts';
import type { MemberMachine } from './member-machine.ts';
import { openAsStrangers } from './name-steps.ts';
import { type Cluster, idsOf, type Step, without } from './operated-cluster.ts';
import { textOf } from './operator.ts';
import { drop, onAnyHost, setCopies } from './table-steps.ts';

const MAX_HOSTS = 6;
/** The planner moves one shard after the other, and pauses in between. */
const PLANNER_TICKS = 240_000;

const groupsOf = ({ groups }: Cluster, { id }: MemberMachine) =>
  groups.filter((group) => membersOf(group).includes(id));

/** Waits for `isSettled`. From then on, the operator relies on the number of replicas. */
export const settle: Step = (cluster) => {
  const { operator, members, tables } = cluster;
  if (!cluster.hasDirectory || cluster.absent.length > 0) return null;
  return async () => {
    operator.note('wait until the cluster has settled');
    for (const table of tables)
      if (table.copies > members.length) await setCopies(cluster, table, members.length);
    // Such a table is a problem until it is restored or dropped.
    for (const name of without(cluster.unfinishedTables, ...tables.map((table) => table.name)))
      await operator.insist(
        `drop ${name}`,
        onAnyHost(cluster, (host) => dropTable(host, name)),
      );
    const expectSettled = onAnyHost(cluster, async (host) => {
      const { isSettled, problems, hosts } = await tablesStatus(host);
      const hasJoined = (id: string) => hosts.some(({ name }) => name === id);
      if (!isSettled || !idsOf(members).every(hasJoined))
        throw new Error(`Not settled. ${problems.join(' ')}`);
    });
    await operator.insist('settle', expectSettled, PLANNER_TICKS);
    cluster.isRedundant = members.length >= 3;
    for (const table of tables) table.isRedundant = table.copies >= 3;
  };
};

export const addHost: Step = (cluster) => {
  const { operator } = cluster;
  if (!cluster.hasQuorum || cluster.members.length >= MAX_HOSTS) return null;
  return async () => {
    const { random } = operator;
    // A chain: each host knows only the one that was added before it.
    const isChain = random.chance(0.5);
    const count = Math.min(isChain ? 2 : 1, MAX_HOSTS - cluster.members.length);
    for (let added = 0; added < count; added += 1) {
      const { running } = cluster;
      const some = random.sample(running, random.between(1, running.length));
      await addOneHost(cluster, isChain ? running.slice(-1) : some);
    }
    if (random.chance(0.3)) await updatePeers(cluster);
  };
};

async function addOneHost(cluster: Cluster, contacts: readonly MemberMachine[]): Promise<void> {
  const { operator } = cluster;
  const added = cluster.install([cluster.newId()], contacts);
  // Only the internal groups and restored clusters need the option.
  const joinExisting = cluster.hasSharedMap || cluster.generation > 0 || operator.random.chance(0.5);
  for (const machine of added) machine.setup = { ...machine.setup, joinExisting };
  operator.note(`add the host ${idsOf(added)}, which knows ${idsOf(contacts)}, joinExisting ${joinExisting}`);
  await cluster.start(added);
  // It may run the same program as the other hosts.
  const [group] = operator.random.sample(cluster.groups, operator.random.below(2));
  if (group !== undefined) await openAsStrangers(cluster, group, added);
  // Until it has joined, it depends on its contacts.
  await (cluster.hasSharedMap ? cluster.awaitReady(added) : cluster.awaitCalm());
}

const retireHost: Step = (cluster) => {
  const { operator, members } = cluster;
  const machine = operator.random.pick(members);
  const groups = groupsOf(cluster, machine);
  if (!cluster.hasDirectory || cluster.absent.length > 0 || members.length === 1) return null;
  if (cluster.tables.some(({ copies }) => copies >= members.length)) return null;
  if (!groups.every((group) => canRemove(cluster, group, machine.id))) return null;
  return async () => {
    operator.note(`retire ${machine.id}`);
    for (const group of groups) await removeMember(cluster, group, machine.id);
    machine.isRetiring = true;
    const caller = operator.random.pick(without(members, machine));
    const retire = () => caller.call(({ host }) => operations.retireHost(host, machine.id));
    await operator.insist(`retire ${machine.id}`, retire, PLANNER_TICKS);
    await discardHost(cluster, machine);
  };
};

/** The operator takes a host for dead that is lost, or only down. */
export const removeHost: Step = (cluster) => {
  const machine = cluster.operator.random.pick(cluster.absent);
  if (machine === undefined || !cluster.hasDirectory || !cluster.hasQuorum) return null;
  return async () => {
    cluster.operator.note(`remove ${machine.id}`);
    if (!(await removeFromDirectory(cluster, machine))) return;
    machine.state = 'lost';
    for (const group of groupsOf(cluster, machine))
      if (canRemove(cluster, group, machine.id)) await removeMember(cluster, group, machine.id);
    await discardHost(cluster, machine);
  };
};

/** The operator stops the only host of a group, and takes it for dead. No other host has the group open. */
const removeOnlyHost: Step = (cluster) => {
  const isAlone = (group: Group) => membersOf(group).length === 1;
  const machine = cluster.operator.random.pick(
    cluster.groups.filter(isAlone).flatMap((group) => cluster.runnersOf(group)),
  );
  const settleFirst = settle(cluster);
  if (machine === undefined || settleFirst === null || cluster.members.length < 3) return null;
  return async () => {
    await settleFirst();
    await stop(cluster, machine);
    await removeHost(cluster)?.();
  };
};

/** Resolves with false if the operator accepts a refusal, because the host can be started again. */
async function removeFromDirectory(cluster: Cluster, machine: MemberMachine): Promise<boolean> {
  const { operator } = cluster;
  const { id, state, groups } = machine;
  const remove = (allowDataLoss: boolean) =>
    onAnyHost(cluster, (host) => operations.removeHost(host, id, { allowDataLoss }));
  const stalled = groupsOf(cluster, machine).filter((group) => !cluster.serves(group));
  const fragile = cluster.tables.filter((table) => !cluster.serves(table));

  const refusal = await operator.attempt(remove(false));
  if (!(refusal instanceof Error)) {
    const group = stalled.find(({ name, voters }) => voters.includes(id) && groups.has(name));
    if (group) operator.fail('removal', `${id} was removed, but ${group.label} has no majority without it.`);
    return true;
  }
  operator.note(`  ${textOf(refusal)}`);
  if (state !== 'lost') return false;
  await operator.insist(`remove ${id}`, remove(stalled.length + fragile.length > 0));
  // The manual: "Their tables can then only be dropped and restored."
  for (const table of fragile) await drop(cluster, table);
  return true;
}

async function discardHost(cluster: Cluster, machine: MemberMachine): Promise<void> {
  cluster.discard(machine);
  // A group ends with the removal of its last host.
  const hasEnded = ({ name }: Group) => !cluster.members.some(({ groups }) => groups.has(name));
  cluster.data = without(cluster.data, ...cluster.groups.filter(hasEnded));
  cluster.isRedundant = false;
  for (const table of cluster.tables) table.isRedundant = false;
  if (cluster.operator.random.chance(0.3)) await updatePeers(cluster);
}

/** Gives all hosts the full list, in a rolling restart. */
async function updatePeers(cluster: Cluster): Promise<void> {
  cluster.operator.note('update the peers');
  const peers = Object.fromEntries(cluster.members.map(({ id, peerAddress }) => [id, peerAddress]));
  for (const machine of cluster.members)
    if (!machine.isAwaitingRestore) machine.setup = { ...machine.setup, peers };
  for (const machine of cluster.running) {
    await stop(cluster, machine);
    await cluster.start([machine]);
  }
}

export const hostSteps = [settle, addHost, retireHost, removeHost, removeOnlyHost];
