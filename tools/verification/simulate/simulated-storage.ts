/** The storage of one incarnation of a server. */

import type { SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../../runtime/base/errors.ts';
import {
  MemorySnapshotWriter,
  type SnapshotDisk,
  type WholeSnapshot,
} from '../../../runtime/raft/storage/memory-snapshot.ts';
import type { DiskImage, SaveBatch, SnapshotWriter, Storage } from '../../../runtime/raft/storage/storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  StorageFailedError,
} from '../../../runtime/raft/storage/storage-errors.ts';
import type { Life } from './life.ts';
import type { BasicPlan } from './plan.ts';
import type { SimulatedDisk } from './simulated-disk.ts';
import type { World } from './world.ts';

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
  #isWritingSnapshot = false;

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
      this.#life.hasFailedSync = true;
      throw new StorageFailedError(failure);
    });
  }

  hasRoom(): boolean {
    return this.#disk.hasRoom;
  }

  /** A crash before the commit leaves nothing of the snapshot. */
  createSnapshot(mark: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter {
    const { lastIncludedIndex } = mark;
    if (this.#isWritingSnapshot)
      throw new BrokenInvariantError(`Two snapshots at once: the second up to ${lastIncludedIndex}.`);
    this.#isWritingSnapshot = true;
    let isBusy = false;
    const disk: SnapshotDisk = {
      assertWritable: () => {
        if (!isBusy) return;
        throw new BrokenInvariantError(
          `The snapshot up to ${lastIncludedIndex} got a call while a write was pending.`,
        );
      },
      commit: (whole) => this.#commit(whole),
      onEnd: () => {
        this.#isWritingSnapshot = false;
      },
    };
    const writer = new MemorySnapshotWriter(disk, mark);
    return {
      append: (chunk) => {
        writer.append(chunk);
        const written = this.#append(writer);
        if (written === undefined) return;
        isBusy = true;
        return written.then(() => {
          isBusy = false;
        });
      },
      commit: () => writer.commit(),
      discard: () => writer.discard(),
    };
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

  /** Waits as long as a chunk takes to write. If the disk is full, discards the snapshot and throws. */
  #append(writer: SnapshotWriter): Promise<void> | void {
    if (!this.#life.survives()) return never();
    if (!this.#disk.hasRoom) {
      writer.discard();
      throw full('a snapshot');
    }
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
