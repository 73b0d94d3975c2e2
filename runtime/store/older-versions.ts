/**
 * The earlier versions of all keys, as rows of numbers. An object for each would take twice the memory, and
 * the garbage collector would copy and visit all of them.
 */
import { DiskValues } from './disk-values.ts';
import type { KeyRecord, KeyVersion } from './key-record.ts';
import type { Placed, ValuePlace } from './value-arena.ts';

const BLOCK_ROWS = 1024;

/** The doubles of a row. The last one has the offset and the length of the value, as two 32-bit integers. */
const MOD_REVISION = 0;
const CREATE_REVISION = 1;
const VERSION = 2;
/** The row of the version before; 0 if there was none. */
const PREVIOUS = 3;
/** The row of a much earlier version, for fast searches; 0 if there was none. */
const JUMP = 4;
const PLACE = 5;
const ROW_DOUBLES = 6;

interface Block {
  /** The fields of each row. A version that was freed has the revision 0. */
  readonly doubles: Float64Array;
  /** The same memory. */
  readonly integers: Uint32Array;
  readonly places: (ValuePlace | undefined)[];
  /** Undefined if no version in this block has a lease. */
  leases: BigInt64Array | undefined;
  /** The number of rows that are not freed. */
  used: number;
}

/**
 * Rows are numbered from 1 on, in the order in which they are added, and never used again. Each row of a key
 * knows the one before. Compactions free versions in about the same order, so that whole blocks get free.
 * Those of a restored snapshot are in the order of the keys, and get free when all of them are compacted.
 */
export class OlderVersions {
  /** Undefined: all rows of the block are freed. */
  readonly #blocks: (Block | undefined)[] = [];
  /** The number of blocks that were removed from the front of `#blocks`. */
  #removedBlocks = 0;
  #lastRow = 0;
  #count = 0;

  /** 0 if there is none yet. */
  get lastRow(): number {
    return this.#lastRow;
  }

  /** The number of rows that are not freed. */
  get count(): number {
    return this.#count;
  }

  /** Adds the latest version of a key, which is about to change. Its row is then `record.older`. */
  add(record: KeyRecord): void {
    this.#lastRow += 1;
    const row = this.#lastRow;
    const at = row % BLOCK_ROWS;
    const block = at === 0 || row === 1 ? this.#beginBlock() : (this.#blocks.at(-1) as Block);
    const { doubles, integers, places } = block;
    const start = at * ROW_DOUBLES;
    doubles[start + MOD_REVISION] = record.modRevision;
    doubles[start + CREATE_REVISION] = record.createRevision;
    doubles[start + VERSION] = record.version;
    doubles[start + PREVIOUS] = record.older;
    doubles[start + JUMP] = this.#jumpFrom(record);
    integers[2 * (start + PLACE)] = record.offset;
    integers[2 * (start + PLACE) + 1] = record.length;
    places[at] = record.chunk;
    if (record.lease !== 0n) {
      block.leases ??= new BigInt64Array(BLOCK_ROWS);
      block.leases[at] = record.lease;
    }
    block.used += 1;
    this.#count += 1;
    record.older = row;
    record.olderCount = (record.olderCount + 1) | 0;
  }

  /** A copy of the version in a row; undefined if it was freed, or if the row is 0. */
  read(row: number): KeyVersion | undefined {
    const block = this.#blockOf(row);
    const at = row % BLOCK_ROWS;
    const start = at * ROW_DOUBLES;
    const modRevision = block?.doubles[start + MOD_REVISION] ?? 0;
    if (block === undefined || modRevision === 0) return undefined;
    const { doubles, integers, places, leases } = block;
    return {
      chunk: places[at],
      slot: 0,
      offset: integers[2 * (start + PLACE)] as number,
      length: integers[2 * (start + PLACE) + 1] as number,
      modRevision,
      createRevision: doubles[start + CREATE_REVISION] as number,
      version: doubles[start + VERSION] as number,
      lease: leases?.[at] ?? 0n,
    };
  }

