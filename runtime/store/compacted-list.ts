/** Compares the list of the compacted revision in a snapshot with the versions of that revision. */
import { type ByteString, EMPTY_KEY } from './byte-string.ts';
import type { ListedChange } from './change-history.ts';

/**
 * The first change in a list whose start is missing. No real key is empty, so no watcher gets this deletion.
 * Every release that reads lists accepts it, and copies it to its own snapshots.
 */
export const LOST_CHANGES: ListedChange = { key: EMPTY_KEY, isDeletion: true };

/** Keeps only keys that were put: a revision may have millions of deletions, but few puts. */
export class CompactedList {
  /** The keys with a version of this revision, whose put was not listed so far. */
  readonly unlisted: Set<ByteString>;
  /** The keys whose last listed change contradicts the versions. */
  readonly #contradicted = new Set<ByteString>();
  #isEmpty = true;

  constructor(puts: readonly ByteString[]) {
    this.unlisted = new Set(puts);
  }

  /** Missing deletions go unnoticed, because a snapshot has no versions for them. */
  get isComplete(): boolean {
    return !this.#isEmpty && this.unlisted.size === 0;
  }

  /** Whether the changes so far can be the end of the true list. */
  get isSuffix(): boolean {
    return this.#contradicted.size === 0;
  }

  add({ key, isDeletion }: ListedChange): void {
    this.#isEmpty = false;
    const agrees = isDeletion ? !this.unlisted.has(key) : this.unlisted.delete(key);
    if (agrees) this.#contradicted.delete(key);
    else this.#contradicted.add(key);
  }
}
