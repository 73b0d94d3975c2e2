/** The queue of writes that have not started, grouped into batches that preserve their order. */

import type {
  EntriesSaved,
  LogEntry,
  LogIndex,
  NodeId,
  ServerMessage,
  Term,
} from '../../../generated/vocabulary.ts';
import { bootBallot, claimedIndex } from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import { NO_INDEX, NO_TERM } from '../empty-log.ts';
import type { DiskImage, LogStart, SaveBatch } from '../storage/storage.ts';

export interface HeldSend {
  readonly to: NodeId;
  readonly message: ServerMessage;
}

/** One write, and the messages that wait for it. */
export interface OrderedBatch {
  readonly batch: SaveBatch;
  /** The event for the core when the batch is durable. */
  readonly saved: EntriesSaved;
  /** Messages to send when the batch is durable. */
  readonly held: HeldSend[];
}

/** A batch that still accepts writes. */
interface Draft {
  /** The latest ones. They replace earlier ones, whose messages then wait for these. */
  termAndVote: SaveBatch['termAndVote'];
  /** Precedes all of `entries`. */
  logStart: LogStart | null;
  /** No list is empty. Each overwrites the log from its first index on. */
  entries: (readonly LogEntry[])[];
  held: HeldSend[];
}

export const hasWrites = ({ termAndVote, logStart, entries }: SaveBatch): boolean =>
  termAndVote !== null || logStart !== null || entries.length > 0;

/** True if a message that claims the log up to `index` must wait for this write. */
export function isNeededFor({ termAndVote, logStart, entries }: SaveBatch, index: number): boolean {
  // Every message depends on the term and the vote. A reset of the log concerns every entry.
  if (termAndVote !== null || (logStart?.keepsRest === false && index > 0)) return true;
  return entries.some((request) => defined(request[0]).index <= index);
}

const emptyDraft = (): Draft => ({ termAndVote: null, logStart: null, entries: [], held: [] });

export class OrderedSaves {
  /**
   * Batches that accept no more writes, oldest first. A `saveLogStart` after `saveEntries` opens a new batch,
   * because storage applies a batch's `logStart` before its entries.
   */
  #sealed: OrderedBatch[] = [];
  /** Follows all of `#sealed`, and takes the new writes. */
  #draft = emptyDraft();
  /** The state that the disk will have once all queued writes are done. */
  readonly #last: { index: LogIndex; term: Term; currentTerm: Term };

  constructor(image: DiskImage) {
    const { snapshot, log } = image;
    const { currentTerm, votedFor } = bootBallot(image);
    const entry = log[log.length - 1];
    const index = entry?.index ?? snapshot?.lastIncludedIndex ?? NO_INDEX;
    const term = entry?.term ?? snapshot?.lastIncludedTerm ?? NO_TERM;
    this.#last = { index, term, currentTerm };
    // A crash came between saving a snapshot and saving its term. Save that before anything is sent.
    if (currentTerm !== image.currentTerm) this.saveTermAndVote(currentTerm, votedFor);
  }

  get isEmpty(): boolean {
    return this.#sealed.length === 0 && !hasWrites(this.#draft);
  }

  saveTermAndVote(currentTerm: Term, votedFor: NodeId | null): void {
    this.#draft.termAndVote = { currentTerm, votedFor };
    this.#last.currentTerm = currentTerm;
  }

  saveEntries(entries: readonly LogEntry[]): void {
    const last = entries[entries.length - 1];
    if (last === undefined) return;
    this.#draft.entries.push(entries);
    this.#last.index = last.index;
    this.#last.term = last.term;
  }

