/** Describes starts, role changes and votes. */

import type { VoteResponse } from '../../timeline/step-facts.ts';
import { roleOf } from '../server-status.ts';
import { type Step, textsOf, type Words } from './step.ts';

export function startWords({ id, moment, before, log }: Step): Words | null {
  if (moment.event?.type !== 'Booted') return null;
  if (before === null) return [`${id} starts`, 'step'];
  const loss = log.removed.length === 0 ? '' : ` without ${textsOf(log.removed)}, which was not durable`;
  return [`${id} restarts${loss}`, 'headline'];
}

export function roleWords(step: Step): Words | null {
  const { id, before, after, moment } = step;
  const [was, is] = [roleOf(before?.role ?? ''), roleOf(after.role)];
  const term = after.currentTerm;
  // The steps before a gap are unknown, and so is the reason for a new role. It may have been a restart.
  if (moment.event?.type === 'Gap' && before !== null && was !== is && !['leader', 'halted'].includes(is))
    return [`${id} reports that it is a ${is}`, 'step'];
  if (is === 'candidate' && (was !== is || before?.currentTerm !== term)) return candidateWords(step);
  if (was === is) return is === 'preCandidate' && isTimeout(step) ? retryWords(step) : null;
  if (is === 'leader') return [`${id} leads term ${term}`, 'headline'];
  if (is === 'halted') return [`${id} halts, because an invariant is violated`, 'headline'];
  if (is === 'preCandidate') return preCandidateWords(step);
  return followerWords(step);
}

function followerWords(step: Step): Words | null {
  const { id, before, after, moment } = step;
  const term = after.currentTerm;
  const reason = before?.currentTerm === term ? '' : `: term ${term} is newer`;
  if (roleOf(before?.role ?? '') === 'leader')
    return [`${id} no longer leads${isTimeout(step) ? ': it hears no majority' : reason}`, 'headline'];
  // If the step also casts a vote, `voteWords` describes that instead.
  if (before === null || roleOf(after.role) !== 'follower' || moment.facts?.vote != null) return null;
  if (after.leaderId !== null && after.leaderId === moment.from)
    return [`${id} gives up and follows ${moment.from}`, 'step'];
  return [`${id} gives up${reason}`, 'step'];
}

const isTimeout = ({ moment }: Step) => moment.event?.type === 'Timeout';
const retryWords = ({ id }: Step): Words => [`${id} asks for pre-votes again`, 'step'];

function candidateWords({ id, after, moment }: Step): Words {
  const election = `asks for votes in term ${after.currentTerm}`;
  if (moment.event?.type === 'ElectionRequested')
    return [`${id} is told to start an election and ${election}`, 'step'];
  if (moment.message?.type === 'TimeoutNowRequest')
    return [`${id} takes over from ${moment.from} and ${election}`, 'step'];
  return [`${id} ${election}`, 'step'];
}

function preCandidateWords({ id, before, moment, silenceMs }: Step): Words {
  if (moment.event?.type === 'PeerGone')
    return [`${id} finds the leader gone and asks for pre-votes`, 'step'];
  if (roleOf(before?.role ?? '') === 'candidate')
    return [`${id} gets no majority and asks for pre-votes`, 'step'];
  const silence =
    silenceMs === null ? 'has heard no leader' : `hears no leader for ${Math.round(silenceMs)} ms`;
  return [`${id} ${silence} and asks for pre-votes`, 'step'];
}

export function voteWords(step: Step): Words | null {
  const { id, moment } = step;
  const { facts, from, message } = moment;
  const isPreVote = message?.type.startsWith('PreVote') === true;
  if (message?.type === 'RequestVoteRequest' || message?.type === 'PreVoteRequest') {
    if (facts?.vote == null) return [`${id} ignores the request of ${from}: ${hearing(step)}`, 'step'];
    if (facts.vote.isGranted) return [`${id} ${isPreVote ? 'would vote' : 'votes'} for ${from}`, 'step'];
    const refused = isPreVote ? 'its pre-vote' : 'its vote';
    return [`${id} refuses ${refused}: ${rejectionReason(facts.vote, step)}`, 'step'];
  }
  if (message?.type !== 'RequestVoteResponse' && message?.type !== 'PreVoteResponse') return null;
  const vote = isPreVote ? 'pre-vote' : 'vote';
  return [`${id} ${message.isRejection ? 'does not get' : 'gets'} the ${vote} of ${from}`, 'routine'];
}

function rejectionReason(vote: VoteResponse, step: Step): string {
  const { after, moment } = step;
  const { from } = moment;
  if (vote.term < after.currentTerm) return `term ${vote.term} is over`;
  const lastLogTerm = after.lastLogTerm ?? 0;
  const isOlder =
    vote.lastLogTerm < lastLogTerm ||
    (vote.lastLogTerm === lastLogTerm && vote.lastLogIndex < after.lastLogIndex);
  if (isOlder) return `${from}'s log is older`;
  const isPreVote = moment.message?.type === 'PreVoteRequest';
  if (isPreVote && vote.term === after.currentTerm) return `term ${vote.term} has already begun`;
  // Only a server that hears a leader refuses a newer term without adopting it.
  if (vote.term > after.currentTerm || after.votedFor === null || after.votedFor === from)
    return hearing(step);
  return `it has voted for ${after.votedFor === step.id ? 'itself' : after.votedFor}`;
}

const hearing = ({ id, after }: Step) =>
  after.leaderId === id ? 'it leads' : `it hears ${after.leaderId ?? 'a leader'}`;
