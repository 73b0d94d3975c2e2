/** Writes a snapshot to a MemoryStorage. */

import type { SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../base/errors.ts';
import { joinBytes } from '../../base/join-bytes.ts';
import { MAX_SNAPSHOT_READ_BYTES, type SnapshotWriter } from './storage.ts';

export interface WholeSnapshot {
  readonly metadata: SnapshotMetadata;
  readonly data: Uint8Array;
}

/** The storage that receives the snapshot. */
export interface SnapshotDisk {
  /** Throws if the storage cannot accept writes. */
  assertWritable(): void;
  /** Resolves when the snapshot is durable. */
  commit(snapshot: WholeSnapshot): Promise<void>;
  /** Called when the writer is done, so that another snapshot can start. */
  onEnd(): void;
}

export class MemorySnapshotWriter implements SnapshotWriter {
  readonly #disk: SnapshotDisk;
  readonly #metadata: Omit<SnapshotMetadata, 'bytes'>;
  #chunks: Uint8Array[] = [];
  #hasEnded = false;

  constructor(disk: SnapshotDisk, metadata: Omit<SnapshotMetadata, 'bytes'>) {
    this.#disk = disk;
    this.#metadata = metadata;
  }

  append(chunk: Uint8Array): void {
    this.#assertWritable();
    this.#chunks.push(chunk.slice());
  }

  async commit(): Promise<SnapshotMetadata> {
    this.#assertWritable();
    const data = joinBytes(this.#chunks);
    const metadata = { ...this.#metadata, bytes: data.length };
    this.#hasEnded = true;
    this.#chunks = [];
    try {
      await this.#disk.commit({ metadata, data });
    } finally {
      this.#disk.onEnd();
    }
    return metadata;
  }

  discard(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#chunks = [];
    this.#disk.onEnd();
  }

  #assertWritable(): void {
    if (this.#hasEnded) {
      throw new BrokenInvariantError(
        `Cannot write to the snapshot up to entry ${this.#metadata.lastIncludedIndex}: it has ended. Begin a new one.`,
      );
    }
    try {
      this.#disk.assertWritable();
    } catch (cause) {
      this.discard();
      throw cause;
    }
  }
}

export function assertNewerSnapshot(metadata: SnapshotMetadata, present: SnapshotMetadata | null): void {
  const latest = present?.lastIncludedIndex ?? 0;
  if (metadata.lastIncludedIndex > latest) return;
  throw new BrokenInvariantError(
    `Cannot commit a snapshot up to entry ${metadata.lastIncludedIndex}: the current one ends at entry ${latest}.`,
  );
}

/** Implements readSnapshot. */
export function readChunk(snapshot: WholeSnapshot | null, offset: number, maxBytes: number): Uint8Array {
  if (snapshot === null)
    throw new BrokenInvariantError('Cannot read a snapshot: there is none. Send the log instead.');
  const { length } = snapshot.data;
  if (!Number.isSafeInteger(offset) || offset < 0 || offset > length)
    throw new BrokenInvariantError(`Cannot read the snapshot from ${offset} on: it has ${length} bytes.`);
  return snapshot.data.slice(offset, offset + Math.min(maxBytes, MAX_SNAPSHOT_READ_BYTES));
}
