/**
 * Distinguishes corruption from a torn write after the last complete batch. A torn write was never
 * acknowledged and can be discarded, whereas discarding a corrupt batch could lose committed entries. See
 * "Recovery" in ../README.md.
 */

import type { LogEntry } from '../../../../generated/vocabulary.ts';
import { SHARED_BLOCKS_FORMAT } from '../format-version.ts';
import { isBlankSector, SECTOR_BYTES } from '../sectors.ts';
import { type BatchHeader, bodyChecksum, readBatchHeader } from './batch-format.ts';

export interface LogDamage {
  readonly offset: number;
  readonly expected: string;
  readonly actual: string;
}

export type DamageDescription = Pick<LogDamage, 'expected' | 'actual'>;

export interface Tail {
  /** The content of the segment, padded with zeros to a whole sector. */
  readonly bytes: Buffer;
  /** Where the next batch should start. No later batch in this segment is readable. */
  readonly offset: number;
  readonly nextSequence: number;
  /** The actual and the expected length of the file. */
  readonly fileBytes: number;
  readonly segmentBytes: number;
}

/**
 * Checks the tail of a segment, assuming that it is the end of the log. Returns null if the tail was
 * certainly never acknowledged and may be discarded.
 */
export function tailDamage(tail: Tail): LogDamage | null {
  const { bytes, offset, nextSequence, fileBytes, segmentBytes } = tail;
  if (isBlankSector(bytes, offset) || offset + SECTOR_BYTES > fileBytes) return null;
  const expected = `batch ${nextSequence}`;
  const header = readBatchHeader(bytes, offset);
  if (header === null) return { offset, expected, actual: 'a sector whose checksum is wrong' };
  // A torn second copy of the last batch. The first copy is complete.
  if (header.sequence < nextSequence) return null;
  const end = offset + header.extentBytes;
  if (end > fileBytes && fileBytes < segmentBytes) return null;
  if (end > bytes.length) return { offset, expected, actual: `a batch of ${header.extentBytes} bytes` };
  // A blank sector proves that the write never completed, so its fsync never returned.
  for (let at = offset; at < offset + header.contentBytes; at += SECTOR_BYTES) {
    if (isBlankSector(bytes, at)) return null;
  }
  // Every sector was written, so the batch may have been acknowledged.
  return checksumDamage(tail, header);
}

/**
 * Checks the tail of a segment, assuming that a later batch is readable, which proves that all earlier ones
 * were acknowledged. Returns null if the tail is clean.
 */
export function followedTailDamage(tail: Tail, isBlankAfterEnd: boolean): LogDamage | null {
  const { offset, nextSequence, fileBytes, segmentBytes } = tail;
  if (fileBytes < segmentBytes) return shortenedBy(fileBytes, segmentBytes);
  return isBlankAfterEnd ? null : unreadable(offset, `batch ${nextSequence}`);
}

/**
 * Like tailDamage, for a segment without a valid header. In format 3 the header was written together with the
 * first batch, so both may be torn. Since format 4 it is durable before any batch.
 */
export function headerDamage({
  bytes,
  nextSequence,
  fileBytes,
}: Omit<Tail, 'offset' | 'segmentBytes'>): LogDamage | null {
  const location = { offset: 0, expected: 'the header of a segment' };
  for (let at = SECTOR_BYTES; at < bytes.length; at += SECTOR_BYTES) {
    const header = readBatchHeader(bytes, at);
    if (header === null || (header.sequence === nextSequence && header.version === SHARED_BLOCKS_FORMAT))
      continue;
    return { ...location, actual: `something else, although batch ${header.sequence} was written after it` };
  }
  if (isBlankSector(bytes, 0) || fileBytes < SECTOR_BYTES) return null;
  return { ...location, actual: 'a sector whose checksum is wrong' };
}

/** Describes a complete batch with a wrong checksum. */
function checksumDamage({ bytes, offset }: Tail, header: BatchHeader): LogDamage {
  return {
    offset,
    expected: `batch ${header.sequence} with the checksum ${header.bodyChecksum}`,
    actual: `all of its sectors, but with the checksum ${bodyChecksum(bytes, offset, header)}`,
  };
}

export function termDamage({ index, term }: LogEntry, currentTerm: number): DamageDescription {
  const expected = `a non-decreasing term up to the current term ${currentTerm}`;
  return { expected, actual: `entry ${index} of term ${term}` };
}

/** Compares a field of a segment header with its expected value. Returns null if they match. */
export function compare(what: string, found: number, wanted: number): LogDamage | null {
  return found === wanted ? null : { offset: 0, expected: `${what} ${wanted}`, actual: `${what} ${found}` };
}

/**
 * Describes an unreadable range before a later segment. The damage is reported only if a sequence number
 * turns out to be missing.
 */
export function unreadable(offset: number, expected: string): LogDamage {
  return { offset, expected, actual: 'only part of it, although a later segment was written' };
}

function shortenedBy(fileBytes: number, segmentBytes: number): LogDamage {
  return {
    offset: fileBytes,
    expected: `the rest of ${segmentBytes} bytes`,
    actual: 'nothing: the file ends here, although a later segment was written',
  };
}
