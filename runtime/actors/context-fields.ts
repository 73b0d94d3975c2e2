/** The fields that a machine gives to a new context, to notice an edit that has changed its shape. */

import type { AnyStateMachine } from 'xstate';
import { hasSharedId, isInlineSource } from './chart-parts.ts';

/** The fields of the contexts of one machine, as JSON. `name` tells it from the others in its chart. */
export type Shape = { readonly name: string; readonly fields: string };

/** It ends a function that walks along its input, which would find no end. */
const MAX_USES = 10_000;

const fieldsByMachine = new WeakMap<AnyStateMachine, readonly string[] | null>();

/** A value that has every property, and can be called. */
function anything(): unknown {
  let uses = 0;
  const use = () => {
    if (++uses > MAX_USES) throw new RangeError('The input has no end.');
    return value;
  };
  const special: Record<PropertyKey, unknown> = {
    [Symbol.toPrimitive]: () => 0,
    [Symbol.iterator]: () => [].values(),
  };
  const value: unknown = new Proxy(() => {}, {
    get: (_, key) => (typeof key === 'symbol' ? special[key] : use()),
    apply: use,
  });
  return value;
}

/** A function gets a made-up input, since no actor stores its own. Null if it rejects or returns that. */
function findFields({ config: { context = {} } }: AnyStateMachine): readonly string[] | null {
  try {
    const made = typeof context === 'function' ? context(anything() as never) : context;
    if (typeof made !== 'object') return null;
    return Object.keys(made).filter((field) => made[field] !== undefined);
  } catch {
    return null;
  }
}

function fieldsOf(machine: AnyStateMachine): readonly string[] | null {
  if (!fieldsByMachine.has(machine)) fieldsByMachine.set(machine, findFields(machine));
  return fieldsByMachine.get(machine) ?? null;
}

export const fieldsLackedBy = (context: unknown, machine: AnyStateMachine): readonly string[] =>
  fieldsOf(machine)?.filter((field) => !(field in Object(context))) ?? [];

/**
 * The shape of the machine at `source` in `root`. An inline source is only a position, so its machine goes by
 * its id. Undefined if its fields are unknown, or if it has no name of its own.
 */
export function shapeOf(
  root: AnyStateMachine,
  source: readonly string[],
  machine: AnyStateMachine,
): Shape | undefined {
  const [fields, isInline] = [fieldsOf(machine), source.some(isInlineSource)];
  if (fields === null || (isInline && hasSharedId(root, machine.id))) return undefined;
  const name = isInline ? `#${machine.id}` : [root.id, ...source].join('/');
  return { name, fields: JSON.stringify(fields.toSorted()) };
}
