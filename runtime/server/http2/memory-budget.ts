/** The memory that all client connections of a process share. */

import { ByteBudget } from './byte-budget.ts';

/** With less than this, a connection counts as light. */
const LIGHT_BYTES = 256 * 1024;
/** A heavy connection stops when it has this many times the memory that it leaves to the others. */
const SHARE_FACTOR = 3;
const RESERVE = 1 / 16;

/**
 * It has two halves, because results and events can wait for memory and open calls cannot. With one sum, a
 * client that leaks streams would make all reads wait forever, and a slow reader would get calls refused.
 */
export class MemoryBudget {
  /** For results and watch events. */
  readonly responses: ByteBudget;
  /** What is left for open calls, their requests and their watches. */
  freeBytes: number;
  readonly #halfBytes: number;

  constructor(maxBytes: number) {
    this.#halfBytes = maxBytes / 2;
    this.freeBytes = this.#halfBytes;
    this.responses = new ByteBudget(this.#halfBytes);
  }

  /** What a result counts in `responses`. A huge one must not use up all, or one slow reader stops the rest. */
  countedBytes(resultBytes: number): number {
    return Math.min(resultBytes, this.#halfBytes / 4);
  }

  /** Ordinary lists go on beside slow readers, until twice the budget is in use. */
  admitsResponse(bytes: number): boolean {
    return this.responses.admits(bytes, RESERVE);
  }

  /**
   * Whether a connection whose calls of one kind hold `heldBytes` may take more. Streams may never give their
   * memory back, so they leave two reserves to short calls. Of each kind, heavy connections leave one to
   * light ones.
   */
  admits(heldBytes: number, isStream: boolean): boolean {
    const reserveBytes = RESERVE * this.#halfBytes;
    const freeBytes = this.freeBytes - (isStream ? 2 * reserveBytes : 0);
    return heldBytes < LIGHT_BYTES ? freeBytes > 0 : heldBytes < SHARE_FACTOR * (freeBytes - reserveBytes);
  }
}
