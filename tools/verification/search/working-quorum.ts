/** The servers with which Raft promises progress while the others are down. */

import { isUpToDate } from '../../../spec/lemmas/entry-tree.ts';
import { isCommitQuorum, isElectionQuorum, type ServerSet } from '../../../spec/lemmas/quorums.ts';
import { decidingConfigurations } from '../../../spec/properties/cluster-view.ts';
import { votingServers } from '../../../spec/properties/majorities.ts';
import type { Run } from './cluster-run.ts';
import { endOf, type SearchedServer } from './searched-server.ts';

type Live = SearchedServer['live'];

/**
 * True if these servers are a quorum of every configuration that is in force on one of them.
 *
 * A server does not count if its log is newer than that of every possible candidate: it neither campaigns nor
 * votes. That happens if a deposed leader has promoted a learner that already followed the next leader.
 */
export function canWorkAlone({ servers }: Run, isUp: ServerSet): boolean {
  const running = servers.map(({ live }) => live).filter(({ id }) => isUp(id));
  if (running.length === servers.length) return true;
  const candidates = running.filter((live) =>
    configurationsInForce(live).some((one) => votingServers(one).includes(live.id)),
  );
  const voting = running.filter((live) => candidates.some((one) => isUpToDate(endOf(one), endOf(live))));
  const counts: ServerSet = (id) => voting.some((live) => live.id === id);
  return (
    candidates.length > 0 &&
    running
      .flatMap(configurationsInForce)
      .every((one) => isElectionQuorum(one, counts) && isCommitQuorum(one, counts))
  );
}

/** The last configuration that the server knows to be committed, and the later ones. */
const configurationsInForce = (live: Live) =>
  decidingConfigurations(live, live.commitIndex).filter(({ voters }) => voters.length > 0);
