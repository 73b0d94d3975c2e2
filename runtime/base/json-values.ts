/**
 * Which values may be stored as JSON. There are three sets of rules:
 * - Typed machines (`strictJson`) accept only plain data, so that their static types hold at run time.
 * - Maps and tables (`lenientJson`) also accept what JSON.stringify converts, such as a Date, which is read
 *   back as a string. They refuse a value whose content would be lost, such as a Map, and set no depth limit.
 * - Actors store the contexts of ordinary XState charts, so actors/values.ts adds tags for what JSON lacks.
 */

import { InvalidOptionsError } from './errors.ts';
import { formatThrown, formatValue } from './format-value.ts';
import { invalidArgument } from './option-checks.ts';
import { kindOf } from './value-kinds.ts';

/** Without a limit, a process with a smaller stack could not read a value that another one has written. */
export const MAX_JSON_DEPTH = 100;
export const TOO_DEEP = `circular, or nested more than ${MAX_JSON_DEPTH} levels deep`;

const ADVICE = 'Use only plain objects, arrays, strings, finite numbers, booleans and null.';

/** JSON would turn NaN and the infinities into null. */
export const isScalar = (value: unknown): boolean =>
  value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);

/** An array, or an object of no class. The prototype of such an object has no prototype, in any realm. */
export const isPlain = (value: object): boolean =>
  Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;

/** Describes a value that is neither a scalar nor an object. */
const nameOf = (value: unknown) =>
  value === undefined || typeof value === 'number' ? String(value) : `a ${typeof value}`;

/** Undefined is encoded as the empty string. Throws TypeError, whose message calls the value `what`. */
export function strictJson(value: unknown, what: string): string {
  const loss = value === undefined ? null : lossIn(value, 0);
  if (loss === null) return JSON.stringify(value) ?? '';
  throw new TypeError(`${what}${loss.path.slice(0, 200)} is ${loss.found}. ${ADVICE}`);
}

/** The first part of a value that is not plain data. */
function lossIn(value: unknown, depth: number): { path: string; found: string } | null {
  if (isScalar(value)) return null;
  if (typeof value !== 'object' || value === null) return { path: '', found: nameOf(value) };
  if (depth === MAX_JSON_DEPTH) return { path: '', found: TOO_DEEP };
  const isArray = Array.isArray(value);
  if (!isArray && !isPlain(value))
    return { path: '', found: `an instance of ${value.constructor?.name || kindOf(value)}` };
  for (const key of isArray ? value.keys() : Object.keys(value)) {
    const child: unknown = Reflect.get(value, key);
    const loss = isOmitted(child, isArray) ? null : lossIn(child, depth + 1);
    if (loss !== null) return { ...loss, path: `[${formatValue(key)}]${loss.path}` };
  }
  return null;
}

/** An undefined field is omitted and reads back as undefined, but an array element would become null. */
const isOmitted = (value: unknown, isElement: boolean) => value === undefined && !isElement;

/** Throws InvalidOptionsError. */
export function lenientJson(value: unknown): string {
  let text: string | undefined;
  try {
    text = JSON.stringify(value, validatingReplacer());
  } catch (cause) {
    if (cause instanceof InvalidOptionsError) throw cause;
    throw unusableValue(`JSON.stringify has thrown ${formatThrown(cause)}`);
  }
  if (text === undefined) throw unusableValue(`it is ${kindOf(value)}`);
  return text;
}

/** A replacer that only validates. It sees the results of toJSON(), so it accepts a Date or a Buffer. */
function validatingReplacer() {
  /** The path from the root to the current object, with the key of each object in its parent. */
  const ancestors: { readonly object: unknown; readonly key: string }[] = [];
  return function (this: unknown, key: string, value: unknown): unknown {
    while (ancestors.length > 0 && ancestors.at(-1)?.object !== this) ancestors.pop();
    const loss = lossOf(value, Array.isArray(this));
    if (loss !== null) {
      const [, ...keys] = [...ancestors.map((each) => each.key), key];
      throw unusableValue(`value${keys.map(accessorOf).join('')} is ${loss}, which JSON would not keep`);
    }
    if (typeof value === 'object') ancestors.push({ object: value, key });
    return value;
  };
}

/** Describes a value that JSON would drop or change; null if it is kept. Its children are not checked. */
function lossOf(value: unknown, isElement: boolean): string | null {
  if (isScalar(value) || isOmitted(value, isElement)) return null;
  if (typeof value !== 'object') return nameOf(value);
  const kind = kindOf(value);
  if (kind === 'Number') return Number.isFinite(Number(value)) ? null : String(value);
  if (kind === 'String' || kind === 'Boolean') return null;
  if (kind !== 'Object' && kind !== 'Array') return `of the type ${kind}`;
  return hiddenContentOf(value as object);
}

/** JSON keeps only the elements of an array, and the own enumerable string keys of any other object. */
function hiddenContentOf(object: object): string | null {
  const isEnumerable = (key: symbol) => Object.getOwnPropertyDescriptor(object, key)?.enumerable;
  if (Object.getOwnPropertySymbols(object).some(isEnumerable)) return 'an object with a symbol as a key';
  const keyCount = Object.keys(object).length;
  if (Array.isArray(object)) return keyCount > object.length ? 'an array with named properties' : null;
  if (keyCount > 0 || isPlain(object)) return null;
  const inherits = Reflect.ownKeys(Object.getPrototypeOf(object)).some((key) => key !== 'constructor');
  return inherits ? 'an object with only private or inherited properties' : null;
}

function accessorOf(key: string): string {
  if (/^[A-Za-z_$][\w$]{0,99}$/.test(key)) return `.${key}`;
  return `[${/^\d{1,10}$/.test(key) ? key : formatValue(key)}]`;
}

const unusableValue = (why: string) =>
  invalidArgument(`Cannot store the value: ${why}. ${ADVICE} delete() removes a key.`);
