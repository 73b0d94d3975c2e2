/** UTF-8 for code that runs in Node and in browsers, and so has the type declarations of neither. */

declare const TextEncoder: new () => {
  encode(text: string): Uint8Array;
  encodeInto(text: string, target: Uint8Array): { readonly read: number; readonly written: number };
};
declare const TextDecoder: new (
  label: string,
  options: { readonly fatal: boolean; readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

export const utf8Encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** The size of a string in bytes, without encoding it. A lone surrogate counts as U+FFFD. */
export function utf8Length(text: string): number {
  let byteLength = 0;
  for (let position = 0; position < text.length; position++) {
    const point = text.codePointAt(position) as number;
    if (point > 0xffff) position++;
    byteLength += point < 0x80 ? 1 : point < 0x800 ? 2 : point <= 0xffff ? 3 : 4;
  }
  return byteLength;
}

/** True if a string can be encoded as UTF-8: it has no lone surrogate. */
export const isWellFormedText = (text: string): boolean => !/\p{Surrogate}/u.test(text);

/** Null if the bytes are not well-formed UTF-8. */
export function readUtf8(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}
