/**
 * The on-disk encoding of a batch: header, checksummed entries and displaced bytes, padded to whole blocks.
 * ../README.md explains the sector markers, which distinguish a torn write from corruption.
 */

import { crc32 } from 'node:zlib';
import {
  type LogEntry,
  type LogIndex,
  type LogPosition,
  LogRecord,
  type Term,
} from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../../base/errors.ts';
import type { EntryCodec } from '../../../raft/storage/entry-codec.ts';
import { readInteger, writeInteger } from '../binary-fields.ts';
import { formatsByMagic, magicOf, READABLE_LOG_FORMATS, SHARED_BLOCKS_FORMAT } from '../format-version.ts';
import { LARGEST_SEGMENT_BYTES, roundUpToDiskBlock, roundUpToSector, SECTOR_BYTES } from '../sectors.ts';

/** Only the first sector of a batch begins with 'R', so client data can never be mistaken for a batch. */
const LETTERS = 'RCB';
const FORMATS_BY_MAGIC = formatsByMagic(LETTERS, READABLE_LOG_FORMATS);
/** The size of a batch's header. The entries follow it. */
export const HEADER_BYTES = 48;

/** The offsets of the header fields. */
const AT = {
  magic: 0,
  bodyChecksum: 4,
  sequence: 8,
  firstIndex: 16,
  entryCount: 24,
  payloadEnd: 28,
  flags: 32,
  previousTerm: 36,
  checksum: 44,
};

/** Flag: this batch resets the log. */
const RESETS = 1;
/** Flag: the batch is a second copy of the previous one. See "Startup" in ../README.md. */
const REPEATS = 2;

/**
 * The buffer is reused, unless it has grown beyond this size and the last batch was smaller. It grows by
 * doubling, so this is twice a full batch of the shared log.
 */
const RETAINED_BYTES = 10 * 1024 * 1024;
const SMALLEST_BYTES = 64 * 1024;

/** A batch must fit into a segment, with its displaced bytes and the header of the segment. */
const LARGEST_PAYLOAD_BYTES = LARGEST_SEGMENT_BYTES - 8 * 1024 * 1024;
/**
 * An entry with a larger command is decoded before it is written, to verify that recovery can read it.
 * Smaller commands are far below the codec's size limit, and too frequent to check.
 */
const VERIFIED_COMMAND_BYTES = 1024 * 1024;

/** The changes that a batch makes to the log. */
export interface BatchContent {
  /** If not null, the log is reset: it starts after this position, and all existing entries are discarded. */
  readonly resetsAfter: LogPosition | null;
  /** Consecutive entries. Empty only if the log is reset. */
  readonly entries: readonly LogEntry[];
}

/** The sequence number of a batch, and whether the batch is a second copy. */
export interface BatchSequence {
  /** Numbers the batches of the whole log from 1, without gaps. */
  readonly sequence: number;
  /** True if a batch with this sequence number was written before. */
  readonly repeats: boolean;
}

export interface BatchHeader extends BatchSequence {
  /** The log format. */
  readonly version: number;
  /** The index of its first entry, or of the next entry if it is empty. It replaces the log from there on. */
  readonly firstIndex: number;
  /** If not null, the batch also discards all earlier entries. */
  readonly resetsAfter: LogPosition | null;
  readonly entryCount: number;
  /** The number of bytes from the start of the batch to the end of its last entry. */
  readonly payloadEnd: number;
  readonly bodyChecksum: number;
  /** The length of the batch without and with its padding. */
  readonly contentBytes: number;
  readonly extentBytes: number;
}

/**
 * Returns the marker that begins every sector of a batch except the first: three set bits, then the low bits
 * of the sequence number. It guarantees that a written sector is never all zeros.
 */
function markerOf(sequence: number): number {
  return 0xe0 | (sequence % 32);
}

/**
 * Returns the number of sectors, except the first, that begin within the entries. Each has one displaced
 * byte.
 */
function displacedCount(payloadEnd: number): number {
  return Math.ceil(payloadEnd / SECTOR_BYTES) - 1;
}

function contentBytesOf(payloadEnd: number): number {
  let left = displacedCount(payloadEnd);
  let at = payloadEnd;
  while (left > 0) {
    if (at % SECTOR_BYTES === 0) at += 1;
    const taken = Math.min(left, SECTOR_BYTES - (at % SECTOR_BYTES));
    at += taken;
    left -= taken;
  }
  return at;
}

/** Encodes one batch at a time into a reused buffer. */
export class BatchBuffer {
  readonly #codec: EntryCodec;
  readonly #magic: number;
  bytes: Buffer = Buffer.alloc(0);
  #lastBytes = 0;

  constructor(codec: EntryCodec, format: number) {
    this.#codec = codec;
    this.#magic = magicOf(LETTERS, format);
  }

