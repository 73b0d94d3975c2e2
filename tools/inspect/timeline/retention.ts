/** Decides how many of the oldest moments a timeline drops to stay within its limits. */

export class Retention {
  readonly #maxMoments: number;
  readonly #maxCharacters: number;
  /** The size of each stored moment, in characters of the messages that it was built from. */
  #charactersPerMoment: number[] = [];
  #characters = 0;
  #nextCharacters = 0;

  constructor(maxMoments: number, maxCharacters: number) {
    this.#maxMoments = maxMoments;
    this.#maxCharacters = maxCharacters;
  }

  /** Adds to the size of the next moment. */
  countCharacters(characters: number): void {
    this.#nextCharacters += characters;
  }

  /** Adds a moment, and returns how many of the oldest to drop. They are dropped rarely, in large batches. */
  addMoment(): number {
    this.#charactersPerMoment.push(this.#nextCharacters);
    this.#characters += this.#nextCharacters;
    this.#nextCharacters = 0;
    return this.#isTooMuch(1.25, 0) ? this.#dropOldest() : 0;
  }

  #isTooMuch(times: number, gone: number): boolean {
    const moments = this.#charactersPerMoment.length - gone;
    return moments > times * this.#maxMoments || this.#characters > times * this.#maxCharacters;
  }

  #dropOldest(): number {
    let count = 0;
    // The newest moment always stays.
    for (; count < this.#charactersPerMoment.length - 1 && this.#isTooMuch(1, count); count += 1)
      this.#characters -= this.#charactersPerMoment[count] as number;
    this.#charactersPerMoment = this.#charactersPerMoment.slice(count);
    return count;
  }
}
