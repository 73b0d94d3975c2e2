/** The snapshots in a data directory: the current one, and a new one that is being written. */

import { basename, join } from 'node:path';
import type { SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError, RaftError } from '../../../base/errors.ts';
import { messageOf } from '../../../base/value-kinds.ts';
import { configurationProblem } from '../../../raft/storage/snapshot-metadata-bytes.ts';
import { MAX_SNAPSHOT_READ_BYTES, type SnapshotWriter } from '../../../raft/storage/storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  isShortage,
  ShortageError,
  StorageFailedError,
} from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, readFullySync, unlessShortage, writeAll } from '../../system/file-system.ts';
import { syncInSteps } from '../../system/slow-syncs.ts';
import { formatsOf } from '../format-version.ts';
import { checkOwner, type StorageIdentity } from '../log/segment-header.ts';
import {
  BLOCK_BYTES,
  blockChecksum,
  blockOffset,
  CHECKSUM_BYTES,
  claimedHeaderBytes,
  decodeSnapshotHeader,
  encodeSnapshotHeader,
  fileBytesOf,
  headerBytesOf,
  type SnapshotHeader,
  snapshotName,
  snapshotPositionOf,
} from './snapshot-format.ts';

/** Checks and reports failures of the storage. */
type StorageHealth = Pick<SnapshotOwner, 'throwIfUnusable' | 'fail'>;

export class SnapshotDirectory {
  readonly #location: SnapshotLocation;
  readonly #owner: SnapshotOwner;
  #current: SnapshotReader | null = null;
  #writer: SnapshotFileWriter | null = null;
  /** Writers whose files are still open. */
  readonly #unclosed = new Set<SnapshotFileWriter>();
  #serial = 0;

