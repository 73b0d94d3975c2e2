/** Reads a trace line by line, so that files of any size fit in memory. */

import { readTextLines } from '../../runtime/node/text-files/read-text-file.ts';
import { LineParser, type ParsedLine } from './line-parser.ts';

export interface ReadLine extends ParsedLine {
  /** The number of bytes that have been read so far. */
  readonly bytes: number;
}

/** Skips blank lines. Throws MalformedTrace, NotTextError and the errors of the file system. */
export async function* readLines(path: string): AsyncGenerator<ReadLine> {
  const parser = new LineParser();
  let bytes = 0;
  for await (const read of readTextLines(path)) {
    bytes = read.bytes;
    for (const line of read.lines) {
      const parsed = parser.take(line);
      if (parsed !== null) yield { ...parsed, bytes };
    }
  }
  const last = parser.take(null);
  if (last !== null) yield { ...last, bytes };
}
