/**
 * Symmetry reduction: picks one representative of the states that differ only in actor names. Actors are
 * sorted by shape, which does not depend on names. Ties are broken by taking the smallest state.
 */

import { historyAt, localsAt, maxStateLength, sortNumbers, spentAt } from './packed-state.ts';
import type { StateSpace } from './state-space.ts';

export class Symmetry {
  readonly #space: StateSpace;
  readonly #shapes: Int32Array;
  #best = new Int32Array(maxStateLength);
  #other = new Int32Array(maxStateLength);

  constructor(space: StateSpace) {
    this.#space = space;
    this.#shapes = new Int32Array(space.actors.length);
  }

  /** Returns the representative of the state. The next call overwrites the returned array. */
  representative(state: Int32Array, length: number): Int32Array {
    const space = this.#space;
    const shapes = this.#shapes;
    const { permutations, actors } = space;
    for (let actor = 0; actor < actors.length; actor += 1) {
      shapes[actor] = space.shapeOf(state[localsAt + actor] as number);
    }
    let found = false;
    for (let number = 0; number < permutations.length; number += 1) {
      if (!this.#sorts(number)) continue;
      this.#rename(state, length, number);
      if (!found || isLess(this.#other, this.#best, length)) {
        const spare = this.#best;
        this.#best = this.#other;
        this.#other = spare;
      }
      found = true;
    }
    return this.#best;
  }

  /** True if the permutation sorts the shapes. */
  #sorts(number: number): boolean {
    const { indexes } = this.#space.permutations[number] as { indexes: Int32Array };
    const shapes = this.#shapes;
    for (let one = 0; one < shapes.length; one += 1) {
      for (let other = one + 1; other < shapes.length; other += 1) {
        const shapeOrder = (shapes[one] as number) - (shapes[other] as number);
        const indexOrder = (indexes[one] as number) - (indexes[other] as number);
        if (shapeOrder !== 0 && shapeOrder < 0 !== indexOrder < 0) return false;
      }
    }
    return true;
  }

  #rename(state: Int32Array, length: number, number: number): void {
    const { permutations, locals, messages, histories, actors } = this.#space;
    const { indexes } = permutations[number] as { indexes: Int32Array };
    const other = this.#other;
    const messagesAt = localsAt + actors.length;
    other[spentAt] = state[spentAt] as number;
    other[historyAt] = histories.renamed(state[historyAt] as number, number);
    for (let actor = 0; actor < actors.length; actor += 1) {
      other[localsAt + (indexes[actor] as number)] = locals.renamed(
        state[localsAt + actor] as number,
        number,
      );
    }
    for (let at = messagesAt; at < length; at += 1) other[at] = messages.renamed(state[at] as number, number);
    if (number !== 0) sortNumbers(other, messagesAt, length);
  }
}

function isLess(one: Int32Array, other: Int32Array, length: number): boolean {
  for (let at = 0; at < length; at += 1) {
    if (one[at] !== other[at]) return (one[at] as number) < (other[at] as number);
  }
  return false;
}
