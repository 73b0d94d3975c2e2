/**
 * A read sees all that was committed up to the leader's term. No later term had a leader when it arrived,
 * because a quorum followed this leader afterwards, or had promised to (leases.ts).
 */

import { type ClientRequest, decides, type History, type RecordedStep } from './history.ts';
import { ROUNDING_MS, voteIsNeeded } from './leases.ts';
import { firstOf, type Guarantee } from './lemma.ts';

export const linearizableReads: Guarantee = {
  name: 'linearizable reads',
  meaning: 'A read sees every write that was committed before it began.',
  lemmas: [
    {
      id: 'I50',
      name: 'a read waits for earlier commits and a new round',
      meaning:
        'A pending read waits for all that was committed up to this term, and for a round sent after it.',
      paper: 'thesis §6.4',
      checkHistory: readsWaitLongEnough,
    },
    {
      id: 'I51',
      name: 'confirmed rounds were received',
      meaning:
        'A follower confirms a round, and its leader counts it, only after a request of that round and term.',
      paper: 'thesis §6.4',
      checkHistory: roundsWereReceived,
    },
    {
      id: 'I52',
      name: 'a served read is current',
      meaning:
        'A read is served from all that was committed before it, by a leader that a quorum has confirmed ' +
        'since, that had a lease, or that cannot be replaced.',
      paper: 'thesis §6.4, §6.4.1',
      checkHistory: servedReadsAreCurrent,
    },
  ],
};

function readsWaitLongEnough({ state, isLeader, term }: RecordedStep, { requests }: History): string | null {
  if (isLeader && state.readRound < term.sentRound)
    return `Its readRound is ${state.readRound}, but it has sent round ${term.sentRound}.`;
  if (!isLeader && state.pendingReads.length > 0) return 'It keeps a read, although it no longer leads.';
  return firstOf(state.pendingReads, ({ token, count, readIndex, round }) => {
    const { committedUpToTerm, sentRound } = requests.get(token + count - 1) as ClientRequest;
    if (readIndex < committedUpToTerm)
      return `A read waits for index ${readIndex}, but ${committedUpToTerm} was committed before it.`;
    return round > sentRound ? null : `A read waits for round ${round}, which was sent before it arrived.`;
  });
}

function roundsWereReceived({ id, state, term, sent }: RecordedStep, history: History): string | null {
  for (const { message } of sent) {
    if (message.type !== 'AppendEntriesResponse' && message.type !== 'InstallSnapshotResponse') continue;
    if (message.readRound > history.termOf(message.term).of(id).round)
      return `It confirms round ${message.readRound} of term ${message.term}, which it has not received.`;
  }
  return firstOf(state.followers.values(), ({ id: follower, confirmedRound }) =>
    confirmedRound <= term.of(follower).round
      ? null
      : `It counts round ${confirmedRound} for ${follower}, which has not confirmed it in this term.`,
  );
}

function servedReadsAreCurrent(step: RecordedStep, history: History): string | null {
  const { id, state, term, answers } = step;
  return firstOf(answers, (answer) => {
    if (answer.outcome !== 'readable') return null;
    const read = history.requests.get(answer.token + answer.count - 1) as ClientRequest;
    const visible = Math.min(answer.index, state.lastApplied);
    if (visible < read.committed)
      return `It serves a read at index ${visible}, but ${read.committed} was committed.`;
    if (answer.index > history.committed.index) return `The read index ${answer.index} is not committed.`;
    const isLeased = read.arrivalMs < term.promisedUntilMs + ROUNDING_MS && read.step <= term.nominationStep;
    const isConfirmed = decides(step, (voter) => voter === id || term.of(voter).requestStep >= read.step);
    return term.leader === id && (isLeased || isConfirmed || voteIsNeeded(step, history))
      ? null
      : 'It serves a read without a lease, and no quorum has confirmed its leadership since the read arrived.';
  });
}
