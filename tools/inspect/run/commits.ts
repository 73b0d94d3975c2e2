/**
 * Records the moment at which each entry was committed. The leader commits an entry once a majority has
 * stored it, and the other servers learn of that later, so the earliest moment at which any server knows
 * counts.
 */

interface Position {
  readonly index: number;
  readonly term: number;
}

/** Packs term and index into one number. This loses no precision, because terms stay far below 2 ** 21. */
const keyOf = ({ index, term }: Position) => term * 2 ** 32 + index;

export class Commits {
  /** The moment of each commit, by `keyOf` the entry. The map is in chronological order. */
  readonly #moments = new Map<number, number>();
  #lastForgotten: { readonly index: number; readonly moment: number } | null = null;

  /**
   * Records that a server learned at this moment that the entries are committed. Returns those that no server
   * knew to be committed before.
   */
  follow<Entry extends Position>(entries: readonly Entry[], moment: number): readonly Entry[] {
    const fresh = entries.filter((entry) => this.momentOf(entry) === null);
    for (const entry of fresh) this.#moments.set(keyOf(entry), moment);
    return fresh;
  }

  /** The moment at which the entry was committed, or null if it is not committed. */
  momentOf(entry: Position): number | null {
    const moment = this.#moments.get(keyOf(entry));
    if (moment !== undefined) return moment;
    const forgotten = this.#lastForgotten;
    return forgotten !== null && entry.index <= forgotten.index ? forgotten.moment : null;
  }

  forgetBefore(moment: number): void {
    for (const [key, committedIn] of this.#moments) {
      if (committedIn >= moment) return;
      this.#lastForgotten = { index: key % 2 ** 32, moment: committedIn };
      this.#moments.delete(key);
    }
  }
}
