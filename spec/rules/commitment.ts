/**
 * The leader decides which entries are committed. Every server applies them, and responds to their clients.
 * @paper §5.3, §5.4.2, Figure 2
 */

import type { Effects } from '../effects.ts';
import type { EntriesApplied } from '../events.ts';
import { commandBytesOf } from '../log-record.ts';
import type { ServerState } from '../state.ts';
import type { LogEntry, LogIndex } from '../vocabulary.ts';
import { countCommitted } from './backlog.ts';
import { takeProposals } from './clients.ts';
import { entriesBetween, entryAt, termAt } from './log.ts';
import { majorityIndex } from './quorum.ts';

/**
 * The highest index that a majority holds. The leader counts its own copy when it is durable. @paper §5.3,
 * @thesis §10.2.1
 */
function replicatedIndex(state: ServerState): LogIndex {
  return majorityIndex(state.configuration, (voter) =>
    voter === state.id ? state.durableIndex : (state.followers.get(voter)?.matchIndex ?? (0 as LogIndex)),
  );
}

/**
 * Only entries of the leader's own term are committed by counting copies. Figure 8 shows why. @paper §5.4.2
 */
export function majorityHoldsNewEntry(state: ServerState): boolean {
  const index = replicatedIndex(state);
  return index > state.commitIndex && termAt(state, index) === state.currentTerm;
}

/** All entries before a committed entry are committed too. @paper §5.3 */
export function advanceCommitIndex(state: ServerState): void {
  const index = replicatedIndex(state);
  countCommitted(state, index);
  state.commitIndex = index;
}

/**
 * The highest index that may be applied. An entry must also be on the server's own disk, so that the state
 * machine is never ahead of the log. @paper §5.3
 */
function applicableIndex(state: ServerState): LogIndex {
  return Math.min(state.commitIndex, state.durableIndex) as LogIndex;
}

/** True if entries may be applied that the state machine has not been given yet. @paper Figure 2 */
export function committedIsUnapplied(state: ServerState): boolean {
  return applicableIndex(state) > state.applyingIndex;
}

/**
 * Gives the entries to the state machine, in log order and each once. Only responses and snapshots wait for
 * the result. @paper §5.3
 */
export function applyCommitted(state: ServerState, _event: unknown, effects: Effects): void {
  const through = applicableIndex(state);
  effects.apply(entriesBetween(state, (state.applyingIndex + 1) as LogIndex, through));
  state.applyingIndex = through;
}

/** True if the event reports new progress on entries that the state machine was given. @paper Figure 2 */
export function confirmsApplied(
  { lastApplied, applyingIndex }: ServerState,
  { index }: EntriesApplied,
): boolean {
  return index > lastApplied && index <= applyingIndex;
}

/**
 * Also counts the entries, because their number decides when the next snapshot is due. @paper Figure 2, §7
 */
export function markApplied(state: ServerState, { index }: EntriesApplied): void {
  let { entries, bytes } = state.appliedSinceSnapshot;
  for (let next = state.lastApplied + 1; next <= index; next += 1) {
    entries += 1;
    bytes += commandBytesOf(entryAt(state, next) as LogEntry);
  }
  state.appliedSinceSnapshot = { entries, bytes };
  state.lastApplied = index;
}

/**
 * Responds to the clients whose commands are applied, even if this server no longer leads. @paper §5.3, §8
 */
export function answerApplied(state: ServerState, _event: unknown, effects: Effects): void {
  for (const { token, count, index } of takeProposals(state, state.lastApplied))
    effects.answer({ outcome: 'done', token, count, index });
}
