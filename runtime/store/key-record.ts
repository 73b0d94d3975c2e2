/**
 * The latest version of each key, as rows in typed arrays. V8 marks the whole heap after every 64 MiB of new
 * values, and with an object per key that takes three times as long.
 */

import { defined } from '../base/assert.ts';
import type { ByteString } from './byte-string.ts';
import type { DiskValues } from './disk-values.ts';
import { KeyIndex } from './key-index.ts';

/** Blocks are small, because a host has a store for each of its groups. */
const BLOCK_ROWS = 256;

/** The indexes of the doubles in a row. */
const MOD_REVISION = 0;
const CREATE_REVISION = 1;
const VERSION = 2;
const OLDER = 3;
const ROW_DOUBLES = 6;
/** The indexes of the 32-bit integers, which take the place of the last two doubles. */
const OFFSET = 8;
const LENGTH = 9;
const SLOT = 10;
const OLDER_COUNT = 11;

/** A buffer of the ValueArena. */
export interface Chunk {
  /** Empty once the chunk has been dropped and its memory recycled. */
  bytes: Uint8Array;
  /** The number of written bytes. They are not overwritten before the chunk is dropped. */
  used: number;
  /** The number of bytes that have an owner. Invariant: 0 <= live <= used. */
  live: number;
  /**
   * The owner of each value: a row of OlderVersions, or the complement (`~row`) of a row of KeyRecords. Some
   * values may since have been moved or freed, and their rows reused.
   */
  readonly owners: number[];
  /** How many owners the evacuation has processed, or undefined if the chunk is not being evacuated. */
  evacuated: number | undefined;
  /** Whether views of the bytes may exist. They must never change, so such a chunk is not recycled. */
  isRead: boolean;
}

export type ValueLocation = Chunk | DiskValues;

/** Where a value is. An empty value has no chunk. */
export interface StoredValue {
  readonly chunk: ValueLocation | undefined;
  readonly offset: number;
  readonly length: number;
}

/** A version of a key. A reference to the latest version is valid only until the key changes again. */
export interface KeyVersion extends StoredValue {
  /** The revision of the put or deletion. */
  readonly modRevision: number;
  /** 0 for a deletion. */
  readonly createRevision: number;
  /** How many times the key was set since it was created; 0 for a deletion. */
  readonly version: number;
  readonly lease: bigint;
}

/** A free row has no key, no chunk, and zeros in all fields. */
class Block {
  readonly doubles: Float64Array = new Float64Array(BLOCK_ROWS * ROW_DOUBLES);
  readonly integers: Int32Array = new Int32Array(this.doubles.buffer);
  readonly keys = new Array<ByteString | undefined>(BLOCK_ROWS).fill(undefined);
  readonly chunks = new Array<ValueLocation | undefined>(BLOCK_ROWS).fill(undefined);
  /** Undefined until a key in this block gets a lease. */
  leases: BigInt64Array | undefined;
  used = 0;
  /** No row before this one is free. */
  firstFree = 0;
}

export class KeyRecords {
  readonly #rows = new KeyIndex((row) => this.#blocks[Math.floor(row / BLOCK_ROWS)]?.keys[row % BLOCK_ROWS]);
  /** A block is undefined while all its rows are free. */
  readonly #blocks: (Block | undefined)[] = [];
  /** The indexes of all blocks that have a free row. */
  readonly #withRoom: number[] = [];

  get(key: ByteString): KeyRecord | undefined {
    const row = this.#rows.get(key);
    return row < 0 ? undefined : this.at(row);
  }

  /** The record in a row, which is empty or undefined if the row is free. */
  at(row: number): KeyRecord | undefined {
    const block = this.#blocks[Math.floor(row / BLOCK_ROWS)];
    return block && new KeyRecord(block, row);
  }

