/**
 * The encoding of the arguments, results and values of typed machines. It accepts only what decodes to an
 * equal value, so that the static types hold at run time.
 */

import { formatValue } from '../../base/format-value.ts';
import { kindOf } from '../../base/value-kinds.ts';
import { bytesOfText, textOfBytes } from '../store-keys.ts';

type NotJson =
  | bigint
  | symbol
  | ((...parameters: never[]) => unknown)
  | { toJSON(): unknown }
  | ReadonlyMap<unknown, unknown>
  | ReadonlySet<unknown>
  | PromiseLike<unknown>
  | ArrayBufferView
  | RegExp;

/** `Value`, deeply read-only. Each part that JSON would change, such as a Date, becomes `never`. */
export type Json<Value> = unknown extends Value
  ? Value
  : Value extends NotJson
    ? never
    : Value extends string | number | boolean
      ? Value
      : Value extends readonly (infer Element)[]
        ? Element[] extends Value
          ? readonly Json<Element>[]
          : JsonFields<Value>
        : Value extends object
          ? JsonFields<Value>
          : Value;

type JsonFields<Value> = { readonly [Key in keyof Value]: Json<Value[Key]> };

/** Without a limit, a member with a smaller stack could not read a value that another one has written. */
const MAX_DEPTH = 100;

/** Undefined is encoded as no bytes. Throws TypeError, whose message calls the value `what`. */
export function encodePlain(value: unknown, what: string): Uint8Array {
  return bytesOfText(plainText(value, what));
}

/** Like `encodePlain`. Undefined is the empty string. */
export function plainText(value: unknown, what: string): string {
  const loss = lossIn(value, 0);
  if (loss === null) return JSON.stringify(value) ?? '';
  throw new TypeError(
    `${what}${loss.path.slice(0, 200)} is ${loss.found}. Use only plain objects, arrays, strings, finite numbers, booleans and null.`,
  );
}

export function decodePlain(bytes: Uint8Array): unknown {
  return bytes.length === 0 ? undefined : JSON.parse(textOfBytes(bytes));
}

/** Freezes a decoded value, so that a change in place throws instead of being lost. */
export function deepFreeze(value: unknown): unknown {
  if (typeof value === 'object' && value !== null) Object.values(Object.freeze(value)).forEach(deepFreeze);
  return value;
}

interface Loss {
  readonly path: string;
  readonly found: string;
}

const here = (found: string): Loss => ({ path: '', found });

/** The first part of a value that JSON would drop or change. An undefined field reads back as undefined. */
function lossIn(value: unknown, depth: number): Loss | null {
  if (value == null || typeof value === 'string' || typeof value === 'boolean') return null;
  if (typeof value === 'number') return Number.isFinite(value) ? null : here(String(value));
  if (typeof value !== 'object') return here(`a ${typeof value}`);
  if (depth === MAX_DEPTH) return here(`circular, or nested more than ${MAX_DEPTH} levels deep`);
  return lossInObject(value, depth);
}

function lossInObject(value: object, depth: number): Loss | null {
  const isArray = Array.isArray(value);
  // The prototype of a plain object has no prototype, in any realm.
  if (!isArray && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) !== null)
    return here(`an instance of ${value.constructor?.name || kindOf(value)}`);
  for (const key of isArray ? value.keys() : Object.keys(value)) {
    const child: unknown = Reflect.get(value, key);
    const loss = isArray && child === undefined ? here('undefined') : lossIn(child, depth + 1);
    if (loss !== null) return { ...loss, path: `[${formatValue(key)}]${loss.path}` };
  }
  return null;
}