  /** Frees a row. Returns its version, whose value is still to be released; undefined as {@link read}. */
  remove(row: number): KeyVersion | undefined {
    const version = this.read(row);
    if (version === undefined) return undefined;
    const block = this.#blockOf(row) as Block;
    block.doubles[(row % BLOCK_ROWS) * ROW_DOUBLES + MOD_REVISION] = 0;
    block.places[row % BLOCK_ROWS] = undefined;
    block.used -= 1;
    this.#count -= 1;
    if (block.used === 0 && block !== this.#blocks.at(-1)) this.#free(block);
    return version;
  }

  /** The size of the value in memory; 0 if it is on the disk, or if the row was freed or is 0. */
  memoryOf(row: number): number {
    const at = row % BLOCK_ROWS;
    const block = this.#blockOf(row);
    if (block === undefined || block.places[at] === undefined || block.places[at] instanceof DiskValues)
      return 0;
    return block.integers[2 * (at * ROW_DOUBLES + PLACE) + 1] as number;
  }

  /** Notes the new place of a value. */
  move(row: number, { chunk, offset }: Pick<Placed, 'chunk' | 'offset'>): void {
    const block = this.#blockOf(row) as Block;
    const at = row % BLOCK_ROWS;
    block.places[at] = chunk;
    block.integers[2 * (at * ROW_DOUBLES + PLACE)] = offset;
  }

  /** The row of the version before; 0 if there was none, or if the row was freed. */
  before(row: number): number {
    return this.#field(row, PREVIOUS);
  }

  /**
   * The last row of a key that was put or deleted at or before a revision; 0 if there is none. The revision
   * must be readable: later versions are not freed then.
   */
  lastUpTo({ older }: KeyRecord, revision: number): number {
    let row = older;
    while (row > 0 && this.#field(row, MOD_REVISION) > revision) {
      const jump = this.#field(row, JUMP);
      row = this.#field(jump, MOD_REVISION) > revision ? jump : this.#field(row, PREVIOUS);
    }
    return row;
  }

  /** As {@link before}, but may skip versions, of which none is in `limit` or an earlier row. */
  longBefore(row: number, limit: number): number {
    const jump = this.#field(row, JUMP);
    return jump > limit ? jump : this.#field(row, PREVIOUS);
  }

  /**
   * If the versions of a key are counted from 1 on, each one jumps to that whose number lacks the lowest bit
   * of its own, as in a Fenwick tree. So a search among a million versions takes some dozen steps.
   */
  #jumpFrom({ older, olderCount }: KeyRecord): number {
    const target = olderCount & (olderCount + 1);
    let row = older;
    for (let count = olderCount; count !== target; count &= count - 1) row = this.#field(row, JUMP);
    return row;
  }

  /** 0 if the row was freed with its block. */
  #field(row: number, field: number): number {
    return this.#blockOf(row)?.doubles[(row % BLOCK_ROWS) * ROW_DOUBLES + field] ?? 0;
  }

  #blockOf(row: number): Block | undefined {
    return this.#blocks[Math.floor(row / BLOCK_ROWS) - this.#removedBlocks];
  }

  #beginBlock(): Block {
    const full = this.#blocks.at(-1);
    const doubles = new Float64Array(BLOCK_ROWS * ROW_DOUBLES);
    const block: Block = {
      doubles,
      integers: new Uint32Array(doubles.buffer),
      places: new Array<ValuePlace | undefined>(BLOCK_ROWS).fill(undefined),
      leases: undefined,
      used: 0,
    };
    this.#blocks.push(block);
    if (full?.used === 0) this.#free(full);
    return block;
  }

  #free(block: Block): void {
    this.#blocks[this.#blocks.indexOf(block)] = undefined;
    while (this.#blocks[0] === undefined) {
      this.#blocks.shift();
      this.#removedBlocks += 1;
    }
  }
}