  constructor(location: SnapshotLocation, health: StorageHealth) {
    this.#location = location;
    this.#owner = {
      ...health,
      assertNewerSnapshot: (metadata) => this.#assertNewerSnapshot(metadata),
      accept: (path) => this.#accept(path),
      onEnd: () => {
        this.#writer = null;
      },
    };
  }

  get metadata(): SnapshotMetadata | null {
    return this.#current?.metadata ?? null;
  }

  /**
   * Finds and verifies the newest snapshot, without modifying anything. Throws DamagedStorageError or
   * ForeignStorageError if it is invalid. It never falls back to an older snapshot, because the log entries
   * that follow it may already be compacted. The snapshot's term may exceed the persisted `currentTerm`.
   */
  open(): void {
    const { files, directory, identity } = this.#location;
    const newest = this.#names().at(-1);
    if (newest === undefined) return;
    const path = join(directory, newest);
    const reader = SnapshotReader.open(files, path);
    this.#current = reader;
    reader.verify(identity);
  }

  /** Throws if there is a gap between the snapshot and a log that starts after the index `before`. */
  assertNoGap(before: number): void {
    const { directory } = this.#location;
    if (before <= (this.metadata?.lastIncludedIndex ?? 0)) return;
    const expected = `a snapshot up to entry ${before} or later, because the log begins after it`;
    const actual =
      this.metadata === null ? 'no snapshot' : `${snapshotName(this.metadata)} as the newest one`;
    throw new DamagedStorageError({ path: directory, offset: 0, expected, actual });
  }

  /** Removes superseded snapshots that a crash has left behind. */
  removeOlder(): void {
    const { files, directory } = this.#location;
    for (const name of this.#names().slice(0, -1)) files.remove(join(directory, name));
  }

  /** `clusterVersion` selects the format, and must already be on disk. It is always 1 for RaftHost groups. */
  create(metadata: Omit<SnapshotMetadata, 'bytes'>, clusterVersion = 1): SnapshotWriter {
    this.#owner.throwIfUnusable();
    if (this.#writer !== null)
      throw new BrokenInvariantError(
        `Cannot begin a snapshot up to ${metadata.lastIncludedIndex}: another one is being written. ` +
          'Discard it first.',
      );
    const problem = configurationProblem(metadata.configuration);
    if (problem !== null)
      throw new BrokenInvariantError(`Cannot save a snapshot that could not be read back: ${problem}`);
    const writer = this.#makeWriter(metadata, formatsOf(clusterVersion).snapshot);
    this.#writer = writer;
    this.#unclosed.add(writer);
    void writer.closed.then(() => this.#unclosed.delete(writer));
    return writer;
  }

  read(offset: number, maxBytes: number, buffer?: Uint8Array): Uint8Array {
    this.#owner.throwIfUnusable();
    if (this.#current !== null) return this.#current.read(offset, maxBytes, buffer);
    throw new BrokenInvariantError(
      `Cannot read a snapshot in ${this.#location.directory}: there is none. Send the log instead.`,
    );
  }

  async close(): Promise<void> {
    this.#writer?.discard();
    await Promise.all([...this.#unclosed].map(({ closed }) => closed));
    this.#current?.close();
    this.#current = null;
  }

  #makeWriter(metadata: Omit<SnapshotMetadata, 'bytes'>, format: number): SnapshotFileWriter {
    this.#serial += 1;
    try {
      return new SnapshotFileWriter(this.#location, this.#owner, { metadata, format, serial: this.#serial });
    } catch (cause) {
      if (isShortage(cause)) throw new DiskFullError(this.#location.directory, 'a snapshot', cause);
      throw this.#fail(cause);
    }
  }

  #fail(cause: unknown): RaftError {
    return this.#owner.fail(cause);
  }

  #assertNewerSnapshot({ lastIncludedIndex }: SnapshotMetadata): void {
    const present = this.metadata?.lastIncludedIndex ?? 0;
    if (lastIncludedIndex > present) return;
    throw new BrokenInvariantError(
      `Cannot commit a snapshot up to ${lastIncludedIndex}: the current one goes up to ${present}.`,
    );
  }

  /** Switches to the new snapshot. It is durable by now, so a crash cannot leave the server without one. */
  #accept(path: string): void {
    const { files } = this.#location;
    const old = this.#current;
    this.#current = SnapshotReader.open(files, path);
    if (old === null) return;
    unlessShortage(() => old.close());
    unlessShortage(() => files.remove(old.path));
  }

  /** Oldest first, because the names sort like their numbers. */
  #names(): readonly string[] {
    const { files, directory } = this.#location;
    return files
      .list(directory)
      .filter((name) => snapshotPositionOf(name) !== null)
      .toSorted();
  }
}

/** Blocks are buffered until this many bytes can be written at once. */
const WRITE_BUFFER_BYTES = 256 * 1024;
/** On a fast disk, the file is synced after this many bytes. */
const SYNC_INTERVAL_BYTES = 2 * 1024 * 1024;

interface SnapshotLocation {
  readonly files: FileSystem;
  readonly directory: string;
  readonly identity: StorageIdentity;
}

/** The callbacks into the snapshot directory. */
interface SnapshotOwner {
  /** Throws if the storage has failed or is closed. */
  throwIfUnusable(): void;
  assertNewerSnapshot(metadata: SnapshotMetadata): void;
  /** Called when the file is durable under this path. */
  accept(path: string): void;
  /** Called when another snapshot may begin. */
  onEnd(): void;
  /** Reports an I/O error other than a shortage. The storage then rejects all writes. */
  fail(cause: unknown): RaftError;
}

interface NewSnapshot {
  readonly metadata: Omit<SnapshotMetadata, 'bytes'>;
  readonly format: number;
  /** Makes the temporary name unique, because the file of a discarded snapshot may still exist. */
  readonly serial: number;
}

/** Writes a new snapshot under a temporary name, and renames it when it is durable. */
class SnapshotFileWriter implements SnapshotWriter {
  /** Resolves when the file is closed. */
  readonly closed: Promise<void>;
  readonly #location: SnapshotLocation;
  readonly #owner: SnapshotOwner;
  readonly #metadata: Omit<SnapshotMetadata, 'bytes'>;
  readonly #format: number;
  readonly #headerBytes: number;
  readonly #file: number;
  #temporary: string | null;
  #state: 'idle' | 'busy' | 'committing' | 'ended' = 'idle';
  #discarded = false;
  /**
   * The full blocks that are not written yet, and then the current one. It is reused, because a buffer per
   * block would trigger a full garbage collection every 64 MiB.
   */
  #buffer = Buffer.allocUnsafe(BLOCK_BYTES + CHECKSUM_BYTES);
  #blockUsed = 0;
  #blockCount = 0;
  /** The offset of the current block in `#buffer`. */
  #bufferedBytes = 0;
  #position: number;
  readonly #syncIfDue: (writtenBytes: number) => Promise<void>;
  #markClosed: () => void = () => undefined;

  /** Throws an I/O error if the file cannot be created. */
  constructor(location: SnapshotLocation, owner: SnapshotOwner, snapshot: NewSnapshot) {
    this.#location = location;
    this.#owner = owner;
    this.#metadata = snapshot.metadata;
    this.#format = snapshot.format;
    this.#headerBytes = headerBytesOf(location.identity, snapshot.metadata);
    this.#position = this.#headerBytes;
    this.#temporary = join(location.directory, `${snapshotName(snapshot.metadata)}.${snapshot.serial}.new`);
    this.closed = new Promise((resolve) => {
      this.#markClosed = resolve;
    });
    this.#file = location.files.open(this.#temporary, 'create');
    this.#syncIfDue = syncInSteps(location.files, this.#file, SYNC_INTERVAL_BYTES);
  }

  append(chunk: Uint8Array): Promise<void> | void {
    this.#assertIdle();
    for (let from = 0; from < chunk.length; ) {
      const slice = chunk.subarray(from, from + BLOCK_BYTES - this.#blockUsed);
      this.#reserveBlock();
      this.#buffer.set(slice, this.#bufferedBytes + this.#blockUsed);
      this.#blockUsed += slice.length;
      from += slice.length;
      if (this.#blockUsed === BLOCK_BYTES) this.#sealBlock();
    }
    if (this.#bufferedBytes < WRITE_BUFFER_BYTES) return;
    return this.#run('busy', () => this.#writeBuffered());
  }

  async commit(): Promise<SnapshotMetadata> {
    this.#assertIdle();
    const bytes = this.#blockCount * BLOCK_BYTES + this.#blockUsed;
    const metadata = { ...this.#metadata, bytes };
    await this.#run('committing', async () => {
      this.#owner.assertNewerSnapshot(metadata);
      await this.#finish(metadata);
    });
    return metadata;
  }

  discard(): void {
    if (this.#discarded || this.#state === 'committing' || this.#state === 'ended') return;
    this.#discarded = true;
    this.#owner.onEnd();
    if (this.#state === 'idle') this.#cleanUp();
  }

  async #run(state: 'busy' | 'committing', work: () => Promise<void>): Promise<void> {
    this.#state = state;
    try {
      await work();
    } catch (cause) {
      this.#cleanUp();
      if (!this.#discarded) this.#owner.onEnd();
      if (isShortage(cause)) throw new DiskFullError(this.#location.directory, 'a snapshot', cause);
      throw cause instanceof RaftError ? cause : this.#owner.fail(cause);
    }
    if (state === 'busy' && !this.#discarded) this.#state = 'idle';
    else this.#cleanUp();
    if (state === 'committing') this.#owner.onEnd();
  }

  async #finish(metadata: SnapshotMetadata): Promise<void> {
    const { files, directory, identity } = this.#location;
    if (this.#blockUsed > 0) this.#sealBlock();
    await this.#writeBuffered();
    const header = encodeSnapshotHeader({
      ...identity,
      version: this.#format,
      metadata,
      headerBytes: this.#headerBytes,
    });
    await writeAll(files, { file: this.#file, bytes: header, from: 0, to: header.length, position: 0 });
    // Sync before the rename. Otherwise a power failure could leave an incomplete file as the newest
    // snapshot, and the next start would refuse the directory.
    await files.flush(this.#file);
    const path = join(directory, snapshotName(metadata));
    if (this.#temporary !== null) files.rename(this.#temporary, path);
    this.#temporary = null;
    try {
      await files.flushDirectory(directory);
      this.#owner.accept(path);
    } catch (cause) {
      // The previous snapshot stays in use, so remove this one. If a crash brings it back, it is complete, as
      // after a crash just before the log recorded its new start.
      if (isShortage(cause)) this.#temporary = path;
      throw cause;
    }
  }

  #assertIdle(): void {
    this.#owner.throwIfUnusable();
    if (this.#state === 'idle' && !this.#discarded) return;
    const why = this.#state === 'ended' || this.#discarded ? 'it has ended' : 'another call is in progress';
    throw new BrokenInvariantError(
      `Cannot continue writing ${snapshotName(this.#metadata)}: ${why}. Begin a new one, or wait.`,
    );
  }

  #reserveBlock(): void {
    if (this.#bufferedBytes + BLOCK_BYTES + CHECKSUM_BYTES > this.#buffer.length)
      this.#buffer = Buffer.concat([this.#buffer], 2 * this.#buffer.length);
  }

  #sealBlock(): void {
    const end = this.#bufferedBytes + this.#blockUsed;
    const data = this.#buffer.subarray(this.#bufferedBytes, end);
    this.#buffer.writeUInt32LE(blockChecksum(this.#metadata, this.#blockCount, data), end);
    this.#bufferedBytes = end + CHECKSUM_BYTES;
    if (this.#blockUsed === BLOCK_BYTES) this.#blockCount += 1;
    this.#blockUsed = 0;
  }

  async #writeBuffered(): Promise<void> {
    const { files } = this.#location;
    const [bytes, to] = [this.#buffer, this.#bufferedBytes];
    await writeAll(files, { file: this.#file, bytes, from: 0, to, position: this.#position });
    this.#position += to;
    bytes.copyWithin(0, to, to + this.#blockUsed);
    this.#bufferedBytes = 0;
    await this.#syncIfDue(this.#position);
  }

  /** Call this when no operation is in progress. If the file cannot be removed, the next start removes it. */
  #cleanUp(): void {
    const { files } = this.#location;
    this.#state = 'ended';
    this.#buffer = Buffer.alloc(0);
    try {
      files.close(this.#file);
      if (this.#temporary !== null) files.remove(this.#temporary);
    } catch {
      // Nothing to report: either an earlier error was already reported, or the snapshot was discarded. A
      // leftover file has a temporary name, so it is never mistaken for a snapshot.
    }
    this.#temporary = null;
    this.#markClosed();
  }
}

/** Reads are synchronous, so all readers share this. A buffer per block would cause many collections. */
const blockBuffer = Buffer.allocUnsafe(BLOCK_BYTES + CHECKSUM_BYTES);

/** Reads a committed snapshot, and verifies the checksum of each block. */
class SnapshotReader {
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

  /** Verifies the whole file. Throws ForeignStorageError, or DamagedStorageError for the first problem. */
  verify(identity: StorageIdentity): void {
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
    for (let block = 0; block * BLOCK_BYTES < header.metadata.bytes; block += 1) this.#block(block);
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
