/** A hash map from a pair of integers to a non-negative integer, with open addressing in one typed array. */

const cell = 3;

export class PairMap {
  #cells = new Int32Array(cell * 1024);
  #mask = 1023;
  #count = 0;

  /** Returns −1 if the key is absent. */
  get(one: number, other: number): number {
    const cells = this.#cells;
    const at = this.#offsetOf(one, other);
    return (cells[at + 2] as number) - 1;
  }

  set(one: number, other: number, value: number): void {
    const at = this.#offsetOf(one, other);
    if (this.#cells[at + 2] === 0) this.#count += 1;
    this.#cells[at] = one;
    this.#cells[at + 1] = other;
    this.#cells[at + 2] = value + 1;
    if (2 * this.#count > this.#mask) this.#grow();
  }

  #offsetOf(one: number, other: number): number {
    const cells = this.#cells;
    const mask = this.#mask;
    let hash = Math.imul(one, 0x9e3779b1 | 0) ^ Math.imul(other, 0x85ebca6b | 0);
    hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2ae35 | 0);
    let slot = (hash ^ (hash >>> 13)) & mask;
    let at = cell * slot;
    while (cells[at + 2] !== 0 && (cells[at] !== one || cells[at + 1] !== other)) {
      slot = (slot + 1) & mask;
      at = cell * slot;
    }
    return at;
  }

  #grow(): void {
    const old = this.#cells;
    this.#mask = 2 * this.#mask + 1;
    this.#cells = new Int32Array(cell * (this.#mask + 1));
    for (let at = 0; at < old.length; at += cell) {
      if (old[at + 2] === 0) continue;
      const offset = this.#offsetOf(old[at] as number, old[at + 1] as number);
      this.#cells.set(old.subarray(at, at + cell), offset);
    }
  }
}
