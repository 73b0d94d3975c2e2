/** Formats user-supplied values for messages: on one line, truncated, and without control characters. */

import { readUtf8 } from '../../generated/messages/utf8.ts';
import { isError, kindOf } from './value-kinds.ts';

const MAX_TEXT_LENGTH = 300;
const MAX_TEXT_BYTES = 80;
const MAX_HEX_BYTES = 32;
/** Characters that JSON leaves unescaped: C1 controls, line separators, and bidirectional marks. */
const unprintable = /[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

/** Formats a value as in source code. Strings are quoted, to distinguish '400' from 400. */
export function formatValue(value: unknown): string {
  if (typeof value === 'string' && value.length > MAX_TEXT_LENGTH)
    return `${JSON.stringify(value.slice(0, MAX_TEXT_LENGTH))}… (${value.length} characters)`;
  if (typeof value === 'string') return JSON.stringify(value);
  return Array.isArray(value) ? `[${value.map(formatValue).join(', ')}]` : String(value);
}

/** Quotes and escapes a string. Distinct strings give distinct results. */
export function quoted(text: string): string {
  return JSON.stringify(text).replace(
    unprintable,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Formats bytes as a string if they are text, otherwise in hexadecimal, followed by their length. */
export function formatBytes(bytes: Uint8Array): string {
  const text = textAtStart(bytes);
  const isWhole = bytes.length <= (text === null ? MAX_HEX_BYTES : MAX_TEXT_BYTES);
  const shown = text === null ? `0x${hexOf(bytes.subarray(0, MAX_HEX_BYTES))}` : quoted(text);
  return `${shown}${isWhole ? '' : '…'} (${bytes.length} ${bytes.length === 1 ? 'byte' : 'bytes'})`;
}

/** Formats whatever user code threw, which need not be an Error. */
export function formatThrown(thrown: unknown): string {
  const text = textOf(thrown);
  const shortened = text.length <= MAX_TEXT_LENGTH ? text : `${text.slice(0, MAX_TEXT_LENGTH)}…`;
  return quoted(shortened).slice(1, -1).replaceAll('\\"', '"');
}

function textOf(thrown: unknown): string {
  try {
    return isError(thrown) ? `${thrown.name}: ${thrown.message}` : String(thrown);
  } catch {
    // The value has no toString, or its toString or a getter has thrown.
    return `a value that cannot be converted to a string (${kindOf(thrown)})`;
  }
}

/** Decodes a prefix of the bytes, ending at a character boundary. Returns null if they are not text. */
function textAtStart(bytes: Uint8Array): string | null {
  let end = Math.min(bytes.length, MAX_TEXT_BYTES);
  while (end < bytes.length && end > 0 && isContinuation(bytes[end])) end -= 1;
  const text = readUtf8(bytes.subarray(0, end));
  return text === null || hasBinaryControls(text) ? null : text;
}

const isContinuation = (byte: number | undefined) => byte !== undefined && (byte & 0xc0) === 0x80;

/** Text may contain tabs, line ends and escape sequences. Other control characters indicate binary data. */
function hasBinaryControls(text: string): boolean {
  for (let position = 0; position < text.length; position += 1) {
    const unit = text.charCodeAt(position);
    if (unit < 0x20 && unit !== 0x09 && unit !== 0x0a && unit !== 0x0d && unit !== 0x1b) return true;
  }
  return false;
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
