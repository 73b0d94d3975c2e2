/**
 * Extracts long strings from JSON before it is parsed. Parsing and base64-decoding megabytes at once would
 * block the event loop for too long.
 */
import { randomBytes } from 'node:crypto';
import { etcdError } from '../etcd/etcd-errors.ts';

/** Strings of at least this length are removed. */
const LONG_CHARACTERS = 4096;
/** Characters to scan or decode before yielding to the event loop. A multiple of four. */
const CHARACTERS_AT_A_TIME = 512 * 1024;
/**
 * Limits on the objects, and on the other JSON elements, in one body. No valid request has more, and each
 * takes nearly a microsecond to parse.
 */
const MAX_OBJECTS = 16_384;
const MAX_ELEMENTS = 131_072;
const PLACEHOLDER_BYTES = 24;

/**
 * The prefix of all placeholders. It is random, so that no client value can be mistaken for a placeholder.
 */
const prefix = randomBytes(PLACEHOLDER_BYTES - 4);

const [comma, brace, bracket, backslash] = [...',{[\\'].map((each) => each.charCodeAt(0));

export interface StrippedJson {
  readonly text: string;
  /** The removed strings, escaped as in the JSON text. */
  readonly taken: readonly string[];
}

/** Replaces each long string with a base64 placeholder. Yields between slices of work. */
export function* takeLongStrings(json: string, scale: number): Generator<void, StrippedJson> {
  const taken: string[] = [];
  const kept: string[] = [];
  const parts = new ElementCounter(scale);
  for (let at = 0; at < json.length; ) {
    const begin = json.indexOf('"', at);
    const until = begin < 0 ? json.length : begin;
    for (let from = at; from < until; from += CHARACTERS_AT_A_TIME) {
      if (from > at) yield;
      parts.count(json, from, Math.min(until, from + CHARACTERS_AT_A_TIME));
    }
    const end = begin < 0 ? json.length : endOfString(json, begin);
    const isLong = end - until >= LONG_CHARACTERS;
    kept.push(json.slice(at, isLong ? until : end));
    if (isLong) {
      kept.push(`"${placeholder(taken.length).toString('base64')}"`);
      taken.push(json.slice(begin + 1, end - 1));
      yield;
    }
    at = end;
  }
  return { text: kept.join(''), taken };
}

/**
 * Returns the index of the string that a placeholder stands for; undefined if the value is not a placeholder.
 */
export function placeholderIndex(value: Uint8Array): number | undefined {
  if (value.length !== PLACEHOLDER_BYTES) return undefined;
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
  return bytes.subarray(0, prefix.length).equals(prefix) ? bytes.readUInt32BE(prefix.length) : undefined;
}

/** Decodes standard or URL-safe base64. Returns undefined for invalid input. */
export function* decodeBase64(escaped: string): Generator<void, Uint8Array | undefined> {
  const decoded = Buffer.allocUnsafe(Math.ceil((escaped.length * 3) / 4));
  let byteLength = 0;
  let left = '';
  for (let at = 0; at < escaped.length; ) {
    const end = beforeEscape(escaped, at + CHARACTERS_AT_A_TIME);
    const digits = left + unescaped(escaped.slice(at, end)).replace(/[\r\n]/g, '');
    const isLast = end >= escaped.length;
    const whole = isLast ? digits.length : digits.length - (digits.length % 4);
    if (!(isLast ? BASE64 : /^[\w+/-]*$/).test(digits) || (isLast && !isComplete(digits))) return undefined;
    byteLength += decoded.write(digits.slice(0, whole), byteLength, 'base64');
    left = digits.slice(whole);
    at = end;
    yield;
  }
  return decoded.subarray(0, byteLength);
}

/** Standard or URL-safe base64. Check the length with {@link isComplete}. */
export const BASE64 = /^[\w+/-]*={0,2}$/;

/** Whether the length is valid for padded or unpadded base64. */
export function isComplete(digits: string): boolean {
  return digits.endsWith('=') ? digits.length % 4 === 0 : digits.length % 4 !== 1;
}

class ElementCounter {
  readonly #scale: number;
  #objects = 0;
  #elements = 0;

  /** @param scale See `parserScaleFor`. */
  constructor(scale: number) {
    this.#scale = scale;
  }

  /**
   * Counts the objects and elements in a range of `json`. Throws etcd's `too many operations` error if a
   * limit is exceeded.
   */
  count(json: string, from: number, to: number): void {
    for (let at = from; at < to; at++) {
      const unit = json.charCodeAt(at);
      if (unit === brace) this.#objects += 1;
      else if (unit === comma || unit === bracket) this.#elements += 1;
    }
    this.#elements += 1;
    if (this.#objects > MAX_OBJECTS * this.#scale || this.#elements > MAX_ELEMENTS * this.#scale)
      throw etcdError('tooManyOperations');
  }
}

function placeholder(index: number): Buffer {
  const number = Buffer.alloc(4);
  number.writeUInt32BE(index);
  return Buffer.concat([prefix, number]);
}

/** Returns the offset after the closing quotation mark, or the end of the text if there is none. */
export function endOfString(json: string, begin: number): number {
  for (let at = begin + 1; ; ) {
    const end = json.indexOf('"', at);
    if (end < 0) return json.length;
    let slashes = 0;
    while (json.charCodeAt(end - 1 - slashes) === backslash) slashes += 1;
    if (slashes % 2 === 0) return end + 1;
    at = end + 1;
  }
}

/**
 * Returns an offset at or just before `wanted` at which the text can be split without cutting an escape
 * sequence (at most six characters). Near the end it returns the text's length, so that the base64 padding
 * and any line breaks after it stay in the last slice.
 */
function beforeEscape(text: string, target: number): number {
  if (target + 64 >= text.length) return text.length;
  const slash = text.lastIndexOf('\\', target);
  return slash > target - 6 ? slash : target;
}

function unescaped(text: string): string {
  if (!text.includes('\\')) return text;
  try {
    return JSON.parse(`"${text}"`);
  } catch {
    // An escape sequence is invalid. A space is not base64, so the caller rejects the text.
    return ' ';
  }
}
