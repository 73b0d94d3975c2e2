/** The memory that all client connections of a process share. */

import { ByteBudget } from './byte-budget.ts';

/** With less than this, a connection counts as light. */
const LIGHT_BYTES = 256 * 1024;
/** A heavy connection stops when it has this many times the memory that it leaves to the others. */
const SHARE_FACTOR = 3;
const RESERVE = 1 / 16;

/**
 * Each use has a part of its own, and waits for no other. With one sum, leaked streams would make all reads
 * wait forever, and a few slow watchers or readers of long lists would stop every other client.
 */
export class MemoryBudget {
  /** No stream waits for this part. When it is spent, each connection's limit for events shrinks. */
  readonly events: ByteBudget;
  /** What is left for open calls, their requests and their watches. */
  freeBytes: number;
  readonly #heapBytes: number;
  readonly #shortResults: ByteBudget;
  readonly #longResults: ByteBudget;

  /** Open calls get a third of the heap, and the store's index may take another. Results are not on it. */
  constructor(heapBytes: number) {
    this.#heapBytes = heapBytes;
    this.freeBytes = Math.floor(heapBytes / 3);
    this.events = new ByteBudget(heapBytes / 4);
    this.#shortResults = new ByteBudget(heapBytes / 4);
    this.#longResults = new ByteBudget(heapBytes / 4);
  }

  /** The part for a result of this size. */
  resultsOf(bytes: number): ByteBudget {
    return bytes <= this.#heapBytes / 48 ? this.#shortResults : this.#longResults;
  }

  /** What a result counts in its part. If a huge one filled it, one slow reader would stop the rest. */
  countedBytes(resultBytes: number): number {
    return Math.min(resultBytes, Math.floor(this.#heapBytes / 16));
  }

  /**
   * Whether a connection whose calls of one kind hold `heldBytes` may take more. Streams may never give their
   * memory back, so they leave two reserves to other calls. Of each kind, heavy connections leave one to
   * light ones.
   */
  admits(heldBytes: number, isStream: boolean): boolean {
    const reserveBytes = (RESERVE * this.#heapBytes) / 3;
    const freeBytes = this.freeBytes - (isStream ? 2 * reserveBytes : 0);
    return heldBytes < LIGHT_BYTES ? freeBytes > 0 : heldBytes < SHARE_FACTOR * (freeBytes - reserveBytes);
  }
}
