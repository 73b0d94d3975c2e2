/** A quiesced group sends no heartbeats and has no timers, so nothing would complete unfinished work. */

import type { NodeId } from '../vocabulary.ts';
import { formatNode } from './entry-tree.ts';
import type { History, RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';
import { isCommitQuorum, subsetsOf } from './quorums.ts';

export const quiescence: Guarantee = {
  name: 'quiescence without stalls',
  meaning: 'A quiesced group has no work left, and the first request that needs a server wakes it.',
  lemmas: [
    {
      id: 'I58',
      name: 'only idle groups quiesce',
      meaning:
        'A leader quiesces only with a quorum, when it and every connected follower have its whole log, ' +
        'and no promotion is due. A follower quiesces only when it has applied exactly the log of its leader.',
      paper: '§5.6, thesis §6.2',
      checkHistory: (step, history) => leaderIsIdle(step) ?? followerIsIdle(step, history),
    },
    {
      id: 'I59',
      name: 'requests wake a quiesced server',
      meaning: 'A quiesced server drops only responses to AppendEntries.',
      paper: '§5.1',
      checkHistory: ({ sent, claims }) =>
        firstOf(sent, ({ message }) =>
          claims.isDroppedAtRest(message) && message.type !== 'AppendEntriesResponse'
            ? `A quiesced server would drop its ${message.type}.`
            : null,
        ),
    },
  ],
};

function unfinishedWork({ state, log }: RecordedStep): string | null {
  if (state.lastApplied < log.index) return `it has applied ${state.lastApplied} of ${log.index} entries`;
  if (state.transfer !== null) return 'it is transferring leadership';
  return state.takingSnapshot === null ? null : 'it is writing a snapshot';
}

/** Only a timer ends a catch-up round, and a learner is promoted only after one. @thesis §4.2.1 */
function awaitsPromotion({ state: { configuration, followers } }: RecordedStep, id: NodeId): boolean {
  if (configuration.futureVoters.includes(id)) return true;
  return configuration.learners.includes(id) && !followers.get(id)?.isCaughtUp;
}

function leaderIsIdle(step: RecordedStep): string | null {
  const { id, role, state, isLeader, log, term, claims } = step;
  return firstOf(subsetsOf([...state.followers.keys()]), (connected) => {
    if (!claims.leaderMayRest(connected)) return null;
    const lagging = connected.find(
      (one) => (term.of(one).acknowledgedInSession[term.of(one).session] ?? 0) < log.index,
    );
    const hasQuorum = isCommitQuorum(
      state.configuration,
      (voter) => voter === id || connected.includes(voter),
    );
    const reason = isLeader ? unfinishedWork(step) : `it is ${role}`;
    if (reason !== null) return `It would quiesce as the leader, but ${reason}.`;
    if (lagging !== undefined)
      return `It would quiesce, but the connected ${lagging} lacks index ${log.index}.`;
    const waiting = connected.find((one) => awaitsPromotion(step, one));
    if (waiting !== undefined)
      return `It would quiesce, but the connected ${waiting} waits for its promotion.`;
    return hasQuorum
      ? null
      : `It would quiesce without a quorum, connected to: ${connected.join(', ') || 'none'}.`;
  });
}

/** Offers the server the position of each leader so far, whose request may arrive late. */
function followerIsIdle(step: RecordedStep, { terms }: History): string | null {
  const { state, log, claims } = step;
  return firstOf(terms.entries(), ([term, { leader, log: ofLeader }]) => {
    if (leader === null || leader === step.id || ofLeader === null) return null;
    for (const index of [ofLeader.index - 1, ofLeader.index]) {
      if (!claims.followerMayRest(leader, term, index)) continue;
      const isSame = state.leaderId === leader && state.currentTerm === term && ofLeader.path[index] === log;
      const reason = isSame
        ? unfinishedWork(step)
        : `it is in term ${state.currentTerm} with ${formatNode(log)}`;
      if (reason !== null)
        return `It would quiesce for ${leader} at index ${index} of term ${term}, but ${reason}.`;
    }
    return null;
  });
}
