/** Reads a trace line by line, so that files of any size fit in memory. */

import { readTextLines, type TextLine } from '../../runtime/node/read-text-lines.ts';
import { MalformedTrace } from './malformed.ts';
import { lacksBeginning, lacksEnd } from './torn-lines.ts';

export interface ReadLine {
  /** Counted from 1. */
  readonly number: number;
  /** Null if the line is torn, because its writer was killed or only the tail of the file was copied. */
  readonly value: unknown;
  /** The number of bytes that have been read so far. */
  readonly bytes: number;
}

/** Skips blank lines. Throws MalformedTrace, NotUtf8Error and the errors of the file system. */
export async function* readLines(path: string): AsyncGenerator<ReadLine> {
  let held: TextLine | null = null;
  let before: TextLine | null = null;
  let bytes = 0;
  for await (const read of readTextLines(path)) {
    bytes = read.bytes;
    for (const line of read.lines) {
      if (line.text.trim() === '' && line.problem === null) continue;
      if (held !== null) yield { number: held.number, value: parsed(held, before, line), bytes };
      before = held;
      held = line;
    }
  }
  if (held !== null) yield { number: held.number, value: parsed(held, before, null), bytes };
}

/**
 * Only the last line before a restart or the end of the file, and the first line of a file, may be torn. The
 * tear may fall within a multi-byte character.
 */
function parsed(
  { number, text, problem }: TextLine,
  before: TextLine | null,
  next: TextLine | null,
): unknown {
  const mayBeTorn = () =>
    ((next === null || startsLife(next.text)) && lacksEnd(text)) ||
    (before === null && next !== null && lacksBeginning(text));
  if (problem !== null && !mayBeTorn()) throw problem;
  try {
    return JSON.parse(text);
  } catch (cause) {
    if (mayBeTorn()) return null;
    const reason = cause instanceof Error ? cause.message : String(cause);
    const isArray = text.trimStart().startsWith('[');
    throw new MalformedTrace(
      isArray ? 'this begins a JSON array. Put each object on its own line.' : `this is not JSON: ${reason}.`,
      { line: number },
    );
  }
}

const startsLife = (text: string) => /^\s*\{\s*"kind"\s*:\s*"life"/.test(text);
