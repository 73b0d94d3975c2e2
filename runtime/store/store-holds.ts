/** Holds pin the revisions that a snapshot or a query is reading, so that their versions are not freed. */
import type { ByteString } from './byte-string.ts';

/** The bounds of the readable history: the latest revision and the compacted revision. */
export interface ReadView {
  readonly revision: number;
  readonly compactRevision: number;
}

/** A pinned view of the store between two commands. */
export interface Hold extends ReadView {
  /** The greatest key in the store when the hold was taken, including deleted keys. */
  readonly lastKey: ByteString;
}

/**
 * The store keeps all versions since the last compaction, so a snapshot needs no copy. It is enough not to
 * free versions that are compacted while the snapshot is open.
 */
export class StoreHolds {
  /** In the order of creation, which is also the order of compactRevision, because it only increases. */
  readonly #open = new Set<Hold>();

  take(hold: Hold): void {
    this.#open.add(hold);
  }

  release(hold: Hold): void {
    this.#open.delete(hold);
  }

  /** Compacted versions can be freed up to the returned revision. */
  freeableUpTo(compactRevision: number): number {
    for (const { compactRevision: held } of this.#open) return held;
    return compactRevision;
  }
}
