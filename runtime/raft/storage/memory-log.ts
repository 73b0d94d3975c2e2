/** A contiguous log in memory. It may start after index 1. */

import type { LogEntry, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../base/errors.ts';
import { continuesSnapshot } from './snapshot-continuity.ts';
import type { DiskImage, LogStart } from './storage.ts';

export class MemoryLog {
  /** The index before the first entry. */
  before: number;
  readonly entries: LogEntry[];

  private constructor(before: number, entries: LogEntry[]) {
    this.before = before;
    this.entries = entries;
  }

  /** Copies the log of the image. */
  static of({ log, snapshot }: Pick<DiskImage, 'log' | 'snapshot'>): MemoryLog {
    const [first] = log;
    const before = first === undefined ? (snapshot?.lastIncludedIndex ?? 0) : first.index - 1;
    return new MemoryLog(before, log.slice());
  }

  copy(): MemoryLog {
    return new MemoryLog(this.before, this.entries.slice());
  }

  get lastIndex(): number {
    return this.before + this.entries.length;
  }

  begin(start: LogStart): void {
    this.assertValidStart(start);
    const { index, keepsRest } = start;
    if (keepsRest && index <= this.before) return;
    this.entries.splice(0, keepsRest ? index - this.before : this.entries.length);
    this.before = index;
  }

  /** Truncates the log at the entry's index and appends the entry. */
  put(entry: LogEntry): void {
    this.assertNoGap(entry.index);
    this.entries.length = entry.index - this.before - 1;
    this.entries.push(entry);
  }

  /**
   * Throws BrokenInvariantError if `keepsRest` is set, but the log has no entry with this index and term. An
   * index that is already compacted is accepted.
   */
  assertValidStart({ index, term, keepsRest }: LogStart): void {
    const there = this.entries[index - this.before - 1];
    if (!keepsRest || index <= this.before || there?.term === term) return;
    const found = there === undefined ? `ends with entry ${this.lastIndex}` : `has term ${there.term} there`;
    throw new BrokenInvariantError(
      `Cannot start the log after entry ${index} of term ${term} and keep the later entries: the log ${found}.`,
    );
  }

  /**
   * Throws BrokenInvariantError if an entry at `index` would leave a gap. `start` is the new start of the
   * log, or null if that is unchanged.
   */
  assertNoGap(index: number, start: LogStart | null = null): void {
    const before = Math.max(start?.index ?? 0, start?.keepsRest === false ? 0 : this.before);
    const lastIndex = start?.keepsRest === false ? start.index : this.lastIndex;
    if (index > before && index <= lastIndex + 1) return;
    throw new BrokenInvariantError(
      `Cannot save entry ${index}: the log begins after ${before}, and its last entry is ${lastIndex}.`,
    );
  }

  /** Crash recovery: drops a log that does not continue the snapshot, which has superseded it. */
  settle(snapshot: SnapshotMetadata | null): void {
    if (snapshot === null || continuesSnapshot(snapshot, this)) return;
    const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot;
    this.begin({ index, term, keepsRest: false });
  }
}
