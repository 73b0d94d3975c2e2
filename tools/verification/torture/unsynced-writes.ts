/**
 * Writes that the operating system has accepted, but that are not durable yet. A power failure loses them.
 */

export const SECTOR_BYTES = 512;

/** A disk writes whole blocks. If the power fails during the write, the whole block is lost. */
export const BLOCK_BYTES = 4096;

/** Access to the real files. */
export interface RealFile {
  readonly write: (file: number, bytes: Buffer, position: number) => void;
  /** Returns fewer bytes at the end of the file. */
  readonly read: (file: number, byteLength: number, position: number) => Buffer;
}

/** Decides at random what a power failure leaves of an unsynced write. */
export interface PowerFailure {
  /** True if this sector reaches the disk before the power fails. */
  readonly savesSector: () => boolean;
  /** True if the disk was writing this block, so that its earlier content is lost, too. */
  readonly losesBlock: () => boolean;
}

interface Write {
  readonly bytes: Buffer;
  readonly position: number;
}

interface UnsyncedFile {
  readonly writes: Write[];
  /** The earlier content of the lost blocks, by position. A sync restores it. */
  readonly lostBlocks: Map<number, Buffer>;
}

/**
 * Always keeps the real files in the state that they would have after a power failure. So `kill -9` of the
 * process simulates a power failure.
 */
export class UnsyncedWrites {
  readonly #real: RealFile;
  readonly #powerFailure: PowerFailure;
  readonly #files = new Map<number, UnsyncedFile>();

  constructor(real: RealFile, powerFailure: PowerFailure) {
    this.#real = real;
    this.#powerFailure = powerFailure;
  }

  /** Copies `bytes`, so the caller may change them afterwards. */
  add(file: number, bytes: Buffer, position: number): void {
    const unsynced: UnsyncedFile = this.#files.get(file) ?? { writes: [], lostBlocks: new Map() };
    unsynced.writes.push({ bytes: Buffer.from(bytes), position });
    this.#files.set(file, unsynced);
    for (let from = 0; from < bytes.length; ) {
      const at = position + from;
      const block = at - (at % BLOCK_BYTES);
      if (from === 0 || at === block) this.#loseBlockByChance(file, unsynced, block);
      const to = Math.min(bytes.length, from + SECTOR_BYTES - (at % SECTOR_BYTES));
      if (!unsynced.lostBlocks.has(block) && this.#powerFailure.savesSector())
        this.#real.write(file, bytes.subarray(from, to), at);
      from = to;
    }
  }

  /** Writes everything to the real file, as a successful sync does. */
  save(file: number): void {
    const { lostBlocks = [], writes = [] } = this.#files.get(file) ?? {};
    for (const [position, bytes] of lostBlocks) this.#real.write(file, bytes, position);
    for (const { bytes, position } of writes) this.#real.write(file, bytes, position);
    this.#files.delete(file);
  }

  /** Called before any other access to the files, which must see all writes. */
  saveAll(): void {
    for (const file of [...this.#files.keys()]) this.save(file);
  }

  /** Forgets the writes, as a failed sync may do. */
  drop(file: number): void {
    this.#files.delete(file);
  }

  #loseBlockByChance(file: number, { lostBlocks }: UnsyncedFile, block: number): void {
    if (lostBlocks.has(block) || !this.#powerFailure.losesBlock()) return;
    const before = this.#real.read(file, BLOCK_BYTES, block);
    lostBlocks.set(block, before);
    this.#real.write(file, Buffer.alloc(before.length), block);
  }
}
