/**
 * A server that responds to a leader promises to elect no other one for the minimum election timeout, unless
 * the request says that the leader wants no lease. Every election needs a server of the quorum that has
 * promised, unless the leader itself has sent TimeoutNow.
 */

import {
  type ClusterView,
  isLeader,
  type PreviousView,
  type ServerView,
  termIn,
} from '../properties/cluster-view.ts';
import type { Configuration, NodeId } from '../vocabulary.ts';
import { commonPrefix, type EntryNode } from './entry-tree.ts';
import { configurationAt, type History, promiseEndMs, type RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';
import { isCommitQuorum, isElectionQuorum } from './quorums.ts';

/** Clocks are rounded. */
export const ROUNDING_MS = 0.01;

export const exclusiveLeases: Guarantee = {
  name: 'exclusive leases',
  meaning: 'While a leader relies on its lease, for reads or for jobs, no other server is elected.',
  lemmas: [
    {
      id: 'I53',
      name: 'promises are kept',
      meaning:
        'While its promise to a leader lasts, even across a restart, a server hears that leader, does not ' +
        'time out, and votes in no later term.',
      paper: 'thesis §6.4.1',
      checkHistory: promisesAreKept,
    },
    {
      id: 'I54',
      name: 'only a nominee forces an election',
      meaning: 'With leases, a candidate disrupts a leader only after TimeoutNow from the term before.',
      paper: 'thesis §3.10, §4.2.3',
      checkHistory: onlyNomineesDisrupt,
    },
    {
      id: 'I55',
      name: 'a lease ends before the promises',
      meaning:
        'A lease ends before the promises of a quorum do, and with TimeoutNow, unless no other server can be ' +
        'elected without the vote of the leader.',
      paper: 'thesis §6.4.1',
      checkHistory: leaseEndsInTime,
    },
    {
      id: 'I29',
      name: 'a leader whose vote is needed is not replaced',
      meaning: 'No other server leads before a leader steps down without whose vote it cannot be elected.',
      paper: '§5.2, thesis §6.4.1',
      check: neededVotersAreNotReplaced,
    },
  ],
};

function promisesAreKept(step: RecordedStep, history: History): string | null {
  const { id, own, role, nowMs, claims } = step;
  const { promisedTerm } = own;
  if (promisedTerm <= history.nominationTerm || history.isLeaseOverruled) return null;
  const term = history.termOf(promisedTerm);
  const endMs = promiseEndMs(step, term.of(id).heardMs) - ROUNDING_MS;
  // Only the leader relies on the promise, and only while it leads that term.
  const leader = history.servers.get(term.leader as NodeId)?.latest;
  if (nowMs >= endMs || !leader?.isLeader || leader.currentTerm !== promisedTerm) return null;
  const promise = `its promise to ${term.leader} lasts ${Math.ceil(endMs - nowMs)} ms more`;
  const candidate = step.currentTerm > promisedTerm ? newVoteIn(step) : null;
  if (candidate !== null) return `It votes for ${candidate}, but ${promise}.`;
  if (!role.startsWith('follower.hearing')) return `It is ${role}, but ${promise}.`;
  return firstOf(['minimumElectionTimeout', 'electionTimeout'], (timer) => {
    const expiryMs = claims.expiryOf(timer);
    return expiryMs >= endMs
      ? null
      : `${timer} can expire in ${Math.floor(expiryMs - nowMs)} ms, but ${promise}.`;
  });
}

/** The candidate for which the server has voted in this step, or null. */
const newVoteIn = ({ currentTerm, votedFor, before }: RecordedStep): NodeId | null =>
  before.currentTerm === currentTerm && before.votedFor === votedFor ? null : votedFor;

function onlyNomineesDisrupt({ id, state, produced }: RecordedStep, history: History): string | null {
  if (state.leaseLimits === null || history.isLeaseOverruled) return null;
  return firstOf(produced, (message) =>
    message.type === 'RequestVoteRequest' &&
    message.mayDisruptLeader &&
    !history.termOf(message.term - 1).nominees.has(id)
      ? `It forces an election in term ${message.term} without TimeoutNow from term ${message.term - 1}.`
      : null,
  );
}

/** Asks the server what it would claim just after the promises have ended. */
function leaseEndsInTime(step: RecordedStep, history: History): string | null {
  const { id, state, isLeader, term, nowMs, claims } = step;
  const isPromised = isLeader && term.nominees.size === 0 && term.promisedUntilMs > nowMs;
  const endMs = (isPromised ? term.promisedUntilMs : nowMs) + ROUNDING_MS;
  const isRelying = claims.isSureToLeadAt(endMs);
  if (isLeader && voteIsNeeded(step, history)) return null;
  const isAlone = isCommitQuorum(state.configuration, (voter) => voter === id);
  if (!isRelying && (!isLeader || isAlone || !claims.readsLocallyAt(endMs))) return null;
  const reliance = isRelying ? 'It is sure to lead' : 'It would serve a read without a quorum';
  if (isPromised)
    return `${reliance} in ${Math.ceil(endMs - nowMs)} ms, when the promises of a quorum have ended.`;
  return `${reliance}, but ${term.nominees.size > 0 ? 'has sent TimeoutNow' : 'has no promise of a quorum'}.`;
}

/** True if no other server can be elected without the vote of this leader. @paper §5.4.1, §6 */
export function voteIsNeeded(step: RecordedStep, history: History): boolean {
  const { id, currentTerm, log } = step;
  const committed = commonPrefix(log, history.committed);
  const isAlone = isElectionQuorum(configurationAt(step, log), (voter) => voter === id);
  if (isAlone && committed.index >= log.configurationIndex) return true;
  const othersCanElect = (node: EntryNode) =>
    isElectionQuorum(configurationAt(step, node), (voter) => voter !== id);
  return committed.term === currentTerm && !log.path.slice(committed.index).some(othersCanElect);
}

/** Jobs of such a leader have no time limit. @paper §5.2, @thesis §6.4.1 */
function neededVotersAreNotReplaced(
  own: ServerView,
  _before: PreviousView,
  { servers }: ClusterView,
): string | null {
  if (!isLeader(own)) return null;
  const { currentTerm } = own.state;
  const next = [...servers.values()].find((one) => isLeader(one) && one.state.currentTerm > currentTerm);
  return next === undefined || !isNeeded(own.state)
    ? null
    : `${next.state.id} leads term ${next.state.currentTerm}, but could not be elected without its vote.`;
}

/** No majority exists without the leader, and its own term is committed. @paper §5.4.1, §6 */
function isNeeded(state: ServerView['state']): boolean {
  const { id, currentTerm, commitIndex, configurations } = state;
  const committed = configurations.findLastIndex(({ index }) => index <= commitIndex);
  const isMajorityWithout = (members: Configuration) => isElectionQuorum(members, (voter) => voter !== id);
  const deciding = configurations.slice(Math.max(0, committed));
  return (
    termIn(state, commitIndex) === currentTerm &&
    !deciding.some(({ configuration }) => isMajorityWithout(configuration))
  );
}
