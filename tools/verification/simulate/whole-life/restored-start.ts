/** The first start of a restored cluster, as in "Your own groups after a restore" in the manual. */

import { checkData } from './data-check.ts';
import { type DataSet, type Group, newGroup } from './data-set.ts';
import { loseMember } from './fault-steps.ts';
import { deleteReplica, reconfigure } from './group-steps.ts';
import { type Cluster, idsOf, without } from './operated-cluster.ts';

/** Without a write or readiness to go by, the first member gets this long to send the data. */
const SPREAD_TICKS = 5000;

interface Placement {
  readonly group: Group;
  /** The voters that it starts with. The first one sends the data to the others. */
  readonly voters: readonly string[];
  readonly learners?: readonly string[];
  /** If true, all other hosts are future voters, and the operator chooses among them. */
  readonly isUndecided: boolean;
}

/** The members have the backup in their data directories. `data` is what they must restore. */
export async function startRestored(cluster: Cluster, data: readonly DataSet[]): Promise<void> {
  const { operator, members } = cluster;
  const { random } = operator;
  const ids = idsOf(members).sort();
  const placements = data.flatMap((set) => (set.kind === 'group' ? [placementOf(cluster, set, ids)] : []));
  const needed = placements.flatMap(({ voters, isUndecided }) => {
    if (!isUndecided) return voters.slice(0, 1);
    return operator.plan.listsGroups ? ids : voters;
  });
  const late =
    ids.length >= 3 && random.chance(0.5) ? random.sample(without(ids.slice(1), ...needed), 1) : [];
  if (late.length > 0) operator.note(`  ${late} starts late`);

  cluster.isRedundant = ids.length >= 3;
  cluster.hasDirectory = !cluster.isOfNodes;
  cluster.data = data.filter(({ kind }) => kind !== 'group');
  for (const table of cluster.tables) {
    table.isRedundant = cluster.isRedundant && table.copies >= 3;
    table.isRestoring = false;
  }
  for (const placement of placements) addGroup(cluster, placement, without(ids, ...late));
  await cluster.start(members.filter(({ id }) => !late.includes(id)));

  // Readiness and the first acknowledged write each promise that the cluster survives a failure at once.
  const mustBeReady = !cluster.isOfNodes && cluster.data.every((set) => cluster.serves(set));
  const canWrite = cluster.data.some((set) => cluster.serves(set));
  if (mustBeReady && (random.chance(0.3) || !canWrite)) await cluster.awaitReady(cluster.running);
  else if (canWrite) await checkData(cluster);
  else await operator.sleep(SPREAD_TICKS);
  if (random.chance(0.3)) await loseMember(cluster)?.();
  for (const [at, group] of cluster.groups.entries())
    if (placements[at]?.isUndecided) await removeOthers(cluster, group);
}

function placementOf(cluster: Cluster, group: Group, ids: readonly string[]): Placement {
  if (cluster.isOfNodes) return { group, voters: ids, isUndecided: false };
  const remaining = ids.filter((id) => group.voters.includes(id));
  const learners = ids.filter((id) => group.learners.includes(id));
  if (remaining.length === group.voters.length)
    return { group, voters: remaining, learners, isUndecided: false };
  if (ids.length <= group.voters.length)
    return { group, voters: [...remaining, ...without(ids, ...remaining)], isUndecided: false };
  return { group, voters: remaining.length > 0 ? remaining : ids.slice(0, 1), isUndecided: true };
}

/** An undecided group gets as many voters as it had, or all hosts if their programs open what is listed. */
function addGroup(cluster: Cluster, placement: Placement, candidates: readonly string[]): void {
  const { group: old, voters, learners = [], isUndecided } = placement;
  const voterCount = cluster.operator.plan.listsGroups ? candidates.length : old.voters.length;
  const addedCount = isUndecided ? voterCount - voters.length : 0;
  const added = cluster.operator.random.sample(without(candidates, ...voters), addedCount);
  const group = newGroup(old.name, [...voters, ...added], old.hasStateMachine);
  cluster.operator.note(`  ${group.label} has the voters [${group.voters}] and the learners [${learners}]`);
  cluster.addGroup({ ...group, identity: old.identity, keys: old.keys, learners: [...learners] });
}

/** Waits until the chosen hosts vote, and removes the other members that the restore has given the group. */
async function removeOthers(cluster: Cluster, group: Group): Promise<void> {
  const others = cluster.members.filter(({ id }) => !group.voters.includes(id));
  if (cluster.serves(group)) {
    for (const id of idsOf(cluster.runnersOf(group)))
      await reconfigure(cluster, group, { kind: 'promote', id });
    for (const id of idsOf(others)) await reconfigure(cluster, group, { kind: 'remove', id });
  }
  for (const machine of others) await deleteReplica(cluster, machine, group);
}
