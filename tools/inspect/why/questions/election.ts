/**
 * Explains why there is no leader, or why a candidate has not won, using the vote-counting guard. @paper §5.2
 */

import type { Server } from '../../../../generated/server/role.ts';
import { allVoters } from '../../../../spec/rules/membership.ts';
import { majority } from '../../../../spec/rules/quorum.ts';
import type { BarReason } from '../../../../spec/state.ts';
import type { Flight } from '../../timeline/flights.ts';
import { type Support, supportFor } from './ask-rule.ts';
import type { AskedCluster } from './asked-cluster.ts';
import { type Answer, plainAnswer, type ServerAnswer } from './question.ts';

const GUARD = 'majorityGranted';

export function whyNoLeader(cluster: AskedCluster): Answer {
  const present = cluster.asked.run.leaderAt(cluster.asked.moment);
  // A leader without a trace is inferred from its followers, which may not have noticed that it is down.
  if (present !== null && cluster.isRunning(present.leader))
    return plainAnswer(`${present.leader} leads term ${present.term} now.`);
  const [candidate, ...others] = cluster.inRole('candidate', 'preCandidate');
  if (candidate === undefined) return withoutCandidate(cluster);
  const answer = whyNotElected(cluster, candidate);
  const texts = others.map((other) => whyNotElected(cluster, other).text);
  return texts.length === 0 ? answer : { ...answer, more: texts.join(' ') };
}

export function whyNotElected(cluster: AskedCluster, candidate: string): Answer {
  const role = cluster.view(candidate)?.role.split('.')[0] ?? '';
  if (role !== 'candidate' && role !== 'preCandidate')
    return plainAnswer(
      `${candidate} asks for no votes now: it is ${cluster.isRunning(candidate) ? role : 'down'}.`,
    );
  const state = cluster.asked.stateOf(candidate);
  if (state === null) return plainAnswer(`The trace does not contain enough of ${candidate}.`);
  const support = supportFor(GUARD, state);
  const isPreVote = role === 'preCandidate';
  return {
    text: `${candidate} has ${support.share} ${isPreVote ? 'pre-votes' : 'votes'}; ${support.needed}.`,
    more: isPreVote
      ? `${candidate} asks first whether it could win, so that it does not disturb a leader with a new term.`
      : retryText(candidate, state, support),
    servers: allVoters(state.configuration).map((voter) =>
      voteOf(cluster, state, { voter, support, isPreVote }),
    ),
    rule: GUARD,
  };
}

function retryText(candidate: string, { currentTerm }: Server, { supporters }: Support): string {
  return supporters.size === 0
    ? `Its own vote counts when it is on its disk.`
    : `If ${candidate} gets no majority before its election timer expires, it tries again after term ${currentTerm}.`;
}

function withoutCandidate(cluster: AskedCluster): Answer {
  // A server that has just been added knows no members, and one that lags may know former ones.
  const [known] = cluster.servers
    .flatMap((server) => cluster.view(server) ?? [])
    .sort(
      (one, other) =>
        (other.lastLogTerm ?? 0) - (one.lastLogTerm ?? 0) || other.lastLogIndex - one.lastLogIndex,
    );
  const voters = known?.configuration?.voters ?? cluster.servers;
  const running = voters.filter((voter) => cluster.obstacle(voter, voter) === null);
  const needed = majority(voters as Parameters<typeof majority>[0]);
  const servers = voters.map((server): ServerAnswer => {
    const isKnown = cluster.servers.includes(server);
    const obstacle = cluster.obstacle(server, server) ?? (isKnown ? barOf(cluster, server) : 'is not traced');
    return {
      server,
      counts: obstacle === null,
      text: obstacle ?? 'waits for its election timer',
      moment: null,
    };
  });
  const barred = running.find((server) => barOf(cluster, server) !== null);
  if (barred !== undefined && !servers.some(({ counts }) => counts))
    return { text: `${barred} ${barOf(cluster, barred)}.`, more: '', servers, rule: 'mayCampaign' };
  const lacksMajority = running.length < needed;
  const text = lacksMajority
    ? `Only ${running.length} of ${voters.length} servers can vote; a leader needs ${needed} votes.`
    : 'No server asks for votes now. One does when its election timer expires, or when it finds the leader gone.';
  return { text, more: '', servers, rule: lacksMajority ? GUARD : null };
}

