/**
 * Decides when a part is split, united with the one before it, or moved. It reads no clock: the leader of the
 * part gives it the figures of the moment.
 */

import type { ByteString } from '../store/byte-string.ts';
import type { TableRecord } from './table-record.ts';

export interface PartFigures {
  readonly atMs: number;
  readonly bytes: number;
  /** Rises with each write. */
  readonly revision: number;
}

const MINUTE_MS = 60_000;
const SMALL_FOR_MS = 10 * MINUTE_MS;
/** Two small parts together have a quarter of the size at which a part is split. */
const SMALL_SHARE = 1 / 8;
/** A host takes many more writes in a minute than these. A part with fewer is not split because of them. */
const MANY_WRITES = 60_000;
/** Both halves must get at least this share of the writes. */
const LEAST_SHARE = 1 / 4;

export class PartPlanner {
  /** In the last full minute. */
  writes = 0;
  /** Whether the part has to be split because of its size. */
  isLarge = false;
  /** The figures when the present minute began. */
  #minute: PartFigures | null = null;
  #smallSinceMs: number | null = null;
  #wholeUntilMs = Number.NEGATIVE_INFINITY;
  /** The middle of the writes, a minute ago. */
  #middle: ByteString | undefined;

  /** To be called about every second. Returns true when a minute is over. */
  observe(now: PartFigures, { partBytes }: Pick<TableRecord, 'partBytes'>): boolean {
    this.#minute ??= now;
    const isOver = now.atMs - this.#minute.atMs >= MINUTE_MS;
    this.isLarge = now.bytes > partBytes && now.atMs >= this.#wholeUntilMs;
    if (isOver) {
      this.writes = now.revision - this.#minute.revision;
      this.#minute = now;
    }
    const isSmall = now.bytes < partBytes * SMALL_SHARE && this.writes < MANY_WRITES * SMALL_SHARE;
    this.#smallSinceMs = isSmall ? (this.#smallSinceMs ?? now.atMs) : null;
    return isOver;
  }

  /** The keys of the part must stay together. They are looked at again after a minute. */
  keepWhole(atMs: number): void {
    this.#wholeUntilMs = atMs + MINUTE_MS;
  }

  /** Whether the part has been small for ten minutes. */
  isSmall(atMs: number): boolean {
    return this.#smallSinceMs !== null && atMs - this.#smallSinceMs >= SMALL_FOR_MS;
  }

  /**
   * The place at which the part is split because of its writes. To be called once a minute, with the writes
   * to all parts that this host leads, and with the places of the latest writes. If keys are only added at
   * the end, no place divides the writes of the next minute, so the part stays whole.
   */
  middleOfWrites(hostWrites: number, latest: () => readonly ByteString[]): ByteString | undefined {
    const before = this.#middle;
    this.#middle = undefined;
    if (this.writes < MANY_WRITES || this.writes <= hostWrites / 2) return undefined;
    const places = latest().toSorted();
    this.#middle = places[Math.floor(places.length / 2)];
    if (before === undefined) return undefined;
    const share = places.filter((place) => place < before).length / places.length;
    return share >= LEAST_SHARE && share <= 1 - LEAST_SHARE ? before : undefined;
  }
}

/** Whether the part and the one before it are both small. */
export function canMerge({ parts }: TableRecord, id: number, leastParts: number): boolean {
  const at = parts.findIndex((part) => part.id === id);
  return parts.length > leastParts && parts[at]?.isSmall === true && parts[at - 1]?.isSmall === true;
}
