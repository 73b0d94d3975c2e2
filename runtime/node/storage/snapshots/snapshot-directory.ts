/** The snapshots in a data directory: the current one, and a new one that is being written. */

import { join } from 'node:path';
import type { SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { defined } from '../../../base/assert.ts';
import { BrokenInvariantError, type RaftError } from '../../../base/errors.ts';
import { formatThrown } from '../../../base/format-value.ts';
import { invalidArgument } from '../../../base/option-checks.ts';
import { configurationProblem } from '../../../raft/storage/snapshot-metadata-bytes.ts';
import {
  MAX_SNAPSHOT_READ_BYTES,
  type MachineFiles,
  type SnapshotWriter,
} from '../../../raft/storage/storage.ts';
import { DamagedStorageError, DiskFullError, isShortage } from '../../../raft/storage/storage-errors.ts';
import { unlessShortage } from '../../system/file-system.ts';
import { formatsOf, THIN_SNAPSHOT_FORMAT } from '../format-version.ts';
import { snapshotName, snapshotPositionOf, unsavedName } from './snapshot-format.ts';
import { SnapshotReader } from './snapshot-reader.ts';
import {
  type NewSnapshot,
  SnapshotFileWriter,
  type SnapshotLocation,
  type SnapshotOwner,
} from './snapshot-writer.ts';

const MACHINE_DIRECTORY = 'machine';
/** An empty file. Until it exists, a saved state in that directory is not this node's. */
const CLAIM_FILE = 'machine.claimed';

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
  /** The size of the machine's saved state if the current snapshot is thin, otherwise 0. */
  #savedBytes = 0;
  /** Set while this directory has the machine open. */
  #machine: MachineFiles | undefined;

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
    const stored = this.#current?.metadata;
    return stored === undefined ? null : { ...stored, bytes: stored.bytes + this.#savedBytes };
  }

  /** See `Storage.thinBytes`. */
  get thinBytes(): number | undefined {
    return this.#current?.saveId === undefined ? undefined : this.#current.metadata.bytes;
  }

  /**
   * Finds and verifies the newest snapshot, without modifying anything. Throws DamagedStorageError or
   * ForeignStorageError if it is invalid. It never falls back to an older snapshot, because the log entries
   * that follow it may already be compacted. The snapshot's term may exceed the persisted `currentTerm`.
   *
   * @param skipsBlocks Leaves the blocks to `read` and `verifyBlocks`. Delete nothing until they are verified.
   */
  open(skipsBlocks = false): void {
    const { files, directory, identity } = this.#location;
    const newest = this.#names().at(-1);
    if (newest === undefined) return;
    const path = join(directory, newest);
    const reader = SnapshotReader.open(files, path);
    this.#current = reader;
    reader.verifyHeader(identity);
    if (!skipsBlocks) reader.verifyBlocks();
    if (reader.saveId === undefined || this.#machine !== undefined) return;
    throw invalidArgument(
      `Cannot open ${directory}: its state machine is on disk, and only that can read its files. Pass the ` +
        'result of onDisk() to openNode, as before.',
    );
  }

  verifyBlocks(): void {
    this.#current?.verifyBlocks();
  }

  /** Like `open`, and checks that the machine has the files of that snapshot. A full one will replace them. */
  async openWithMachine(machine: MachineFiles): Promise<void> {
    const { files, directory } = this.#location;
    const path = join(directory, MACHINE_DIRECTORY);
    if (machine.directory !== null)
      throw invalidArgument(
        `Cannot open the state machine in ${path}: it is open in ${machine.directory}. Give each node its own.`,
      );
    if (machine.hasRun)
      throw invalidArgument(
        `Cannot open the state machine in ${path}: it has run in a node before, and may remember commands that ` +
          'are not saved. Create a new one for each start, with onDisk() and any SessionMachine around it.',
      );
    files.makeDirectory(path);
    this.#machine = machine;
    const isClaimed = files.list(directory).includes(CLAIM_FILE);
    const isForeign = !isClaimed && files.list(path).length > 0;
    const saveId = await machine.open(path).catch((error: Error) => {
      // The usual advice is to replace the member, but this one has never had a state of its own.
      if (isForeign) error.message = foreignFiles(path, error.cause);
      throw error;
    });
    this.#completeSave(saveId);
    this.open();
    // A restore leaves the id of another server in the files. They are this node's all the same.
    const mayBeRestored = isClaimed && this.#current !== null && this.thinBytes === undefined;
    if (!mayBeRestored && saveId !== (this.#current?.saveId ?? 0))
      throw wrongFiles(path, this.thinBytes === undefined ? null : this.metadata, saveId);
    if (!isClaimed) files.close(files.open(join(directory, CLAIM_FILE), 'create'));
    files.flushDirectorySync(directory);
    this.#measureSavedState();
  }

  /** The machine's `save` is the commit point. A crash may have come before the snapshot got its name. */
  #completeSave(saveId: number): void {
    const { files, directory } = this.#location;
    const path = join(directory, unsavedName(saveId));
    if (!files.list(directory).includes(unsavedName(saveId))) return;
    const reader = SnapshotReader.open(files, path);
    reader.close();
    files.rename(path, join(directory, snapshotName(reader.metadata)));
  }

  #measureSavedState(): void {
    this.#savedBytes = this.thinBytes === undefined ? 0 : defined(this.#machine).size();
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

  /**
   * `clusterVersion` selects the format, and must already be on disk. It is always 1 for RaftHost groups.
   * With `saveId`, the snapshot is thin.
   */
  create(metadata: Omit<SnapshotMetadata, 'bytes'>, clusterVersion = 1, saveId?: number): SnapshotWriter {
    this.#owner.throwIfUnusable();
    if (this.#writer !== null)
      throw new BrokenInvariantError(
        `Cannot begin a snapshot up to ${metadata.lastIncludedIndex}: another one is being written. ` +
          'Discard it first.',
      );
    const problem = configurationProblem(metadata.configuration);
    if (problem !== null)
      throw new BrokenInvariantError(`Cannot save a snapshot that could not be read back: ${problem}`);
    const format = saveId === undefined ? formatsOf(clusterVersion).snapshot : THIN_SNAPSHOT_FORMAT;
    const writer = this.#makeWriter({ metadata, format, saveId, machine: this.#machine });
    this.#writer = writer;
    this.#unclosed.add(writer);
    void writer.closed.then(() => this.#unclosed.delete(writer));
    return writer;
  }

  read(offset: number, maxBytes: number, buffer?: Uint8Array): Uint8Array {
    this.#owner.throwIfUnusable();
    if (this.#current?.saveId !== undefined) return this.#readThin(this.#current, offset, maxBytes);
    if (this.#current !== null) return this.#current.read(offset, maxBytes, buffer);
    throw new BrokenInvariantError(
      `Cannot read a snapshot in ${this.#location.directory}: there is none. Send the log instead.`,
    );
  }

  /** Past the end of the file, this reads the machine. */
  #readThin(reader: SnapshotReader, offset: number, maxBytes: number): Uint8Array {
    const { bytes } = reader.metadata;
    const chunk = new Uint8Array(
      Math.min(maxBytes, MAX_SNAPSHOT_READ_BYTES, bytes + this.#savedBytes - offset),
    );
    const stored = offset < bytes ? reader.read(offset, chunk.length, chunk).length : 0;
    if (stored < chunk.length) defined(this.#machine).read(offset + stored - bytes, chunk.subarray(stored));
    return chunk;
  }

  async close(): Promise<void> {
    this.#writer?.discard();
    await Promise.all([...this.#unclosed].map(({ closed }) => closed));
    this.#current?.close();
    this.#current = null;
    const machine = this.#machine;
    this.#machine = undefined;
    if (machine !== undefined) await machine.close();
  }

  #makeWriter(snapshot: Omit<NewSnapshot, 'serial'>): SnapshotFileWriter {
    this.#serial += 1;
    try {
      return new SnapshotFileWriter(this.#location, this.#owner, { ...snapshot, serial: this.#serial });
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
  #accept(path: string): SnapshotMetadata {
    const { files } = this.#location;
    const old = this.#current;
    this.#current = SnapshotReader.open(files, path);
    this.#measureSavedState();
    if (old !== null) {
      unlessShortage(() => old.close());
      unlessShortage(() => files.remove(old.path));
    }
    return defined(this.metadata);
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

const foreignFiles = (path: string, cause: unknown) =>
  `Cannot open the state machine in ${path}: that has files which this node has not saved, and open() has thrown ` +
  `${formatThrown(cause)}. Nothing was deleted. Move them away, and import their data with commands.`;

function wrongFiles(path: string, snapshot: SnapshotMetadata | null, saveId: number): DamagedStorageError {
  const expected =
    snapshot === null
      ? 'no saved state, because this node has saved none'
      : `what the state machine has saved at entry ${snapshot.lastIncludedIndex}`;
  const actual = saveId === 0 ? 'no saved state' : 'the files of another save, or of another node';
  const advice =
    snapshot === null
      ? 'Put the rest of their data directory back, or move these files away'
      : 'Put the right files back. If they are lost, replace this member by one with a new id, or restore a backup';
  const error = new DamagedStorageError({ path, offset: 0, expected, actual });
  error.message = `Cannot open ${path}: it should hold ${expected}, but it holds ${actual}. Nothing was deleted. ${advice}.`;
  return error;
}
