/** The arena that stores values. Those of old versions may be spilled to disk. */

import { BrokenInvariantError } from '../base/errors.ts';
import { DiskValues } from './disk-values.ts';
import type { Chunk, KeyRecord, KeyRecords, StoredValue, ValueLocation } from './key-record.ts';
import type { OlderVersions } from './older-versions.ts';

const CHUNK_BYTES = 32 * 1024;
/** A value of at least this size gets its own chunk. */
const LARGE_BYTES = CHUNK_BYTES / 4;
/**
 * How many values to evacuate (move out of a sparse chunk) each time a value is stored or released. A chunk
 * becomes sparse only after half of it has been released, so evacuation keeps up at this rate.
 */
const EVACUATION_BATCH = 4;
/**
 * How many dropped chunks to keep for reuse. Allocating is costly, because V8 starts a full garbage
 * collection after every 64 MiB of new buffers.
 */
const MAX_SPARES = 512;
/**
 * The buffers of dropped chunks that no view refers to. All stores share them, because after a split one
 * shard shrinks while the others grow.
 */
const spares: Uint8Array[] = [];
/** Defragmentation skips chunks whose live fraction is at least this. */
const NEARLY_FULL = 7 / 8;
const NOTHING = new Uint8Array(0);

/**
 * Small values share chunks. A separate array would cost 300 bytes and two microseconds per value, and a view
 * into the command would keep the whole received frame alive. A chunk that is less than half live is
 * evacuated incrementally, so the arena uses at most about twice the size of the values.
 */
export class ValueArena {
  readonly #records: KeyRecords;
  readonly #older: OlderVersions;
  #heldBytes = 0;
  #liveBytes = 0;
  #olderBytes = 0;
  #diskBytes = 0;
  /** Undefined before the first value. */
  #current: Chunk | undefined;
  /** The chunks with live values. */
  readonly #chunks = new Set<Chunk>();
  /** The queue of chunks to evacuate. */
  #sparse: Chunk[] = [];
  /**
   * True during a spill. Evacuation pauses meanwhile, because most of the values that it would move are about
   * to be spilled.
   */
  isMovingToDisk = false;

  constructor(records: KeyRecords, older: OlderVersions) {
    this.#records = records;
    this.#older = older;
  }

  /** The size of all chunks, and of the values on the disk. */
  get heldBytes(): number {
    return this.#heldBytes + this.#diskBytes;
  }

  /** The size of all values. */
  get liveBytes(): number {
    return this.#liveBytes + this.#diskBytes;
  }

  /** The total size of the old values that are in memory. */
  get olderBytes(): number {
    return this.#olderBytes;
  }

  /** The size of the values on the disk. */
  get diskBytes(): number {
    return this.#diskBytes;
  }

  /** Copies `value` into the arena as the latest value of a key, which loses its previous value. */
  assign(record: KeyRecord, value: Uint8Array): void {
    const { chunk: before, length } = record;
    record.setValue(undefined, 0, 0, 0);
    this.#release(before, length);
    if (value.length > 0) this.#store(record, value);
  }

  /** Transfers the value of a key to `record.older`. That row must already have the value's location. */
  handOver(record: KeyRecord): void {
    const { chunk } = record;
    if (chunk === undefined || chunk instanceof DiskValues) return;
    chunk.owners[record.slot] = record.older;
    this.#olderBytes += record.length;
    record.setValue(undefined, 0, 0, 0);
  }

  /** Releases the value of an old version whose row has been freed. */
  releaseOlder({ chunk, length }: StoredValue): void {
    if (chunk instanceof DiskValues) {
      this.#diskBytes -= length;
      chunk.release(length);
      return;
    }
    this.#olderBytes -= length;
    this.#release(chunk, length);
  }

  /** Points a row at its copy on disk and frees the memory. Has no effect if the row was freed meanwhile. */
  moveToDisk(row: number, disk: DiskValues, offset: number): void {
    const version = this.#older.read(row);
    if (version === undefined) return;
    const { length } = version;
    this.#older.move(row, { chunk: disk, offset });
    this.releaseOlder(version);
    this.#diskBytes += length;
    disk.keep(length);
  }

  /**
   * Returns a view of a value. The view never changes, because its chunk is no longer recycled.
   */
  valueOf(value: StoredValue): Uint8Array {
    const { chunk } = value;
    if (chunk !== undefined && !(chunk instanceof DiskValues)) chunk.isRead = true;
    return this.borrow(value);
  }

