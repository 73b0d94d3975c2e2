/** Measures the nesting of JSON before it is parsed, because most code that walks a value is recursive. */

import { MAX_JSON_DEPTH } from './json-values.ts';

export const NESTED_TOO_DEEP = `nested more than ${MAX_JSON_DEPTH} levels deep`;

const [QUOTE, BACKSLASH, SQUARE, SQUARE_END, CURLY, CURLY_END] = [0x22, 0x5c, 0x5b, 0x5d, 0x7b, 0x7d];

/** True if more than `MAX_JSON_DEPTH` brackets are open at once, outside of strings. Takes any text. */
export function isNestedTooDeep(text: string): boolean {
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) isInString = !isInString;
    else if (isInString) at += code === BACKSLASH ? 1 : 0;
    else if (code === SQUARE_END || code === CURLY_END) depth -= 1;
    else if (code === SQUARE || code === CURLY) depth += 1;
    if (depth > MAX_JSON_DEPTH) return true;
  }
  return false;
}
