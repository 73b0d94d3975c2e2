/** Decodes hand-written text files, such as configuration files. */

import { RaftError } from '../../base/errors.ts';
import { isError } from '../../base/value-kinds.ts';

/** The bytes do not match the encoding that the file declares. The encoding is never guessed. */
export class NotUtf8Error extends RaftError {
  override readonly name = 'NotUtf8Error';
  /** Counted from 1. */
  readonly line: number;

  constructor(line: number, actual: string) {
    super(`not UTF-8: line ${line} has ${actual}. Save the file as UTF-8`);
    this.line = line;
  }
}

/** The content exceeds the maximum length of a JavaScript string. */
export class TextTooLongError extends RaftError {
  override readonly name = 'TextTooLongError';

  /** @param bytes Null if the file is compressed and decompression was aborted. */
  constructor(bytes: number | null, cause?: unknown) {
    const size = bytes === null ? 'more than 512 MB' : `${Math.round(bytes / 1e6)} MB`;
    super(`the text has ${size}, and at most 512 MB can be read at once. Split it`, { cause });
  }
}

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Returns the encoding that the byte-order mark of a file declares, and the length of the mark. */
export function encodingOf([first, second, third]: Uint8Array): readonly [TextEncoding, markBytes: number] {
  if (first === 0xff && second === 0xfe) return ['utf-16le', 2];
  if (first === 0xfe && second === 0xff) return ['utf-16be', 2];
  return ['utf-8', first === 0xef && second === 0xbb && third === 0xbf ? 3 : 0];
}

const LINE_FEED = 0x0a;

/**
 * Decodes UTF-8 with or without a byte-order mark, and UTF-16 with one. Normalizes line endings to LF. Throws
 * NotUtf8Error for other encodings and binary data, and TextTooLongError.
 */
export function decodeText(bytes: Uint8Array): string {
  const [encoding, markBytes] = encodingOf(bytes);
  return decodeAs(encoding, bytes.subarray(markBytes), 1);
}

/** Decodes a chunk of a file, without a byte-order mark. `firstLine` is the number of its first line. */
export function decodeAs(encoding: TextEncoding, bytes: Uint8Array, firstLine: number): string {
  try {
    const text = decoderOf(encoding).decode(bytes);
    // Searching the string is much faster than searching the bytes.
    if (encoding === 'utf-8' && text.includes('\0')) throw new TypeError('zero byte');
    return text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text;
  } catch (cause) {
    const zeroAt = encoding === 'utf-8' ? bytes.indexOf(0) : -1;
    if (zeroAt >= 0) throw new NotUtf8Error(firstLine + lineFeedsBefore(bytes, zeroAt), 'a zero byte');
    if (!isError(cause) || cause.name !== 'TypeError') throw new TextTooLongError(bytes.length, cause);
    if (encoding !== 'utf-8') {
      throw new NotUtf8Error(firstLine, `a byte-order mark of ${encoding}, and damaged text`);
    }
    const at = firstInvalidByte(bytes);
    const value = (bytes[at] ?? 0).toString(16).toUpperCase().padStart(2, '0');
    const line = firstLine + lineFeedsBefore(bytes, at);
    throw Object.assign(new NotUtf8Error(line, `the byte 0x${value}`), { cause });
  }
}

const decoderOf = (encoding: TextEncoding) => new TextDecoder(encoding, { fatal: true, ignoreBOM: true });

/**
 * Returns the offset of the first invalid byte. The strict decoder does not report it, but a lenient one
 * inserts U+FFFD there.
 */
function firstInvalidByte(bytes: Uint8Array): number {
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  let at = 0;
  let start = 0;
  for (let found = text.indexOf('\ufffd'); found >= 0; found = text.indexOf('\ufffd', start)) {
    at += new TextEncoder().encode(text.slice(start, found)).length;
    const isWritten = bytes[at] === 0xef && bytes[at + 1] === 0xbf && bytes[at + 2] === 0xbd;
    if (!isWritten) return at;
    at += 3;
    start = found + 1;
  }
  return at;
}

function lineFeedsBefore(bytes: Uint8Array, offset: number): number {
  let count = 0;
  for (let at = bytes.indexOf(LINE_FEED); at >= 0 && at < offset; at = bytes.indexOf(LINE_FEED, at + 1))
    count += 1;
  return count;
}
