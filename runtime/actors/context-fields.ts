/** The fields that a machine gives to a new context, to notice an edit that has changed its shape. */

import type { AnyStateMachine } from 'xstate';
import { ChartChangedError } from './actor-errors.ts';
import { machinesIn } from './chart-parts.ts';

/** A literal has those that are `optional` as undefined, which may depend on a setting of the process. */
type Fields = { readonly required: readonly string[]; readonly optional: readonly string[] };

/** The fields of one machine of a chart. A child machine may have no id. */
export type Shape = Fields & { readonly id?: string | undefined };

/** It ends a function that walks along its input, which would find no end. */
const MAX_USES = 10_000;

const fieldsByMachine = new WeakMap<AnyStateMachine, Fields | null>();

/** NaN ends a counting loop. Every object has the key `constructor`, so a lookup in a table finds something. */
const PRIMITIVES: Record<string, unknown> = { number: Number.NaN, string: 'constructor', default: 0 };

/** A value that has every property, and can be called. */
function anything(): unknown {
  let uses = 0;
  const use = <Result>(result: Result) => {
    if (++uses > MAX_USES) throw new RangeError('The input has no end.');
    return result;
  };
  const special: Record<PropertyKey, unknown> = {
    [Symbol.toPrimitive]: (hint: string) => PRIMITIVES[hint],
    [Symbol.iterator]: () => [].values(),
  };
  const value: unknown = new Proxy(() => {}, {
    get: (_, key) => use(typeof key === 'symbol' ? special[key] : value),
    apply: () => use(value),
  });
  return value;
}

/** A function gets a made-up input, since no actor stores its own. Null if it rejects or returns that. */
function findFields({ config: { context = {} } }: AnyStateMachine): Fields | null {
  try {
    const made = typeof context === 'function' ? context(anything() as never) : context;
    if (typeof made !== 'object') return null;
    const all = Object.keys(made);
    const optional = made === context ? all.filter((field) => made[field] === undefined) : [];
    return { required: all.filter((field) => !optional.includes(field)), optional };
  } catch {
    return null;
  }
}

function fieldsOf(machine: AnyStateMachine): Fields | null {
  if (!fieldsByMachine.has(machine)) fieldsByMachine.set(machine, findFields(machine));
  return fieldsByMachine.get(machine) ?? null;
}

export const fieldsLackedBy = (context: unknown, machine: AnyStateMachine): readonly string[] =>
  fieldsOf(machine)?.required.filter((field) => !(field in Object(context))) ?? [];

/**
 * `assign` never removes a field, so one that the context lacks was added to the chart since. A function may
 * give an actor only some fields, so `lacked` has those that it has always lacked. Throws ChartChangedError.
 */
export function checkFields(
  what: string,
  machine: AnyStateMachine,
  context: unknown,
  lacked: readonly string[] | undefined,
): void {
  if (lacked === undefined && typeof machine.config.context === 'function') return;
  const field = fieldsLackedBy(context, machine).find((each) => !lacked?.includes(each));
  if (field === undefined) return;
  throw new ChartChangedError(
    `Cannot ${what}: the context of "${machine.id}" lacks the field "${field}". Raise the option version, and have migrate add it.`,
  );
}

/** The shapes of a machine and its descendants, as far as they are known. */
export function shapesIn(root: AnyStateMachine): readonly Shape[] {
  return machinesIn(root).flatMap((machine) => {
    const fields = fieldsOf(machine);
    return fields === null ? [] : { id: machine === root ? root.id : machine.config.id, ...fields };
  });
}

const hasAll = ({ required, optional }: Fields, wanted: Fields) =>
  wanted.required.every((field) => required.includes(field) || optional.includes(field));

/**
 * Compares the shapes of two edits of a chart. An edit may also move or rename a machine, so one that
 * has lost some shapes and gained others may have changed one into another.
 */
export function compareShapes(before: readonly Shape[], after: readonly Shape[]) {
  const idIn = (shapes: readonly Shape[], { id }: Shape) => shapes.find((other) => other.id === id)?.id;
  // An id that both edits have must keep its fields. The other machines count only by their fields.
  const isSameShape = (one: Shape, other: Shape) =>
    idIn(after, one) === idIn(before, other) && hasAll(one, other) && hasAll(other, one);
  const gained = [...after];
  const lost = before.filter((shape) => {
    const at = gained.findIndex((other) => isSameShape(shape, other));
    if (at >= 0) gained.splice(at, 1);
    return at < 0;
  });
  return { lost, gained };
}
