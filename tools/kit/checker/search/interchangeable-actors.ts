/**
 * The permutations of actors that are assumed to be interchangeable. The assumption is checked at every step
 * of the search, which restarts with fewer permutations if it fails.
 */

import {
  InternedValues,
  type Permutation,
  permutationsOf,
} from '../../../verification/explore/engine/interned-values.ts';
import { exactForm, renamed } from '../exact-form.ts';
import { inputOf, type System } from '../system.ts';

/** Every step is evaluated under every permutation, so more of them would cost more than they save. */
const maxPermutations = 120;

class AsymmetryError extends Error {
  readonly names: readonly string[];

  constructor(names: readonly string[]) {
    super(`The system distinguishes ${names.join(', ')}.`);
    this.names = names;
  }
}

export class Symmetry {
  readonly actors: readonly string[];
  /** The first one is the identity. */
  readonly permutations: readonly Permutation[];

  /** `distinct` lists the actors that are not interchangeable with any other. */
  constructor(given: System, distinct: ReadonlySet<string>) {
    this.actors = Object.keys(given.actors);
    this.permutations = permutationsOf(this.actors, classesOf(given, distinct));
  }

  /** A table of values whose actors can be renamed by these permutations. */
  table<Value>(formOf = exactForm): InternedValues<Value> {
    return new InternedValues(this.permutations, { formOf, renamed });
  }

  /** Restarts the search unless `holds` is true for every permutation. */
  require(holds: (permutation: number) => boolean): void {
    const failed = this.permutations.findIndex((_, permutation) => permutation > 0 && !holds(permutation));
    if (failed < 0) return;
    const movedBy = ({ names }: Permutation) => this.actors.filter((name) => names.get(name) !== name);
    // If the system singles out one of three actors, the other two can still be swapped.
    const swappable = this.permutations.flatMap((one, permutation) =>
      movedBy(one).length === 2 && holds(permutation) ? movedBy(one) : [],
    );
    const moved = movedBy(this.permutations[failed] as Permutation);
    const alone = moved.filter((name) => !swappable.includes(name));
    throw new AsymmetryError(alone.length > 0 ? alone : moved);
  }
}

/** For each actor, the index of the first one with the same machine and input. */
function classesOf(given: System, distinct: ReadonlySet<string>): readonly number[] {
  const machines = Object.values(given.actors);
  const keys = Object.entries(given.actors).map(([name, machine]) =>
    exactForm(
      distinct.has(name)
        ? name
        : [machines.indexOf(machine), renamed(inputOf(given, name), new Map([[name, 'self']]))],
    ),
  );
  let count = 1;
  return keys.map((key, actor) => {
    const size = keys.slice(0, actor + 1).filter((other) => other === key).length;
    count *= size;
    return count > maxPermutations ? actor : keys.indexOf(key);
  });
}

/** Runs a search, and restarts it whenever actors turn out not to be interchangeable. */
export function withSymmetry<Result>(given: System, search: (symmetry: Symmetry) => Result): Result {
  const distinct = new Set<string>();
  for (;;) {
    try {
      return search(new Symmetry(given, distinct));
    } catch (cause) {
      if (!(cause instanceof AsymmetryError)) throw cause;
      for (const name of cause.names) distinct.add(name);
    }
  }
}

export const noSymmetry = (given: System) => new Symmetry(given, new Set(Object.keys(given.actors)));
