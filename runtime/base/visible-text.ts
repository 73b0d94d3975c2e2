/**
 * Escapes control characters in user-supplied names, keys and values, which a terminal would interpret.
 * Escaped text can neither clear the screen nor reverse its direction, and different names look different.
 * Letters of all languages and emoji are unchanged.
 */

/** Control characters, lone surrogates, line separators, bidirectional marks, and zero-width characters. */
const invisible =
  /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}\u00ad\u180e\u200b\u2060-\u206f\ufeff\ufff9-\ufffb]/u;
const allInvisible = new RegExp(invisible, 'gu');

const escapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

const unicodeEscape = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The result is always one line. */
export function visibleText(text: string): string {
  if (!invisible.test(text)) return text;
  return text.replace(allInvisible, (character) => escapes[character] ?? unicodeEscape(character));
}

/** For a message of several lines. Pass the names and values in it through `visibleText` first. */
export const visibleLines = (text: string): string => text.split('\n').map(visibleText).join('\n');

/** JSON that is safe in a terminal. JSON.stringify alone escapes only the C0 control characters. */
export function jsonLine(value: unknown): string {
  const text = JSON.stringify(value);
  return invisible.test(text) ? text.replace(allInvisible, unicodeEscape) : text;
}
