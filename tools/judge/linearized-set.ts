/**
 * The linearized operations with a known outcome, as a bitset in call order. The search linearizes operations
 * roughly in that order, so the leading words are full, the trailing ones are empty, and only a few words in
 * between distinguish two sets.
 */

export class LinearizedSet {
  readonly words: Int32Array;
  readonly #keys: Int32Array;
  #hash = 0;
  #from = 0;
  #to = 0;

  constructor(count: number) {
    this.words = new Int32Array((count >>> 5) + 2);
    this.#keys = Int32Array.from({ length: count }, (_, operation) => mix(operation + 1));
  }

  /**
   * A Zobrist hash: the XOR of one random key per operation in the set, so that updating it takes one
   * instruction.
   */
  get hash(): number {
    return this.#hash;
  }

  /** The first word that is not full. */
  get from(): number {
    return this.#from;
  }

  /** The word after the last one that is not empty; at least `from`. */
  get to(): number {
    return Math.max(this.#from, this.#to);
  }

  add(operation: number): void {
    const at = operation >>> 5;
    this.words[at] = (this.words[at] as number) | (1 << (operation & 31));
    this.#hash ^= this.#keys[operation] as number;
    if (at >= this.#to) this.#to = at + 1;
    while (this.words[this.#from] === -1) this.#from += 1;
  }

  delete(operation: number): void {
    const at = operation >>> 5;
    this.words[at] = (this.words[at] as number) & ~(1 << (operation & 31));
    this.#hash ^= this.#keys[operation] as number;
    if (at < this.#from) this.#from = at;
    while (this.#to > 0 && this.words[this.#to - 1] === 0) this.#to -= 1;
  }
}

/** Spreads small numbers over 32 bits (the finalizer of MurmurHash3). */
export function mix(value: number): number {
  let hash = Math.imul(value, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
