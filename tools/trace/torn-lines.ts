/**
 * Recognizes torn lines, which occur where a process was killed or where only the tail of a trace was copied.
 */

/** The beginning of every line. */
const beginning = '{"kind":"';

/** True if the end is missing. A complete object that is followed by other text is corrupt, not torn. */
export function lacksEnd(text: string): boolean {
  const start = text.slice(0, 40).replace(/\s+/g, '').slice(0, beginning.length);
  return beginning.startsWith(start) && excessOfBrackets(text) > 0;
}

/** True if the beginning is missing. Only the first line of a file may lack it. */
export function lacksBeginning(text: string): boolean {
  return !text.trimStart().startsWith(beginning) && /\}\s*$/.test(text) && excessOfBrackets(text) < 0;
}

/** How many brackets are opened and not closed. Those in strings do not count. */
function excessOfBrackets(text: string): number {
  const brackets = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, '');
  return brackets.split(/[{[]/).length - brackets.split(/[}\]]/).length;
}

/**
 * Infers which server took a step from a message that it sent, because the tail of a trace names the server
 * nowhere else. Returns null if the step sent no message.
 */
export function senderIn(line: unknown): string | null {
  const { orders } = (line ?? {}) as { readonly orders?: unknown };
  if (!Array.isArray(orders)) return null;
  for (const [effect, , message] of orders) {
    const from = String(effect).startsWith('send') && (message as { readonly from?: unknown })?.from;
    if (typeof from === 'string') return from;
  }
  return null;
}
