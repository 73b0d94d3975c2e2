/** The snapshots in a data directory: the current one, and a new one that is being written. */

import { join } from 'node:path';
import type { SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError, type RaftError } from '../../../raft/errors.ts';
import { configurationProblem } from '../../../raft/storage/snapshot-metadata-bytes.ts';
import type { SnapshotWriter } from '../../../raft/storage/storage.ts';
import { DamagedStorageError, DiskFullError, isFullDisk } from '../../../raft/storage/storage-errors.ts';
import { formatsOf } from '../format-version.ts';
import { SnapshotFileWriter, type SnapshotLocation, type SnapshotOwner } from './snapshot-file-writer.ts';
import { snapshotName, snapshotPositionOf } from './snapshot-format.ts';
import { SnapshotReader } from './snapshot-reader.ts';

/** Checks and reports failures of the storage. */
export type StorageHealth = Pick<SnapshotOwner, 'throwIfUnusable' | 'fail'>;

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

  read(offset: number, maxBytes: number): Uint8Array {
    this.#owner.throwIfUnusable();
    if (this.#current !== null) return this.#current.read(offset, maxBytes);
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
      if (isFullDisk(cause)) throw new DiskFullError(this.#location.directory, 'a snapshot', cause);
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
    old.close();
    files.remove(old.path);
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
