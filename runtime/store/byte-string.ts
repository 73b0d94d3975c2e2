/** Represents keys as strings with one UTF-16 code unit, 0 to 255, per byte. */

declare const brand: unique symbol;

/**
 * A key as a string, because a `Uint8Array` cannot be looked up in a `Map` or compared with `<`. As every
 * unit is one byte, `<` orders keys as etcd does, byte by byte, and JavaScript engines store one byte per
 * unit. Decoding as UTF-8 would have neither property, and would merge keys that are not UTF-8.
 */
export type ByteString = string & { readonly [brand]: 'ByteString' };

/** Sorts before all other keys. */
export const EMPTY_KEY = '' as ByteString;

/** Engines limit the number of arguments per call. */
const CHUNK_BYTES = 1024;

/** The bytes from `start` up to, not including, `end`, as a string. */
export function byteString(bytes: Uint8Array, start = 0, end = bytes.length): ByteString {
  let text = '';
  for (let from = start; from < end; from += CHUNK_BYTES) {
    const units = new Array<number>(Math.min(CHUNK_BYTES, end - from));
    for (let i = 0; i < units.length; i++) units[i] = bytes[from + i] as number;
    text += String.fromCharCode(...units);
  }
  return text as ByteString;
}

/** Whether {@link byteString} would return `text`. Comparing is much cheaper than creating the string. */
export function isByteString(bytes: Uint8Array, start: number, end: number, text: ByteString): boolean {
  if (end - start !== text.length) return false;
  // Backwards, because keys often have a common prefix.
  for (let i = text.length - 1; i >= 0; i--) if (bytes[start + i] !== text.charCodeAt(i)) return false;
  return true;
}

/** The smallest key that sorts after `key`. */
export function keyAfter(key: ByteString): ByteString {
  return `${key}\0` as ByteString;
}

/** Writes the bytes of `text` into `target` at `offset`. `target` must be large enough. */
export function writeByteString(text: ByteString, target: Uint8Array, offset: number): void {
  for (let i = 0; i < text.length; i++) target[offset + i] = text.charCodeAt(i);
}

/** The bytes of `text`, in a new array. */
export function bytesOf(text: ByteString): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeByteString(text, bytes, 0);
  return bytes;
}

/**
 * Compares bytewise, as etcd orders keys and values. Returns a negative number, zero or a positive number.
 */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const shorter = Math.min(left.length, right.length);
  for (let i = 0; i < shorter; i++) {
    const difference = (left[i] as number) - (right[i] as number);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}
