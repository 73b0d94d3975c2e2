/** The storage of one incarnation of a server. */

import type { SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../../runtime/raft/errors.ts';
import type { WholeSnapshot } from '../../../runtime/raft/storage/memory-snapshot.ts';
import type { DiskImage, SaveBatch, SnapshotWriter, Storage } from '../../../runtime/raft/storage/storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  StorageFailedError,
} from '../../../runtime/raft/storage/storage-errors.ts';
import type { Life } from './life.ts';
import type { SimulatedDisk } from './simulated-disk.ts';
import type { BasicPlan, World } from './world.ts';

const damage = { path: 'log', offset: 0, expected: 'a checksum', actual: 'another one' };
/**
 * What a call returns after a crash: a promise that never settles. Each call gets its own, because a shared
 * promise would keep all its callers in memory.
 */
const never = () => new Promise<never>(() => undefined);
const full = (what: string) => new DiskFullError('the simulated disk', what, 'no room');

export class SimulatedStorage implements Storage {
  readonly #disk: SimulatedDisk;
  readonly #life: Life;
  readonly #world: World<BasicPlan>;
  #writer: SnapshotWriter | null = null;

  constructor(disk: SimulatedDisk, life: Life, world: World<BasicPlan>) {
    this.#disk = disk;
    this.#life = life;
    this.#world = world;
  }

  open(): Promise<DiskImage> {
    if (!this.#life.survives()) return never();
    const { currentTerm, votedFor, snapshot, log, isDamaged } = this.#disk;
    if (isDamaged) return Promise.reject(new DamagedStorageError(damage));
    const image = { currentTerm, votedFor, snapshot, log: log.slice() };
    return Promise.resolve(image);
  }

  /**
   * A crash can happen before the write, after a part of it, and between the sync and its acknowledgement.
   */
  write(batch: SaveBatch): Promise<void> | void {
    if (!this.#life.survives()) return never();
    const fits = this.#disk.takeRoom(batch);
    this.#disk.order(fits ? batch : { ...batch, logStart: null, entries: [] });
    const ticks = this.#disk.latency();
    const failure = this.#disk.takeFailure();
    if (failure === null && ticks === 0) return this.#end(fits);
    return this.#later(ticks, () => {
      if (failure === null) return this.#end(fits);
      this.#world.timeline.settleLonger();
      throw new StorageFailedError(failure);
    });
  }

  hasRoom(): boolean {
    return this.#disk.hasRoom;
  }

  createSnapshot(mark: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter {
    if (this.#writer !== null)
      throw new BrokenInvariantError(`Two snapshots at once: the second up to ${mark.lastIncludedIndex}.`);
    this.#writer = new SimulatedSnapshotWriter(mark, {
      append: () => this.#append(),
      commit: (whole) => this.#commit(whole),
      onEnd: () => {
        this.#writer = null;
      },
    });
    return this.#writer;
  }

  readSnapshot(offset: number, maxBytes: number): Uint8Array {
    return this.#disk.readSnapshot(offset, maxBytes);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #end(fits: boolean): Promise<void> | void {
    if (!this.#life.survives()) return never();
    this.#disk.sync();
    if (!this.#life.survives()) return never();
    if (!fits) throw full('entries');
  }

  #append(): Promise<void> | void {
    if (!this.#life.survives()) return never();
    if (!this.#disk.hasRoom) throw full('a snapshot');
    const ticks = this.#disk.latency();
    return ticks > 0 ? this.#later(ticks, () => undefined) : undefined;
  }

  /** A crash can happen before the commit, during it, and between the rename and its acknowledgement. */
  #commit(snapshot: WholeSnapshot): Promise<void> {
    if (!this.#life.survives()) return never();
    this.#disk.beginCommit(snapshot);
    return this.#later(this.#disk.latency(), () => {
      if (!this.#life.survives()) return never();
      const { hasRoom } = this.#disk;
      this.#world.timeline.settleLonger();
      this.#disk.endCommit(hasRoom);
      if (!this.#life.survives()) return never();
      if (!hasRoom) throw full('a snapshot');
      return undefined;
    });
  }

  /** Calls `end` after `ticks`, and rejects if it throws. Never settles if the server has crashed. */
  #later(ticks: number, end: () => Promise<void> | void): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      this.#world.timeline.after(Math.max(1, ticks), this.#life, () => {
        try {
          if (end() === undefined) resolve();
        } catch (cause) {
          reject(cause);
        }
      });
    });
  }
}

/** The operations of the disk. */
interface SnapshotDisk {
  /** Waits as long as a chunk takes to write. Throws if the disk is full. */
  append(): Promise<void> | void;
  /** Makes the whole snapshot durable. Rejects if the disk is full. */
  commit(snapshot: WholeSnapshot): Promise<void>;
  /** Called when the writer has committed or been discarded, so that another snapshot may begin. */
  onEnd(): void;
}

/** Writes a snapshot to the disk. A crash before the commit leaves nothing of it. */
class SimulatedSnapshotWriter implements SnapshotWriter {
  readonly #mark: Omit<SnapshotMetadata, 'bytes'>;
  readonly #disk: SnapshotDisk;
  #chunks: Uint8Array[] = [];
  #isBusy = false;
  #hasEnded = false;

  constructor(mark: Omit<SnapshotMetadata, 'bytes'>, disk: SnapshotDisk) {
    this.#mark = mark;
    this.#disk = disk;
  }

  append(chunk: Uint8Array): Promise<void> | void {
    this.#assertWritable();
    this.#chunks.push(chunk.slice());
    let written: Promise<void> | void;
    try {
      written = this.#disk.append();
    } catch (cause) {
      this.discard();
      throw cause;
    }
    if (written === undefined) return;
    this.#isBusy = true;
    return written.then(() => {
      this.#isBusy = false;
    });
  }

  async commit(): Promise<SnapshotMetadata> {
    this.#assertWritable();
    this.#hasEnded = true;
    const data = Buffer.concat(this.#chunks);
    const mark = { ...this.#mark, bytes: data.length };
    try {
      await this.#disk.commit({ metadata: mark, data: new Uint8Array(data) });
    } finally {
      this.#disk.onEnd();
    }
    return mark;
  }

  discard(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#disk.onEnd();
  }

  #assertWritable(): void {
    const { lastIncludedIndex } = this.#mark;
    if (this.#hasEnded) throw new BrokenInvariantError(`The snapshot up to ${lastIncludedIndex} has ended.`);
    if (this.#isBusy)
      throw new BrokenInvariantError(
        `The snapshot up to ${lastIncludedIndex} got a call while a write was pending.`,
      );
  }
}
