/**
 * Quiesces the cluster as runtime/groups/quiescer.ts would, and looks for work that is then never done: no
 * timer runs any more, and only a message wakes a server.
 */

import {
  followerMayRest,
  isDroppedAtRest,
  lastLogIndex,
  leaderMayRest,
} from '../../../generated/vocabulary.ts';
import { isCommitQuorum, subsetsOf } from '../../../spec/lemmas/quorums.ts';
import type { Run } from './cluster-run.ts';
import type { SearchedServer } from './searched-server.ts';

type Live = SearchedServer['live'];

/** Tries each server as the leader, with each set of connected followers. Null if no work is left over. */
export function quiescenceViolationOf({
  servers,
  messages,
}: Run): { server: Live['id']; seen: string } | null {
  const mayWake = ({ live, disk, isApplying, openRequests }: SearchedServer) =>
    disk.hasWork ||
    disk.snapshot !== null ||
    isApplying ||
    openRequests.length > 0 ||
    messages.some(({ to, message }) => to === live.id && !isDroppedAtRest(message));
  const quiet = servers.filter((server) => !mayWake(server)).map(({ live }) => live);
  for (const leader of quiet) {
    const point = { leaderId: leader.id, term: leader.currentTerm, lastIndex: lastLogIndex(leader) };
    const agreeing = quiet.filter((one) => leader.followers.has(one.id) && followerMayRest(one, point));
    for (const followers of subsetsOf(agreeing)) {
      const ids = followers.map(({ id }) => id);
      const undone = leaderMayRest(leader, ids) ? undoneWork(leader, followers) : null;
      if (undone !== null)
        return {
          server: leader.id,
          seen: `${leader.id} quiesces with ${ids.join(', ') || 'no follower'}, and ${undone}.`,
        };
    }
  }
  return null;
}

function undoneWork(leader: Live, followers: readonly Live[]): string | null {
  const group = [leader, ...followers];
  const last = lastLogIndex(leader);
  const late = group.find(({ lastApplied }) => lastApplied < last);
  if (late !== undefined) return `${late.id} never applies entry ${last}`;
  const learner = followers.find(({ id }) => leader.configuration.futureVoters.includes(id));
  if (learner !== undefined) return `${learner.id} is never promoted`;
  const hasQuorum = isCommitQuorum(leader.configuration, (voter) => group.some(({ id }) => id === voter));
  return hasQuorum ? null : 'never steps down, although it reaches no majority';
}
