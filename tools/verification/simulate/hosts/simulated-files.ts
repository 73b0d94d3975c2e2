/** The files of a machine. Syncs take time, calls can fail, and a power loss drops unsynced data. */

import { basename, dirname, parse, resolve } from 'node:path';
import { SECTOR_BYTES } from '../../../../runtime/node/storage/sectors.ts';
import type { BackupFiles } from '../../../../runtime/node/system/environment.ts';
import { failure, type MemoryFile, MemoryFiles } from '../../../../runtime/node/testing/memory-files.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Life } from '../life.ts';
import type { BasicPlan } from '../plan.ts';
import type { World } from '../world.ts';

export const DATA_DIRECTORY = resolve('/data');

/** ENOSPC: nothing can be created or grow. EMFILE: nothing can be opened. EIO: no file can be synced. */
export type DiskError = 'ENOSPC' | 'EMFILE' | 'EIO';

/** The writes to a file since its last sync. */
interface Unsynced {
  readonly syncedBytes: number;
  /** The content that each write has replaced, oldest first. */
  readonly replaced: { readonly position: number; readonly bytes: Buffer }[];
}

/** What outlasts a process: the disk with its faults, and the page cache. */
export class SimulatedDrive {
  /** No sync completes before this tick. */
  stalledUntilTick = 0;
  /** Each sync takes this much longer than usual. */
  syncTicks = 0;
  /** The errors that calls get at present. Faults overlap, so one may be listed twice. */
  readonly errors: DiskError[] = [];
  /** The tick at which a call of the present process last got each error. */
  readonly thrownAtTick = new Map<DiskError, number>();
  /** By path, as the last process has left them. */
  names = new Map<string, MemoryFile>();
  /** The directory entries as of each directory's last sync. */
  readonly syncedNames = new Map<string, MemoryFile>();
  readonly unsynced = new Map<MemoryFile, Unsynced>();

  /** Adds a durable file. No process may run. */
  put(path: string, bytes: Buffer): void {
    for (const names of [this.names, this.syncedNames]) names.set(path, { bytes });
  }

  /** Deletes all files. No process may run. */
  erase(): void {
    for (const files of [this.names, this.syncedNames, this.unsynced]) files.clear();
  }
}

interface FilesDependencies {
  readonly world: World<BasicPlan>;
  readonly drive: SimulatedDrive;
  readonly life: Life;
  readonly random: SeededRandom;
  readonly block: (ticks: number) => void;
}

/** Each process has its own, because its code runs on briefly after a crash, and may still change names. */
export class SimulatedFiles extends MemoryFiles {
  readonly #dependencies: FilesDependencies;
  readonly #drive: SimulatedDrive;
  readonly #life: Life;

