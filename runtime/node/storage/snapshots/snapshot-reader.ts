/** Reads one snapshot file. */

import { basename } from 'node:path';
import type { SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../../base/errors.ts';
import { messageOf } from '../../../base/value-kinds.ts';
import { MAX_SNAPSHOT_READ_BYTES } from '../../../raft/storage/storage.ts';
import {
  DamagedStorageError,
  isShortage,
  ShortageError,
  StorageFailedError,
} from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, readFullySync } from '../../system/file-system.ts';
import { checkOwner, type StorageIdentity } from '../log/segment-header.ts';
import {
  BLOCK_BYTES,
  blockChecksum,
  blockOffset,
  CHECKSUM_BYTES,
  claimedHeaderBytes,
  decodeSnapshotHeader,
  fileBytesOf,
  type SnapshotHeader,
  snapshotName,
} from './snapshot-format.ts';

/** Reads are synchronous, so all readers share this. A buffer per block would cause many collections. */
const blockBuffer = Buffer.allocUnsafe(BLOCK_BYTES + CHECKSUM_BYTES);

/** Reads a committed snapshot, and verifies the checksum of each block. */
export class SnapshotReader {
  readonly path: string;
  readonly #files: FileSystem;
  readonly #file: number;
  readonly #header: SnapshotHeader;

  private constructor(files: FileSystem, path: string, file: number, header: SnapshotHeader) {
    this.path = path;
    this.#files = files;
    this.#file = file;
    this.#header = header;
  }

  /** Throws DamagedStorageError or ForeignStorageError. Does not read the blocks. */
  static open(files: FileSystem, path: string): SnapshotReader {
    const file = files.open(path, 'existing');
    try {
      const header = readHeader(files, path, file);
      return new SnapshotReader(files, path, file, header);
    } catch (cause) {
      files.close(file);
      throw cause;
    }
  }

  get metadata(): SnapshotMetadata {
    return this.#header.metadata;
  }

  /** Undefined unless the snapshot is thin. */
  get saveId(): number | undefined {
    return this.#header.saveId;
  }

  /** Verifies all but the blocks. Throws ForeignStorageError or DamagedStorageError. */
  verifyHeader(identity: StorageIdentity): void {
    const { path } = this;
    const header = this.#header;
    checkOwner(path, header, identity);
    const expectedName = snapshotName(header.metadata);
    if (basename(path) !== expectedName)
      throw new DamagedStorageError({ path, offset: 0, expected: basename(path), actual: expectedName });
    const fileBytes = this.#files.sizeOf(this.#file);
    if (fileBytes > fileBytesOf(header)) {
      const offset = fileBytesOf(header);
      throw new DamagedStorageError({
        path,
        offset,
        expected: 'the end of the file',
        actual: `${fileBytes - offset} bytes more`,
      });
    }
  }

  /** Throws DamagedStorageError for the first damaged block, as `read` does when it reaches that block. */
  verifyBlocks(): void {
    for (let block = 0; block * BLOCK_BYTES < this.metadata.bytes; block += 1) this.#block(block);
  }

  /** Returns at most 1 MiB, in `buffer` if there is one. */
  read(offset: number, maxBytes: number, buffer?: Uint8Array): Uint8Array {
    const { bytes } = this.metadata;
    if (!Number.isSafeInteger(offset) || offset < 0 || offset > bytes) {
      throw new BrokenInvariantError(
        `Cannot read ${this.path} from ${offset} on: the snapshot has ${bytes} bytes.`,
      );
    }
    const end = Math.min(bytes, offset + Math.min(maxBytes, MAX_SNAPSHOT_READ_BYTES));
    const length = Math.max(0, end - offset);
    const result = buffer?.subarray(0, length) ?? new Uint8Array(length);
    for (let at = offset; at < end; ) {
      const block = Math.floor(at / BLOCK_BYTES);
      const start = block * BLOCK_BYTES;
      const data = this.#block(block);
      const slice = data.subarray(at - start, end - start);
      result.set(slice, at - offset);
      at += slice.length;
    }
    return result;
  }

  close(): void {
    this.#files.close(this.#file);
  }

  /** The result is valid until the next call, on any reader. */
  #block(block: number): Buffer {
    const { path } = this;
    const { metadata, headerBytes } = this.#header;
    const offset = blockOffset(headerBytes, block);
    const dataBytes = Math.min(BLOCK_BYTES, metadata.bytes - block * BLOCK_BYTES);
    const bytes = blockBuffer.subarray(0, dataBytes + CHECKSUM_BYTES);
    const read = this.#readAt(bytes, offset);
    const whole = `block ${block} of ${Math.ceil(metadata.bytes / BLOCK_BYTES)}`;
    if (read < bytes.length) {
      const actual = 'nothing: the file ends here';
      throw new DamagedStorageError({
        path,
        offset: offset + read,
        expected: `the rest of ${whole}`,
        actual,
      });
    }
    const data = bytes.subarray(0, dataBytes);
    const actual = blockChecksum(metadata, block, data);
    const expectedName = bytes.readUInt32LE(dataBytes);
    if (actual === expectedName) return data;
    throw new DamagedStorageError({
      path,
      offset,
      expected: `${whole} with the checksum ${expectedName}`,
      actual: `bytes with the checksum ${actual}`,
    });
  }

  #readAt(bytes: Buffer, offset: number): number {
    try {
      return readFullySync(this.#files, this.#file, bytes, offset);
    } catch (cause) {
      if (isShortage(cause)) throw new ShortageError(`read ${this.path}`, cause);
      const message = `Cannot read ${this.path}: ${messageOf(cause)}. Stop the server and check its disk.`;
      throw new StorageFailedError(message, { cause });
    }
  }
}

function readHeader(files: FileSystem, path: string, file: number): SnapshotHeader {
  const expected = 'the header of a snapshot';
  const start = Buffer.alloc(8);
  const found = readFullySync(files, file, start, 0);
  const claimed = claimedHeaderBytes(start.subarray(0, found));
  const fileBytes = files.sizeOf(file);
  if (claimed === null || claimed > fileBytes) {
    const actual = claimed === null ? 'something else' : `one of ${claimed} bytes in ${fileBytes}`;
    throw new DamagedStorageError({ path, offset: 0, expected, actual });
  }
  const bytes = Buffer.alloc(claimed);
  readFullySync(files, file, bytes, 0);
  const header = decodeSnapshotHeader(bytes);
  if ('refusal' in header)
    throw new DamagedStorageError({ path, offset: 0, expected, actual: header.refusal });
  return header;
}
