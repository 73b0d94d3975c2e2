/**
 * When each entry was committed. The leader commits it once a majority has stored it, and the other servers
 * learn that later. The first server to know determines the moment for all replicas.
 */

interface Position {
  readonly index: number;
  readonly term: number;
}

/** Exact, because terms stay far below 2 ** 21. */
const keyOf = ({ index, term }: Position) => term * 2 ** 32 + index;

export class Commits {
  /** In the order of the moments. */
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

  /** Null: it is not committed. */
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
