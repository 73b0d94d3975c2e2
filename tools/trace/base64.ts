/** Base64 for Node.js and browsers. Kept out of decode-line.ts, which loads all trace schemas. */

/** Skips characters that are not Base64. Browsers decode traces too, and have no Buffer. */
export function bytesOf(base64: string): Uint8Array {
  const [unpadded = ''] = base64.split('=', 1);
  const digits = unpadded
    .replaceAll('-', '+')
    .replaceAll('_', '/')
    .replace(/[^A-Za-z0-9+/]/g, '');
  // A single last digit holds no complete byte, and `atob` would reject it.
  const text = atob(digits.length % 4 === 1 ? digits.slice(0, -1) : digits);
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
