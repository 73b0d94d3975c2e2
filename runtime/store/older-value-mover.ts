/**
 * Spills the values of old versions to files, so that a long history needs little memory. Each file holds the
 * values that were overwritten during one period, in key order, which is the order in which snapshots and
 * queries read them.
 */
import { defined } from '../base/assert.ts';
import type { ByteString } from './byte-string.ts';
import type { ChangeCursor } from './change-history.ts';
import {
  MAX_FILE_BYTES,
  OlderValueWriter,
  type ValueDisk,
  type VersionValues,
} from './older-value-writer.ts';
import { byKey, sortInSlices } from './sort-in-slices.ts';
import { type Steps, WorkMeter } from './work-meter.ts';

/** Below this total, values stay in memory. With regular compactions, most are never written. */
const MIN_SPILL_BYTES = 32 * 1024 * 1024;
/**
 * A new file must hold at least this fraction of the bytes that are already spilled, so that there are at
 * most about a hundred files. Each file keeps one block cached in memory.
 */
const MIN_SPILL_FRACTION = 1 / 16;
/** Versions are grouped by key for this many keys at a time: growing a larger map would block the server. */
const GROUPED_KEYS = 32 * 1024;
/** The work per time slice: about one millisecond. */
const UNITS_PER_SLICE = 1000;

export interface OlderValues extends VersionValues {
  /** The changes after a revision, excluding compacted ones. */
  readonly changesAfter: (revision: number) => ChangeCursor;
  /** The last complete revision. */
  readonly lastRevision: () => number;
}

/** Versions whose values are in memory, in the order in which they were replaced. */
interface Replaced {
  readonly keys: readonly ByteString[];
  /**
   * The rows of the versions of each key in `keys`. If a key appears more than once, the later group has the
   * later versions.
   */
  readonly rows: readonly (readonly number[])[];
  /** The last revision at which one of these versions was replaced. */
  readonly through: number;
}

export class OlderValueMover {
  readonly #values: OlderValues;
  readonly #disk: ValueDisk;
  readonly #later: (work: () => void) => void;
  readonly #meter = new WorkMeter(UNITS_PER_SLICE);
  /** No value that was replaced at or before this revision is in memory. */
  #movedThrough = 0;
  /**
   * If the last attempt spilled nothing, the next one waits until the old values in memory reach this size.
   */
  #nextBytes = 0;
  #isMoving = false;

  /** @param later Schedules low-priority work. */
  constructor(values: OlderValues, disk: ValueDisk, later: (work: () => void) => void) {
    this.#values = values;
    this.#disk = disk;
    this.#later = later;
  }

  /** Call this after each command. Starts a file if enough old values are in memory. */
  advance(): void {
    const { olderBytes, diskBytes } = this.#values.arena;
    const thresholdBytes = Math.max(this.#leastBytes, this.#nextBytes, diskBytes * MIN_SPILL_FRACTION);
    if (olderBytes <= thresholdBytes || this.#isMoving) return;
    this.#isMoving = true;
    this.#values.arena.isMovingToDisk = true;
    void this.#move();
  }

  async #move(): Promise<void> {
    const { keys, rows, through } = await this.#inSlices(this.#collect());
    const comparator = await this.#inSlices(sortedIndexes(keys, this.#meter));
    const writer = new OlderValueWriter(this.#values, this.#disk);
    let isWritten = true;
    for (const at of comparator) {
      for (const row of defined(rows[at])) if (isWritten && writer.add(row)) isWritten = await writer.flush();
    }
    isWritten = isWritten && (await writer.flush());
    writer.end();
    if (isWritten) this.#movedThrough = through;
    const { arena } = this.#values;
    arena.isMovingToDisk = false;
    while (!arena.evacuate(UNITS_PER_SLICE)) await this.#pause();
    this.#isMoving = false;
    // Versions that are compacted but not yet freed stay in memory, as does everything if the disk is full.
    // Back off in these cases, or every command would start another futile attempt.
    const hasMoved = isWritten && rows.length > 0;
    this.#nextBytes = hasMoved ? 0 : arena.olderBytes + this.#leastBytes;
    if (hasMoved) this.advance();
  }

  get #leastBytes(): number {
    return this.#disk.files.leastBytes ?? MIN_SPILL_BYTES;
  }

  *#collect(): Steps<Replaced> {
    const { older, changesAfter, lastRevision } = this.#values;
    const keys: ByteString[] = [];
    const rows: number[][] = [];
    const groups = new Map<ByteString, number[]>();
    const last = lastRevision();
    let through = this.#movedThrough;
    let bytes = 0;
    for (const change = changesAfter(through); change.revision <= last; change.advance()) {
      if (bytes >= MAX_FILE_BYTES && change.revision > through) break;
      through = change.revision;
      this.#meter.countItems(1);
      if (this.#meter.isSpent) yield;
      const length = older.memoryOf(change.row);
      if (length === 0) continue;
      bytes += length;
      const group = groups.get(change.key);
      if (group !== undefined) {
        group.push(change.row);
        continue;
      }
      if (groups.size === GROUPED_KEYS) groups.clear();
      const started = [change.row];
      groups.set(change.key, started);
      rows.push(started);
      keys.push(change.key);
    }
    return { keys, rows, through };
  }

  async #inSlices<Result>(steps: Steps<Result>): Promise<Result> {
    for (;;) {
      this.#meter.refill();
      const { done, value } = steps.next();
      if (done === true) return value;
      await this.#pause();
    }
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#later(resolve));
  }
}

/** The indexes of `keys`, sorted by key. */
function sortedIndexes(keys: readonly ByteString[], meter: WorkMeter): Steps<Uint32Array> {
  const comparator = byKey((position) => keys[position] as ByteString);
  return sortInSlices(keys.length, comparator, meter);
}

/**
 * Spills old values while restoring a snapshot, which may be larger than memory. Its versions already arrive
 * in key order.
 */
export class RestoredValueMover {
  readonly #values: VersionValues;
  readonly #disk: ValueDisk;
  readonly #writer: OlderValueWriter;
  #hasFailed = false;
  #nextRow = 1;

  constructor(values: VersionValues, disk: ValueDisk) {
    this.#values = values;
    this.#disk = disk;
    this.#writer = new OlderValueWriter(values, disk);
  }

  /** Call this after each version. */
  advance(): void {
    const { leastBytes = MIN_SPILL_BYTES } = this.#disk.files;
    if (this.#values.arena.olderBytes <= leastBytes || this.#hasFailed) return;
    const { lastRow } = this.#values.older;
    for (let isFull = false; !isFull && this.#nextRow <= lastRow; this.#nextRow += 1)
      isFull = this.#writer.add(this.#nextRow);
    this.#hasFailed = !this.#writer.flushSync();
  }

  end(): void {
    this.#writer.end();
  }
}
