/** Reads text files, which may be gzipped. */

import { once } from 'node:events';
import { createReadStream, readFileSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { codeOf } from '../../base/value-kinds.ts';
import { decodeText, isGzip, LineDecoder, NotTextError, type TextLine } from './decode-text.ts';

const CHUNK_BYTES = 1_048_576;

/** Throws NotTextError, or an error of Node, such as ENOENT or ERR_STRING_TOO_LONG. */
export function readTextFile(path: string): string {
  try {
    const file = readFileSync(path);
    return decodeText(isGzip(file) ? gunzipSync(file) : file);
  } catch (cause) {
    throw explained(cause);
  }
}

/** Lines come in batches, because awaiting each one would take longer than reading it. */
interface TextLines {
  readonly lines: readonly TextLine[];
  /** The number of bytes of the file that were read so far. */
  readonly bytes: number;
}

/** Streams a file of any size. Throws an I/O error, NotTextError, or RangeError if a line is too long. */
export async function* readTextLines(path: string): AsyncGenerator<TextLines> {
  const file = createReadStream(path, { highWaterMark: CHUNK_BYTES });
  try {
    await once(file, 'readable');
    const start: Buffer | null = file.read();
    if (start === null) return;
    file.unshift(start);
    // An error of either stream also ends the loop below, so the callback has nothing to do.
    const chunks = isGzip(start) ? pipeline(file, createGunzip({ chunkSize: CHUNK_BYTES }), () => {}) : file;
    let decoder: LineDecoder | undefined;
    for await (const chunk of chunks) {
      decoder ??= new LineDecoder(chunk);
      yield { lines: decoder.take(chunk), bytes: file.bytesRead };
    }
    yield { lines: decoder?.take(new Uint8Array(), true) ?? [], bytes: file.bytesRead };
  } catch (cause) {
    throw explained(cause);
  } finally {
    file.destroy();
  }
}

const explained = (cause: unknown) =>
  codeOf(cause).startsWith('Z_')
    ? new NotTextError('its gzip data is incomplete or corrupt. Copy it again', { cause })
    : cause;
