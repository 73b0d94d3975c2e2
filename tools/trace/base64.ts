/** Base64 without Buffer, which browsers lack. Kept out of decode-line.ts, which loads all trace schemas. */

import { MalformedTrace } from './malformed.ts';

/** Throws MalformedTrace. */
export function bytesOf(base64: string): Uint8Array {
  let text: string;
  try {
    text = atob(base64);
  } catch {
    throw new MalformedTrace('a "base64" field is not valid Base64. Copy the trace again.');
  }
  const bytes = new Uint8Array(text.length);
  for (let index = 0; index < bytes.length; index += 1) bytes[index] = text.charCodeAt(index);
  return bytes;
}

export function toBase64(bytes: Uint8Array): string {
  let characters = '';
  for (let begin = 0; begin < bytes.length; begin += 8192)
    characters += String.fromCharCode(...bytes.subarray(begin, begin + 8192));
  return btoa(characters);
}
