/** Decodes UTF-8, and UTF-16 with a byte-order mark. Browsers use this too, so it reads no files. */

import { RaftError } from '../../base/errors.ts';

/** The content of a file is not text. The message says why and what to do, but does not name the file. */
export class NotTextError extends RaftError {
  override readonly name = 'NotTextError';
}

export const isGzip = ([first, second]: Uint8Array): boolean => first === 0x1f && second === 0x8b;

type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** The encoding that the byte-order mark of a file declares. */
export function encodingOf([first, second]: Uint8Array): TextEncoding {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/** Decodes a whole file, and normalizes line endings to LF. Throws NotTextError. */
export function decodeText(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
  const isValid = accepts(new TextDecoder(encoding, { fatal: true }), bytes, false);
  const at = firstNonText(text, isValid);
  if (at >= 0) throw notText(text.slice(0, at).split('\n').length);
  return text;
}

export interface TextLine {
  /** Counted from 1. */
  readonly number: number;
  readonly text: string;
  /** Set if the line is not valid text; `text` may then contain replacement characters. */
  readonly problem: NotTextError | null;
}

/**
 * Splits the chunks of a file into lines. An invalid line is marked, not thrown, because a killed process may
 * leave half a character in a trace that is otherwise valid.
 */
export class LineDecoder {
  readonly #lenient;
  /** Tells invalid bytes from a U+FFFD that the file really contains. */
  readonly #strict;
  #isValid = true;
  #unfinished = '';
  #number = 1;

  /** @param start The first bytes of the file. They must also be passed to `take`. */
  constructor(start: Uint8Array) {
    const encoding = encodingOf(start);
    this.#lenient = new TextDecoder(encoding);
    this.#strict = new TextDecoder(encoding, { fatal: true });
  }

  /** Returns the lines that the chunk completes. The last chunk completes the last line. */
  take(chunk: Uint8Array, isLast = false): readonly TextLine[] {
    const stream = !isLast;
    this.#isValid &&= accepts(this.#strict, chunk, stream);
    const texts = this.#lenient.decode(chunk, { stream }).split('\n');
    texts[0] = this.#unfinished + texts[0];
    if (stream) this.#unfinished = texts.pop() ?? '';
    return texts.map((text) => {
      const number = this.#number++;
      const problem = firstNonText(text, this.#isValid) >= 0 ? notText(number) : null;
      return { number, text: text.endsWith('\r') ? text.slice(0, -1) : text, problem };
    });
  }
}

function accepts(strict: InstanceType<typeof TextDecoder>, bytes: Uint8Array, stream: boolean): boolean {
  try {
    strict.decode(bytes, { stream });
    return true;
  } catch {
    return false;
  }
}

/** A NUL is valid UTF-8, but marks binary data, or UTF-16 without a byte-order mark. */
const firstNonText = (text: string, isValid: boolean) =>
  isValid ? text.indexOf('\0') : text.replaceAll('\ufffd', '\0').indexOf('\0');

const notText = (line: number) =>
  new NotTextError(
    `line ${line} is not UTF-8 text. Save the file as UTF-8, or unpack it if it is an archive, such as zip or tar. ` +
      'If a crash has cut it off there, delete that line',
  );
