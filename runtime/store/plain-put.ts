/**
 * The fast path for plain puts (no flags, no lease): encodes and recognizes them without a request object.
 */

import { SharedBuffer } from '../base/shared-buffer.ts';
import { PUT } from './operation-encoding.ts';

/** Where the key and the value are in `source`. */
export interface PutBytes {
  readonly source: Uint8Array;
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly valueStart: number;
  readonly valueEnd: number;
}

/** The size of a plain put without its key and value: the kind, the flags, and two lengths. */
const FIXED_BYTES = 10;
const NOTHING = new Uint8Array(0);

export class PutEncoder {
  readonly #buffer = new SharedBuffer();

  /**
   * Returns the same bytes as `encodeRequest` does for a plain put.
   *
   * @param caller From {@link callerPrefix}; empty if a server sends the put.
   */
  encode(put: PutBytes, caller: Uint8Array = NOTHING): Uint8Array {
    const { source, keyStart, keyEnd, valueStart, valueEnd } = put;
    const [start, keyBytes, valueBytes] = [caller.length, keyEnd - keyStart, valueEnd - valueStart];
    const command = this.#buffer.allocate(start + FIXED_BYTES + keyBytes + valueBytes);
    for (let at = 0; at < start; at += 1) command[at] = caller[at] as number;
    command[start] = PUT;
    command[start + 1] = 0;
    writeLength(command, start + 2, keyBytes);
    const ownKeyStart = start + KEY_START;
    for (let at = 0; at < keyBytes; at += 1) command[ownKeyStart + at] = source[keyStart + at] as number;
    writeLength(command, ownKeyStart + keyBytes, valueBytes);
    if (valueBytes > 0)
      command.set(source.subarray(valueStart, valueEnd), ownKeyStart + keyBytes + LENGTH_BYTES);
    return command;
  }
}

function writeLength(target: Uint8Array, at: number, length: number): void {
  target[at] = length;
  target[at + 1] = length >>> 8;
  target[at + 2] = length >>> 16;
  target[at + 3] = length >>> 24;
}

/** The offset of the key: it follows the kind, the flags, and the key's length. */
export const KEY_START = 6;
/** The size of the value's length prefix, which follows the key. */
export const LENGTH_BYTES = 4;

/** The end offset of the key if a valid plain put starts at `start`, otherwise 0. */
export function keyEndOfPlainPut(command: Uint8Array, start = 0): number {
  const { length } = command;
  const keyStart = start + KEY_START;
  if (length < keyStart + LENGTH_BYTES || command[start] !== PUT || command[start + 1] !== 0) return 0;
  const keyEnd = keyStart + lengthAt(command, start + 2);
  const valueStart = keyEnd + LENGTH_BYTES;
  if (keyEnd === keyStart || valueStart > length) return 0;
  return valueStart + lengthAt(command, keyEnd) === length ? keyEnd : 0;
}

export function lengthAt(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16);
  return low + (bytes[at + 3] as number) * 0x1000000;
}
