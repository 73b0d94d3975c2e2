/** Encodes the values of maps and tables as JSON. */

import { lenientJson } from '../base/json-values.ts';
import { invalidArgument } from '../base/option-checks.ts';
import { compareBytes } from '../store/byte-string.ts';
import { sharedBytesOfText, textOfBytes } from './store-keys.ts';

/** Compares two encoded values. Undefined stands for a key that does not exist. */
export function isSame(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.length === other.length && compareBytes(one, other) === 0;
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

/** Encodes a value as JSON. Throws InvalidOptionsError if JSON cannot represent it without loss. */
export function encode(value: unknown): Uint8Array {
  return sharedBytesOfText(lenientJson(value));
}

export function decode<Value>(value: Uint8Array): Value {
  return JSON.parse(textOfBytes(value));
}

/** Like `encode`, where `undefined` stands for a key that does not exist. */
export const bytesOf = (value: unknown): Uint8Array | undefined =>
  value === undefined ? undefined : encode(value);
