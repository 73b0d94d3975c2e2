/** A seeded random number generator, whose output is the same in every process and version of Node. */

/**
 * The generator sfc32. It uses only 32-bit integer arithmetic, because functions such as Math.log may differ
 * between engines.
 */
export class SeededRandom {
  readonly seed: number;
  readonly #name: string;
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;

  constructor(seed: number, name = '') {
    this.seed = seed;
    this.#name = name;
    this.#a = seed >>> 0;
    this.#b = Math.floor(seed / 0x1_0000_0000) >>> 0;
    this.#c = hash(name);
    for (let round = 0; round < 15; round += 1) this.next();
  }

  /** Creates an independent stream. Drawing from one stream does not change the others. */
  fork(name: string): SeededRandom {
    return new SeededRandom(this.seed, `${this.#name}/${name}`);
  }

  /** An integer in [0, 2^32). */
  next(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = ((this.#c << 21) | (this.#c >>> 11)) + sum;
    return sum >>> 0;
  }

  /** In [0, 1). */
  fraction(): number {
    return this.next() / 0x1_0000_0000;
  }

  /** An integer in [0, count). */
  below(count: number): number {
    return Math.floor(this.fraction() * count);
  }

  /** An integer in [least, most]. */
  between(least: number, most: number): number {
    return least + this.below(most - least + 1);
  }

  /** If the probability is 0, no number is drawn. */
  chance(probability: number): boolean {
    return probability > 0 && this.fraction() < probability;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  /** `count` of the items, in random order; all of them by default, or if there are fewer. */
  sample<Item>(items: readonly Item[], count = items.length): Item[] {
    const left = [...items];
    return items.slice(0, count).flatMap(() => left.splice(this.below(left.length), 1));
  }
}

function hash(text: string): number {
  let sum = 0x811c_9dc5;
  for (let index = 0; index < text.length; index += 1)
    sum = Math.imul(sum ^ text.charCodeAt(index), 0x0100_0193);
  return sum >>> 0;
}
