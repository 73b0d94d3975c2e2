/**
 * Encodes header blocks without the dynamic table or Huffman coding (RFC 7541 §6). Such a block does not
 * depend on the connection, so it can be encoded once and reused.
 */
import { STATIC_FIELDS } from './static-table.ts';

/** A field with several values is sent several times. */
export type HeaderValue = string | number | readonly string[];

const INDEXED = 0x80;
const LITERAL = 0x00;
/** Matches valid field values. Any other character would make the response malformed (RFC 9113 §8.2.1). */
const SENDABLE = /^[\t -~\x80-\xff]*$/;

const indexOfField = new Map<string, number>();
const indexOfName = new Map<string, number>();
for (const [at, { name, value }] of STATIC_FIELDS.entries()) {
  if (value !== '') indexOfField.set(`${name} ${value}`, at + 1);
  if (!indexOfName.has(name)) indexOfName.set(name, at + 1);
}

/** Names must be in lower case. Throws a TypeError if a value has control characters. */
export function encodeHeaders(headers: Readonly<Record<string, HeaderValue | undefined>>): Buffer {
  const parts: Buffer[] = [];
  for (const [name, values] of Object.entries(headers)) {
    if (values === undefined) continue;
    for (const value of typeof values === 'object' ? values : [String(values)])
      parts.push(encodeField(name, value));
  }
  return Buffer.concat(parts);
}

function encodeField(name: string, value: string): Buffer {
  if (!SENDABLE.test(value))
    throw new TypeError(`Cannot send the header ${name}: it has control characters.`);
  const field = indexOfField.get(`${name} ${value}`);
  if (field !== undefined) return encodeInteger(INDEXED, 7, field);
  const index = indexOfName.get(name) ?? 0;
  const head = encodeInteger(LITERAL, 4, index);
  return Buffer.concat(index === 0 ? [head, encodeText(name), encodeText(value)] : [head, encodeText(value)]);
}

function encodeText(text: string): Buffer {
  return Buffer.concat([encodeInteger(0, 7, text.length), Buffer.from(text, 'latin1')]);
}

/** RFC 7541 §5.1. `pattern` has the bits before the prefix. */
function encodeInteger(pattern: number, prefixBits: number, value: number): Buffer {
  const max = (1 << prefixBits) - 1;
  if (value < max) return Buffer.of(pattern | value);
  const bytes = [pattern | max];
  let rest = value - max;
  for (; rest >= 0x80; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80);
  return Buffer.from([...bytes, rest]);
}
