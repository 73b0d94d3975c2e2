/** Invariants of this design about leaders and candidates. invariants.ts lists them. */

import type { PlacedConfiguration } from '../state.ts';
import type { LogEntry } from '../vocabulary.ts';
import { type Check, entryIn, isCandidate, isLeader, lastIndexOf, type ServerView } from './cluster-view.ts';
import { hasVote } from './majorities.ts';

type Progress = ServerView['state']['followers'] extends ReadonlyMap<unknown, infer One> ? One : never;

/** A pending proposal must belong to entries that are in the log and not applied. */
function overdueProposal(state: ServerView['state']): string | null {
  const { pendingProposals, lastApplied } = state;
  const last = lastIndexOf(state);
  const overdue = pendingProposals.find(
    ({ index, count }) => index <= lastApplied || index + count - 1 > last || count < 1,
  );
  return overdue === undefined
    ? null
    : `${overdue.count} proposals at ${overdue.index} are pending, but ${lastApplied} of ${last} are applied.`;
}

/** Finds state that only a leader may have. */
function staleLeaderState(state: ServerView['state']): string | null {
  const {
    followers,
    pendingProposals,
    applyingIndex,
    pendingReads,
    recentlyActive,
    diskCheckIndex,
    readRound,
  } = state;
  if (state.uncommittedBytes > 0) return 'It does not lead, but has uncommittedBytes.';
  if (followers.size > 0) return `It does not lead, but has ${followers.size} followers.`;
  if (pendingProposals.some(({ index, count }) => index + count - 1 > applyingIndex))
    return 'It does not lead, but has pending proposals that are not being applied.';
  if (pendingReads.length > 0) return 'It does not lead, but has pending reads.';
  return recentlyActive.size + diskCheckIndex + readRound + state.transferDelay > 0
    ? 'It does not lead, but has the state of a check-quorum period.'
    : null;
}

/** Checks the counters of a leader against the data that they count. */
function miscounted(state: ServerView['state']): string | null {
  let uncommitted = 0;
  for (
    let index = Math.max(state.commitIndex, state.logStart.index) + 1;
    index <= lastIndexOf(state);
    index += 1
  ) {
    const { term, command } = entryIn(state, index) as LogEntry;
    if (term === state.currentTerm) uncommitted += command.byteLength;
  }
  if (state.uncommittedBytes !== uncommitted)
    return `uncommittedBytes is ${state.uncommittedBytes}, but ${uncommitted} bytes are uncommitted.`;
  for (const progress of state.followers.values()) {
    const seen = miscountedFlight(progress) ?? misplaced(progress, state.logStart.index);
    if (seen !== null) return `For ${progress.id}, ${progress.role}: ${seen}`;
  }
  return null;
}

/** A follower gets the snapshot exactly if the entry that it needs next is not in the log. */
function misplaced({ role, nextIndex, snapshotIndex }: Progress, logStart: number): string | null {
  if (role.startsWith('snapshot') !== snapshotIndex > 0) return `snapshotIndex is ${snapshotIndex}.`;
  const lacks = nextIndex <= logStart;
  return lacks && snapshotIndex === 0
    ? `nextIndex is ${nextIndex}, but the log begins after ${logStart}.`
    : null;
}

/** Messages in flight are in log order, and exist only in state `replicate`. */
function miscountedFlight(progress: Progress): string | null {
  const { role, inFlight, inFlightBytes, matchIndex, nextIndex } = progress;
  if (!role.startsWith('replicate') && inFlight.length > 0)
    return `${inFlight.length} messages are in flight.`;
  let bytes = 0;
  let before: number = matchIndex;
  for (const one of inFlight) {
    if (one.lastIndex <= before) return `${one.lastIndex} is in flight after ${before}.`;
    before = one.lastIndex;
    bytes += one.bytes;
  }
  if (inFlight.length > 0 && before >= nextIndex)
    return `${before} is in flight, but nextIndex is ${nextIndex}.`;
  return bytes === inFlightBytes
    ? null
    : `inFlightBytes is ${inFlightBytes}, but ${bytes} bytes are in flight.`;
}

export const noStaleLeaderState: Check = (own) => {
  if (!own.running) return null;
  const overdue = overdueProposal(own.state);
  if (overdue !== null) return overdue;
  return isLeader(own) ? miscounted(own.state) : staleLeaderState(own.state);
};

/** It would send clients to a leader that it takes for dead. @thesis §9.6 */
export const candidatesFollowNoLeader: Check = (own) =>
  isCandidate(own) && own.state.leaderId !== null
    ? `It is a candidate, but knows ${own.state.leaderId} as leader.`
    : null;

/** A leader first becomes a follower. @paper Figure 4 */
export const leadersDoNotBecomeCandidates: Check = (own, before) =>
  isLeader(before) && isCandidate(own)
    ? `It led term ${before.currentTerm}, and became a candidate directly.`
    : null;

/** Otherwise the target might never have the whole log. @thesis §3.10 */
export const noCommandsDuringTransfer: Check = (own, before) => {
  const isTransferring = [own, before].every(({ running, role }) => running && role.includes('transferring'));
  if (!isTransferring || own.state.currentTerm !== before.currentTerm) return null;
  for (let index = lastIndexOf(before) + 1; index <= lastIndexOf(own.state); index += 1)
    if (entryIn(own.state, index)?.kind === 'command')
      return `It transfers leadership, but accepted the command at ${index}.`;
  return null;
};

/** Each heartbeat interval sends a message to every follower. @paper §5.2 */
export const heartbeatsReachAllFollowers: Check = (own, before, { step: { event, sent } }) => {
  if (event !== 'heartbeatInterval' || !isLeader(own) || !isLeader(before)) return null;
  for (const id of own.state.followers.keys())
    if (!sent.some(({ to }) => to === id)) return `Its heartbeat did not go to ${id}.`;
  return null;
};

/**
 * Responses may arrive in any order, so an older one must not undo what a newer one has shown. @paper §5.3
 */
export const matchIndexNeverDecreases: Check = (own, before) => {
  if (!isLeader(own) || !isLeader(before) || own.state.currentTerm !== before.currentTerm) return null;
  for (const [id, { session, matchIndex }] of own.state.followers) {
    const known = before.sessions.get(id) === session ? (before.matchIndexes.get(id) ?? 0) : 0;
    if (matchIndex < known) return `The matchIndex of ${id} went from ${known} to ${matchIndex}.`;
  }
  return null;
};

/**
 * A leader steps down when it has applied a configuration that gives it no vote. @paper §6, @thesis §4.2.2
 */
export const leaderIsMember: Check = (own) => {
  const { id, configuration, configurations, lastApplied } = own.state;
  const { index } = configurations[configurations.length - 1] as PlacedConfiguration;
  if (!isLeader(own) || hasVote(configuration, id) || index > lastApplied) return null;
  return `It leads, but has applied a configuration without it at ${index}: ${configuration.voters.join(' ')}.`;
};
