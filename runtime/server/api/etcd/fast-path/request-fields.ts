/** Parses the simplest requests in place. All others are left to the general parser. */
import type { PutBytes } from '../../../../store/plain-put.ts';

/** The tags of the length-delimited fields 1 and 2. */
const [KEY, VALUE] = [0x0a, 0x12];

/** The bounds of the field that `readField` last found. */
let fieldStart = 0;
let fieldEnd = 0;

/** Returns false if there is no such field at this position, or it has more than 16383 bytes. */
function readField(body: Buffer, start: number, tag: number): boolean {
  if (body[start] !== tag) return false;
  const low = body[start + 1] ?? 0x80;
  const high = low < 0x80 ? 0 : (body[start + 2] ?? 0x80);
  if (high >= 0x80) return false;
  fieldStart = start + (low < 0x80 ? 2 : 3);
  fieldEnd = fieldStart + (low & 0x7f) + high * 0x80;
  return fieldEnd <= body.length;
}

/** Returns the key if it is the request's only field, and undefined otherwise. */
export function onlyKeyIn(body: Buffer, start: number): string | undefined {
  if (!readField(body, start, KEY) || fieldEnd !== body.length || fieldStart === fieldEnd) return undefined;
  return body.toString('latin1', fieldStart, fieldEnd);
}

/** Returns the key and the value if the request has no other fields, and undefined otherwise. */
export function onlyPutIn(body: Buffer, start: number): PutBytes | undefined {
  if (!readField(body, start, KEY) || fieldStart === fieldEnd) return undefined;
  const [keyStart, keyEnd] = [fieldStart, fieldEnd];
  if (!readField(body, keyEnd, VALUE) || fieldEnd !== body.length) return undefined;
  return { source: body, keyStart, keyEnd, valueStart: fieldStart, valueEnd: fieldEnd };
}
