/** Records which objects of a state are identical, for the charts that compare objects with `===`. */

import type { ActorState } from './actor-state.ts';

export class Aliases {
  /** The objects that a step has created. Only other parts of the same state can refer to them. */
  readonly #created = new WeakSet<object>();
  /** The numbers of all others, such as the constants of a module, with which any step may compare. */
  readonly #lasting = new Map<object, number>();

  /** `again` is the result of repeating the step: an object that is not in both was created by it. */
  of(state: ActorState, again: ActorState): readonly number[] {
    const [objects, others] = [objectsIn(dataOf(state)), objectsIn(dataOf(again))];
    return objects.map((object, index) => {
      if (object !== others[index]) this.#created.add(object);
      if (this.#created.has(object)) return objects.indexOf(object);
      if (!this.#lasting.has(object)) this.#lasting.set(object, -1 - this.#lasting.size);
      return this.#lasting.get(object) as number;
    });
  }
}

const dataOf = ({ context, children, timers }: ActorState) =>
  [context, ...children.map((child) => child.context), ...timers.map(({ event }) => event)].flatMap((data) =>
    Object.values(data ?? {}),
  );

function objectsIn(values: readonly unknown[]): readonly object[] {
  return values
    .filter((value) => typeof value === 'object' && value !== null)
    .flatMap((value) => {
      const parts = value instanceof Map || value instanceof Set ? [...value] : Object.values(value);
      return [value, ...objectsIn(parts)];
    });
}