  constructor(dependencies: FilesDependencies) {
    super();
    this.#dependencies = dependencies;
    this.#drive = dependencies.drive;
    this.#life = dependencies.life;
    this.#drive.thrownAtTick.clear();
    for (const [path, file] of this.#drive.names) this.names.set(path, file);
  }

  /** Called when the process ends. */
  end(hasPower: boolean): void {
    this.#drive.names = new Map(hasPower ? this.names : this.#losePower());
  }

  /** As with a file, a new directory is durable only after its parent is synced. */
  override makeDirectory(path: string): void {
    if (path === dirname(path) || this.exists(path)) return;
    this.#mayFail('ENOSPC', path);
    this.makeDirectory(dirname(path));
    super.makeDirectory(path);
  }

  removeDirectory(path: string): void {
    for (const each of [...this.pathsBelow(path), path]) this.names.delete(each);
  }

  override list(directory: string): string[] {
    this.#mayFail('EMFILE', directory);
    // The root has no entry of its own. A backup lists it to find the other jobs on its path.
    if (directory === parse(directory).root)
      return [...this.names.keys()].flatMap((path) => (dirname(path) === directory ? basename(path) : []));
    this.named(directory);
    return super.list(directory);
  }

  override readAll(path: string): Buffer {
    this.#mayFail('EMFILE', path);
    return super.readAll(path);
  }

  override open(path: string, mode: 'create' | 'existing'): number {
    this.#mayFail('EMFILE', path);
    if (mode === 'create' && !this.exists(path)) this.#mayFail('ENOSPC', path);
    return super.open(path, mode);
  }

  override writeSync(descriptor: number, bytes: Buffer, position: number): number {
    if (!this.#life.survives()) return bytes.length;
    const file = this.fileAt(descriptor);
    const end = position + bytes.length;
    if (end > file.bytes.length) this.#mayFail('ENOSPC', 'write');
    const unsynced = this.#drive.unsynced.get(file) ?? { syncedBytes: file.bytes.length, replaced: [] };
    unsynced.replaced.push({
      position,
      bytes: Buffer.concat([file.bytes.subarray(position, end)], bytes.length),
    });
    this.#drive.unsynced.set(file, unsynced);
    return super.writeSync(descriptor, bytes, position);
  }

  override truncate(path: string, byteLength: number): void {
    if (this.#life.survives()) super.truncate(path, byteLength);
  }

  override flushSync(descriptor: number): void {
    this.#now(() => this.#syncFile(descriptor));
  }

  override flush(descriptor: number): Promise<void> {
    return this.#later(() => this.#syncFile(descriptor));
  }

  override flushDirectorySync(directory: string): void {
    this.#mayFail('EMFILE', directory);
    this.#now(() => this.#syncNames(directory));
  }

  override async flushDirectory(directory: string): Promise<void> {
    this.#mayFail('EMFILE', directory);
    await this.#later(() => this.#syncNames(directory));
  }

  #mayFail(code: DiskError, subject: string): void {
    if (!this.#life.isAlive || !this.#drive.errors.includes(code)) return;
    this.#drive.thrownAtTick.set(code, this.#dependencies.world.timeline.tick);
    throw failure(code, subject);
  }

  #now(sync: () => void): void {
    if (!this.#life.survives()) return;
    sync();
    this.#dependencies.block(this.#latency());
  }

  /** Never settles if the process crashes, which it may do before the sync, or before it learns of it. */
  async #later(sync: () => void): Promise<void> {
    await this.#dependencies.world.timeline.sleep(this.#latency(), this.#life);
    if (this.#life.survives()) sync();
    if (!this.#life.survives()) await new Promise(() => undefined);
  }

  #latency(): number {
    const { world, random } = this.#dependencies;
    const nowTick = Math.max(world.timeline.tick, this.#life.busyUntilTick);
    const usual = world.healed ? 0 : random.between(0, world.plan.faultRates.mostWriteTicks);
    return Math.max(0, this.#drive.stalledUntilTick - nowTick) + this.#drive.syncTicks + usual;
  }

  #syncFile(descriptor: number): void {
    this.#mayFail('EIO', 'fdatasync');
    this.#drive.unsynced.delete(this.fileAt(descriptor));
  }

  /** A directory that was renamed keeps what was durable in it. */
  #syncNames(directory: string): void {
    const { syncedNames } = this.#drive;
    const durable = new Set(syncedNames.values());
    const isInside = (path: string) => dirname(path) === directory;
    for (const path of syncedNames.keys()) if (isInside(path)) syncedNames.delete(path);
    for (const [path, file] of this.names)
      if (isInside(path) || (durable.has(file) && isInside(dirname(path)) && this.#wasMoved(path, file)))
        syncedNames.set(path, file);
  }

  #wasMoved(path: string, file: MemoryFile): boolean {
    return [...this.#drive.syncedNames].every(
      ([old, each]) => each !== file || dirname(old) !== dirname(path),
    );
  }

  /** Drops unsynced sectors and directory entries, at the plan's rate. Returns the surviving entries. */
  #losePower(): ReadonlyMap<string, MemoryFile> {
    const { world, random } = this.#dependencies;
    const { syncedNames, unsynced } = this.#drive;
    const { lostWrites } = world.plan.faultRates;
    const drawLoss = () => ({ all: 1, none: 0, any: random.pick([0, 0.02, 0.5, 1]) })[lostWrites];
    const directories = new Set([...this.names.keys(), ...syncedNames.keys()].map(dirname));
    // A renamed directory has kept its entries, so none of them is deleted under its former name.
    const present = new Set(this.names.values());
    const isRenamed = (path: string) =>
      !this.exists(path) && present.has(syncedNames.get(path) as MemoryFile);
    const renamed = new Set([...directories].filter(isRenamed));
    for (const directory of directories)
      if (!random.chance(drawLoss()) && !renamed.has(directory)) this.#syncNames(directory);
    for (const path of [...syncedNames.keys()].sort()) {
      if (dirname(path) !== parse(path).root && !syncedNames.has(dirname(path))) syncedNames.delete(path);
      else this.#tear(syncedNames.get(path) as MemoryFile, drawLoss());
    }
    unsynced.clear();
    return syncedNames;
  }

  /**
   * Undoes each write to a sector with the probability `loss`. A sector that survives has all earlier ones.
   */
  #tear(file: MemoryFile, loss: number): void {
    const { syncedBytes = file.bytes.length, replaced = [] } = this.#drive.unsynced.get(file) ?? {};
    const survivors = new Set<number>();
    for (const { position, bytes } of replaced.toReversed())
      for (let at = 0; at < bytes.length; at += SECTOR_BYTES) {
        const sector = Math.floor((position + at) / SECTOR_BYTES);
        if (survivors.has(sector) || !this.#dependencies.random.chance(loss)) survivors.add(sector);
        else bytes.copy(file.bytes.subarray(position + at), 0, at, at + SECTOR_BYTES);
      }
    if (loss === 1) file.bytes = Buffer.from(file.bytes.subarray(0, syncedBytes));
  }
}

export function backupFilesOn(files: SimulatedFiles): BackupFiles {
  return {
    async open(path, flags) {
      const file = files.open(path, flags === 'r' ? 'existing' : 'create');
      return {
        stat: async () => ({ size: files.sizeOf(file) }),
        read: async (bytes, at, length, offset) => ({
          bytesRead: files.readSync(file, bytes.subarray(at, at + length), offset),
        }),
        // The process does other work between any two writes.
        write: async (bytes, at, length, offset) => {
          await files.flush(file);
          return {
            bytesWritten: files.writeSync(file, Buffer.from(bytes.subarray(at, at + length)), offset),
          };
        },
        truncate: async (byteLength = 0) => files.truncate(path, byteLength),
        datasync: () => files.flush(file),
        close: async () => files.close(file),
      };
    },
    link: async (from, to) => files.link(from, to),
    readdir: async (directory) => files.list(directory),
    readlink: (path) => Promise.reject(failure('EINVAL', path)),
    realpath: async (path) => path,
    rename: async (from, to) => files.rename(from, to),
    rm: async (path) => files.removeDirectory(path),
  };
}
