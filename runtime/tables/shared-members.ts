/**
 * The leader of the group behind a host's `sharedStore` gives it the members of the directory, or the voters
 * that the planner has announced. `planner/shared-group.ts` explains the order of the changes.
 */

import { type Configuration, membersOf } from '../../generated/vocabulary.ts';
import type { RaftNode } from '../member/raft-node.ts';
import type { RequestedChange } from '../raft/requests/requested-changes.ts';
import type { HostTables, TableHost } from './host-tables.ts';
import type { ClusterView } from './planner/cluster-view.ts';
import { areSameHosts } from './planner/shared-group.ts';

const CHECK_INTERVAL_MS = 1000;
/** While the planner waits for the group, which may itself wait for an election or for a learner. */
const AWAITED_INTERVAL_MS = 100;

/** Runs until the node stops. It opens the directory, so a host without tables follows the others too. */
export async function followDirectoryMembers(host: TableHost, node: RaftNode): Promise<void> {
  const pause = () =>
    new Promise<void>((resolve) => host.backgroundClock.startTimer(CHECK_INTERVAL_MS, resolve));
  // A step fails during an election or another membership change, and is then planned again. Nothing awaits
  // this loop, so it must not reject: a node that stops reports its own failure.
  while (node.isRunning) await takeStep(host, node).catch(pause);
}

async function takeStep(host: TableHost, node: RaftNode): Promise<unknown> {
  const tables = await host.openTables();
  const { directory } = tables;
  if (nextStep(node, tables) === null)
    return tables.changed(directory.sharedChange?.isDone === false ? AWAITED_INTERVAL_MS : CHECK_INTERVAL_MS);
  // After a restart, the local replica of the directory may still have a membership of long ago.
  await directory.refresh();
  return nextStep(node, tables)?.();
}

function nextStep(node: RaftNode, tables: HostTables): (() => Promise<unknown>) | null {
  const { id, leaderId, configuration, committedConfiguration, followers } = node.status();
  const isChanging = configuration.oldVoters.length > 0 || committedConfiguration.oldVoters.length > 0;
  if (leaderId !== id || isChanging) return null;
  const { directory } = tables;
  const view = tables.view();
  const learners = learnerChanges(configuration, view);
  if (learners.length > 0) return () => node.reconfigure(learners);
  // An uncommitted change of the directory may still be undone.
  const present = directory.node.status().committedConfiguration.voters;
  const { sharedChange: known } = directory;
  const announced = known !== undefined && areSameHosts(known.from, present) ? known : null;
  const voters: readonly string[] = configuration.voters;
  // A lost host cannot catch up, and its vote would add nothing to a quorum.
  const wanted = (announced?.to ?? present).filter(
    (host) => voters.includes(host) || view.healthOf(host) !== 'lost',
  );
  const promoted = wanted.filter((host) => !voters.includes(host));
  if (!view.canFormQuorum(wanted) || !promoted.every((host) => followers[host]?.isCaughtUp)) return null;
  // Raft cannot demote a voter. If it is a learner of the directory, the next step adds it as one.
  const surplus = voters.filter((host) => !wanted.includes(host) && host !== id);
  const changes = [...changesOf('promote', promoted), ...changesOf('remove', surplus)];
  if (changes.length > 0) return () => node.reconfigure(changes);
  // A leader that removes itself leaves the group without a leader for an election timeout.
  if (!wanted.includes(id)) return () => node.transferLeadership(null);
  if (announced?.isDone !== false) return null;
  return () =>
    directory.changeShared((latest) => (latest === announced ? { ...latest, isDone: true } : latest));
}

function learnerChanges(configuration: Configuration, view: ClusterView): readonly RequestedChange[] {
  const isRemoved = (host: string) => view.stateOf(host) === 'removed';
  const members: readonly string[] = membersOf(configuration);
  const added = view.observed.directory
    .filter(({ name }) => !members.includes(name) && !isRemoved(name))
    .map(({ name, address }) => ({ kind: 'addLearner', id: name, address }) as const);
  return [...added, ...changesOf('remove', configuration.learners.filter(isRemoved))];
}

function changesOf(kind: RequestedChange['kind'], hosts: readonly string[]): readonly RequestedChange[] {
  return hosts.map((id) => ({ kind, id }));
}
