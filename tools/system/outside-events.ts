/**
 * Derives the external events of a system, which may occur at any time: those without a `from` field. Their
 * fields take a few sample values of their types.
 */

import type { Type } from 'ts-morph';
import type { EventObject } from 'xstate';
import { pairwise } from '../chart/combinations.ts';
import { SystemSource } from './chart-source.ts';
import { eventTypesOf } from './machine-nodes.ts';
import { fileOf, type System } from './system.ts';
import { SystemMistake } from './system-mistake.ts';

/** By the name of the actor. */
export type OutsideEvents = ReadonlyMap<string, readonly EventObject[]>;

const known = new WeakMap<System, OutsideEvents>();

export function outsideEventsOf(given: System): OutsideEvents {
  const found = known.get(given) ?? readEvents(given);
  known.set(given, found);
  return found;
}

function readEvents(given: System): OutsideEvents {
  const { actors, outside = {} } = given;
  const file = fileOf(given);
  const source = once(() => (file === null ? null : new SystemSource(file)));
  const chosen = outside as Readonly<Record<string, readonly EventObject[]>>;
  return new Map(
    Object.keys(actors).map((name) => [name, chosen[name] ?? eventsFrom(source(), given, name)]),
  );
}

function eventsFrom(source: SystemSource | null, { actors }: System, name: string): readonly EventObject[] {
  const type = source?.eventsOf(name) ?? null;
  if (type !== null && !type.isAny()) return membersOf(type).flatMap(eventsOfType);
  // A single actor receives no messages, so all its events are external.
  if (Object.keys(actors).length === 1)
    return eventTypesOf(actors[name] as System['actors'][string])
      .filter((event) => !event.endsWith('*'))
      .map((event) => ({ type: event }));
  throw new SystemMistake(
    `The chart of '${name}' does not declare its event types, so its external events are unknown.`,
    `Write setup({ types: { events: {} as … } }), or list them: outside: { ${name}: [{ type: '…' }] }.`,
  );
}

const membersOf = (type: Type): readonly Type[] => (type.isUnion() ? type.getUnionTypes() : [type]);

/** Empty for a message, which is recognized by its `from` field. */
function eventsOfType(type: Type): readonly EventObject[] {
  if (type.getProperty('from') !== undefined) return [];
  return objectsOf(type, []) as readonly EventObject[];
}

/** A few combinations of the values of all fields. */
function objectsOf(type: Type, ancestors: readonly Type[]): readonly object[] {
  const fields = type.getProperties();
  const values = fields.map((field) => {
    const [declaration] = field.getDeclarations();
    const fieldType =
      declaration === undefined ? field.getDeclaredType() : field.getTypeAtLocation(declaration);
    return valuesOf(fieldType, [...ancestors, type]);
  });
  return pairwise(values).map((combination) =>
    Object.fromEntries(
      fields
        .map((field, index) => [field.getName(), combination[index]] as const)
        .filter(([, value]) => value !== undefined),
    ),
  );
}

/** Keeps the samples few, because each multiplies the number of states. Recursive types are cut off. */
function valuesOf(type: Type, ancestors: readonly Type[]): readonly unknown[] {
  if (type.isUnion() && !type.isBoolean())
    return membersOf(type).flatMap((member) => valuesOf(member, ancestors));
  if (type.isBoolean()) return [true, false];
  if (type.isBooleanLiteral()) return [type.getText() === 'true'];
  if (type.isLiteral()) return [type.getLiteralValue()];
  if (type.isNumber()) return [1, 2];
  if (type.isString()) return ['x'];
  if (type.isNull()) return [null];
  const item = type.getArrayElementType();
  if (item !== undefined) return valuesOf(item, ancestors).map((value) => [value]);
  return type.isObject() && !ancestors.includes(type) ? objectsOf(type, ancestors) : [undefined];
}

function once<Value>(compute: () => Value): () => Value {
  let found: { readonly value: Value } | null = null;
  return () => {
    found ??= { value: compute() };
    return found.value;
  };
}
