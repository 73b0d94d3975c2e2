/** Interns values: each distinct value gets a numeric id, so that states can be compared as integers. */

import { canonicalForm, type Names, renamed } from './canonical-form.ts';

const unknown = -1;

/** Defines which values are equal, and how the actors in them are renamed. */
export interface Identity {
  formOf(value: unknown): string;
  renamed<Value>(value: Value, names: Names): Value;
}

export class InternedValues<Value> {
  readonly #identity: Identity;
  readonly #values: Value[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #permutations: readonly Permutation[];
  /** For each permutation and value, the id of the renamed value. */
  readonly #renamings: Int32Array[];

  constructor(permutations: readonly Permutation[], identity: Identity = { formOf: canonicalForm, renamed }) {
    this.#identity = identity;
    this.#permutations = permutations;
    this.#renamings = permutations.map(() => new Int32Array(64).fill(unknown));
  }

  get size(): number {
    return this.#values.length;
  }

  numberOf(value: Value): number {
    const form = this.#identity.formOf(value);
    const known = this.#numbers.get(form);
    if (known !== undefined) return known;
    const number = this.#values.length;
    this.#values.push(value);
    this.#numbers.set(form, number);
    return number;
  }

  valueOf(number: number): Value {
    return this.#values[number] as Value;
  }

  /** The id of the value after its actors are renamed by the permutation. */
  renamed(number: number, permutation: number): number {
    if (permutation === 0) return number;
    const known = (this.#renamings[permutation] as Int32Array)[number];
    if (known !== undefined && known !== unknown) return known;
    const { names } = this.#permutations[permutation] as Permutation;
    const other = this.numberOf(this.#identity.renamed(this.valueOf(number), names));
    this.#remember(permutation, number, other);
    return other;
  }

  #remember(permutation: number, number: number, other: number): void {
    let renaming = this.#renamings[permutation] as Int32Array;
    if (number >= renaming.length) {
      const more = new Int32Array(2 * Math.max(number, renaming.length)).fill(unknown);
      more.set(renaming);
      this.#renamings[permutation] = more;
      renaming = more;
    }
    renaming[number] = other;
  }
}

export interface Permutation {
  /** indexes[i] is the new position of actor i. */
  readonly indexes: Int32Array;
  readonly names: Names;
}

/**
 * All permutations of actors within their symmetry classes, starting with the identity. `kinds` holds each
 * actor's class; by default there is only one.
 */
export function permutationsOf(
  actors: readonly string[],
  kinds: readonly number[] = actors.map(() => 0),
): readonly Permutation[] {
  const orderings = orderingsOf(
    actors.map((_, index) => index),
    kinds,
  );
  return orderings.map((order) => ({
    indexes: Int32Array.from(order),
    names: new Map(actors.map((name, index) => [name, actors[order[index] as number] as string])),
  }));
}

function orderingsOf(left: readonly number[], kinds: readonly number[]): readonly (readonly number[])[] {
  if (left.length === 0) return [[]];
  const kind = kinds[kinds.length - left.length];
  return left
    .filter((index) => kinds[index] === kind)
    .flatMap((first) => {
      const rest = left.filter((index) => index !== first);
      return orderingsOf(rest, kinds).map((order) => [first, ...order]);
    });
}
