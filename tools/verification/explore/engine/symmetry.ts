/**
 * Symmetry reduction: picks one representative of the states that differ only in server names. Servers are
 * sorted by shape, which does not depend on names. Ties are broken by taking the smallest state.
 */

import type { Cluster } from '../cluster.ts';
import { historyAt, localsAt, maxStateLength, sortNumbers, spentAt } from './packed-state.ts';

export class Symmetry {
  readonly #cluster: Cluster;
  readonly #shapes: Int32Array;
  #best = new Int32Array(maxStateLength);
  #other = new Int32Array(maxStateLength);

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#shapes = new Int32Array(cluster.servers.length);
  }

  /** Returns the representative of the state. The next call overwrites the returned array. */
  representative(state: Int32Array, length: number): Int32Array {
    const cluster = this.#cluster;
    const shapes = this.#shapes;
    const { permutations, servers } = cluster;
    for (let server = 0; server < servers.length; server += 1) {
      shapes[server] = cluster.shapeOf(state[localsAt + server] as number);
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
    const { indexes } = this.#cluster.permutations[number] as { indexes: Int32Array };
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
    const { permutations, locals, messages, histories, servers } = this.#cluster;
    const { indexes } = permutations[number] as { indexes: Int32Array };
    const other = this.#other;
    const messagesAt = localsAt + servers.length;
    other[spentAt] = state[spentAt] as number;
    other[historyAt] = histories.renamed(state[historyAt] as number, number);
    for (let server = 0; server < servers.length; server += 1) {
      other[localsAt + (indexes[server] as number)] = locals.renamed(
        state[localsAt + server] as number,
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
