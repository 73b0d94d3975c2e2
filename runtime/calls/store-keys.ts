/** The keys in the shared store. They are human-readable, to help with debugging. */

import { isWellFormedText, readUtf8, utf8Encoder, utf8Length } from '../../generated/messages/utf8.ts';
import { formatValue } from '../base/format-value.ts';
import { invalidArgument, type TypesOf } from '../base/option-checks.ts';
import { MAX_SHARED_BYTES, SharedBuffer } from '../base/shared-buffer.ts';
import { type ByteString, byteString, bytesOf, keyAfter } from '../store/byte-string.ts';
import type { KeyRange } from '../store/requests.ts';

/** The maximum size of the name of a lock, map or table, and of a key, in bytes of UTF-8. */
export const MAX_NAME_BYTES = 1024;

/**
 * The key whose value identifies the group's history. Clients cannot write it. A restore deletes the keys
 * with this prefix, so a restored cluster does not pass for the original.
 */
export const HISTORY_KEY = keyOfText('clients/addresses/history');

/** The key for member/token-offset.ts. A restore deletes it by prefix, and raises the log index instead. */
export const TOKEN_OFFSET_KEY = keyOfText('clients/addresses/token-offset');

export function isName(value: unknown): value is string {
  if (typeof value !== 'string' || value === '') return false;
  return isWellFormedText(value) && utf8Length(value) <= MAX_NAME_BYTES;
}

/** Throws InvalidOptionsError unless `text` is a valid name or key. `what` says what it names. */
export function checkName(what: string, text: unknown): void {
  if (isName(text)) return;
  throw invalidArgument(
    `Cannot use ${formatValue(text)} as ${what}: it must be a well-formed string of 1 to ${MAX_NAME_BYTES} bytes.`,
  );
}

export const bytesOfText = (text: string): Uint8Array => utf8Encoder.encode(text);

const buffer = new SharedBuffer();

/**
 * Like {@link bytesOfText}, for bytes that are soon copied or dropped. Short ASCII texts share a buffer,
 * because a buffer for each costs more than its encoding.
 */
export function sharedBytesOfText(text: string): Uint8Array {
  if (text.length > MAX_SHARED_BYTES) return bytesOfText(text);
  const bytes = buffer.allocate(text.length);
  return utf8Encoder.encodeInto(text, bytes).read === text.length ? bytes : bytesOfText(text);
}

/** The inverse of {@link bytesOfText}. Empty if the bytes are not UTF-8. */
export const textOfBytes = (bytes: Uint8Array): string => readUtf8(bytes) ?? '';

/** Whether the string is ASCII, and so needs no conversion to or from UTF-8. */
function isAscii(text: string): boolean {
  return !/[\u0080-\uffff]/.test(text);
}

export function keyOfText(text: string): ByteString {
  return isAscii(text) ? (text as ByteString) : byteString(bytesOfText(text));
}

export function textOfKey(key: ByteString): string {
  return isAscii(key) ? key : textOfBytes(bytesOf(key));
}

export const keyUnder = (prefix: ByteString, text: string) => (prefix + keyOfText(text)) as ByteString;

/** The inverse of {@link keyUnder}. */
export const textUnder = (prefix: ByteString, key: ByteString): string =>
  textOfKey(key.slice(prefix.length) as ByteString);

/**
 * The key prefix of one lock or map. The name is preceded by its length, because it may contain any
 * character, including the separator.
 */
export function prefixOf(kind: 'lock' | 'map' | 'state', name: string): ByteString {
  const bytes = keyOfText(name);
  return `${kind}/${bytes.length}/${bytes}/` as ByteString;
}

/** The key prefix of one map of a typed machine, whose name contains no dot. */
export const statePrefix = (machine: string, map: string): ByteString =>
  prefixOf('state', `${machine}.${map}`);

/** The rest of a key that starts with a valid result of `prefixOf`; otherwise null. */
export function afterPrefix(kind: 'lock' | 'map', key: string): string | null {
  const [head = '', found, nameLength] = /^([a-z]+)\/([1-9]\d{0,3})\//.exec(key) ?? [];
  const nameEnd = head.length + Number(nameLength);
  const isValid = found === kind && key[nameEnd] === '/' && isEncodedName(key.slice(head.length, nameEnd));
  return isValid ? key.slice(nameEnd + 1) : null;
}

/** Whether `openMap` could have written this key. */
export const isMapKey = (key: ByteString): boolean => isEncodedName(afterPrefix('map', key) ?? '');

function isEncodedName(bytes: string): boolean {
  const name = textOfKey(bytes as ByteString);
  return isName(name) && keyOfText(name) === bytes;
}

/** The range of all keys with this prefix, whose last byte must not be 0xff. */
export function keysWith(prefix: string): KeyRange {
  const next = String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return { key: prefix as ByteString, rangeEnd: (prefix.slice(0, -1) + next) as ByteString };
}

/** Selects the entries of a scan. Keys are ordered by their UTF-8 bytes, and must meet every condition. */
export interface EntryRange {
  /** Only the keys that start with this string. */
  readonly prefix?: string | undefined;
  /** The lower bound, inclusive, also with `reverse`. */
  readonly from?: string | undefined;
  /** The upper bound, exclusive, also with `reverse`. */
  readonly to?: string | undefined;
  /** Continues a scan after this key, which need not exist. With `reverse`, the keys below it follow. */
  readonly after?: string | undefined;
  /** Scans in descending order. */
  readonly reverse?: boolean | undefined;
  /** The maximum number of entries; at least 1. */
  readonly limit?: number | undefined;
}

export const scanOptions: TypesOf<EntryRange> = {
  prefix: 'key',
  from: 'key',
  to: 'key',
  after: 'key',
  reverse: 'flag',
  limit: { least: 1, most: Number.MAX_SAFE_INTEGER, whole: true },
};

/** The scan options with `signal`, for the scans that a caller awaits. */
export const abortableScanOptions: TypesOf<EntryRange & { signal: unknown }> = {
  ...scanOptions,
  signal: 'any',
};

/** The keys of a scan, among those that start with `base`. The caller has validated the options. */
export function keyRangeOf(base: ByteString, { prefix, from, to, after, reverse }: EntryRange): KeyRange {
  let { key, rangeEnd } = keysWith(keyUnder(base, prefix ?? ''));
  if (from != null) key = higher(key, keyUnder(base, from));
  if (to != null) rangeEnd = lower(rangeEnd, keyUnder(base, to));
  if (after != null && reverse) rangeEnd = lower(rangeEnd, keyUnder(base, after));
  else if (after != null) key = higher(key, keyAfter(keyUnder(base, after)));
  return { key, rangeEnd: higher(key, rangeEnd) };
}

const lower = (one: ByteString, other: ByteString) => (one < other ? one : other);
const higher = (one: ByteString, other: ByteString) => (one < other ? other : one);
