/**
 * Decides from its size and write rate when a shard should be split or merged. It reads no clock and does no
 * I/O: the caller passes in the current statistics.
 */

import type { ByteString } from '../store/byte-string.ts';
import type { TableRecord } from './table-record.ts';

export interface ShardStats {
  readonly atMs: number;
  readonly bytes: number;
  /** The number of rows written so far. The revision would not do, because rows share an entry. */
  readonly writeCount: number;
}

const MINUTE_MS = 60_000;
const SMALL_FOR_MS = 10 * MINUTE_MS;
/**
 * A shard counts as small if its size and write rate are both below this fraction of the split thresholds.
 * The result of merging two small shards is then far from being split again.
 */
const SMALL_SHARE = 1 / 8;
/** The writes per minute from which a shard counts as hot. A host can handle many times more. */
const HOT_WRITES = 60_000;
/** A hot shard is split only if each half would get at least this share of the writes. */
const MIN_SHARE = 1 / 4;
/** A shard that waits for its split may exceed `partBytes` by this share, and always grow by the minimum. */
const EXCESS_GROWTH = { share: 1 / 4, minBytes: 4 * 1024 * 1024 };
/** After this time, writers stop waiting for a split. There may be no split key, or no planner. */
const SPLIT_PATIENCE_MS = 15_000;

export class ShardLoad {
  /** The number of writes in the last full minute. */
  writes = 0;
  /** Whether the shard should be split because of its size. */
  isLarge = false;
  /** The statistics at the start of the current minute. */
  #minuteStart: ShardStats | null = null;
  #smallSinceMs: number | null = null;
  #noSplitUntilMs = Number.NEGATIVE_INFINITY;
  /** The median key of the writes, as sampled a minute ago. */
  #median: ByteString | undefined;

  /** Call about once a second. Returns true if a minute has just ended. */
  observe(now: ShardStats, { partBytes }: Pick<TableRecord, 'partBytes'>): boolean {
    this.#minuteStart ??= now;
    const hasMinuteEnded = now.atMs - this.#minuteStart.atMs >= MINUTE_MS;
    this.isLarge = now.bytes > partBytes && now.atMs >= this.#noSplitUntilMs;
    if (hasMinuteEnded) {
      this.writes = now.writeCount - this.#minuteStart.writeCount;
      this.#minuteStart = now;
    }
    const isSmall = now.bytes < partBytes * SMALL_SHARE && this.writes < HOT_WRITES * SMALL_SHARE;
    this.#smallSinceMs = isSmall ? (this.#smallSinceMs ?? now.atMs) : null;
    return hasMinuteEnded;
  }

  /** Suspends splits by size for a minute. Call when the shard has no valid split key. */
  postponeSplit(atMs: number): void {
    this.#noSplitUntilMs = atMs + MINUTE_MS;
  }

  /** Whether the shard has been small for ten minutes. */
  isSmall(atMs: number): boolean {
    return this.#smallSinceMs !== null && atMs - this.#smallSinceMs >= SMALL_FOR_MS;
  }

  /**
   * The shard key at which to split a hot shard, or undefined. Call once a minute, with the total writes to
   * all shards that this host leads, and the keys of the latest writes. The split key is the previous
   * minute's median key, and is used only if at least MIN_SHARE of the current writes fall on each side of
   * it. So a shard with sequential inserts, which a split would not relieve, stays whole.
   */
  hotSplitKey(hostWrites: number, latest: () => readonly ByteString[]): ByteString | undefined {
    const before = this.#median;
    this.#median = undefined;
    if (this.writes < HOT_WRITES || this.writes <= hostWrites / 2) return undefined;
    const shardKeys = latest().toSorted();
    this.#median = shardKeys[Math.floor(shardKeys.length / 2)];
    if (before === undefined) return undefined;
    const share = shardKeys.filter((shardKey) => shardKey < before).length / shardKeys.length;
    return share >= MIN_SHARE && share <= 1 - MIN_SHARE ? before : undefined;
  }
}

/** A split takes seconds to begin, in which a fast import would multiply the size of its shard. */
export class GrowthLimit {
  /** When a write first found the shard above `partBytes`, and without a migration. */
  #due: { readonly atMs: number; readonly bytes: number } | undefined;

  /** Whether writes should wait for the split. Call before each of them. */
  isExceeded(atMs: number, bytes: number, partBytes: number, isMigrating: boolean): boolean {
    this.#due = bytes > partBytes && !isMigrating ? (this.#due ?? { atMs, bytes }) : undefined;
    if (this.#due === undefined || atMs - this.#due.atMs > SPLIT_PATIENCE_MS) return false;
    return bytes > Math.max(this.#due.bytes + EXCESS_GROWTH.minBytes, (1 + EXCESS_GROWTH.share) * partBytes);
  }
}
