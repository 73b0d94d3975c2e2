/** An in-memory file system that simulates the capacity limit and the power failures of a disk. */

import { resolve } from 'node:path';
import { DISK_BLOCK_BYTES, SECTOR_BYTES } from '../../../../runtime/node/storage/sectors.ts';
import {
  failure,
  type MemoryFile,
  MemoryFileSystem,
} from '../../../../tools/verification/fuzz/memory-file-system.ts';

/** The persistence state of a file. */
interface Saved {
  /** The durable content. */
  flushed: Buffer;
  /** The sectors that were written since the last flush. A failed flush forgets them, as Linux does. */
  readonly dirty: Set<number>;
}

export class MemoryDisk extends MemoryFileSystem {
  /** The unreadable bytes of files, by path. Each call that reads one of them throws EIO. */
  readonly unreadable = new Map<string, readonly [from: number, to: number]>();
  /** The maximum size of all files together. */
  capacityBytes = Number.POSITIVE_INFINITY;
  /** True if `flushedFiles()` is needed. Each flush then copies the file. */
  remembersFlushes = false;
  /** The number of data flushes. */
  flushCount = 0;
  readonly #saved = new WeakMap<MemoryFile, Saved>();
  /** The directory entries at the last flush of the directory. */
  #flushedNames: ReadonlyMap<string, MemoryFile>;

  constructor(directory: string, files: ReadonlyMap<string, Buffer> = new Map()) {
    super(directory, files);
    for (const [name, flushed] of files)
      this.#saved.set(this.names.get(resolve(directory, name)) as MemoryFile, { flushed, dirty: new Set() });
    this.#flushedNames = new Map(this.names);
  }

  /** The files after a power failure that loses everything unflushed, including directory entries. */
  flushedFiles(): Map<string, Buffer> {
    return this.filesNamed(this.#flushedNames, (file) => this.#savedOf(file).flushed);
  }

  /**
   * The files after a power failure that keeps some unflushed sectors, and perhaps the directory entries.
   * Some blocks that were being written are lost completely, including their earlier content.
   */
  sparedFiles(spares: () => boolean): Map<string, Buffer> {
    const names = spares() ? this.names : this.#flushedNames;
    return this.filesNamed(names, (file) => {
      const { bytes } = file;
      const { flushed, dirty } = this.#savedOf(file);
      const left = Buffer.concat([flushed], Math.max(flushed.length, bytes.length));
      for (let at = 0; at < bytes.length; at += SECTOR_BYTES)
        if (spares()) bytes.copy(left, at, at, at + SECTOR_BYTES);
      for (const at of blocksOf(dirty))
        if (spares() && spares()) left.subarray(at, at + DISK_BLOCK_BYTES).fill(0);
      return left;
    });
  }

  /**
   * The files after a power failure that loses every block that was being written, with its earlier content.
   */
  filesWithoutWrittenBlocks(): Map<string, Buffer> {
    return this.filesNamed(this.#flushedNames, (file) => {
      const { flushed, dirty } = this.#savedOf(file);
      const left = Buffer.from(flushed);
      for (const at of blocksOf(dirty)) left.subarray(at, at + DISK_BLOCK_BYTES).fill(0);
      return left;
    });
  }

  override readAll(path: string): Buffer {
    this.#refuseToRead(path, 0, Number.POSITIVE_INFINITY);
    return super.readAll(path);
  }

  override readSync(descriptor: number, bytes: Buffer, position: number): number {
    if (this.unreadable.size > 0)
      this.#refuseToRead(this.pathOf(this.fileAt(descriptor)), position, position + bytes.length);
    return super.readSync(descriptor, bytes, position);
  }

  /** The size of all files together. */
  get usedBytes(): number {
    return [...new Set(this.names.values())].reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  override freeBytes(): number {
    return Math.max(0, this.capacityBytes - this.usedBytes);
  }

  /** Files have no holes here, so growing one needs the space at once. */
  override truncate(path: string, byteLength: number): void {
    const growth = byteLength - (this.names.get(path)?.bytes.length ?? 0);
    if (growth > this.freeBytes()) throw failure('ENOSPC', path);
    super.truncate(path, byteLength);
  }

  override writeSync(descriptor: number, bytes: Buffer, position: number): number {
    const file = this.fileAt(descriptor);
    const room = this.#roomFrom(file, position);
    if (room <= 0) {
      this.beforeCall('write', this.pathOf(file));
      throw failure('ENOSPC', this.pathOf(file));
    }
    const taken = super.writeSync(descriptor, bytes.subarray(0, room), position);
    const { dirty } = this.#savedOf(file);
    if (this.remembersFlushes)
      for (
        let sector = Math.floor(position / SECTOR_BYTES);
        sector * SECTOR_BYTES < position + taken;
        sector += 1
      )
        dirty.add(sector);
    return taken;
  }

  override flushSync(descriptor: number): void {
    const file = this.fileAt(descriptor);
    const saved = this.#savedOf(file);
    const written = [...saved.dirty];
    try {
      super.flushSync(descriptor);
    } finally {
      saved.dirty.clear();
    }
    this.flushCount += 1;
    if (!this.remembersFlushes) return;
    saved.flushed = Buffer.concat([saved.flushed], file.bytes.length);
    for (const sector of written) {
      const at = sector * SECTOR_BYTES;
      // The file may have been truncated before this sector.
      if (at < file.bytes.length) file.bytes.copy(saved.flushed, at, at, at + SECTOR_BYTES);
    }
  }

  override flushDirectorySync(directory: string): void {
    super.flushDirectorySync(directory);
    if (this.remembersFlushes) this.#flushedNames = new Map(this.names);
  }

  #savedOf(file: MemoryFile): Saved {
    const saved = this.#saved.get(file) ?? { flushed: Buffer.alloc(0), dirty: new Set() };
    this.#saved.set(file, saved);
    return saved;
  }

  #refuseToRead(path: string, from: number, to: number): void {
    const [first, end] = this.unreadable.get(path) ?? [0, 0];
    if (from < end && first < to) throw failure('EIO', path);
  }

  /**
   * The number of bytes that can be written at a position: existing bytes, and the free space of the disk.
   */
  #roomFrom(file: MemoryFile, position: number): number {
    if (this.capacityBytes === Number.POSITIVE_INFINITY) return this.capacityBytes;
    const there = file.bytes.length - position;
    return Math.max(there, there + this.capacityBytes - this.usedBytes);
  }
}

/** The positions of the blocks that contain these sectors. */
function blocksOf(sectors: ReadonlySet<number>): ReadonlySet<number> {
  const blockOf = (sector: number) => Math.floor((sector * SECTOR_BYTES) / DISK_BLOCK_BYTES);
  return new Set([...sectors].map((sector) => blockOf(sector) * DISK_BLOCK_BYTES));
}
