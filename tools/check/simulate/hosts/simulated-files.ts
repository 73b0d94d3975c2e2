/**
 * The file system as one process of a host sees it. Syncs take time, and a power loss drops unsynced data.
 */

import { basename, dirname } from 'node:path';
import { SECTOR_BYTES } from '../../../../runtime/node/storage/sectors.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { type MemoryFile, MemoryFileSystem } from '../../fuzz/memory-file-system.ts';
import type { Life } from '../life.ts';
import type { BasicPlan, World } from '../world.ts';

export const DATA_DIRECTORY = '/simulated/data';

/** The writes to a file since its last sync. */
interface Unsynced {
  readonly syncedBytes: number;
  /** The content that each write has replaced, oldest first. */
  readonly replaced: { readonly position: number; readonly bytes: Buffer }[];
}

export class SimulatedFiles extends MemoryFileSystem {
  /** No sync completes before this tick. */
  stalledUntilTick = 0;
  readonly #world: World<BasicPlan>;
  readonly #life: Life;
  readonly #random: SeededRandom;
  readonly #unsynced: Map<MemoryFile, Unsynced>;
  /** The directory entries as of each directory's last sync, by path. */
  readonly #syncedNames: Map<string, MemoryFile>;
  /**
   * A copy of the directory entries from when the process died. `names` cannot be used, because the dead
   * process's code runs on briefly and may still change it.
   */
  #lastNames: ReadonlyMap<string, MemoryFile> = new Map();

  /** `before`: the files of the previous process, whose unsynced writes may still be in the page cache. */
  constructor(world: World<BasicPlan>, life: Life, random: SeededRandom, before: SimulatedFiles | null) {
    super(DATA_DIRECTORY);
    this.#world = world;
    this.#life = life;
    this.#random = random;
    this.#unsynced = new Map(before === null ? [] : before.#unsynced);
    this.#syncedNames = new Map(before === null ? [] : before.#syncedNames);
    for (const [path, file] of before === null ? [] : before.#lastNames) this.names.set(path, file);
  }

  /** Called when the process ends. */
  end(hasPower: boolean): void {
    // Drop the lock files: they name the simulator's own process, which is still alive.
    const names = [...(hasPower ? this.names : this.#losePower())];
    this.#lastNames = new Map(names.filter(([path]) => !isLock(path)));
  }

  /** Drops unsynced sectors and directory entries, at the plan's rate. Returns the surviving entries. */
  #losePower(): ReadonlyMap<string, MemoryFile> {
    const { lostWrites } = this.#world.plan.faultRates;
    const drawLoss = () => ({ all: 1, none: 0, any: this.#random.pick([0, 0.02, 0.5, 1]) })[lostWrites];
    const directories = new Set([...this.names.keys(), ...this.#syncedNames.keys()].map(dirname));
    for (const directory of directories) if (!this.#random.chance(drawLoss())) this.#syncNames(directory);
    for (const [path, file] of this.#syncedNames) {
      if (path === DATA_DIRECTORY || this.#syncedNames.has(dirname(path))) this.#tear(file, drawLoss());
      else this.#syncedNames.delete(path);
    }
    this.#unsynced.clear();
    return this.#syncedNames;
  }

  /** As with a file, a new directory is durable only after its parent is synced. */
  override makeDirectory(path = DATA_DIRECTORY): void {
    if (!this.names.has(path)) this.names.set(path, { bytes: Buffer.alloc(0) });
  }

  override writeSync(descriptor: number, bytes: Buffer, position: number): number {
    if (!this.#life.survives()) return bytes.length;
    const file = this.fileAt(descriptor);
    const unsynced = this.#unsynced.get(file) ?? { syncedBytes: file.bytes.length, replaced: [] };
    const end = position + bytes.length;
    if (end > file.bytes.length) file.bytes = extended(file.bytes, end);
    unsynced.replaced.push({ position, bytes: Buffer.from(file.bytes.subarray(position, end)) });
    this.#unsynced.set(file, unsynced);
    return bytes.copy(file.bytes, position);
  }

  override truncate(path: string, byteLength: number): void {
    if (this.#life.survives()) super.truncate(path, byteLength);
  }

  override flushSync(descriptor: number): void {
    if (this.#life.survives()) this.#unsynced.delete(this.fileAt(descriptor));
  }

  override flush(descriptor: number): Promise<void> {
    return this.#later(() => this.flushSync(descriptor));
  }

  override flushDirectorySync(directory: string): void {
    if (this.#life.survives()) this.#syncNames(directory);
  }

  override flushDirectory(directory: string): Promise<void> {
    return this.#later(() => this.flushDirectorySync(directory));
  }

  /**
   * Runs `sync` after the disk's latency. The promise never settles if the host crashes, which it may do
   * before the sync, or after the sync but before it is acknowledged.
   */
  #later(sync: () => void): Promise<void> {
    const { plan, healed, timeline } = this.#world;
    const stalledTicks = Math.max(0, this.stalledUntilTick - timeline.tick);
    const ticks = stalledTicks + (healed ? 0 : this.#random.between(0, plan.faultRates.mostWriteTicks));
    return new Promise((resolve) =>
      timeline.after(ticks, this.#life, () => {
        sync();
        if (this.#life.survives()) resolve();
      }),
    );
  }

  #syncNames(directory: string): void {
    const isInside = (path: string) =>
      path.lastIndexOf('/') === directory.length && path.startsWith(directory);
    for (const path of this.#syncedNames.keys()) if (isInside(path)) this.#syncedNames.delete(path);
    for (const [path, file] of this.names)
      if (isInside(path) && !isLock(path)) this.#syncedNames.set(path, file);
  }

  /** Undoes each unsynced sector with the probability `loss`. */
  #tear(file: MemoryFile, loss: number): void {
    const { syncedBytes = file.bytes.length, replaced = [] } = this.#unsynced.get(file) ?? {};
    for (const { position, bytes } of replaced.toReversed())
      for (let at = 0; at < bytes.length; at += SECTOR_BYTES)
        if (this.#random.chance(loss))
          bytes.copy(file.bytes.subarray(position + at), 0, at, at + SECTOR_BYTES);
    if (loss === 1) file.bytes = Buffer.from(file.bytes.subarray(0, syncedBytes));
  }
}

function isLock(path: string): boolean {
  return /^(lock|claim)-/.test(basename(path));
}

/** The backing buffer of each file that has grown. It is zero beyond the end of the file. */
const spareRoom = new WeakMap<Buffer, Buffer>();

/** Appends zeros. The capacity doubles, so that a large file is not copied on every write. */
function extended(bytes: Buffer, byteLength: number): Buffer {
  const known = spareRoom.get(bytes) ?? bytes;
  const room = known.length >= byteLength ? known : Buffer.concat([bytes], byteLength + bytes.length);
  const longer = room.subarray(0, byteLength);
  spareRoom.set(longer, room);
  return longer;
}
