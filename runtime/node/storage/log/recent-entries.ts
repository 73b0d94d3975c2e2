/**
 * Keeps the most recently written entries in memory, because followers and the state machine are about to
 * need them. Older entries are read from disk when a slow follower needs them.
 */

import { defined } from '../../../base/assert.ts';

/**
 * Evicted writes are removed from the array this many at a time: shifting an array of 50,000 items takes
 * longer than a disk write.
 */
const REMOVAL_BATCH = 1024;

export class RecentEntries<Write extends { readonly byteLength: number }> {
  readonly #maxBytes: number;
  readonly #release: (write: Write) => void;
  #writes: Write[] = [];
  /** The number of writes at the start of the array that have been evicted. */
  #released = 0;
  #byteLength = 0;

  /**
   * Keeps the entries of the last `maxBytes` bytes in memory, and always those of the last write. Calls
   * `release` for each write that it evicts.
   */
  constructor(maxBytes: number, release: (write: Write) => void) {
    this.#maxBytes = maxBytes;
    this.#release = release;
  }

  /** Call this once the write is durable. */
  add(write: Write): void {
    this.#writes.push(write);
    this.#byteLength += write.byteLength;
    while (this.#byteLength > this.#maxBytes && this.#released < this.#writes.length - 1)
      this.#releaseFirst();
  }

  /** Evicts the oldest writes early, up to the first one that is still needed. */
  releaseWhile(isUnneeded: (write: Write) => boolean): void {
    while (this.#released < this.#writes.length && isUnneeded(defined(this.#writes[this.#released])))
      this.#releaseFirst();
  }

  /** Drops the writes whose entries a snapshot covers. */
  forget(isCovered: (write: Write) => boolean): void {
    this.#writes = this.#writes.slice(this.#released).filter((write) => !isCovered(write));
    this.#released = 0;
    this.#byteLength = this.#writes.reduce((sum, { byteLength }) => sum + byteLength, 0);
  }

  #releaseFirst(): void {
    const write = defined(this.#writes[this.#released]);
    this.#byteLength -= write.byteLength;
    this.#release(write);
    this.#released += 1;
    if (this.#released < REMOVAL_BATCH) return;
    this.#writes.splice(0, this.#released);
    this.#released = 0;
  }
}
