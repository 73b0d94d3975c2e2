/** There is one committed log (leader-completeness.ts), and a state machine gets nothing else. */

import {
  type ClusterHistory,
  type ClusterView,
  lastIndexOf,
  type PreviousView,
  type ServerView,
} from '../properties/cluster-view.ts';
import { contrast, sameConfiguration } from './entry-tree.ts';
import type { History, RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';

export const stateMachineSafety: Guarantee = {
  name: 'state machine safety',
  meaning: 'All state machines apply the same commands in the same order, and none goes back.',
  lemmas: [
    {
      id: 'I12',
      name: 'start <= applied <= applying <= commit <= last, applying <= durable, match < next, confirmed <= begun',
      meaning: 'A server applies only committed entries, and commits only entries that it has.',
      paper: 'Figure 2',
      check: indexesAreInOrder,
    },
    {
      id: 'I44',
      name: 'the indexes describe the state machine',
      meaning:
        'applyingIndex is what the state machine was given, and lastApplied at most what it has reported.',
      paper: '§5.3',
      checkHistory: appliedIndexesAreTrue,
    },
    {
      id: 'I22',
      name: 'snapshots cover only committed entries',
      meaning: 'A snapshot contains only committed entries.',
      paper: '§7',
      check: snapshotIsCommitted,
      checkHistory: snapshotsDescribeCommittedLog,
    },
    {
      id: 'I45',
      name: 'only a durable snapshot replaces entries',
      meaning: 'A server relies on a snapshot, or on its chunks, only as far as its disk has them.',
      paper: '§7, Figure 13',
      checkHistory: snapshotsAreStored,
    },
    {
      id: 'I46',
      name: 'recovery is complete',
      meaning:
        'A server counts as recovered only when it has applied all that it had applied before its restart, ' +
        'and all that its leader had committed when it first heard it.',
      paper: '§5.3, §8',
      checkHistory: recoveryIsComplete,
    },
  ],
};

function indexesAreInOrder({ running, state }: ServerView): string | null {
  const { lastApplied, applyingIndex, commitIndex, durableIndex, followers, readRound, logStart } = state;
  const last = lastIndexOf(state);
  if (!running) return null;
  if (logStart.index > lastApplied)
    return `The log begins after ${logStart.index} > lastApplied ${lastApplied}.`;
  if (lastApplied > applyingIndex) return `lastApplied ${lastApplied} > applyingIndex ${applyingIndex}.`;
  if (applyingIndex > commitIndex) return `applyingIndex ${applyingIndex} > commitIndex ${commitIndex}.`;
  if (commitIndex > last) return `commitIndex ${commitIndex} > last index ${last}.`;
  if (applyingIndex > durableIndex) return `applyingIndex ${applyingIndex} > durableIndex ${durableIndex}.`;
  if (durableIndex > last) return `durableIndex ${durableIndex} > last index ${last}.`;
  for (const [id, { nextIndex, matchIndex, confirmedRound }] of followers) {
    if (matchIndex >= nextIndex) return `For ${id}: matchIndex ${matchIndex} >= nextIndex ${nextIndex}.`;
    if (nextIndex > last + 1) return `For ${id}: nextIndex ${nextIndex}, last index ${last}.`;
    if (confirmedRound > readRound) return `For ${id}: confirmedRound ${confirmedRound} of ${readRound}.`;
  }
  return null;
}

function appliedIndexesAreTrue({ state, own, machineIndex }: RecordedStep): string | null {
  const { applyingIndex, lastApplied, snapshot } = state;
  if (applyingIndex !== machineIndex)
    return `applyingIndex is ${applyingIndex}, but the state machine was given ${machineIndex}.`;
  const reported = Math.max(own.reportedIndex, snapshot?.lastIncludedIndex ?? 0);
  return lastApplied <= reported
    ? null
    : `lastApplied is ${lastApplied}, but the state machine is at ${reported}.`;
}

/** A snapshot covers the removed start of the log, and only committed entries. @paper §7 */
function snapshotIsCommitted(
  { running, state, disk }: ServerView,
  _before: PreviousView,
  _view: ClusterView,
  past: ClusterHistory,
): string | null {
  const views = running ? [state, disk] : [disk];
  for (const { snapshot, logStart } of views) {
    const covered = snapshot?.lastIncludedIndex ?? 0;
    if (logStart.index > covered)
      return `Its log begins after ${logStart.index}, its snapshot ends at ${covered}.`;
    const marked = { index: covered, term: snapshot?.lastIncludedTerm ?? 0 };
    for (const { index, term } of [logStart, marked]) {
      const known = past.committed[index - 1]?.entry.term ?? 0;
      if (known !== term) return `A snapshot covers ${index}@${term}, but term ${known} was committed there.`;
    }
  }
  if (running && state.snapshot !== null && state.snapshot.lastIncludedIndex > state.applyingIndex)
    return `Its snapshot ends at ${state.snapshot.lastIncludedIndex}, it is applying ${state.applyingIndex}.`;
  return null;
}

/** Also those that are being written, received or sent. */
function snapshotsDescribeCommittedLog(step: RecordedStep, { committed }: History): string | null {
  const { state, disk, pendingSnapshot, sent } = step;
  const snapshots = [state.snapshot, disk.snapshot, pendingSnapshot?.mark, state.incomingSnapshot?.mark];
  for (const { message } of sent)
    if (message.type === 'InstallSnapshotRequest') snapshots.push(message.snapshot);
  return firstOf(snapshots, (snapshot) => {
    if (!snapshot) return null;
    const { lastIncludedIndex: index, lastIncludedTerm: term, configuration } = snapshot;
    const node = committed.path[index];
    if (node?.term !== term) return `A snapshot ends at ${index}@${term}, which is not committed.`;
    if (node.configuration === null) return `A snapshot ends at ${index}@${term}, before any configuration.`;
    return sameConfiguration(node.configuration, configuration)
      ? null
      : `The snapshot through ${index}@${term} has ${contrast(configuration, node.configuration)}.`;
  });
}

function snapshotsAreStored({ state, disk, queue, pendingSnapshot }: RecordedStep): string | null {
  const durable = disk.snapshot?.lastIncludedIndex ?? 0;
  let reliedOn: number = state.snapshot?.lastIncludedIndex ?? 0;
  for (const effect of queue)
    if (effect.kind === 'logStart') reliedOn = Math.max(reliedOn, effect.start.index);
  if (reliedOn > durable) return `It relies on a snapshot through ${reliedOn}, but its disk has ${durable}.`;
  if (state.incomingSnapshot === null) return null;
  const { mark, offset } = state.incomingSnapshot;
  const isStored =
    pendingSnapshot?.mark.lastIncludedIndex === mark.lastIncludedIndex &&
    pendingSnapshot.content.length === offset;
  return isStored || offset === mark.bytes
    ? null
    : `It counts ${offset} bytes of a snapshot that it has not stored.`;
}

function recoveryIsComplete({ state: { lastApplied }, own, claims }: RecordedStep): string | null {
  const needed = Math.max(own.appliedBeforeStart, own.firstRequest.leaderCommit);
  return claims.hasRecovered() && lastApplied < needed
    ? `It counts as recovered, but has applied ${lastApplied} of ${needed} entries.`
    : null;
}
