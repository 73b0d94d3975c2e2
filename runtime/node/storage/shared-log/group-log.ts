/** The term, vote and log of one group, built by applying the records of the shared log. */

import type { LogEntry, NodeId, Term } from '../../../../generated/vocabulary.ts';
import { defined } from '../../../base/assert.ts';
import { BrokenInvariantError } from '../../../base/errors.ts';
import type { LogStart, SaveBatch } from '../../../raft/storage/storage.ts';
import type { Extent } from './extent.ts';
import type { NewGroup, SavedRecord } from './group-record.ts';
import { storedBytesOf } from './log-size.ts';

/** A group's metadata in the checkpoint of the shared log. Stored as JSON, so the field names are fixed. */
export interface GroupSummary extends Omit<NewGroup, 'kind'> {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  /** The index before the first entry of the log. */
  readonly before: number;
  /** The last index of the log. */
  readonly last: number;
  /** Omitted unless the group is damaged. */
  readonly isDamaged?: true;
}

export class GroupLog {
  readonly group: number;
  readonly name: string;
  readonly initialVoters: readonly string[];
  currentTerm: Term;
  votedFor: NodeId | null;
  /** The index before the first entry. */
  before: number;
  lastIndex: number;
  /**
   * True if a record of the group may be lost. The group must then refuse to open, because it may have
   * forgotten a vote or an entry.
   */
  isDamaged: boolean;
  /** The commands up to this index need not stay in memory. */
  evictableUpTo = 0;
  /** Where the entries are stored. Sorted by index, without overlaps. */
  #extents: Extent[] = [];
  /** Kept up to date, because a log can have 100,000 extents and is asked after every few megabytes. */
  #liveBytes = 0;

  constructor(summary: GroupSummary) {
    this.group = summary.group;
    this.name = summary.name;
    this.initialVoters = summary.initialVoters;
    this.currentTerm = summary.currentTerm as Term;
    this.votedFor = summary.votedFor as NodeId | null;
    this.before = summary.before;
    this.lastIndex = summary.last;
    this.isDamaged = summary.isDamaged === true;
  }

  get summary(): GroupSummary {
    const { group, name, initialVoters, currentTerm, votedFor, before, lastIndex: last } = this;
    const summary = { group, name, initialVoters, currentTerm, votedFor, before, last };
    return this.isDamaged ? { ...summary, isDamaged: true } : summary;
  }

  /**
   * Throws BrokenInvariantError if the write would leave a gap, or store an entry whose term exceeds
   * `currentTerm`.
   */
  validate({ termAndVote, logStart }: SaveBatch, entries: readonly LogEntry[]): void {
    const restarts = logStart?.keepsRest === false;
    const before = restarts ? logStart.index : Math.max(this.before, logStart?.index ?? 0);
    const last = restarts ? logStart.index : this.lastIndex;
    if (before > last)
      throw this.#broken(`begin the log after entry ${before} and keep the rest: its last entry is ${last}`);
    const first = entries[0]?.index ?? last + 1;
    if (first <= before || first > last + 1)
      throw this.#broken(
        `save entry ${first}: the log begins after ${before}, and its last entry is ${last}`,
      );
    const term = entries.at(-1)?.term ?? 0;
    const currentTerm = termAndVote?.currentTerm ?? this.currentTerm;
    if (term > currentTerm)
      throw this.#broken(`save an entry of term ${term}: the saved term is ${currentTerm}`);
  }

  save({ termAndVote, logStart }: Omit<SavedRecord, 'entries'>, extent: Extent | null): void {
    if (termAndVote !== null) {
      this.currentTerm = termAndVote.currentTerm;
      this.votedFor = termAndVote.votedFor;
    }
    if (logStart !== null) this.#setStart(logStart);
    if (extent === null) return;
    if (extent.first <= this.lastIndex) this.#truncate(extent.first);
    this.lastIndex = extent.last;
    if (extent.first > this.before) this.#insert(extent);
    else if (extent.last > this.before) this.#insert(extent.within(this.before + 1, extent.last));
  }

  /**
   * Restores, from a `copied` record, the entries that are missing because their original records were
   * compacted away. Entries that are present stay, because they may have replaced the copied ones.
   */
  fill(copied: Extent): void {
    const last = Math.min(copied.last, this.lastIndex);
    let next = Math.max(this.before + 1, copied.first);
    for (let at = this.#positionOf(next); next <= last; at += 1) {
      const present = this.#extents[at];
      if (present === undefined || next < present.first)
        this.#insert(copied.within(next, Math.min(last, (present?.first ?? last + 1) - 1)), at);
      next = defined(this.#extents[at]).last + 1;
    }
  }

  /** The extents that are stored in `record` or an earlier one. */
  extentsUpTo(record: number): readonly Extent[] {
    return this.#extents.filter((extent) => extent.record.index <= record);
  }

  /** What is still part of the log of an extent that `extentsUpTo` has returned. */
  remainderOf({ first, last, record }: Extent): Extent | undefined {
    const extent = this.#extents[this.#positionOf(first)];
    return extent?.record === record && extent.first <= last ? extent : undefined;
  }

  /** Points the entries of an extent at their copy. */
  move(original: Extent, copy: Extent): void {
    const extent = this.remainderOf(original);
    if (extent === undefined) return;
    this.#extents[this.#positionOf(extent.first)] = extent.movedTo(copy);
    this.#liveBytes += storedBytesOf(copy.record) - storedBytesOf(extent.record);
  }

  /** The total size of the records that hold entries of this log. */
  get liveBytes(): number {
    return this.#liveBytes;
  }

  /** Loads all entries. Returns undefined if some are missing. */
  open(): LogEntry[] | undefined {
    const entries = this.#extents.flatMap((extent) => extent.open());
    return entries.length === this.lastIndex - this.before ? entries : undefined;
  }

  /** The position of the first extent that ends at `index` or later. */
  #positionOf(index: number): number {
    let [low, high] = [0, this.#extents.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (defined(this.#extents[middle]).last < index) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #insert(extent: Extent, at = this.#extents.length): void {
    if (at === this.#extents.length) this.#extents.push(extent);
    else this.#extents.splice(at, 0, extent);
    this.#liveBytes += storedBytesOf(extent.record);
  }

  /** Removes the entries from `first` on. Works backwards, because only the last few extents are affected. */
  #truncate(first: number): void {
    for (
      let extent = this.#extents.at(-1);
      extent !== undefined && extent.last >= first;
      extent = this.#extents.at(-1)
    ) {
      this.#extents.pop();
      this.#liveBytes -= storedBytesOf(extent.record);
      if (extent.first < first) this.#insert(extent.within(extent.first, first - 1));
    }
  }

  #setStart({ index, keepsRest }: LogStart): void {
    if (keepsRest) {
      this.before = Math.max(this.before, index);
      this.#extents = this.#extents.flatMap((extent) =>
        extent.last > this.before ? [extent.within(this.before + 1, extent.last)] : [],
      );
    } else {
      this.before = index;
      this.lastIndex = index;
      this.#extents = [];
    }
    this.#liveBytes = this.#extents.reduce((sum, { record }) => sum + storedBytesOf(record), 0);
  }

  #broken(attempt: string): BrokenInvariantError {
    return new BrokenInvariantError(`Cannot ${attempt}, in group ${this.name}.`);
  }
}
