/** The visited set, with each state's fingerprint and parent, and the queue of unexplored states. */

import type { Fingerprint } from '../../../../runtime/base/fingerprint.ts';

/** The parent of the initial state. */
export const noParent = -1;

export class VisitedStates {
  /** The two halves of each state's fingerprint, and its parent. Indexed by state number. */
  #highs = new Int32Array(1 << 12);
  #lows = new Int32Array(1 << 12);
  #parents = new Int32Array(1 << 12);
  /** A hash table of state number + 1, with 0 for a free slot. The load factor is at most 2/3. */
  #slots = new Int32Array(1 << 13);
  #count = 0;

  get size(): number {
    return this.#count;
  }

  /** Returns true if the state is new. It gets the next number, starting with 0. */
  add({ high, low }: Fingerprint, parent: number): boolean {
    const slot = this.#slotOf(high, low);
    if (this.#slots[slot] !== 0) return false;
    if (this.#count === this.#highs.length) this.#growStates();
    this.#highs[this.#count] = high;
    this.#lows[this.#count] = low;
    this.#parents[this.#count] = parent;
    this.#count += 1;
    this.#slots[slot] = this.#count;
    if (3 * this.#count > 2 * this.#slots.length) this.#growSlots();
    return true;
  }

  isState({ high, low }: Fingerprint, state: number): boolean {
    return this.#highs[state] === high && this.#lows[state] === low;
  }

  /** The states on a shortest path to `state`, including both ends. */
  pathTo(state: number): readonly number[] {
    const path: number[] = [];
    for (let at = state; at !== noParent; at = this.#parents[at] as number) path.push(at);
    return path.reverse();
  }

  #slotOf(high: number, low: number): number {
    const slots = this.#slots;
    const highs = this.#highs;
    const lows = this.#lows;
    const mask = slots.length - 1;
    let slot = low & mask;
    for (let held = slots[slot] as number; held !== 0; held = slots[slot] as number) {
      if (lows[held - 1] === low && highs[held - 1] === high) break;
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  #growStates(): void {
    this.#highs = doubled(this.#highs);
    this.#lows = doubled(this.#lows);
    this.#parents = doubled(this.#parents);
  }

  #growSlots(): void {
    this.#slots = new Int32Array(2 * this.#slots.length);
    for (let state = 0; state < this.#count; state += 1) {
      this.#slots[this.#slotOf(this.#highs[state] as number, this.#lows[state] as number)] = state + 1;
    }
  }
}

function doubled(numbers: Int32Array): Int32Array<ArrayBuffer> {
  const more = new Int32Array(2 * numbers.length);
  more.set(numbers);
  return more;
}

/** The probability of a 64-bit fingerprint collision among this many states, which would hide one of them. */
export const collisionProbability = (states: number) => -Math.expm1(-(states * (states - 1)) / 2 ** 65);

const chunkLength = 1 << 18;
/** Stored instead of a length to mark the end of a chunk. */
const endOfChunk = -1;

/** A FIFO queue. States must be pushed in the order of their numbers, starting at 0. */
export class StateQueue {
  /** The number of the state that `shift` last returned. */
  lastNumber = -1;
  /** Each state is stored as its length and its integers. */
  readonly #chunks: Int32Array[] = [new Int32Array(chunkLength)];
  #readAt = 0;
  #writeAt = 0;
  #count = 0;

  get size(): number {
    return this.#count;
  }

  push(state: Int32Array, length: number): void {
    let chunk = this.#chunks[this.#chunks.length - 1] as Int32Array;
    if (this.#writeAt + length + 2 > chunkLength) {
      chunk[this.#writeAt] = endOfChunk;
      chunk = new Int32Array(chunkLength);
      this.#chunks.push(chunk);
      this.#writeAt = 0;
    }
    chunk[this.#writeAt] = length;
    for (let at = 0; at < length; at += 1) chunk[this.#writeAt + 1 + at] = state[at] as number;
    this.#writeAt += length + 1;
    this.#count += 1;
  }

  /** Removes a state, copies it into `state`, and returns its length. The queue must not be empty. */
  shift(state: Int32Array): number {
    if (this.#chunks[0]?.[this.#readAt] === endOfChunk) {
      this.#chunks.shift();
      this.#readAt = 0;
    }
    const chunk = this.#chunks[0] as Int32Array;
    const length = chunk[this.#readAt] as number;
    for (let at = 0; at < length; at += 1) state[at] = chunk[this.#readAt + 1 + at] as number;
    this.#readAt += length + 1;
    this.#count -= 1;
    this.lastNumber += 1;
    return length;
  }
}
