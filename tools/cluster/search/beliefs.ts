/**
 * Detects servers with a wrong view of their own state or disk, or of their peers' disks. A violation may
 * follow much later, so the search continues from such runs.
 */

import type { LogEntry, NodeId, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { type ServerView, sameMembers } from '../../../spec/cluster-view.ts';
import { falseMatchIndexOf } from '../../../spec/invariants-of-durability.ts';
import { latestConfigurationIsUsed } from '../../../spec/invariants-of-membership.ts';
import type { Run } from './run.ts';

export function hasInconsistentView({ servers }: Run): boolean {
  const views = new Map<NodeId, ServerView>();
  for (const { live, disk } of servers)
    views.set(live.id, { running: true, role: live.role, state: live, disk: disk.contents });
  return [...views].some(
    ([id, view]) => latestConfigurationIsUsed(view) !== null || falseMatchIndexOf(view, id, views) !== null,
  );
}

/**
 * True if a leader counts confirmations for a read round that it has not started, a server has two
 * uncommitted configurations, or a snapshot's configuration differs from that of the entries it covers.
 * @paper §6, §7, @thesis §6.4
 */
export function hasFalseExpectation({ servers, harm: { committed } }: Run): boolean {
  return servers.some(({ live: { followers, readRound, configurations, commitIndex, snapshot } }) => {
    for (const { confirmedRound } of followers.values()) if (confirmedRound > readRound) return true;
    const known = Math.max(commitIndex, committed.length);
    if (configurations.filter(({ index }) => index > known).length > 1) return true;
    return snapshot !== null && !hasMembersOf(snapshot, committed);
  });
}

function hasMembersOf(
  { lastIncludedIndex, configuration }: SnapshotMetadata,
  committed: readonly LogEntry[],
): boolean {
  if (lastIncludedIndex > committed.length) return true;
  const last = committed.slice(0, lastIncludedIndex).findLast((entry) => entry.configuration !== null);
  return last === undefined || sameMembers(last.configuration, configuration);
}
