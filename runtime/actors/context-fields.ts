/** The fields that a machine gives to a new context, to notice a stored one that lacks some. */

import type { AnyStateMachine } from 'xstate';

/** It ends a function that walks along its input, which would find no end. */
const MAX_USES = 10_000;

const fieldsByMachine = new WeakMap<AnyStateMachine, readonly string[]>();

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

/** A function gets a made-up input, since no actor stores its own. If it rejects that, no field is known. */
function fieldsOf({ config: { context } }: AnyStateMachine): readonly string[] {
  if (typeof context !== 'function')
    return Object.keys(context ?? {}).filter((field) => context[field] !== undefined);
  try {
    const made = context(anything() as never);
    return typeof made === 'object' ? Object.keys(made) : [];
  } catch {
    return [];
  }
}

export function fieldsLackedBy(context: unknown, machine: AnyStateMachine): readonly string[] {
  const fields = fieldsByMachine.get(machine) ?? fieldsOf(machine);
  fieldsByMachine.set(machine, fields);
  return fields.filter((field) => !(field in Object(context)));
}
