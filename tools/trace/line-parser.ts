/**
 * Parses the lines of a trace, for all tools. A line may be torn where a process was killed, or where only
 * the tail of a trace was copied. Browsers use this too, so it reads no files.
 */

import type { TextLine } from '../../runtime/node/text-files/decode-text.ts';
import { MalformedTrace } from './malformed.ts';

export interface ParsedLine {
  readonly number: number;
  readonly text: string;
  /** Null if the line is torn. */
  readonly value: unknown;
}

/** Holds one line back, because only the next one shows whether it may be torn. */
export class LineParser {
  readonly #parse: (text: string) => unknown;
  #held: TextLine | null = null;
  #isFirst = true;

  constructor(parse: (text: string) => unknown = JSON.parse) {
    this.#parse = parse;
  }

  /**
   * Takes the next line, or null at the end, and returns the one before it. Skips blank lines. Throws
   * MalformedTrace, or the `problem` of a line. `endsAbruptly` says at the end that the last line has no
   * line break. It may then be torn even if it has another format.
   */
  take(next: TextLine | null, endsAbruptly = false): ParsedLine | null {
    if (next?.problem === null && next.text.trim() === '') return null;
    const held = this.#held;
    this.#held = next;
    if (held === null) return null;
    const value = this.#valueOf(
      held,
      () => (endsAbruptly && !this.#isFirst) || this.#mayBeTorn(held.text, next),
    );
    this.#isFirst = false;
    return { number: held.number, text: held.text, value };
  }

  #valueOf({ number, text, problem }: TextLine, mayBeTorn: () => boolean): unknown {
    // The tear may fall within a multi-byte character.
    if (problem !== null && !mayBeTorn()) throw problem;
    try {
      return this.#parse(text);
    } catch (cause) {
      if (mayBeTorn()) return null;
      const reason = text.trimStart().startsWith('[')
        ? 'this begins a JSON array. Put each object on its own line.'
        : `this is not JSON: ${(cause as Error).message}.`;
      throw new MalformedTrace(reason, { line: number });
    }
  }

  /** Only the first line of a file, and the last one before a restart or the end, may be torn. */
  #mayBeTorn(text: string, next: TextLine | null): boolean {
    if (next === null) return lacksEnd(text);
    return (startsLife(next.text) && lacksEnd(text)) || (this.#isFirst && lacksBeginning(text));
  }
}

const startsLife = (text: string) => /^\s*\{\s*"kind"\s*:\s*"life"/.test(text);

/** The beginning of every line. */
const beginning = '{"kind":"';

/** True if the end is missing. A complete object that is followed by other text is corrupt, not torn. */
function lacksEnd(text: string): boolean {
  const start = text.slice(0, 40).replace(/\s+/g, '').slice(0, beginning.length);
  return beginning.startsWith(start) && excessOfBrackets(text) > 0;
}

/** True if the beginning is missing. Only the first line of a file may lack it. */
function lacksBeginning(text: string): boolean {
  return !text.trimStart().startsWith(beginning) && /\}\s*$/.test(text) && excessOfBrackets(text) < 0;
}

/** How many brackets are opened and not closed. Those in strings do not count. */
function excessOfBrackets(text: string): number {
  const brackets = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"/g, '');
  return brackets.split(/[{[]/).length - brackets.split(/[}\]]/).length;
}
