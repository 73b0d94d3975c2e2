/** The encoding of the arguments, results and values of typed machines. base/json-values.ts has the rules. */

import { strictJson } from '../../base/json-values.ts';
import { sharedBytesOfText, textOfBytes } from '../store-keys.ts';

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

/** Encodes a value as JSON, and undefined as no bytes. Throws TypeError, which calls the value `what`. */
export function encodePlain(value: unknown, what: string): Uint8Array {
  return sharedBytesOfText(strictJson(value, what));
}

export function decodePlain(bytes: Uint8Array): unknown {
  return bytes.length === 0 ? undefined : JSON.parse(textOfBytes(bytes));
}

/** Like `decodePlain`, for JSON that is a string already. */
export const parsePlain = (json: string): unknown => (json === '' ? undefined : JSON.parse(json));

/** Freezes a decoded value, so that a change in place throws instead of being lost. */
export function deepFreeze(value: unknown): unknown {
  if (typeof value === 'object' && value !== null) Object.values(Object.freeze(value)).forEach(deepFreeze);
  return value;
}
