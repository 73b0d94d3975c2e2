/** Tracks the revisions whose changes a snapshot must list, because its versions do not imply them. */
import type { ByteString } from './byte-string.ts';
import type { ChangeCursor } from './change-history.ts';

/** One change of a listed revision. */
export interface ListedChange {
  readonly key: ByteString;
  readonly isDeletion: boolean;
}

/**
 * A snapshot stores versions in key order. That loses two things that watchers need: the order of a
 * transaction that did not change its keys in key order, and the deletions of the compacted revision.
 */
export class ListedRevisions {
  /**
   * False until the store version allows the snapshot format with lists. It changes at the same log index on
   * all replicas, so they list the same revisions.
   */
  isEnabled = false;
  /** Ascending, and none is before the compacted revision. */
  #revisions: number[];
  #lastRevision = 0;
  #lastKey = '' as ByteString;

  constructor(revisions: number[] = []) {
    this.#revisions = revisions;
  }

  onChange(key: ByteString, revision: number): void {
    const isOutOfOrder = revision === this.#lastRevision && key < this.#lastKey;
    if (isOutOfOrder && this.isEnabled && this.#revisions.at(-1) !== revision) this.#revisions.push(revision);
    this.#lastRevision = revision;
    this.#lastKey = key;
  }

  /** @param changes At the first change of `revision`, or of a later one if it has none. */
  onCompaction(revision: number, changes: ChangeCursor): void {
    const kept = this.#revisions.findIndex((listed) => listed >= revision);
    this.#revisions = kept < 0 ? [] : this.#revisions.slice(kept);
    if (!this.isEnabled || this.#revisions[0] === revision) return;
    // This loop is short: a revision may have millions of deletions, but only as many puts as a transaction.
    while (changes.revision === revision && !changes.isDeletion) changes.advance();
    if (changes.revision === revision) this.#revisions.unshift(revision);
  }

  /** A copy of the listed revisions up to `last`. */
  upTo(last: number): number[] {
    return this.#revisions.slice(0, this.#revisions.findLastIndex((listed) => listed <= last) + 1);
  }
}
