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
