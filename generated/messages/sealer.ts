// Copied from tools/generate/codec/templates/sealer.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

/**
 * Sealed records are encoded once, as `[u32 length][u32 checksum][fields]`. Both numbers are little-endian
 * and cover only the fields. The record keeps its bytes, so the disk and all peers share them.
 */

import type { Checksum } from './byte-reader.ts';
import { ByteWriter } from './byte-writer.ts';

/** The size of length and checksum. */
export const SEAL_BYTES = 8;

/** The records in one chunk have about the same age, so they become garbage at about the same time. */
const CHUNK_BYTES = 1 << 16;

/** Sealed records that are not in memory. They are read from the storage at each use. */
export interface StoredSeals {
  /** Bytes that must not be changed. Throws the errors of the storage. */
  read(): Uint8Array;
}

type SealSource = Uint8Array | StoredSeals;

/**
 * A record with its own fields for the location of its encoded bytes (its seal). Other records get private
 * fields from `Seal`, which need more memory.
 */
interface SealKeeper {
  /** Null if the record is not sealed. */
  readonly sealSource: SealSource | null;
  readonly sealStart: number;
  keepSeal(source: SealSource, start: number): void;
}

function keepsSeal(record: object): record is SealKeeper {
  return 'keepSeal' in record;
}

function itself(record: object): object {
  return record;
}

/** A constructor that returns the record. A class that extends it adds its private fields to this record. */
const Itself = itself as unknown as new (record: object) => object;

/**
 * Adds a private field to an existing object. It is as fast as a property, but other code does not see it: a
 * copy made by spread has no seal, and deep equality ignores it.
 */
class Seal extends Itself {
  #source: Uint8Array;
  #start: number;

  private constructor(record: object, source: Uint8Array, start: number) {
    super(record);
    this.#source = source;
    this.#start = start;
  }

  static put(record: object, source: Uint8Array, start: number): void {
    new Seal(record, source, start);
  }

  /** Null if the record is not sealed. */
  static sourceOf(record: object): SealSource | null {
    if (keepsSeal(record)) return record.sealSource;
    return #source in record ? record.#source : null;
  }

  /** The record must be sealed. */
  static startOf(record: object): number {
    return keepsSeal(record) ? record.sealStart : (record as Seal).#start;
  }
}

export function isSealed(record: object): boolean {
  return Seal.sourceOf(record) !== null;
}

/** The bytes that contain the seal of a sealed record. */
function bytesAround(record: object): Uint8Array {
  const source = Seal.sourceOf(record) as SealSource;
  return ArrayBuffer.isView(source) ? source : source.read();
}

/** The size of the seal that begins at `start`. */
export function sealLength(bytes: Uint8Array, start: number): number {
  const low = (bytes[start] as number) | ((bytes[start + 1] as number) << 8);
  const high = (bytes[start + 2] as number) | ((bytes[start + 3] as number) << 8);
  return SEAL_BYTES + low + high * 0x1_0000;
}

/** The bytes of a sealed record, as a view that must not be changed. */
export function sealedBytes(record: object): Uint8Array {
  const bytes = bytesAround(record);
  const start = Seal.startOf(record);
  return new Uint8Array(bytes.buffer, bytes.byteOffset + start, sealLength(bytes, start));
}

/** The size of the bytes of a sealed record. */
export function sealedLength(record: object): number {
  return sealLength(bytesAround(record), Seal.startOf(record));
}

/** Copies the bytes of a sealed record to the end of the writer. */
export function writeSealed(record: object, writer: ByteWriter): void {
  const bytes = bytesAround(record);
  const start = Seal.startOf(record);
  writer.rawPart(bytes, start, start + sealLength(bytes, start));
}

/** Copies the bytes [start, end) of `source`. */
export type CopyBytes = (source: Uint8Array, start: number, end: number) => void;

/**
 * Copies the bytes of sealed records, in order. Most are adjacent in memory, and one call copies them all.
 */
export function copySealed(records: readonly object[], copy: CopyBytes): void {
  let next = 0;
  while (next < records.length) next = copyRun(records, next, copy);
}

/** Copies the adjacent records that start at `first`, and returns the index of the next record. */
function copyRun(records: readonly object[], first: number, copy: CopyBytes): number {
  const source = Seal.sourceOf(records[first] as object);
  const bytes = bytesAround(records[first] as object);
  const start = Seal.startOf(records[first] as object);
  let end = start;
  let next = first;
  do {
    end += sealLength(bytes, end);
    next += 1;
  } while (next < records.length && isAt(records[next] as object, source, end));
  copy(bytes, start, end);
  return next;
}

function isAt(record: object, source: SealSource | null, start: number): boolean {
  return Seal.sourceOf(record) === source && Seal.startOf(record) === start;
}

/** Sets the sealed bytes of a record. They begin at `start` and contain their length. */
export function rememberSeal(record: object, source: Uint8Array, start: number): void {
  if (keepsSeal(record)) record.keepSeal(source, start);
  else if (!isSealed(record)) Seal.put(record, source, start);
}

/**
 * Replaces the payload of the record by a view of the last bytes in the writer, so that it is in memory once.
 */
export function sharePayload<Name extends string>(
  record: { readonly [name in Name]: Uint8Array },
  payload: Name,
  writer: ByteWriter,
): void {
  if (keepsSeal(record) || Object.isFrozen(record) || record[payload].length === 0) return;
  const { arenaBytes, length } = writer;
  const start = length - record[payload].length;
  (record as { [name in Name]: Uint8Array })[payload] = new Uint8Array(
    arenaBytes.buffer,
    start,
    length - start,
  );
}

/** Creates seals in large chunks, because an allocation per record would cost more than the encoding. */
export class Sealer {
  readonly checksum: Checksum;
  private chunk = new ByteWriter(CHUNK_BYTES);

  constructor(checksum: Checksum) {
    this.checksum = checksum;
  }

  /**
   * Returns a writer with space for a seal of at most this size. `finish` fills in the length and checksum.
   */
  begin(byteCount: number): ByteWriter {
    const isLarge = byteCount > CHUNK_BYTES / 8;
    if (!isLarge && this.chunk.length + byteCount > CHUNK_BYTES) this.chunk.release();
    const writer = isLarge ? new ByteWriter(byteCount) : this.chunk;
    writer.u32(0);
    writer.u32(0);
    return writer;
  }

  /** Completes the seal that began at `start`, and stores it on the record. */
  finish(record: object, writer: ByteWriter, start: number): void {
    const fieldsStart = start + SEAL_BYTES;
    writer.setU32(start, writer.length - fieldsStart);
    writer.setU32(start + 4, this.checksum(writer.arenaBytes, fieldsStart, writer.length));
    rememberSeal(record, writer.arenaBytes, start);
  }
}
