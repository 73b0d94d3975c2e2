/** Rejects context values that are not plain data, because the model checker could not compare them. */

import { SystemMistake } from './system-mistake.ts';

const checked = new WeakSet<object>();

/** Throws a `SystemMistake` that names the field. */
export function assertPlainContext(actor: string, context: object): void {
  if (checked.has(context)) return;
  assertPlain(`${actor}.context`, context, []);
  checked.add(context);
}

function assertPlain(path: string, value: unknown, ancestors: readonly object[]): void {
  if (typeof value === 'function' || typeof value === 'symbol')
    throw new SystemMistake(`${path} is a ${typeof value}, which is not plain data.`, adviceOf(path));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
  if (ancestors.includes(value)) throw new SystemMistake(`${path} contains itself.`, adviceOf(path));
  const inside = [...ancestors, value];
  for (const [key, part] of partsOf(path, value)) assertPlain(key, part, inside);
}

function partsOf(path: string, value: object): readonly (readonly [string, unknown])[] {
  if (Array.isArray(value)) return value.map((item, index) => [`${path}[${index}]`, item]);
  if (value instanceof Set) return [...value].map((item) => [path, item]);
  if (value instanceof Map)
    return [...value].flatMap(([key, item]) => [
      [path, key] as const,
      [`${path}.${String(key)}`, item] as const,
    ]);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === null || Object.getPrototypeOf(prototype) === null)
    return Object.entries(value).map(([field, item]) => [`${path}.${field}`, item]);
  const name = value.constructor.name;
  const what =
    'getSnapshot' in value ? 'an actor that the chart has spawned' : `an object of the class ${name}`;
  throw new SystemMistake(`${path} is ${what}, which cannot be compared as data.`, adviceOf(path));
}

const adviceOf = (path: string) =>
  `Keep ${path.includes('.context.') ? 'it' : 'such values'} outside of the chart, or store a number, a string or a plain object instead.`;
