/** Writes a new snapshot under a temporary name, and renames it when it is durable. */

import { join } from 'node:path';
import type { SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError, RaftError } from '../../../raft/errors.ts';
import type { SnapshotWriter } from '../../../raft/storage/storage.ts';
import { DiskFullError, isFullDisk } from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, writeAll } from '../file-system.ts';
import type { StorageIdentity } from '../log/segment-header.ts';
import {
  BLOCK_BYTES,
  blockChecksum,
  CHECKSUM_BYTES,
  encodeSnapshotHeader,
  headerBytesOf,
  snapshotName,
} from './snapshot-format.ts';

/** Blocks are buffered until this many bytes can be written at once. */
const WRITE_BUFFER_BYTES = 256 * 1024;
/**
 * The file is synced after this many bytes, because one large fsync at the end would stall the log's fsyncs.
 */
const SYNC_INTERVAL_BYTES = 2 * 1024 * 1024;

export interface SnapshotLocation {
  readonly files: FileSystem;
  readonly directory: string;
  readonly identity: StorageIdentity;
}

/** The callbacks into the snapshot directory. */
export interface SnapshotOwner {
  /** Throws if the storage has failed or is closed. */
  throwIfUnusable(): void;
  assertNewerSnapshot(metadata: SnapshotMetadata): void;
  /** Called when the file is durable under this path. */
  accept(path: string): void;
  /** Called when another snapshot may begin. */
  onEnd(): void;
  /** Reports an I/O error other than a full disk. The storage then rejects all writes. */
  fail(cause: unknown): RaftError;
}

interface NewSnapshot {
  readonly metadata: Omit<SnapshotMetadata, 'bytes'>;
  readonly format: number;
  /** Makes the temporary name unique, because the file of a discarded snapshot may still exist. */
  readonly serial: number;
}

export class SnapshotFileWriter implements SnapshotWriter {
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
  #syncedUpTo = 0;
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
      if (isFullDisk(cause)) throw new DiskFullError(this.#location.directory, 'a snapshot', cause);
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
    await this.#flushDirectory();
    this.#owner.accept(path);
  }

  /** If this fails, the rename may or may not survive a crash, so even a full disk fails the storage. */
  async #flushDirectory(): Promise<void> {
    const { files, directory } = this.#location;
    await files.flushDirectory(directory).catch((cause: unknown) => {
      throw this.#owner.fail(cause);
    });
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
    if (this.#position - this.#syncedUpTo < SYNC_INTERVAL_BYTES) return;
    await files.flush(this.#file);
    this.#syncedUpTo = this.#position;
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
