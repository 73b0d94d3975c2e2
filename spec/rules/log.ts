/** Reads and truncates the log. Only this file knows how an index maps to a position in the array. */

import type { DeepReadonly } from '../children.ts';
import type { ServerState } from '../state.ts';
import type { LogEntry, LogIndex, LogPosition, Term } from '../vocabulary.ts';
import { forgetConfigurationsFrom } from './configurations.ts';

type Reading = DeepReadonly<ServerState>;

/** @paper §5.4.1 */
export function lastLogIndex(state: Reading): LogIndex {
  return (state.logStart.index + state.log.length) as LogIndex;
}

/** 0 if the log has always been empty. @paper §5.4.1 */
export function lastLogTerm(state: Reading): Term {
  return termAt(state, lastLogIndex(state));
}

/**
 * The term of the entry at an index, from logStart to the last index; 0 for any other index. @paper §5.3, §7
 */
export function termAt(state: Reading, index: LogIndex): Term {
  const { logStart, log } = state;
  if (index === logStart.index) return logStart.term;
  const entry = log[index - logStart.index - 1];
  return entry === undefined ? (0 as Term) : entry.term;
}

/**
 * The entry at an index; undefined if a snapshot has replaced it, or if it does not exist yet. @paper §5.3
 */
export function entryAt(state: Reading, index: number): LogEntry | undefined {
  return state.log[index - state.logStart.index - 1];
}

/** The entries from `from` to `through`, both included. Both must be in the log. @paper §5.3 */
export function entriesBetween(state: Reading, from: LogIndex, through: LogIndex): readonly LogEntry[] {
  const before = state.logStart.index + 1;
  // Most messages under light load have one entry, and `slice` is slow for so few.
  if (from === through) return [state.log[from - before] as LogEntry];
  return state.log.slice(from - before, through - before + 1);
}

/** Removes all entries from `from` on. durableIndex decreases with them. @paper §5.3, §6 */
export function truncateFrom(state: ServerState, from: LogIndex): void {
  state.log.length = from - state.logStart.index - 1;
  if (state.durableIndex >= from) state.durableIndex = (from - 1) as LogIndex;
  forgetConfigurationsFrom(state, from);
}

/** Removes the entries up to a position that a snapshot covers. @paper §7 */
export function dropThrough(state: ServerState, start: LogPosition): void {
  state.log = state.log.slice(start.index - state.logStart.index);
  state.logStart = start;
}

/** Removes the whole log, which a durable snapshot replaces. @paper §7, Figure 13 */
export function dropLog(state: ServerState, start: LogPosition): void {
  state.log = [];
  state.logStart = start;
  state.durableIndex = start.index;
}

/**
 * The first index, from logStart on, whose entry has at least this term; the last index plus one if there is
 * none. Terms never decrease along a log. @paper §5.3, §7
 */
export function firstIndexOfTerm(state: Reading, term: Term): LogIndex {
  let low: number = state.logStart.index;
  let high = lastLogIndex(state) + 1;
  while (low < high) {
    // Not `>>> 1`: indexes can exceed 32 bits.
    const middle = low + Math.floor((high - low) / 2);
    if (termAt(state, middle as LogIndex) < term) low = middle + 1;
    else high = middle;
  }
  return low as LogIndex;
}
