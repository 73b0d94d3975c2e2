/**
 * The old versions of all keys, as rows in typed arrays. An object per version would take twice the memory,
 * and the garbage collector would have to scan and copy them all.
 */
import { defined } from '../base/assert.ts';
import { DiskValues } from './disk-values.ts';
import type { KeyRecord, KeyVersion, StoredValue, ValueLocation } from './key-record.ts';

const BLOCK_ROWS = 1024;

/**
 * The indexes of the doubles in a row. The last one, VALUE_SPAN, holds the offset and the length of the
 * value, as two 32-bit integers.
 */
const MOD_REVISION = 0;
const CREATE_REVISION = 1;
const VERSION = 2;
/** The row of the previous version, or 0 if there is none. */
const PREVIOUS = 3;
/** A skip pointer to a much earlier version, for fast searches, or 0 if there is none. */
const JUMP = 4;
const VALUE_SPAN = 5;
const ROW_DOUBLES = 6;

interface Block {
  /** The fields of each row. A version that was freed has the revision 0. */
  readonly doubles: Float64Array;
  /** Another view of the same memory. */
  readonly integers: Uint32Array;
  readonly chunks: (ValueLocation | undefined)[];
  /** Undefined if no version in this block has a lease. */
  leases: BigInt64Array | undefined;
  /** The number of rows that are not freed. */
  used: number;
}

/**
 * Rows are numbered from 1 in insertion order, and never reused. Each row links to the key's previous
 * version. Compactions free rows in roughly the same order, so whole blocks become free. The rows of a
 * restored snapshot are in key order, so their blocks become free only once all of them are compacted.
 */
export class OlderVersions {
  /** A block is undefined once all its rows are freed. */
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
    const block = at === 0 || row === 1 ? this.#beginBlock() : defined(this.#blocks.at(-1));
    const { doubles, integers, chunks } = block;
    const start = at * ROW_DOUBLES;
    doubles[start + MOD_REVISION] = record.modRevision;
    doubles[start + CREATE_REVISION] = record.createRevision;
    doubles[start + VERSION] = record.version;
    doubles[start + PREVIOUS] = record.older;
    doubles[start + JUMP] = this.#jumpFrom(record);
    integers[2 * (start + VALUE_SPAN)] = record.offset;
    integers[2 * (start + VALUE_SPAN) + 1] = record.length;
    chunks[at] = record.chunk;
    if (record.lease !== 0n) {
      block.leases ??= new BigInt64Array(BLOCK_ROWS);
      block.leases[at] = record.lease;
    }
    block.used += 1;
    this.#count += 1;
    record.addOlder(row);
  }

  /** A copy of the version in a row; undefined if it was freed, or if the row is 0. */
  read(row: number): KeyVersion | undefined {
    const block = this.#blockOf(row);
    const at = row % BLOCK_ROWS;
    const start = at * ROW_DOUBLES;
    const modRevision = block?.doubles[start + MOD_REVISION] ?? 0;
    if (block === undefined || modRevision === 0) return undefined;
    const { doubles, integers, chunks, leases } = block;
    return {
      chunk: chunks[at],
      offset: integers[2 * (start + VALUE_SPAN)] as number,
      length: integers[2 * (start + VALUE_SPAN) + 1] as number,
      modRevision,
      createRevision: doubles[start + CREATE_REVISION] as number,
      version: doubles[start + VERSION] as number,
      lease: leases?.[at] ?? 0n,
    };
  }

  /**
   * Frees a row. Returns its version, whose value the caller must release, or undefined like {@link read}.
   */
  remove(row: number): KeyVersion | undefined {
    const version = this.read(row);
    if (version === undefined) return undefined;
    const block = defined(this.#blockOf(row));
    block.doubles[(row % BLOCK_ROWS) * ROW_DOUBLES + MOD_REVISION] = 0;
    block.chunks[row % BLOCK_ROWS] = undefined;
    block.used -= 1;
    this.#count -= 1;
    if (block.used === 0 && block !== this.#blocks.at(-1)) this.#free(block);
    return version;
  }

  /** The memory used by a row's value: 0 if it is on disk, or if the row is freed or 0. */
  memoryOf(row: number): number {
    const at = row % BLOCK_ROWS;
    const block = this.#blockOf(row);
    if (block === undefined || block.chunks[at] === undefined || block.chunks[at] instanceof DiskValues)
      return 0;
    return block.integers[2 * (at * ROW_DOUBLES + VALUE_SPAN) + 1] as number;
  }

  /** Records the new location of a value. */
  move(row: number, { chunk, offset }: Pick<StoredValue, 'chunk' | 'offset'>): void {
    const block = defined(this.#blockOf(row));
    const at = row % BLOCK_ROWS;
    block.chunks[at] = chunk;
    block.integers[2 * (at * ROW_DOUBLES + VALUE_SPAN)] = offset;
  }

  /** The row of the previous version, or 0 if there is none or the row was freed. */
  before(row: number): number {
    return this.#field(row, PREVIOUS);
  }

  /**
   * The key's last row at or before a revision, or 0 if there is none. The revision must be readable, which
   * guarantees that no later version has been freed.
   */
  lastUpTo({ older }: KeyRecord, revision: number): number {
    let row = older;
    while (row > 0 && this.#field(row, MOD_REVISION) > revision) {
      const jump = this.#field(row, JUMP);
      row = this.#field(jump, MOD_REVISION) > revision ? jump : this.#field(row, PREVIOUS);
    }
    return row;
  }

  /** Like {@link before}, but follows the skip pointer if it leads to a row after `limit`. */
  skipBack(row: number, limit: number): number {
    const jump = this.#field(row, JUMP);
    return jump > limit ? jump : this.#field(row, PREVIOUS);
  }

  /**
   * Computes the skip pointer of a new row. If a key's versions are numbered from 1, version n points to the
   * version whose number is n with its lowest set bit cleared, as in a Fenwick tree. So a search among a
   * million versions takes a few dozen steps.
   */
  #jumpFrom({ older, olderCount }: KeyRecord): number {
    const target = olderCount & (olderCount + 1);
    let row = older;
    for (let count = olderCount; count !== target; count &= count - 1) row = this.#field(row, JUMP);
    return row;
  }

  /** Reads a field of a row. Returns 0 if the row's whole block has been freed. */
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
      chunks: new Array<ValueLocation | undefined>(BLOCK_ROWS).fill(undefined),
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
