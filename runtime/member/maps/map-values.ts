/** Encodes the values of maps and tables as JSON. */

import { InvalidOptionsError } from '../../base/errors.ts';
import { formatThrown, formatValue } from '../../base/format-value.ts';
import { invalidArgument } from '../../base/option-checks.ts';
import { kindOf } from '../../base/value-kinds.ts';
import { bytesOfText, textOfBytes } from '../store-keys.ts';

/** Compares two encoded values. Undefined stands for a key that does not exist. */
export function isSame(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.length === other.length && one.every((byte, position) => byte === other[position]);
}

/**
 * Encodes `next`, the result of an update function. `value` was the function's argument, and `before` is the
 * encoding of `value` before the call. Throws InvalidOptionsError if the result is invalid, or if the
 * function mutated its argument and returned nothing, which would delete the key by accident.
 */
export function updatedValue(
  before: Uint8Array | undefined,
  value: unknown,
  next: unknown,
): Uint8Array | undefined {
  if (next !== undefined) return encode(next);
  if (before === undefined || isSame(before, encode(value))) return undefined;
  throw invalidArgument(
    'Cannot update the value: the function has changed its argument and returned undefined, which deletes the key. ' +
      'Return the new value.',
  );
}

/** Throws InvalidOptionsError if JSON cannot represent the value without loss. */
export function encode(value: unknown): Uint8Array {
  let text: string | undefined;
  try {
    text = JSON.stringify(value, validatingReplacer());
  } catch (cause) {
    if (cause instanceof InvalidOptionsError) throw cause;
    throw unusableValue(`JSON.stringify has thrown ${formatThrown(cause)}`);
  }
  if (text === undefined) throw unusableValue(`it is ${kindOf(value)}`);
  return bytesOfText(text);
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
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return null;
  // An undefined field is omitted and reads back as undefined, but an array element would become null.
  if (value === undefined) return isElement ? 'undefined or a hole in an array' : null;
  if (typeof value !== 'object' && typeof value !== 'number') return `a ${typeof value}`;
  const kind = typeof value === 'number' ? 'Number' : kindOf(value);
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
  const prototype: object | null = keyCount === 0 ? Object.getPrototypeOf(object) : null;
  // The prototype of a plain object has no prototype, in any realm.
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return null;
  const inherits = Reflect.ownKeys(prototype).some((key) => key !== 'constructor');
  return inherits ? 'an object with only private or inherited properties' : null;
}

function accessorOf(key: string): string {
  if (/^[A-Za-z_$][\w$]{0,99}$/.test(key)) return `.${key}`;
  return `[${/^\d{1,10}$/.test(key) ? key : formatValue(key)}]`;
}

export function decode<Value>(value: Uint8Array): Value {
  return JSON.parse(textOfBytes(value));
}

function unusableValue(why: string): InvalidOptionsError {
  return invalidArgument(
    `Cannot store the value: ${why}. Use values that JSON can express: plain objects, arrays, strings, finite numbers, booleans and null. delete() removes a key.`,
  );
}
