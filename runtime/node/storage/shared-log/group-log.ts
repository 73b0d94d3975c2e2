/** The term, the vote and the log of one group, as the records of a shared log have set them. */

import { type LogEntry, LogRecord, type NodeId, type Term } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../../raft/errors.ts';
import type { LogStart, SaveBatch } from '../../../raft/storage/storage.ts';
import type { NewGroup, SavedRecord } from './group-record.ts';
import type { StoredPart } from './stored-part.ts';

/** What remains of a group when the records that have set it are removed. */
export interface GroupSummary extends Omit<NewGroup, 'kind'> {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  /** The index before the first entry of the log. */
  readonly before: number;
  /** The last index of the log. */
  readonly last: number;
  /** Missing if it is not damaged. */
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
  /** True if a record of the group may be lost. It cannot be opened then, because it may forget a vote. */
  isDamaged: boolean;
  /** In the order of their entries, without overlaps. */
  #parts: StoredPart[] = [];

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

  /** Throws BrokenInvariantError if the write would leave a gap, or store an entry of an unknown term. */
  refuse({ termAndVote, logStart }: SaveBatch, entries: readonly LogEntry[]): void {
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

  save({ termAndVote, logStart }: Omit<SavedRecord, 'entries'>, part: StoredPart | null): void {
    if (termAndVote !== null) {
      this.currentTerm = termAndVote.currentTerm;
      this.votedFor = termAndVote.votedFor;
    }
    if (logStart !== null) this.#begin(logStart);
    if (part === null) return;
    if (part.first <= this.lastIndex) this.#truncate(part.first);
    this.lastIndex = part.last;
    if (part.first > this.before) this.#parts.push(part);
    else if (part.last > this.before) this.#parts.push(part.within(this.before + 1, part.last));
  }

  /** Fills the places in the log whose entries are missing, because their record was removed. */
  fill(copied: StoredPart): void {
    const parts: StoredPart[] = [];
    let next = Math.max(this.before + 1, copied.first);
    for (const part of this.#parts) {
      if (next < part.first && next <= copied.last) parts.push(copied.within(next, part.first - 1));
      parts.push(part);
      next = Math.max(next, part.last + 1);
    }
    const last = Math.min(copied.last, this.lastIndex);
    if (next <= last) parts.push(copied.within(next, last));
    this.#parts = parts.sort((one, other) => one.first - other.first);
  }

  /** The parts of the log in records up to `record`. */
  partsUpTo(record: number): readonly StoredPart[] {
    return this.#parts.filter((part) => part.record.index <= record);
  }

  /** Replaces a part by its copy. */
  move(part: StoredPart, copy: StoredPart): void {
    this.#parts = this.#parts.flatMap((each) => {
      if (each.record !== part.record || each.first > copy.last || each.last < copy.first) return [each];
      return [each.movedTo(copy)];
    });
  }

  /** The bytes of all records with entries of the log. */
  get neededBytes(): number {
    return this.#parts.reduce((sum, { record }) => sum + LogRecord.sizeOf(record), 0);
  }

  /** All entries. Undefined if some are missing. */
  open(): LogEntry[] | undefined {
    const entries = this.#parts.flatMap((part) => part.open());
    return entries.length === this.lastIndex - this.before ? entries : undefined;
  }

  /** Removes the entries from `first` on. Only the last parts can have some, and there may be many parts. */
  #truncate(first: number): void {
    for (let part = this.#parts.at(-1); part !== undefined && part.last >= first; part = this.#parts.at(-1)) {
      this.#parts.pop();
      if (part.first < first) this.#parts.push(part.within(part.first, first - 1));
    }
  }

  #begin({ index, keepsRest }: LogStart): void {
    if (keepsRest) {
      this.before = Math.max(this.before, index);
      this.#parts = this.#parts.flatMap((part) =>
        part.last > this.before ? [part.within(this.before + 1, part.last)] : [],
      );
    } else {
      this.before = index;
      this.lastIndex = index;
      this.#parts = [];
    }
  }

  #broken(attempt: string): BrokenInvariantError {
    return new BrokenInvariantError(`Cannot ${attempt}, in group ${this.name}.`);
  }
}