  /** Encodes the batch into `bytes`. Returns its length, a multiple of the block size. */
  fill({ sequence, repeats }: BatchSequence, { entries, resetsAfter }: BatchContent): number {
    if (this.bytes.length > RETAINED_BYTES && this.#lastBytes <= RETAINED_BYTES) this.bytes = Buffer.alloc(0);
    const payloadEnd = this.#putEntries(entries);
    const contentBytes = contentBytesOf(payloadEnd);
    const extentBytes = roundUpToDiskBlock(contentBytes);
    this.#reserve(extentBytes);
    this.#lastBytes = extentBytes;
    const bytes = this.bytes.subarray(0, extentBytes);
    bytes.fill(0, contentBytes);
    displace(bytes, payloadEnd, contentBytes, markerOf(sequence));
    bytes.writeUInt32LE(this.#magic, AT.magic);
    bytes.writeUInt32LE(crc32(bytes.subarray(HEADER_BYTES, contentBytes)), AT.bodyChecksum);
    writeInteger(bytes, sequence, AT.sequence);
    writeInteger(
      bytes,
      resetsAfter === null ? (entries[0]?.index ?? 0) : resetsAfter.index + 1,
      AT.firstIndex,
    );
    bytes.writeUInt32LE(entries.length, AT.entryCount);
    bytes.writeUInt32LE(payloadEnd, AT.payloadEnd);
    const flags = (resetsAfter === null ? 0 : RESETS) + (repeats ? REPEATS : 0);
    bytes.writeUInt32LE(flags, AT.flags);
    writeInteger(bytes, resetsAfter?.term ?? 0, AT.previousTerm);
    bytes.writeUInt32LE(crc32(bytes.subarray(0, AT.checksum)), AT.checksum);
    return extentBytes;
  }

  #putEntries(entries: readonly LogEntry[]): number {
    assertContiguous(entries);
    for (const entry of entries)
      if (entry.configuration !== null || LogRecord.sizeOf(entry) > VERIFIED_COMMAND_BYTES)
        this.#verify(entry);
    let at = HEADER_BYTES;
    const copy = (source: Uint8Array, start: number, end: number) => {
      const byteLength = end - start;
      if (at + byteLength > LARGEST_PAYLOAD_BYTES) throw tooLargeBatch(entries);
      this.#reserve(at + byteLength);
      this.bytes.set(new Uint8Array(source.buffer, source.byteOffset + start, byteLength), at);
      at += byteLength;
    };
    if (this.#codec.copySealed !== undefined) {
      this.#codec.copySealed(entries, copy);
      return at;
    }
    for (const entry of entries) {
      const sealed = this.#codec.sealed(entry);
      copy(sealed, 0, sealed.length);
    }
    return at;
  }

  /**
   * The codec can encode entries that it refuses to decode. Writing one would make every later start fail.
   */
  #verify(entry: LogEntry): void {
    const sealed = this.#codec.sealed(entry);
    const opened = this.#codec.open(sealed, 0, sealed.length);
    if ('refusal' in opened)
      throw new BrokenInvariantError(`Cannot save entry ${entry.index}: it would be ${opened.refusal}.`);
  }

  #reserve(byteLength: number): void {
    if (byteLength <= this.bytes.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(byteLength, SMALLEST_BYTES, 2 * this.bytes.length));
    this.bytes.copy(larger);
    this.bytes = larger;
  }
}

function tooLargeBatch({ length }: readonly LogEntry[]): BrokenInvariantError {
  return new BrokenInvariantError(
    `Cannot save ${length} entries at once: a batch has at most ${LARGEST_PAYLOAD_BYTES} bytes. Lower ` +
      'flowLimits.maxUncommittedBytes.',
  );
}

function assertContiguous(entries: readonly LogEntry[]): void {
  let index: number = entries[0]?.index ?? 0;
  for (const entry of entries) {
    if (entry.index !== index) {
      throw new BrokenInvariantError(`Cannot save entry ${entry.index} where entry ${index} should be.`);
    }
    index += 1;
  }
}

/**
 * Overwrites the first byte of every sector except the first with the marker, and stores the original bytes
 * after the entries.
 */
function displace(bytes: Buffer, payloadEnd: number, contentBytes: number, marker: number): void {
  let to = payloadEnd;
  for (let start = SECTOR_BYTES; start < payloadEnd; start += SECTOR_BYTES) {
    if (to % SECTOR_BYTES === 0) to += 1;
    bytes[to] = bytes[start] ?? 0;
    to += 1;
    bytes[start] = marker;
  }
  for (let start = roundUpToSector(payloadEnd); start < contentBytes; start += SECTOR_BYTES)
    bytes[start] = marker;
}

