/** A state of the system as the conditions see it: one snapshot per actor. */

import { localsAt } from '../explore/packed-state.ts';
import { snapshotOf } from './actor-state.ts';
import type { Now, System } from './system.ts';
import type { SystemSpace } from './system-space.ts';

/** One instance is reused for all states. */
export class StateView {
  /** A bit mask of the actors that were read since it was last reset to 0. */
  read = 0;
  /** The id of each actor's local state. */
  readonly locals: Int32Array;
  readonly #space: SystemSpace;
  readonly #now: Now<System['actors']>;
  /** A bit mask of the actors that are symmetric to another one. */
  readonly #symmetric: number;
  #permutation = 0;
  /** For each actor, the actor whose state it shows under the current permutation. */
  #sources: Int32Array;
  readonly #sourcesOf: readonly Int32Array[];

  constructor(given: System, space: SystemSpace) {
    const { actors, firstOfKind, permutations } = space;
    this.locals = new Int32Array(actors.length);
    this.#space = space;
    this.#sourcesOf = permutations.map(({ indexes }) => indexes.map((_, index) => indexes.indexOf(index)));
    this.#sources = this.#sourcesOf[0] as Int32Array;
    this.#symmetric = firstOfKind.reduce((bits, first, actor) => {
      const isAlone = firstOfKind.filter((other) => other === first).length === 1;
      return isAlone ? bits : bits | (1 << actor);
    }, 0);
    const now = {};
    for (const [name, machine] of Object.entries(given.actors)) {
      const actor = actors.indexOf(name);
      const get = () => snapshotOf(space.locals.valueOf(this.#read(actor)), machine);
      Object.defineProperty(now, name, { get, enumerable: true });
    }
    this.#now = now;
  }

  /** Points the view at a packed state. */
  show(state: Int32Array): this {
    for (let actor = 0; actor < this.locals.length; actor += 1)
      this.locals[actor] = state[localsAt + actor] as number;
    return this;
  }

  /** The `now` argument for conditions, with actors renamed by the permutation. Valid until the next call. */
  exchanged(permutation: number): Now<System['actors']> {
    this.#permutation = permutation;
    this.#sources = this.#sourcesOf[permutation] as Int32Array;
    return this.#now;
  }

  /** False if an actor has not started. */
  get isComplete(): boolean {
    return this.locals.every((local) => this.#space.locals.valueOf(local).value !== null);
  }

  get hasReadSymmetric(): boolean {
    return (this.read & this.#symmetric) !== 0;
  }

  #read(actor: number): number {
    const source = this.#sources[actor] as number;
    this.read |= (1 << actor) | (1 << source);
    return this.#space.locals.renamed(this.locals[source] as number, this.#permutation);
  }
}
