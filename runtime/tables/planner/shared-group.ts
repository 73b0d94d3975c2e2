/**
 * The group of locks, maps and typed machines, as the planner sees it. It has the voters of the directory,
 * and the two change them in such an order that a quorum of the directory is always one of the group.
 */

import type { SharedChange } from '../host-record.ts';
import { type ClusterView, isQuorum } from './cluster-view.ts';
import type { DirectoryStep } from './plan-directory.ts';

/** Asks the leader of the shared group for other voters, or to confirm the present ones. */
export interface AnnounceStep {
  readonly kind: 'announce';
  readonly change: SharedChange;
}

/**
 * Holds a change of the directory's voters back until the shared group is ready for it.
 *
 * Two groups cannot change their voters atomically. But a majority of an even number of voters is also one
 * with a voter more or less: three of h1 to h4 are a majority of h1 to h3, and of h1 to h5. So the directory
 * goes first to an even number, and the group goes first from there. The group also goes first if a silent
 * voter is replaced, because a majority that does without that voter is one of the new voters too.
 */
export function inStepWithSharedGroup(
  view: ClusterView,
  steps: readonly DirectoryStep[],
): readonly (DirectoryStep | AnnounceStep)[] {
  // The directory does not wait for a group that has lost its quorum.
  if (!hasSharedQuorum(view, (host) => view.healthOf(host) !== 'lost')) return steps;
  if (view.observed.directory.some(({ isVoteChanging }) => isVoteChanging)) return [];
  const from = view.voters;
  const changes = steps.flatMap((step) => (step.kind === 'reconfigure' ? step.changes : []));
  const promoted = changes.filter(({ kind }) => kind === 'promote').map(({ id }) => id);
  const next = [...from.filter((host) => !changes.some(({ id }) => id === host)), ...promoted];
  const to = from.length % 2 === 0 || next.length === from.length ? next : from;
  const { sharedChange: known } = view.desired;
  const isCurrent = known !== undefined && areSameHosts(known.from, from);
  const isAnnounced = isCurrent && areSameHosts(known.to, to);
  const keepsVoters = areSameHosts(next, from);
  // A current announcement is replaced even if no change is due, or the group would stay ahead for ever.
  if (isAnnounced ? keepsVoters || known.isDone : keepsVoters && !isCurrent) return steps;
  return isAnnounced ? [] : [{ kind: 'announce', change: { from, to, isDone: false } }];
}

/** Whether the hosts that satisfy `counts` are a quorum of the shared group. Default: the live ones. */
export function hasSharedQuorum(view: ClusterView, counts = (host: string) => view.isLive(host)): boolean {
  const { voters, oldVoters } = view.sharedGroup;
  const isMajorityOf = (hosts: readonly string[]) => isQuorum(hosts, hosts.filter(counts));
  return isMajorityOf(voters) && (oldVoters.length === 0 || isMajorityOf(oldVoters));
}

/** Whether the group can never have a quorum again. Until it has started, lost hosts count as gone. */
export function isSharedGroupGivenUp(view: ClusterView): boolean {
  const { voters, lastLogIndex } = view.sharedGroup;
  const mayReturn = (host: string) =>
    lastLogIndex > 0 ? view.stateOf(host) !== 'removed' : view.healthOf(host) !== 'lost';
  return voters.length > 0 && !hasSharedQuorum(view, mayReturn);
}

/** During a change, both the old and the new voters. */
export function sharedVotersOf({ sharedGroup }: ClusterView): readonly string[] {
  return [...new Set([...sharedGroup.voters, ...sharedGroup.oldVoters])].sort();
}

export function areSameHosts(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((host) => other.includes(host));
}
