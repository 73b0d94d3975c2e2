/**
 * Serializes values canonically, and renames the actors in them. Both work on any value, so a new field in a
 * state or a message needs no code here. The order of maps and sets is ignored.
 */

/**
 * Maps old actor names to new ones; other names are kept. If `has` is true for every item of a list, the list
 * is treated as a set of actors and sorted by name.
 */
export type Names = ReadonlyMap<string, string>;

const noNames: Names = new Map();

/** Two values have the same canonical form if and only if they are equal. */
export function canonicalForm(value: unknown, names: Names = noNames): string {
  if (typeof value === 'string') return names.get(value) ?? value;
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return `<${value.join('.')}>`;
  if (Array.isArray(value)) return `[${listForms(value, names).join(',')}]`;
  if (value instanceof Set)
    return `{${listForms([...value], names)
      .sort()
      .join(',')}}`;
  if (value instanceof Map) return `{${mapForms(value, names).sort().join(',')}}`;
  return `(${fieldForms(value as Readonly<Record<string, unknown>>, names).join(' ')})`;
}

function listForms(list: readonly unknown[], names: Names): string[] {
  const forms = list.map((one) => canonicalForm(one, names));
  return isSortedByName(list, names) ? forms.sort() : forms;
}

function mapForms(map: ReadonlyMap<unknown, unknown>, names: Names): string[] {
  return [...map].map(([key, value]) => `${canonicalForm(key, names)}:${canonicalForm(value, names)}`);
}

function fieldForms(object: Readonly<Record<string, unknown>>, names: Names): readonly string[] {
  return Object.keys(object)
    .sort()
    .map((field) => `${field}:${canonicalForm(object[field], names)}`);
}

/** Returns the value with renamed actors. Parts without names may be shared with the original. */
export function renamed<Value>(value: Value, names: Names): Value {
  return renamedValue(value, names) as Value;
}

function renamedValue(value: unknown, names: Names): unknown {
  if (typeof value === 'string') return names.get(value) ?? value;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) {
    const list = value.map((one) => renamedValue(one, names));
    return isSortedByName(value, names) ? list.sort(byName) : list;
  }
  if (value instanceof Set) return new Set([...value].map((one) => renamedValue(one, names)).sort());
  if (value instanceof Map) return renamedMap(value, names);
  const fields = Object.entries(value).map(([field, held]) => [field, renamedValue(held, names)]);
  return Object.fromEntries(fields);
}

function renamedMap(map: ReadonlyMap<unknown, unknown>, names: Names): ReadonlyMap<unknown, unknown> {
  const entries = [...map].map(([key, value]) => [renamedValue(key, names), renamedValue(value, names)]);
  return new Map(
    (entries as [unknown, unknown][]).sort(([one], [other]) => (String(one) < String(other) ? -1 : 1)),
  );
}

function isSortedByName(list: readonly unknown[], names: Names): boolean {
  return list.length > 1 && list.every((one) => names.has(nameOf(one)));
}

/** The name of an actor, or of an object that describes an actor, such as a member with its address. */
function nameOf(one: unknown): string {
  if (typeof one === 'string') return one;
  return typeof one === 'object' && one !== null && 'id' in one ? String(one.id) : '';
}

const byName = (one: unknown, other: unknown) => (nameOf(one) < nameOf(other) ? -1 : 1);

/** A canonical form that is independent of actor names, which become `self` and `other`. */
export function namelessForm(value: unknown, self: string, actors: readonly string[]): string {
  return canonicalForm(value, new Map(actors.map((id) => [id, id === self ? 'self' : 'other'])));
}
