/** The keys of locks and maps in the shared store. They are human-readable, to help with debugging. */

import { isWellFormedText, readUtf8, utf8Length, writeUtf8 } from '../../generated/messages/utf8.ts';
import { type ByteString, byteString, bytesOf } from '../store/byte-string.ts';
import type { KeyRange } from '../store/requests.ts';

/** The maximum size of the name of a lock, map or table, and of a key, in bytes of UTF-8. */
export const MAX_NAME_BYTES = 1024;

export function isName(value: unknown): value is string {
  if (typeof value !== 'string' || value === '') return false;
  return isWellFormedText(value) && utf8Length(value) <= MAX_NAME_BYTES;
}

export function bytesOfText(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text));
  writeUtf8(text, bytes, 0);
  return bytes;
}

declare const TextDecoder:
  | (new (
      label: string,
      options: { ignoreBOM: boolean },
    ) => { decode(bytes: Uint8Array): string })
  | undefined;

/** Some JavaScript environments have no TextDecoder. */
const decoder =
  typeof TextDecoder === 'undefined' ? undefined : new TextDecoder('utf-8', { ignoreBOM: true });
/** `readUtf8` is faster for short strings, but would block the event loop for a value of a megabyte. */
const SHORT_BYTES = 64;

/** The inverse of {@link bytesOfText}. */
export function textOfBytes(bytes: Uint8Array): string {
  if (decoder !== undefined && bytes.length > SHORT_BYTES) return decoder.decode(bytes);
  return readUtf8(bytes, 0, bytes.length) ?? '';
}

export function keyOfText(text: string): ByteString {
  return byteString(bytesOfText(text));
}

export function textOfKey(key: ByteString): string {
  return textOfBytes(bytesOf(key));
}

/**
 * The key prefix of one lock or map. The name is preceded by its length, because it may contain any
 * character, including the separator.
 */
export function prefixOf(kind: 'lock' | 'map', name: string): ByteString {
  const bytes = keyOfText(name);
  return `${kind}/${bytes.length}/${bytes}/` as ByteString;
}

/** The range of all keys with this prefix, whose last byte must not be 0xff. */
export function keysWith(prefix: string): KeyRange {
  const next = String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return { key: prefix as ByteString, rangeEnd: (prefix.slice(0, -1) + next) as ByteString };
}
