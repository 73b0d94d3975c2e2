/** Log compaction: a snapshot of the state machine replaces the start of the log. @paper §7 */

import type { Effects } from '../effects.ts';
import type { SnapshotFailed, SnapshotSaved } from '../events.ts';
import type { ServerState } from '../state.ts';
import type { LogIndex, SnapshotMetadata } from '../vocabulary.ts';
import { configurationAt, forgetConfigurationsBefore } from './configurations.ts';
import { lastUnawaitedIndex, lastUnkeptIndex } from './kept-bytes.ts';
import { dropThrough, termAt } from './log.ts';

/** The last index that a durable snapshot covers. @paper §7 */
export function snapshotIndex({ snapshot }: ServerState): LogIndex {
  return snapshot === null ? (0 as LogIndex) : snapshot.lastIncludedIndex;
}

/**
 * False while a snapshot is being written, if nothing was applied since the last one, or if a snapshot from a
 * leader will cover more. @paper §7
 */
export function snapshotIsPossible(state: ServerState): boolean {
  const { takingSnapshot, incomingSnapshot, lastApplied } = state;
  if (takingSnapshot !== null || lastApplied <= snapshotIndex(state)) return false;
  const isOvertaken = incomingSnapshot !== null && incomingSnapshot.mark.lastIncludedIndex <= lastApplied;
  return incomingSnapshot === null || (isOvertaken && incomingSnapshot.offset < incomingSnapshot.mark.bytes);
}

/** A follower that receives the current snapshot would have to start again with a newer one. @paper §7 */
export function noFollowerReceivesSnapshot({ followers }: ServerState): boolean {
  for (const { role } of followers.values()) if (role.startsWith('snapshot.taking')) return false;
  return true;
}

/**
 * A snapshot is due after a number of entries or bytes, which keeps the log short without too many writes.
 * @paper §7
 */
export function logIsLong({ appliedSinceSnapshot, compactionLimits }: ServerState): boolean {
  const { entries, bytes } = appliedSinceSnapshot;
  return entries >= compactionLimits.maxEntries || bytes >= compactionLimits.maxBytes;
}

/** The snapshot covers the applied entries, which are committed. @paper §7 */
export function takeSnapshot(state: ServerState, _event: unknown, effects: Effects): void {
  const { lastApplied } = state;
  const mark: SnapshotMetadata = {
    lastIncludedIndex: lastApplied,
    lastIncludedTerm: termAt(state, lastApplied),
    configuration: configurationAt(state, lastApplied),
    bytes: 0,
  };
  state.takingSnapshot = lastApplied;
  state.incomingSnapshot = null;
  state.appliedSinceSnapshot = { entries: 0, bytes: 0 };
  effects.takeSnapshot(mark);
}

/**
 * True if the snapshot covers more than the last one, and no entry that the state machine was not given.
 * @paper §7
 */
export function ownSnapshotIsNew(state: ServerState, { snapshot }: SnapshotSaved): boolean {
  const { lastIncludedIndex } = snapshot;
  return lastIncludedIndex > snapshotIndex(state) && lastIncludedIndex <= state.applyingIndex;
}

/**
 * Drops the entries that the snapshot covers, except those for followers that lag, and those that are still
 * being applied. @paper §7
 */
export function recordSnapshot(state: ServerState, { snapshot }: SnapshotSaved, effects: Effects): void {
  const unawaitedIndex = lastUnawaitedIndex(state, snapshot);
  state.snapshot = snapshot;
  if (state.takingSnapshot === snapshot.lastIncludedIndex) state.takingSnapshot = null;
  if (state.incomingSnapshot?.mark.lastIncludedIndex === snapshot.lastIncludedIndex)
    state.incomingSnapshot = null;
  const through = Math.min(
    snapshot.lastIncludedIndex - state.compactionLimits.keptEntries,
    state.lastApplied,
    lastUnkeptIndex(state, snapshot),
    unawaitedIndex,
  );
  if (through <= state.logStart.index) return;
  const index = through as LogIndex;
  dropThrough(state, { index, term: termAt(state, index) });
  forgetConfigurationsBefore(state, index);
  effects.saveLogStart(state.logStart, true);
}

/**
 * The failed snapshot is the one that the server is writing now, not an earlier one that was given up.
 * @paper §7
 */
export function ownSnapshotFailed(state: ServerState, event: SnapshotFailed): boolean {
  return state.takingSnapshot === event.lastIncludedIndex;
}

/** The next snapshot is due after the usual number of entries. @paper §7 */
export function abandonOwnSnapshot(state: ServerState): void {
  state.takingSnapshot = null;
}
