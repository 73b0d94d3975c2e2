/** Budgets for bounded events, such as crashes. The amounts spent are packed into one mixed-radix integer. */

/** A limit that allows any number of events. */
export const unlimited = Number.POSITIVE_INFINITY;

const radixOf = (limit: number) => (limit === unlimited ? 1 : limit + 1);

/** The number of values that the integer can have. It must fit in 31 bits. */
export const combinationsOf = (limits: readonly number[]) =>
  limits.reduce((product, limit) => product * radixOf(limit), 1);

/** Each budget is identified by its index in the list of limits. */
export class Spending {
  readonly #limits: readonly number[];
  /** How much one event adds to the packed integer; 0 if its budget is unlimited. */
  readonly #weights: readonly number[];

  constructor(limits: readonly number[]) {
    this.#limits = limits;
    let weight = 1;
    this.#weights = this.#limits.map((limit) => {
      const own = limit === unlimited ? 0 : weight;
      weight *= radixOf(limit);
      return own;
    });
  }

  isUnlimited(budget: number): boolean {
    return this.#limits[budget] === unlimited;
  }

  spentOf(packed: number, budget: number): number {
    const weight = this.#weights[budget] as number;
    return weight === 0 ? 0 : Math.floor(packed / weight) % ((this.#limits[budget] as number) + 1);
  }

  canSpend(packed: number, budget: number): boolean {
    return this.isUnlimited(budget) || this.spentOf(packed, budget) < (this.#limits[budget] as number);
  }

  /** Counts one more event. Unlimited ones are not counted. */
  spend(packed: number, budget: number): number {
    return packed + (this.#weights[budget] as number);
  }
}
