/** The history of a value, indexed by moment number. Each value holds until the next one is added. */

import { firstNumberFrom } from './sorted.ts';

export class ValueHistory<Value> {
  readonly #numbers: number[] = [];
  readonly #values: Value[] = [];

  /**
   * Records that `value` holds from the moment `number` on. `number` must not be lower than in the previous
   * call; if it is equal, the value is replaced. Adding the value that already holds does nothing.
   */
  add(number: number, value: Value): void {
    const last = this.#numbers.length - 1;
    if (last >= 0 && this.#values[last] === value) return;
    if (last >= 0 && this.#numbers[last] === number) this.#values[last] = value;
    else {
      this.#numbers.push(number);
      this.#values.push(value);
    }
  }

  /** Undefined if there is none. */
  get newest(): Value | undefined {
    return this.#values.at(-1);
  }

  /** Undefined before the first entry. */
  at(number: number): Value | undefined {
    return this.#values[this.#indexAt(number)];
  }

  /** The moment since which the value at `number` holds; -1: there is no value. */
  lastChangeAt(number: number): number {
    return this.#numbers[this.#indexAt(number)] ?? -1;
  }

  /** The moment of the next change after `number`. */
  nextChangeAfter(number: number): number | undefined {
    return this.#numbers[this.#indexAt(number) + 1];
  }

  /** Drops all entries before the one that holds at `number`. */
  forgetBefore(number: number): void {
    const position = this.#indexAt(number);
    if (position <= 0) return;
    this.#numbers.splice(0, position);
    this.#values.splice(0, position);
  }

  /** The position of the last entry at or before the moment `number`, or -1 if there is none. */
  #indexAt(number: number): number {
    return firstNumberFrom(this.#numbers, number + 1) - 1;
  }
}
