/** Checks that a log is consistent with a snapshot, when a server recovers from a crash. */

import type { LogEntry, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../base/errors.ts';
import type { LogStart } from './storage.ts';

/**
 * Whether the log continues the snapshot: it contains the snapshot's last entry, or starts right after it.
 * Otherwise the server installed a leader's snapshot and crashed before deleting its old log, whose entries
 * may conflict with the snapshot. `before` is the index before the first entry. @paper §7
 */
export function continuesSnapshot(
  snapshot: SnapshotMetadata,
  { before, entries }: { readonly before: number; readonly entries: readonly LogEntry[] },
): boolean {
  const { lastIncludedIndex, lastIncludedTerm } = snapshot;
  if (before === lastIncludedIndex) return true;
  return entries[lastIncludedIndex - before - 1]?.term === lastIncludedTerm;
}

/**
 * Throws BrokenInvariantError if compaction would drop entries that no durable snapshot covers. A crash at
 * that point would lose them.
 */
export function assertCoveredBySnapshot(logStart: LogStart | null, snapshot: SnapshotMetadata | null): void {
  const covered = snapshot?.lastIncludedIndex ?? 0;
  if (logStart === null || logStart.index <= covered) return;
  throw new BrokenInvariantError(
    `Cannot start the log after entry ${logStart.index}: the committed snapshot ends at entry ${covered}.`,
  );
}
