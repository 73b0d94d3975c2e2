/**
 * The runtime may want entries out of the log, in spite of `keptEntries`, so that no follower is ever sent
 * them again. A follower that lacks them gets the snapshot. @paper §7
 */

import type { Effects } from '../effects.ts';
import type { CompactionRequested } from '../events.ts';
import type { ServerState } from '../state.ts';
import type { LogIndex } from '../vocabulary.ts';
import { snapshotIndex } from './compaction.ts';
import { forgetConfigurationsBefore } from './configurations.ts';
import { dropThrough, termAt } from './log.ts';

/** The request names entries, and the durable snapshot covers all of them. @paper §7 */
export function snapshotCoversRequest(state: ServerState, event: CompactionRequested): boolean {
  return event.dropThrough !== undefined && event.dropThrough <= snapshotIndex(state);
}

/** Entries that are still being applied stay in the log, even if the snapshot covers them. @paper §7 */
function lastDroppable(state: ServerState, event: CompactionRequested): LogIndex {
  return Math.min(event.dropThrough ?? 0, state.lastApplied) as LogIndex;
}

/** The log still holds an applied entry that the request names. @paper §7 */
export function logHoldsRequestedEntries(state: ServerState, event: CompactionRequested): boolean {
  return lastDroppable(state, event) > state.logStart.index;
}

/** @paper §7 */
export function dropRequestedEntries(state: ServerState, event: CompactionRequested, effects: Effects): void {
  const index = lastDroppable(state, event);
  dropThrough(state, { index, term: termAt(state, index) });
  forgetConfigurationsBefore(state, index);
  effects.saveLogStart(state.logStart, true);
}
