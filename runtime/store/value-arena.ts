/** The arena that stores values. Those of old versions may be spilled to disk. */
import { BrokenInvariantError } from '../raft/errors.ts';
import { DiskValues } from './disk-values.ts';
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
const MAX_SPARES = 128;
/** Defragmentation skips chunks whose live fraction is at least this. */
const NEARLY_FULL = 7 / 8;
const NOTHING = new Uint8Array(0);

export interface Chunk {
  /** Empty once the chunk has been dropped and its memory recycled. */
  bytes: Uint8Array;
  /** The number of written bytes. They are not overwritten before the chunk is dropped. */
  used: number;
  /** The number of bytes that have an owner. Invariant: 0 <= live <= used. */
  live: number;
  /**
   * The owner of each value: an object, or the row of an old version. Some values may since have been moved
   * or freed.
   */
  readonly owners: (ValueOwner | number)[];
  /** How many owners the evacuation has processed, or undefined if the chunk is not being evacuated. */
  evacuated: number | undefined;
  /** Whether views of the bytes may exist. They must never change, so such a chunk is not recycled. */
  isRead: boolean;
}

export type ValueLocation = Chunk | DiskValues;

/** The owner of a value in the arena. Only the arena changes these fields. */
export interface ValueOwner {
  chunk: ValueLocation | undefined;
  /** The index in the chunk's `owners`. */
  slot: number;
  offset: number;
  length: number;
}

/**
 * Small values share chunks. A separate array would cost 300 bytes and two microseconds per value, and a view
 * into the command would keep the whole received frame alive. A chunk that is less than half live is
 * evacuated incrementally, so the arena uses at most about twice the size of the values.
 */
export class ValueArena {
  readonly #older: OlderVersions;
  #heldBytes = 0;
  #liveBytes = 0;
  #olderBytes = 0;
  #diskBytes = 0;
  /** Undefined before the first value. */
  #current: Chunk | undefined;
  /** The chunks with live values. */
  readonly #chunks = new Set<Chunk>();
  /** The buffers of dropped chunks that no view refers to. New chunks reuse them. */
  readonly #spares: Uint8Array[] = [];
  /** The queue of chunks to evacuate. */
  #sparse: Chunk[] = [];
  /**
   * True during a spill. Evacuation pauses meanwhile, because most of the values that it would move are about
   * to be spilled.
   */
  isMovingToDisk = false;

  constructor(older: OlderVersions) {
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

  /** Copies `value` into the arena as the value of `owner`, which loses its previous value. */
  assign(owner: ValueOwner, value: Uint8Array): void {
    this.release(owner);
    if (value.length > 0) this.#allocate(owner, value);
  }

  /**
   * Transfers the value of `owner` to a row in OlderVersions. The row must already have the value's location.
   */
  handOver(owner: ValueOwner, row: number): void {
    if (owner.chunk === undefined || owner.chunk instanceof DiskValues) return;
    owner.chunk.owners[owner.slot] = row;
    this.#olderBytes += owner.length;
    owner.chunk = undefined;
    owner.length = 0;
  }

  /** Releases the value of an old version whose row has been freed. */
  releaseOlder(version: ValueOwner): void {
    const { chunk, length } = version;
    if (chunk instanceof DiskValues) {
      this.#diskBytes -= length;
      chunk.release(length);
      return;
    }
    this.#olderBytes -= length;
    this.release(version);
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
   * Returns a view of the value of `owner`. The view never changes, because its chunk is no longer recycled.
   */
  valueOf(owner: ValueOwner): Uint8Array {
    const { chunk } = owner;
    if (chunk === undefined) return NOTHING;
    if (chunk instanceof DiskValues) return chunk.read(owner.offset, owner.length);
    if (chunk.bytes === NOTHING)
      throw new BrokenInvariantError('Cannot read a value: its version was freed.');
    chunk.isRead = true;
    return chunk.bytes.subarray(owner.offset, owner.offset + owner.length);
  }

  /** Copies a value that is in memory to `target`. */
  copy({ chunk, offset, length }: ValueOwner, target: Uint8Array, start: number): void {
    if (chunk !== undefined && !(chunk instanceof DiskValues))
      target.set(chunk.bytes.subarray(offset, offset + length), start);
  }

  /** Deletes the value of `owner`. */
  release(owner: ValueOwner): void {
    const { chunk } = owner;
    if (chunk !== undefined && !(chunk instanceof DiskValues)) this.#deallocate(owner, chunk);
    if (this.#sparse.length > 0 && !this.isMovingToDisk) this.evacuate(EVACUATION_BATCH);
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

  #allocate(owner: ValueOwner, value: Uint8Array): void {
    const chunk = this.#chunkFor(value.length);
    owner.chunk = chunk;
    owner.offset = chunk.used;
    owner.length = value.length;
    chunk.bytes.set(value, chunk.used);
    chunk.used += value.length;
    chunk.live += value.length;
    this.#liveBytes += value.length;
    owner.slot = chunk.owners.push(owner) - 1;
  }

  #deallocate(owner: ValueOwner, chunk: Chunk): void {
    chunk.live -= owner.length;
    this.#liveBytes -= owner.length;
    owner.chunk = undefined;
    owner.length = 0;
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
    if (chunk.isRead || chunk.bytes.length !== CHUNK_BYTES || this.#spares.length === MAX_SPARES) return;
    this.#spares.push(chunk.bytes);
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
      if (typeof owner === 'number') this.#moveOlder(owner, chunk);
      else if (owner.chunk === chunk) this.#move(owner, chunk);
    }
    return this.#sparse.length === 0;
  }

  #moveOlder(row: number, chunk: Chunk): void {
    const version = this.#older.read(row);
    if (version?.chunk !== chunk) return;
    this.#olderBytes -= version.length;
    this.#move(version, chunk);
    this.#older.move(row, version);
    this.handOver(version, row);
  }

  #move(owner: ValueOwner, chunk: Chunk): void {
    const value = chunk.bytes.subarray(owner.offset, owner.offset + owner.length);
    this.#deallocate(owner, chunk);
    this.#allocate(owner, value);
  }

  #newChunk(bytes: number): Chunk {
    this.#heldBytes += bytes;
    const memory = (bytes === CHUNK_BYTES ? this.#spares.pop() : undefined) ?? new Uint8Array(bytes);
    const chunk = { bytes: memory, used: 0, live: 0, owners: [], evacuated: undefined, isRead: false };
    this.#chunks.add(chunk);
    return chunk;
  }
}