/** Moves the displaced bytes back to the start of their sectors, in place. Call it only once per batch. */
function restoreDisplaced(bytes: Buffer, offset: number, payloadEnd: number): void {
  let from = payloadEnd;
  for (let start = SECTOR_BYTES; start < payloadEnd; start += SECTOR_BYTES) {
    if (from % SECTOR_BYTES === 0) from += 1;
    bytes[offset + start] = bytes[offset + from] ?? 0;
    from += 1;
  }
}

/**
 * Like `withoutMarkers`, in place, for the part of a batch that begins at `start`. `displaced` has the bytes
 * of the batch from `payloadEnd` to `contentBytes`.
 */
export function restorePart(part: Buffer, start: number, displaced: Buffer, payloadEnd: number): void {
  let from = payloadEnd;
  for (let sector = SECTOR_BYTES; sector < start + part.length; sector += SECTOR_BYTES) {
    if (from % SECTOR_BYTES === 0) from += 1;
    if (sector >= start) part[sector - start] = displaced[from - payloadEnd] ?? 0;
    from += 1;
  }
}

/** Returns the header of the batch at `offset`; null if there is none or its checksum is wrong. */
export function readBatchHeader(bytes: Buffer, offset: number): BatchHeader | null {
  const magic = offset + HEADER_BYTES > bytes.length ? 0 : bytes.readUInt32LE(offset);
  const version = FORMATS_BY_MAGIC.get(magic);
  if (version === undefined) return null;
  const checksum = crc32(bytes.subarray(offset, offset + AT.checksum));
  if (bytes.readUInt32LE(offset + AT.checksum) !== checksum) return null;
  const payloadEnd = bytes.readUInt32LE(offset + AT.payloadEnd);
  const contentBytes = contentBytesOf(payloadEnd);
  const firstIndex = readInteger(bytes, offset + AT.firstIndex);
  const previousTerm = readInteger(bytes, offset + AT.previousTerm);
  const flags = bytes.readUInt32LE(offset + AT.flags);
  const resets = (flags & RESETS) !== 0;
  return {
    version,
    sequence: readInteger(bytes, offset + AT.sequence),
    repeats: (flags & REPEATS) !== 0,
    firstIndex,
    resetsAfter: resets ? { index: (firstIndex - 1) as LogIndex, term: previousTerm as Term } : null,
    entryCount: bytes.readUInt32LE(offset + AT.entryCount),
    payloadEnd,
    bodyChecksum: bytes.readUInt32LE(offset + AT.bodyChecksum),
    contentBytes,
    extentBytes:
      version === SHARED_BLOCKS_FORMAT ? roundUpToSector(contentBytes) : roundUpToDiskBlock(contentBytes),
  };
}

/** True if the batch is complete and its checksum matches. */
export function isWhole(bytes: Buffer, offset: number, header: BatchHeader): boolean {
  if (offset + header.extentBytes > bytes.length) return false;
  return bodyChecksum(bytes, offset, header) === header.bodyChecksum;
}

/** Returns the checksum of the stored bytes after the header. The batch must be complete. */
export function bodyChecksum(bytes: Buffer, offset: number, header: BatchHeader): number {
  return crc32(bytes.subarray(offset + HEADER_BYTES, offset + header.contentBytes));
}

/**
 * Returns a view of the batch up to the end of its entries. The batch must be complete. This modifies
 * `bytes`, so call it only once.
 */
export function withoutMarkers(bytes: Buffer, offset: number, { payloadEnd }: BatchHeader): Buffer {
  restoreDisplaced(bytes, offset, payloadEnd);
  return bytes.subarray(offset, offset + payloadEnd);
}

/**
 * Decodes the entries of a batch, each of which has its own checksum, and passes each to `onEntry` with its
 * offset in the batch. This modifies `bytes`, so call it only once. Returns a description of any corruption,
 * or null.
 */
export function readEntries(
  codec: EntryCodec,
  bytes: Buffer,
  location: { readonly offset: number; readonly header: BatchHeader },
  onEntry: (entry: LogEntry, start: number) => void,
): string | null {
  const { offset, header } = location;
  restoreDisplaced(bytes, offset, header.payloadEnd);
  const end = offset + header.payloadEnd;
  let count = 0;
  let at = offset + HEADER_BYTES;
  while (at < end) {
    const opened = codec.open(bytes, at, end);
    if ('refusal' in opened) return opened.refusal;
    if (opened.entry.index !== header.firstIndex + count)
      return `entry ${opened.entry.index} where ${header.firstIndex + count} should be`;
    onEntry(opened.entry, at - offset);
    count += 1;
    at = opened.next;
  }
  if (count !== header.entryCount) return `${count} entries where ${header.entryCount} should be`;
  return count > 0 || header.resetsAfter !== null ? null : 'nothing';
}
