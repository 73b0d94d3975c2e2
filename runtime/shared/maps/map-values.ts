/** The values of maps, as bytes of JSON. */

import type { InvalidOptionsError } from '../../raft/errors.ts';
import { formatThrown } from '../../raft/format-value.ts';
import { invalidArgument } from '../../raft/option-checks.ts';
import { kindOf } from '../../raft/value-kinds.ts';
import { bytesOfText, textOfBytes } from '../store-keys.ts';

/** Undefined stands for a key that does not exist. */
export function isSame(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.length === other.length && one.every((byte, position) => byte === other[position]);
}

/**
 * The bytes of what a function has returned for `value`, whose bytes are `before`. Throws InvalidOptionsError,
 * also if the function has changed its argument and returned nothing: that would delete the key.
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

/** Throws InvalidOptionsError if JSON cannot express the value. */
export function encode(value: unknown): Uint8Array {
  let text: string | undefined;
  try {
    text = JSON.stringify(value);
  } catch (cause) {
    throw unusableValue(`JSON.stringify has thrown ${formatThrown(cause)}`);
  }
  if (text === undefined) throw unusableValue(`it is ${kindOf(value)}`);
  return bytesOfText(text);
}

export function decode<Value>(value: Uint8Array): Value {
  return JSON.parse(textOfBytes(value));
}

function unusableValue(why: string): InvalidOptionsError {
  return invalidArgument(
    `Cannot store the value: ${why}. Use values that JSON can express; delete() removes a key.`,
  );
}
