/**
 * Decodes a trace file in chunks of whole lines, so that its beginning can be shown before the rest is read.
 */

import { decodeAs, decodeText, encodingOf } from '../../../runtime/node/text-files/decode-text.ts';
import { throwIfPacked } from '../../../runtime/node/text-files/packed-files.ts';
import type { LineParser, ParsedLine } from '../../trace/line-parser.ts';

const LINE_FEED = 0x0a;

export class TextChunks {
  readonly #bytes: Uint8Array;
  readonly #chunkBytes: number;
  #position = 0;

  /** Throws if the file is empty or compressed. */
  constructor(bytes: Uint8Array, chunkBytes = 1_048_576) {
    if (bytes.length === 0)
      throw new Error('it is empty. Record the run again, or open the other files only');
    throwIfPacked(bytes);
    this.#bytes = bytes;
    this.#chunkBytes = chunkBytes;
  }

  get bytesRead(): number {
    return this.#position;
  }

  /** The remaining lines. Throws as `next` and the parser do. */
  *lines(parser: LineParser): Generator<ParsedLine, void> {
    let number = 1;
    for (let chunk = this.next(number); chunk !== null; chunk = this.next(number))
      for (const text of chunk.replace(/\n$/, '').split('\n')) {
        const line = parser.take({ number: number++, text, problem: null });
        if (line !== null) yield line;
      }
    const last = parser.take(null, !this.#bytes.subarray(-2).includes(LINE_FEED));
    if (last !== null) yield last;
  }

  /**
   * Returns the next chunk, or null at the end of the file. `firstLine` is the number of the chunk's first
   * line, for error messages. Throws as `decodeText` does.
   */
  next(firstLine: number): string | null {
    const [from, bytes] = [this.#position, this.#bytes];
    if (from >= bytes.length) return null;
    const [encoding, markBytes] = encodingOf(bytes);
    if (encoding !== 'utf-8') {
      this.#position = bytes.length;
      return decodeText(bytes);
    }
    // Extends the chunk to the end of a line.
    const end = bytes.indexOf(LINE_FEED, from + this.#chunkBytes) + 1 || bytes.length;
    this.#position = end;
    return decodeAs(encoding, bytes.subarray(from === 0 ? markBytes : from, end), firstLine);
  }
}
