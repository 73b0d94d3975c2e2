/** Writes one snapshot file, and commits it. */

import { join } from 'node:path';
import type { SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { defined } from '../../../base/assert.ts';
import { BrokenInvariantError, RaftError, SnapshotRefusedError } from '../../../base/errors.ts';
import { formatThrown } from '../../../base/format-value.ts';
import type { MachineFiles, SnapshotWriter } from '../../../raft/storage/storage.ts';
import { DiskFullError, isShortage } from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, writeAll } from '../../system/file-system.ts';
import { syncInSteps } from '../../system/slow-syncs.ts';
import type { StorageIdentity } from '../log/segment-header.ts';
import {
  BLOCK_BYTES,
  blockChecksum,
  CHECKSUM_BYTES,
  encodeSnapshotHeader,
  headerBytesOf,
  snapshotName,
  unsavedName,
} from './snapshot-format.ts';

/** Blocks are buffered until this many bytes can be written at once. */
const WRITE_BUFFER_BYTES = 256 * 1024;
/** On a fast disk, the file is synced after this many bytes. */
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
  /** Called when the file is durable under this path. The result counts the machine's saved state too. */
  accept(path: string): SnapshotMetadata;
  /** Called when another snapshot may begin. */
  onEnd(): void;
  /** Reports an I/O error other than a shortage. The storage then rejects all writes. */
  fail(cause: unknown): RaftError;
}

export interface NewSnapshot {
  readonly metadata: Omit<SnapshotMetadata, 'bytes'>;
  readonly format: number;
  /** Set for a thin snapshot. */
  readonly saveId: number | undefined;
  readonly machine: MachineFiles | undefined;
  /** Makes the temporary name unique, because the file of a discarded snapshot may still exist. */
  readonly serial: number;
}

/** Writes a new snapshot under a temporary name, and renames it when it is durable. */
export class SnapshotFileWriter implements SnapshotWriter {
  /** Resolves when the file is closed. */
  readonly closed: Promise<void>;
  readonly #location: SnapshotLocation;
  readonly #owner: SnapshotOwner;
  readonly #metadata: Omit<SnapshotMetadata, 'bytes'>;
  readonly #snapshot: NewSnapshot;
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
    this.#snapshot = snapshot;
    this.#headerBytes = headerBytesOf(location.identity, snapshot.metadata, snapshot.saveId);
    this.#position = this.#headerBytes;
    const { metadata, serial, saveId } = snapshot;
    const name = saveId === undefined ? `${snapshotName(metadata)}.${serial}.new` : unsavedName(saveId);
    this.#temporary = join(location.directory, name);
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
      metadata.bytes = (await this.#finish(metadata)).bytes;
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

  async #finish(metadata: SnapshotMetadata): Promise<SnapshotMetadata> {
    const { format, saveId, machine } = this.#snapshot;
    const { files, directory, identity } = this.#location;
    if (this.#blockUsed > 0) this.#sealBlock();
    await this.#writeBuffered();
    const header = encodeSnapshotHeader({
      ...identity,
      version: format,
      saveId,
      metadata,
      headerBytes: this.#headerBytes,
    });
    await writeAll(files, { file: this.#file, bytes: header, from: 0, to: header.length, position: 0 });
    // Sync before the rename. Otherwise a power failure could leave an incomplete file as the newest
    // snapshot, and the next start would refuse the directory.
    await files.flush(this.#file);
    const path = join(directory, snapshotName(metadata));
    if (saveId !== undefined) return await this.#saveMachine(saveId, path);
    // Before the rename: afterwards, the machine's present files belong to no snapshot.
    if (machine !== undefined) await machine.verify().catch(throwRejected);
    if (this.#temporary !== null) files.rename(this.#temporary, path);
    this.#temporary = null;
    try {
      await files.flushDirectory(directory);
      return this.#owner.accept(path);
    } catch (cause) {
      // The previous snapshot stays in use, so remove this one. If a crash brings it back, it is complete, as
      // after a crash just before the log recorded its new start.
      if (isShortage(cause)) this.#temporary = path;
      throw cause;
    }
  }

  async #saveMachine(saveId: number, path: string): Promise<SnapshotMetadata> {
    const { files, directory } = this.#location;
    const unsaved = defined(this.#temporary);
    await files.flushDirectory(directory);
    // From here on, only the next start can tell which snapshot the machine has. So both files must stay, and
    // even a shortage stops the server.
    this.#temporary = null;
    try {
      await defined(this.#snapshot.machine).save(saveId);
      files.rename(unsaved, path);
      await files.flushDirectory(directory);
      return this.#owner.accept(path);
    } catch (cause) {
      throw this.#owner.fail(cause);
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

function throwRejected(cause: unknown): never {
  throw new SnapshotRefusedError(
    `The state machine has rejected the leader's files: verify() has thrown ${formatThrown(cause)}. This ` +
      'server keeps its own, and cannot catch up. If this recurs, transfer the leadership and check those files.',
    { cause },
  );
}