  /** Returns a view of a value that must be copied at once: the next change to any store may overwrite it. */
  borrow({ chunk, offset, length }: StoredValue): Uint8Array {
    if (chunk === undefined) return NOTHING;
    if (chunk instanceof DiskValues) return chunk.read(offset, length);
    if (chunk.bytes === NOTHING)
      throw new BrokenInvariantError('Cannot read a value: its version was freed.');
    return chunk.bytes.subarray(offset, offset + length);
  }

  /** True if some chunks are still to be evacuated. */
  get isEvacuating(): boolean {
    return this.#sparse.length > 0;
  }

  /** Starts to evacuate all chunks that are not nearly full. */
  defragment(): void {
    for (const chunk of this.#chunks) {
      if (chunk !== this.#current && chunk.live < chunk.bytes.length * NEARLY_FULL) this.#free(chunk);
    }
  }

  #store(record: KeyRecord, value: Uint8Array): void {
    const chunk = this.#allocate(~record.row, value);
    record.setValue(chunk, chunk.owners.length - 1, chunk.used - value.length, value.length);
  }

  /** Returns the chunk, whose used bytes now end with the value. */
  #allocate(owner: number, value: Uint8Array): Chunk {
    const chunk = this.#chunkFor(value.length);
    chunk.bytes.set(value, chunk.used);
    chunk.used += value.length;
    chunk.live += value.length;
    chunk.owners.push(owner);
    this.#liveBytes += value.length;
    return chunk;
  }

  #release(chunk: ValueLocation | undefined, length: number): void {
    if (chunk !== undefined && !(chunk instanceof DiskValues)) this.#deallocate(chunk, length);
    if (this.#sparse.length > 0 && !this.isMovingToDisk) this.evacuate(EVACUATION_BATCH);
  }

  #deallocate(chunk: Chunk, length: number): void {
    chunk.live -= length;
    this.#liveBytes -= length;
    if (chunk !== this.#current) this.#freeIfSparse(chunk);
  }

  #chunkFor(bytes: number): Chunk {
    if (bytes >= LARGE_BYTES) return this.#newChunk(bytes);
    const full = this.#current;
    if (full !== undefined && full.used + bytes <= CHUNK_BYTES && full.owners.length < CHUNK_BYTES)
      return full;
    this.#current = this.#newChunk(CHUNK_BYTES);
    if (full !== undefined) this.#freeIfSparse(full);
    return this.#current;
  }

  #freeIfSparse(chunk: Chunk): void {
    if (chunk.live * 2 < chunk.bytes.length) this.#free(chunk);
  }

  /** Frees a chunk at once if it has no live values; otherwise evacuates it first. */
  #free(chunk: Chunk): void {
    if (chunk.evacuated !== undefined) return;
    chunk.evacuated = 0;
    if (chunk.live > 0) this.#sparse.push(chunk);
    else this.#drop(chunk);
  }

  #drop(chunk: Chunk): void {
    this.#heldBytes -= chunk.bytes.length;
    this.#chunks.delete(chunk);
    if (chunk.isRead || chunk.bytes.length !== CHUNK_BYTES || spares.length === MAX_SPARES) return;
    spares.push(chunk.bytes);
    chunk.bytes = NOTHING;
  }

  /**
   * Moves live values from sparse chunks to the current one, and frees the emptied chunks. Processes at most
   * `limit` values. Returns true if no sparse chunk is left.
   */
  evacuate(limit: number): boolean {
    for (let left = limit; left > 0; left--) {
      const chunk = this.#sparse[0];
      if (chunk === undefined) return true;
      const owner = chunk.live === 0 ? undefined : chunk.owners[chunk.evacuated as number];
      if (owner === undefined) {
        this.#drop(chunk);
        this.#sparse.shift();
        continue;
      }
      chunk.evacuated = (chunk.evacuated as number) + 1;
      this.#move(owner, chunk);
    }
    return this.#sparse.length === 0;
  }

  /** Moves the owner's value to the current chunk, if it is still in `from`. */
  #move(owner: number, from: Chunk): void {
    const stored = owner < 0 ? this.#records.at(~owner) : this.#older.read(owner);
    if (stored?.chunk !== from) return;
    const { offset, length } = stored;
    const value = from.bytes.subarray(offset, offset + length);
    this.#deallocate(from, length);
    if (owner < 0) {
      this.#store(stored as KeyRecord, value);
    } else {
      const chunk = this.#allocate(owner, value);
      this.#older.move(owner, { chunk, offset: chunk.used - length });
    }
  }

  #newChunk(bytes: number): Chunk {
    this.#heldBytes += bytes;
    const memory = (bytes === CHUNK_BYTES ? spares.pop() : undefined) ?? new Uint8Array(bytes);
    const chunk = { bytes: memory, used: 0, live: 0, owners: [], evacuated: undefined, isRead: false };
    this.#chunks.add(chunk);
    return chunk;
  }
}
