/** Reads hand-written text files, and transparently decompresses gzip. */

import { constants } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, gunzipSync } from 'node:zlib';
import { defined } from '../../base/assert.ts';
import { codeOf } from '../../base/value-kinds.ts';
import { decodeText, TextTooLongError } from './decode-text.ts';
import { gzipDamage, isGzip, START_BYTES, throwIfPacked, throwIfPackedTwice } from './packed-files.ts';

/** The size of decompressed chunks. With zlib's default, a chunk would hold only a few lines. */
const CHUNK_BYTES = 1_048_576;

/** Throws an I/O error, PackedFileError, TextTooLongError, or NotUtf8Error if the file is not text. */
export function readTextFile(path: string): string {
  const bytes = readFileSync(path);
  const isPacked = isGzip(bytes);
  const content = isPacked ? unzipped(bytes) : bytes;
  if (isPacked) throwIfPackedTwice(content);
  else throwIfPacked(content);
  return decodeText(content);
}

function unzipped(bytes: Uint8Array): Uint8Array {
  try {
    return gunzipSync(bytes, { maxOutputLength: constants.MAX_STRING_LENGTH });
  } catch (cause) {
    const isTooLong = codeOf(cause) === 'ERR_BUFFER_TOO_LARGE';
    throw isTooLong ? new TextTooLongError(null, cause) : gzipDamage(cause);
  }
}

/**
 * Decompresses a file as a stream, so that it may have any size. Always closes `chunks`, even if the file is
 * rejected. Throws PackedFileError.
 */
export async function* unpackedChunks(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const source = chunks[Symbol.asyncIterator]();
  try {
    const [start, whole] = await peekStart(source);
    if (!isGzip(start)) throwIfPacked(start);
    yield* isGzip(start) ? unzippedChunks(whole) : whole;
  } finally {
    await source.return?.();
  }
}

async function* unzippedChunks(packed: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  // Ignore the rejection: an error also destroys `gunzip`, so reading from it below throws.
  const reading = pipeline(Readable.from(packed), gunzip).catch(() => undefined);
  try {
    const [start, whole] = await peekStart(gunzip[Symbol.asyncIterator]());
    throwIfPackedTwice(start);
    yield* whole;
  } catch (cause) {
    throw isOfZlib(cause) ? gzipDamage(cause) : cause;
  } finally {
    gunzip.destroy();
    await reading;
  }
}

const isOfZlib = (cause: unknown) => codeOf(cause).startsWith('Z_');

/** Peeks at the first bytes, which may arrive in small chunks. Returns them, and the complete stream. */
async function peekStart(iterator: AsyncIterator<Buffer>): Promise<[Buffer, AsyncGenerator<Buffer>]> {
  const first: Buffer[] = [];
  for (let bytes = 0; bytes < START_BYTES; ) {
    const { done, value } = await iterator.next();
    if (done === true) break;
    first.push(value);
    bytes += value.length;
  }
  const start = first.length === 1 ? defined(first[0]) : Buffer.concat(first);
  return [start, wholeOf(start, iterator)];
}

async function* wholeOf(start: Buffer, rest: AsyncIterator<Buffer>): AsyncGenerator<Buffer> {
  if (start.length > 0) yield start;
  for (;;) {
    const { done, value } = await rest.next();
    if (done === true) return;
    yield value;
  }
}
