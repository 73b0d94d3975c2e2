/**
 * Estimates how close a state is to a safety violation. Runs that are copied have no history, so this reads
 * only the state. It guides the search, and never decides a verdict.
 */

import { isUpToDate } from '../../../spec/lemmas/entry-tree.ts';
import type { Lemma } from '../../../spec/lemmas/lemma.ts';
import { lemmas } from '../../../spec/lemmas/proof.ts';
import { isElectionQuorum, sameIds } from '../../../spec/lemmas/quorums.ts';
import {
  type ClusterHistory,
  type ClusterView,
  holds,
  lastIndexOf,
  type PreviousView,
  type ServerView,
  termIn,
} from '../../../spec/properties/cluster-view.ts';
import { votingServers } from '../../../spec/properties/majorities.ts';
import type { Run } from './cluster-run.ts';
import { leads } from './safety-checker.ts';
import { endOf, isSureToLead, type SearchedServer } from './searched-server.ts';

/** The lemmas that a state alone can break. The later ones are further up in the proof. */
const stateLemmas = ['I30', 'I13', 'I10', 'I21', 'I29', 'I3'].flatMap((id) =>
  lemmas.filter((lemma) => lemma.id === id),
);
/** These look only at a new commit, so the last commit is presented to them as new. */
const ofNewCommits = ['I21', 'I3'];

/** 0 if the state breaks none of these lemmas; otherwise the rank of the highest one that it breaks. */
export function brokenLemmaRank({ servers, safety }: Run): number {
  const views = servers.map(
    ({ live, disk }): ServerView => ({ running: true, role: live.role, state: live, disk: disk.contents }),
  );
  const byId = new Map(views.map((view) => [view.state.id, view]));
  const committed = safety.committed.map((entry) => ({ entry, in: entry.term, by: [] }));
  const breaks = ({ id, check }: Lemma, own: ServerView) =>
    check?.(
      own,
      { running: true, role: own.role, currentTerm: own.state.currentTerm } as PreviousView,
      { servers: byId, step: { server: own.state.id } } as unknown as ClusterView,
      {
        committed: ofNewCommits.includes(id) ? committed.slice(0, -1) : committed,
      } as unknown as ClusterHistory,
    );
  return 1 + stateLemmas.findLastIndex((lemma) => views.some((own) => breaks(lemma, own)));
}

type Live = SearchedServer['live'];

const changeIndexOf = ({ configurations }: Live) => configurations.at(-1)?.index ?? 0;
const bitsOf = (facts: readonly boolean[]) => facts.reduce((bits, fact) => 2 * bits + Number(fact), 0);

/**
 * Describes the newest leader, and how each rival and each follower stands to it.
 * There are far fewer such situations than state classes, so a search can return to the rare ones often.
 * Each has a weight: the number of its facts that hold, none of which does in a calm cluster.
 */
export function situationsOf(run: Run, withFollowers: boolean): ReadonlyMap<string, number> {
  const { servers } = run;
  const newest = (one: SearchedServer, other: SearchedServer) =>
    Number(leads(other.live)) - Number(leads(one.live)) || other.live.currentTerm - one.live.currentTerm;
  const { live: leader } = servers.toSorted(newest)[0] as SearchedServer;
  const rivals = servers.filter(({ live }) => live !== leader && (leads(live) || couldWin(live, servers)));
  const ofLeader = bitsOf([
    leads(leader),
    leader.configuration.voters.includes(leader.id),
    leader.configuration.oldVoters.length > 0,
    changeIndexOf(leader) > leader.commitIndex,
    termIn(leader, leader.commitIndex) === leader.currentTerm,
    servers.some((server) => isSureToLead(server, run.clockOf(server))),
  ]);
  const situations = new Map([[`leader ${ofLeader}`, 0]]);
  const add = (name: string, facts: readonly boolean[]) =>
    situations.set(`${name} ${bitsOf(facts)}`, facts.filter(Boolean).length);
  for (const { live } of rivals) add(`leader ${ofLeader}, rival`, describeRival(live, leader));
  for (const { live } of withFollowers ? servers : [])
    if (leader.followers.has(live.id)) add('follower', describeFollower(live, leader, run));
  return situations;
}

/** True if the logs allow the server to win an election. */
export function couldWin(live: Live, servers: readonly SearchedServer[]): boolean {
  const isVote = (id: string) =>
    servers.some((voter) => voter.live.id === id && isUpToDate(endOf(live), endOf(voter.live)));
  return votingServers(live.configuration).includes(live.id) && isElectionQuorum(live.configuration, isVote);
}

/** A rival leads an earlier term, or could win an election. Most safety violations need one. */
function describeRival(live: Live, leader: Live): readonly boolean[] {
  const last = live.log.at(-1);
  const conflicts = last !== undefined && !holds(leader, last);
  return [
    leads(live),
    conflicts,
    conflicts && termIn(leader, last.index) < last.term,
    live.configuration.oldVoters.length > 0,
    !sameIds(live.configuration.voters, leader.configuration.voters),
    !leader.configuration.voters.includes(live.id),
  ];
}

/** What the leader knows of a follower's log, what that log really has, and what a snapshot would replace. */
function describeFollower(live: Live, leader: Live, { sent }: Run): readonly boolean[] {
  const { matchIndex = 0 } = leader.followers.get(live.id) ?? {};
  const last = live.log.at(-1);
  // A snapshot that was sent long ago may still arrive.
  const request = sent.findLast(({ to, message }) => to === live.id && 'snapshot' in message)?.message;
  const sentSnapshot = request?.type === 'InstallSnapshotRequest' ? request.snapshot : null;
  const snapshotIndex = (sentSnapshot ?? leader.snapshot)?.lastIncludedIndex ?? 0;
  const lacksSnapshot = (live.snapshot?.lastIncludedIndex ?? 0) < snapshotIndex;
  return [
    matchIndex < leader.logStart.index,
    last !== undefined && last.term !== termIn(leader, Math.max(last.index, leader.logStart.index)),
    live.commitIndex < snapshotIndex,
    lacksSnapshot && request?.term === live.currentTerm,
    lacksSnapshot && lastIndexOf(live) > snapshotIndex,
    lacksSnapshot && changeIndexOf(live) > snapshotIndex,
    live.incomingSnapshot !== null,
  ];
}
