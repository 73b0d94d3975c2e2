/**
 * The log keeps entries by their size if a snapshot is expensive to send: for a follower that catches up, and
 * with `keptBytes` for any, also over a restart. @thesis §5.2
 */

import { commandBytesOf } from '../log-record.ts';
import type { ServerState } from '../state.ts';
import type { LogEntry, SnapshotMetadata } from '../vocabulary.ts';
import { entryAt } from './log.ts';

const ENTRY_OVERHEAD_BYTES = 512;
/** A follower that is down, or receives a snapshot, later needs all that was written meanwhile. */
const LAGGING_FACTOR = 16;
/** A follower whose link carries the writes lacks less than its snapshot. This allows for the overhead. */
const CATCH_UP_FACTOR = 2;

/** With the overhead, a limit in bytes also limits the number of entries. @thesis §5.2 */
export function weightOf(entry: LogEntry): number {
  return commandBytesOf(entry) + ENTRY_OVERHEAD_BYTES;
}

/** The last entry that `keptBytes` lets the log drop. A leader keeps more for a follower. @thesis §5.2 */
export function lastUnkeptIndex(state: ServerState, { lastIncludedIndex }: SnapshotMetadata): number {
  const { keptBytes = 0 } = state.compactionLimits;
  const matchedByAll = Math.min(...[...state.followers.values()].map(({ matchIndex }) => matchIndex));
  let index: number = lastIncludedIndex;
  for (let bytes = 0; index > state.logStart.index; index -= 1) {
    bytes += weightOf(entryAt(state, index) as LogEntry);
    if (bytes > (index > matchedByAll ? LAGGING_FACTOR * keptBytes : keptBytes)) break;
  }
  return index;
}

/**
 * The last entry that no follower needs to catch up. Without this, a follower whose transfer outlasts the
 * interval of snapshots would need the next snapshot as soon as it has one, and so for ever. The entries stay
 * only while it advances, and a new snapshot would not be much shorter. Call it before that is recorded.
 * @thesis §5.1
 */
export function lastUnawaitedIndex(state: ServerState, snapshot: SnapshotMetadata): number {
  // One that the last snapshot has left at the start of the log, and that is still there, has stalled.
  const leastIndex = Math.min(state.logStart.index + 1, state.snapshot?.lastIncludedIndex ?? 0);
  const maxBytes = CATCH_UP_FACTOR * snapshot.bytes;
  let index: number = snapshot.lastIncludedIndex;
  for (const { role, matchIndex } of state.followers.values()) {
    if (!role.startsWith('replicate') || matchIndex < leastIndex || matchIndex >= index) continue;
    let bytes = 0;
    for (let at: number = snapshot.lastIncludedIndex; at > matchIndex && bytes < maxBytes; at -= 1)
      bytes += weightOf(entryAt(state, at) as LogEntry);
    if (bytes < maxBytes) index = matchIndex;
  }
  return index;
}

/**
 * The entry after which the log of a starting server can begin, although the snapshot covers it. No later
 * entry of the snapshot has a configuration, because the one before that is unknown. Undefined if the log
 * lacks the snapshot's last entry, and so may belong to another history. @paper §5.3, §7
 */
export function keptLogStart(log: readonly LogEntry[], snapshot: SnapshotMetadata): LogEntry | undefined {
  const covered = log.filter(({ index }) => index <= snapshot.lastIncludedIndex);
  const last = covered.at(-1);
  if (last?.index !== snapshot.lastIncludedIndex || last.term !== snapshot.lastIncludedTerm) return undefined;
  return covered.findLast(({ configuration }) => configuration !== null) ?? covered[0];
}
