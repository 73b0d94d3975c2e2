/**
 * Spawned children that have finished are not stored. But XState still lets a chart send to them and ask for
 * their status, and throws for an id that it does not know. So an actor remembers the latest ids.
 */

import type { AnyActor, AnyMachineSnapshot } from 'xstate';
import { NotDurableError } from './actor-errors.ts';
import { Reference } from './reference.ts';
import type { FinishedChild } from './stored-actor.ts';

const REMEMBERED_CHILDREN = 100;

/**
 * Adds the children of the snapshot that are not `kept` to the `earlier` ones. Undefined if there is none.
 */
export function finishedChildren(
  { children }: AnyMachineSnapshot,
  earlier: readonly FinishedChild[] = [],
  kept: object = {},
): FinishedChild[] | undefined {
  const latest = Object.entries<AnyActor>(children).map(
    ([id, child]) => [id, child.getSnapshot().status] as const,
  );
  const finished = [...new Map([...earlier, ...latest])].filter(([id]) => !Object.hasOwn(kept, id));
  return finished.length === 0 ? undefined : finished.slice(-REMEMBERED_CHILDREN);
}

/**
 * Runs the transition with a placeholder in the snapshot for each finished child. Removes the children that
 * the chart stops from `finished`, in place.
 */
export function withFinishedChildren(
  { children }: AnyMachineSnapshot,
  finished: FinishedChild[] | undefined,
  transition: () => AnyMachineSnapshot,
): AnyMachineSnapshot {
  if (finished === undefined) return transition();
  for (const child of finished) children[child[0]] ??= new Placeholder(child);
  const after = transition();
  const remaining = finished.filter(([id]) => Object.hasOwn(after.children, id));
  for (const each of [children, after.children])
    for (const [id] of finished) if (each[id] instanceof Placeholder) delete each[id];
  finished.splice(0, finished.length, ...remaining);
  return after;
}

class Placeholder extends Reference {
  readonly #status: string;

  constructor([id, status]: FinishedChild) {
    super('', [id]);
    this.#status = status;
  }

  override getSnapshot(): never {
    const get = (_: object, key: string | symbol) => {
      if (key === 'status') return this.#status;
      throw new NotDurableError(
        `Cannot read "${String(key)}" of "${this.id}": of a child that has finished, only the status is kept. Keep a reference to it in the context.`,
      );
    };
    return new Proxy({}, { get }) as never;
  }
}