const barTexts: Readonly<Record<BarReason, (peers: string) => string>> = {
  awaitsFounders: (peers) => `it has not met all founders, and waits for ${peers}`,
  awaitsHosts: (peers) => `its group is new, and waits for ${peers || 'the directory'} to record the name`,
  listensForPeers: () => 'it is the only founder, and first listens for former peers',
  metCluster: (peers) => `it has met ${peers} of a cluster that has not admitted it`,
  lacksEntries: () => 'it has no entries yet',
};

/** Null if admission lets the server campaign, or the trace does not tell. */
function barOf({ asked }: AskedCluster, server: string): string | null {
  const bar = asked.stateOf(server)?.campaignBar ?? null;
  return bar && `may not campaign: ${barTexts[bar.reason](bar.peers.join(', '))}`;
}

interface Vote {
  readonly voter: string;
  readonly support: Support;
  readonly isPreVote: boolean;
}

function voteOf(cluster: AskedCluster, candidate: Server, { voter, support, isPreVote }: Vote): ServerAnswer {
  const counts = support.supporters.has(voter);
  const answer = (text: string, moment: number | null = null) => ({ server: voter, counts, text, moment });
  if (voter === candidate.id)
    return answer(counts ? 'votes for itself' : 'is still writing its vote to its disk');
  const requests = requestsTo(cluster, candidate, voter);
  const last = requests.at(-1);
  // A retry equals the earlier requests, so the arrival of any of them since the last one counts.
  const arrivals = requests.flatMap((one) =>
    isOver(cluster, one) && !one.isLost ? (one.endedIn ?? []) : [],
  );
  const answered = arrivals.findLast((moment) => moment >= (last?.sentIn ?? 0)) ?? null;
  if (counts) return answer(isPreVote ? 'would vote for it' : 'votes for it', answered);
  if (answered !== null) return answer(responseText(cluster, answered, voter), answered);
  const obstacle = cluster.obstacle(candidate.id, voter);
  // If the timeline has no request, it may have been sent at any time in this campaign.
  const campaign = cluster.asked.run
    .periodsOf(candidate.id)
    .findLast((one) => one.since <= cluster.asked.moment);
  const since = last?.sentIn ?? (campaign?.since ?? 0) - 1;
  const isComplete = [candidate.id, voter].every((server) => cluster.isCompleteSince(server, since));
  if (obstacle === null && !isComplete) return answer('may have got the request: steps are missing');
  const waiting =
    last !== undefined && isOver(cluster, last)
      ? 'did not get the request'
      : 'has not received the request yet';
  return answer(obstacle ?? waiting);
}

const isOver = ({ asked: { moment } }: AskedCluster, { endedIn }: Flight) =>
  endedIn !== null && endedIn <= moment;

/** The requests of the present election or pre-vote. A pre-vote is for the next term. */
function requestsTo({ asked }: AskedCluster, { id, currentTerm, role }: Server, voter: string): Flight[] {
  const [type, term] = role.startsWith('preCandidate')
    ? ['PreVoteRequest', currentTerm + 1]
    : ['RequestVoteRequest', currentTerm];
  const { timeline, moment } = asked;
  const asks = (flight: Flight) =>
    flight.from === id && flight.to === voter && flight.message.type === type && flight.message.term === term;
  return timeline.flights.seenBetween(moment - MOMENTS_BACK, moment).filter(asks);
}

const MOMENTS_BACK = 2_000;

/**
 * How the voter responded at this moment, worded as on the timeline: "refuses its vote: n4's log is older".
 */
function responseText({ asked: { run, timeline } }: AskedCluster, moment: number, voter: string): string {
  const { facts, message } = timeline.moment(moment) ?? {};
  const votes = message?.type === 'PreVoteRequest' ? 'would vote' : 'votes';
  if (facts?.vote?.isGranted === true) return `${votes} for it, but the response has not arrived`;
  return (run.eventAt(moment)?.text ?? 'has not voted').replace(`${voter} `, '');
}
