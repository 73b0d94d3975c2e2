/** Streams the lines of a text file of any size, with the same decoding as read-text-file.ts. */

import { constants } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { defined } from '../../base/assert.ts';
import { decodeAs, encodingOf, NotUtf8Error, type TextEncoding, TextTooLongError } from './decode-text.ts';
import { unpackedChunks } from './read-text-file.ts';

export interface TextLine {
  /** Counted from 1. */
  readonly number: number;
  readonly text: string;
  /** Set if the line is not valid text; `text` then contains replacement characters. */
  readonly problem: NotUtf8Error | null;
}

/** Lines are returned in batches, because awaiting each one would take longer than reading it. */
export interface TextLines {
  readonly lines: readonly TextLine[];
  /** The number of bytes of the file that were read so far. */
  readonly bytes: number;
}

const CHUNK_BYTES = 1_048_576;
const LINE_FEED = 0x0a;

/** Throws an I/O error, PackedFileError, or TextTooLongError if a single line is too long. */
export async function* readTextLines(path: string): AsyncGenerator<TextLines> {
  const splitter = new LineSplitter();
  const file = createReadStream(path, { highWaterMark: CHUNK_BYTES });
  for await (const chunk of unpackedChunks(file))
    yield { lines: splitter.take(chunk), bytes: file.bytesRead };
  yield { lines: splitter.end(), bytes: file.bytesRead };
}

/** Decodes only whole lines, so that no character is split. */
class LineSplitter {
  /** The beginning of an incomplete line. */
  #held: Buffer[] = [];
  #heldBytes = 0;
  #encoding: TextEncoding | undefined;
  #number = 1;

  take(chunk: Buffer): readonly TextLine[] {
    const end = this.#encoding === undefined ? 0 : this.#lastLineEnd(chunk);
    this.#held.push(chunk.subarray(0, end === 0 ? chunk.length : end));
    this.#heldBytes += chunk.length;
    // A small gzip file can expand to a line of any length.
    if (this.#heldBytes > constants.MAX_STRING_LENGTH) throw new TextTooLongError(this.#heldBytes);
    if (this.#encoding === undefined) return this.#begin();
    if (end === 0) return [];
    const lines = this.#split(this.#release());
    this.#hold(chunk.subarray(end));
    return lines;
  }

  /** The last line may have no line break. */
  end(): readonly TextLine[] {
    const begun = this.#encoding === undefined ? this.#begin(true) : [];
    const rest = this.#release();
    return rest.length === 0 ? begun : [...begun, ...this.#split(rest)];
  }

  /**
   * Detects the encoding once three bytes have arrived. A pipe may split the byte-order mark across chunks.
   */
  #begin(isOver = false): readonly TextLine[] {
    if (this.#heldBytes < 3 && !isOver) return [];
    const start = this.#release();
    const [encoding, markBytes] = encodingOf(start);
    this.#encoding = encoding;
    return start.length === markBytes ? [] : this.take(start.subarray(markBytes));
  }

  #hold(rest: Buffer): void {
    if (rest.length > 0) this.#held.push(rest);
    this.#heldBytes = rest.length;
  }

  #release(): Buffer {
    const [only, ...more] = this.#held;
    const whole = only !== undefined && more.length === 0 ? only : Buffer.concat(this.#held);
    this.#held = [];
    this.#heldBytes = 0;
    return whole;
  }

  /** Returns the end of the last complete line in the chunk; 0 if there is none. */
  #lastLineEnd(chunk: Buffer): number {
    if (this.#encoding === 'utf-8') return chunk.lastIndexOf(LINE_FEED) + 1;
    const isLittle = this.#encoding === 'utf-16le';
    for (
      let at = chunk.lastIndexOf(LINE_FEED);
      at >= 0;
      at = at === 0 ? -1 : chunk.lastIndexOf(LINE_FEED, at - 1)
    ) {
      const isFirstOfUnit = (this.#heldBytes + at) % 2 === 0;
      if (isLittle && isFirstOfUnit && chunk[at + 1] === 0) return at + 2;
      if (!isLittle && !isFirstOfUnit && chunk[at - 1] === 0) return at + 1;
    }
    return 0;
  }

  #split(block: Buffer): readonly TextLine[] {
    const encoding = defined(this.#encoding);
    try {
      return this.#numbered(decodeAs(encoding, block, this.#number));
    } catch (cause) {
      if (!(cause instanceof NotUtf8Error) || encoding !== 'utf-8') throw cause;
    }
    const lines: TextLine[] = [];
    for (let start = 0; start < block.length; ) {
      const end = block.indexOf(LINE_FEED, start) + 1 || block.length;
      lines.push(...this.#decodeLine(block.subarray(start, end)));
      start = end;
    }
    return lines;
  }

  /** Decodes one line of a block that contains an invalid line. */
  #decodeLine(line: Buffer): readonly TextLine[] {
    try {
      return this.#numbered(decodeAs('utf-8', line, this.#number));
    } catch (cause) {
      if (!(cause instanceof NotUtf8Error)) throw cause;
      return this.#numbered(line.toString('utf8')).map((one) => ({ ...one, problem: cause }));
    }
  }

  #numbered(text: string): readonly TextLine[] {
    const lines = text.split('\n');
    if (lines.at(-1) === '') lines.pop();
    return lines.map((one) => ({ number: this.#number++, text: one, problem: null }));
  }
}