  /** Adds a new key, without a version. */
  add(key: ByteString): KeyRecord {
    if (this.#withRoom.length === 0) this.#withRoom.push(this.#blocks.length);
    const index = defined(this.#withRoom.at(-1));
    this.#blocks[index] ??= new Block();
    const block = this.#blocks[index];
    const at = block.keys.indexOf(undefined, block.firstFree);
    block.keys[at] = key;
    block.firstFree = at + 1;
    block.used += 1;
    if (block.used === BLOCK_ROWS) this.#withRoom.pop();
    const row = index * BLOCK_ROWS + at;
    this.#rows.add(key, row);
    return new KeyRecord(block, row);
  }

  /** Removes a key whose latest version is a deletion, and so has neither a value nor a lease. */
  remove({ key, row }: KeyRecord): void {
    this.#rows.delete(key);
    const index = Math.floor(row / BLOCK_ROWS);
    const block = defined(this.#blocks[index]);
    const at = row % BLOCK_ROWS;
    block.keys[at] = undefined;
    block.doubles.fill(0, at * ROW_DOUBLES, (at + 1) * ROW_DOUBLES);
    block.firstFree = Math.min(block.firstFree, at);
    if (block.used === BLOCK_ROWS) this.#withRoom.push(index);
    block.used -= 1;
    if (block.used === 0) this.#blocks[index] = undefined;
  }
}

/**
 * A view of a key's row, which follows the changes of the key. `older-versions.ts` has the earlier versions.
 *
 * A snapshot keeps views across time slices, in which a compaction may remove a key and a put may reuse its
 * row. That is harmless: all versions of the new key are later than the snapshot's revision, so it skips
 * them.
 */
export class KeyRecord implements KeyVersion {
  readonly key: ByteString;
  readonly row: number;
  readonly #block: Block;
  readonly #at: number;

  constructor(block: Block, row: number) {
    this.#block = block;
    this.#at = row % BLOCK_ROWS;
    // Not an assertion: the arena also looks at free rows, which have no key, and reads only their chunk.
    this.key = block.keys[this.#at] as ByteString;
    this.row = row;
  }

  get modRevision(): number {
    return this.#double(MOD_REVISION);
  }

  get createRevision(): number {
    return this.#double(CREATE_REVISION);
  }

  get version(): number {
    return this.#double(VERSION);
  }

  /** The row of the previous version in OlderVersions, or 0 if there is none. */
  get older(): number {
    return this.#double(OLDER);
  }

  /** The number of earlier versions, including those that were freed, modulo 2^32. */
  get olderCount(): number {
    return this.#integer(OLDER_COUNT);
  }

  get lease(): bigint {
    return this.#block.leases?.[this.#at] ?? 0n;
  }

  get chunk(): ValueLocation | undefined {
    return this.#block.chunks[this.#at];
  }

  /** The index in the chunk's `owners`. */
  get slot(): number {
    return this.#integer(SLOT);
  }

  get offset(): number {
    return this.#integer(OFFSET);
  }

  get length(): number {
    return this.#integer(LENGTH);
  }

  setVersion(modRevision: number, createRevision: number, version: number): void {
    const { doubles } = this.#block;
    const start = this.#at * ROW_DOUBLES;
    doubles[start + MOD_REVISION] = modRevision;
    doubles[start + CREATE_REVISION] = createRevision;
    doubles[start + VERSION] = version;
  }

  setLease(lease: bigint): void {
    if (lease === this.lease) return;
    this.#block.leases ??= new BigInt64Array(BLOCK_ROWS);
    this.#block.leases[this.#at] = lease;
  }

  /** Only the arena calls this. */
  setValue(chunk: ValueLocation | undefined, slot: number, offset: number, length: number): void {
    const { chunks, integers } = this.#block;
    const start = 2 * this.#at * ROW_DOUBLES;
    chunks[this.#at] = chunk;
    integers[start + SLOT] = slot;
    integers[start + OFFSET] = offset;
    integers[start + LENGTH] = length;
  }

  /** Links to the row in OlderVersions to which the latest version has just been copied. */
  addOlder(row: number): void {
    const start = this.#at * ROW_DOUBLES;
    this.#block.doubles[start + OLDER] = row;
    this.#block.integers[2 * start + OLDER_COUNT] = this.olderCount + 1;
  }

  #double(field: number): number {
    return this.#block.doubles[this.#at * ROW_DOUBLES + field] as number;
  }

  #integer(field: number): number {
    return this.#block.integers[2 * this.#at * ROW_DOUBLES + field] as number;
  }
}