  saveLogStart(start: LogStart): void {
    const { logStart, entries } = this.#draft;
    // A compaction supersedes an earlier one. If it replaced a reset, the old entries would stay on disk.
    const mayReplace = logStart === null || (logStart.keepsRest && start.keepsRest);
    if (entries.length > 0 || !mayReplace) this.#seal();
    this.#draft.logStart = start;
    // A compaction within the log leaves its end as it is. Otherwise the log now ends at its start.
    if (start.keepsRest && start.index <= this.#last.index) return;
    this.#last.index = start.index;
    this.#last.term = start.term;
  }

  /** Holds the message until every write queued before it is durable. At least one must be pending. */
  hold(to: NodeId, message: ServerMessage): void {
    // A draft without writes is never written, so a message in it would wait for an unrelated write.
    const last = hasWrites(this.#draft) ? this.#draft : (this.#sealed.at(-1) ?? this.#draft);
    last.held.push({ to, message });
  }

  /** True if a message that claims the log up to `index` must wait for one of the queued writes. */
  areNeededFor(index: number): boolean {
    return isNeededFor(this.#draft, index) || this.#sealed.some(({ batch }) => isNeededFor(batch, index));
  }

  /** Returns the oldest batch; at least one must be pending. */
  next(): OrderedBatch {
    if (this.#sealed.length === 0) this.#seal();
    return defined(this.#sealed.shift());
  }

  /** Requeues a batch that could not be written, with the messages that were held for it meanwhile. */
  putBack(ordered: OrderedBatch): void {
    this.#sealed.unshift(ordered);
  }

  /**
   * Returns a batch of everything that can proceed while entries wait for disk space: term and vote, log
   * compaction, and messages that do not depend on the waiting entries. The remaining messages would
   * acknowledge entries that are not durable, so they are dropped. That is as safe as packet loss, because
   * peers retry. The batch may be empty.
   */
  nextWithoutSpace(): OrderedBatch {
    if (hasWrites(this.#draft)) this.#seal();
    const waiting = this.#sealed;
    const settled = settledIndex(waiting);
    const saved: EntriesSaved = { type: 'EntriesSaved', ...this.#last };
    this.#sealed = withoutSettled(waiting, settled);
    // Batches are written in order, so the last one's EntriesSaved can report everything that is queued.
    const last = this.#sealed.pop();
    if (last !== undefined) this.#sealed.push({ ...last, saved });

    const starts = waiting.map(({ batch }) => batch.logStart);
    const batch: SaveBatch = {
      termAndVote: latest(waiting.map((ordered) => ordered.batch.termAndVote)),
      logStart: latest(starts.filter((start) => start !== null && start.index <= settled)),
      entries: [],
    };
    const held = waiting.flatMap((ordered) => ordered.held);
    return {
      batch,
      // Report index 0, because this write makes no entries durable.
      saved: { ...saved, index: NO_INDEX, term: NO_TERM },
      held: held.filter(({ message }) => claimedIndex(message) <= settled),
    };
  }

  #seal(): void {
    const { termAndVote, logStart, entries, held } = this.#draft;
    const { index, term, currentTerm } = this.#last;
    const batch = { termAndVote, logStart, entries };
    this.#sealed.push({ batch, saved: { type: 'EntriesSaved', index, term, currentTerm }, held });
    this.#draft = emptyDraft();
  }
}

/** The last write wins. */
function latest<Request>(requests: readonly (Request | null)[]): Request | null {
  return requests.findLast((request) => request !== null) ?? null;
}

/** The highest index up to which no pending write changes the log on disk. */
function settledIndex(waiting: readonly OrderedBatch[]): number {
  if (waiting.some(({ batch }) => batch.logStart?.keepsRest === false)) return 0;
  const firsts = waiting.flatMap(({ batch }) => batch.entries.map((request) => defined(request[0])));
  return firsts.reduce((settled, { index }) => Math.min(settled, index - 1), Number.POSITIVE_INFINITY);
}

/**
 * Returns the writes that must wait for space. Writes that precede a log reset are dropped, because the reset
 * would delete them anyway.
 */
function withoutSettled(waiting: readonly OrderedBatch[], settled: number): OrderedBatch[] {
  const lastReset = waiting.findLastIndex(({ batch }) => batch.logStart?.keepsRest === false);
  return waiting.slice(Math.max(0, lastReset)).flatMap(({ batch: { logStart, entries }, saved }) => {
    const isSettled = logStart !== null && logStart.index <= settled;
    const batch = { termAndVote: null, logStart: isSettled ? null : logStart, entries };
    return hasWrites(batch) ? [{ batch, saved, held: [] }] : [];
  });
}
