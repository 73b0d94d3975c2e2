/** Copies the rows of a key range from one shard to another, and then the changes to them. */

import { MapChanges, type UnreadChange } from '../member/maps/map-changes.ts';
import type { RangeFollower } from '../member/range-follower.ts';
import type { SharedStore } from '../member/shared-store.ts';
import { deletion, put } from '../store/build-requests.ts';
import type { Comparison, Operation } from '../store/requests.ts';
import { changeIf, rowsOf } from './shard-state.ts';
import type { Migration } from './table-record.ts';

/** The maximum number of changes in one write to the target. The store allows 128 per transaction. */
const CHANGES_PER_WRITE = 100;
const BYTES_PER_WRITE = 256 * 1024;
/**
 * The maximum number of writes in a round, which is one iteration of the copy loop. The final writes are
 * nested in one transaction, and nested transactions share the limit of 128 operations with their parent, so
 * this number plus CHANGES_PER_WRITE must not exceed 128.
 */
const MAX_WRITES_PER_ROUND = 16;
/** The source is sealed (stops serving the range) once at most this many changes remain to be copied. */
const SEAL_BACKLOG = 200;
/** A round takes no further writes once it has this many bytes. */
const BYTES_PER_ROUND = 4 * 1024 * 1024;
/**
 * Up to this many bytes of final changes are sent in the command that activates the target. Writers are then
 * blocked for only two commits: the seal and the activation.
 */
const FINAL_BYTES = 1024 * 1024;
/** How long to wait when there are no changes to copy. */
const POLL_INTERVAL_MS = 2;

export interface MigratingShards {
  readonly migration: Migration;
  readonly source: SharedStore;
  readonly target: SharedStore;
  /** True if an earlier attempt has failed. It may have sealed the range, so that clients are waiting. */
  readonly isRetry: boolean;
  /** True once the local replica has stopped, or another attempt has ended the migration. */
  readonly isAbandoned: () => boolean;
  readonly pause: (ms: number) => Promise<void>;
}

export class RowCopy {
  readonly #shards: MigratingShards;
  readonly #isOurs: Comparison;
  /** Reads the values of a large range only when it is their turn, or the host would hold them twice. */
  readonly #changes = new MapChanges();
  readonly #follower: RangeFollower;
  #isClosed = false;

  /** `isOurs` holds as long as the target has this attempt's fencing token. */
  constructor(shards: MigratingShards, isOurs: Comparison) {
    this.#shards = shards;
    this.#isOurs = isOurs;
    this.#follower = shards.source.follow(rowsOf(shards.migration.places), this.#changes);
  }

  /** Copies until the source should be sealed. Resolves with false if another leader has taken over. */
  async catchUp(): Promise<boolean> {
    const changes = this.#changes;
    const pace = new CopyPace(this.#shards.isRetry ? MAX_WRITES_PER_ROUND : 1);
    while (this.#isWanted) {
      const { hasReadPairs } = this.#follower;
      const before = changes.count;
      const writes = takeWrites(changes, pace.writes);
      const left = changes.count;
      if (!(await this.#send(writes))) return false;
      if (hasReadPairs) pace.recordRound({ before, left, after: changes.count });
      if (pace.shouldSeal) return true;
    }
    return false;
  }

  /**
   * Copies until the remaining changes fit into one command, and resolves with them. Resolves with null if
   * another leader has taken over. The source's rows must not change after the revision `sealedAt`.
   */
  async drain(sealedAt: number): Promise<readonly Operation[] | null> {
    const changes = this.#changes;
    while (this.#isWanted) {
      const isComplete = this.#follower.hasRead(sealedAt);
      // Wait until all changes up to the seal have been read. Activating the target without one of them would
      // lose a write that the source has acknowledged.
      const writes = isComplete ? takeWrites(changes, MAX_WRITES_PER_ROUND) : [];
      if (isComplete && changes.count === 0 && bytesOf(writes) <= FINAL_BYTES) return writes.map(nested);
      if (!(await this.#send(writes))) return null;
    }
    return null;
  }

  close(): void {
    this.#isClosed = true;
    this.#follower.close();
  }

  get #isWanted(): boolean {
    return !this.#isClosed && !this.#shards.isAbandoned();
  }

  async #send(writes: readonly Write[]): Promise<boolean> {
    const { target, pause } = this.#shards;
    if (writes.length === 0) await pause(POLL_INTERVAL_MS);
    // Every write checks the token: a delayed write of a deposed leader would overwrite newer values.
    const responses = writes.map(({ operations }) => changeIf(target, [this.#isOurs], operations));
    return (await Promise.all(responses)).every(({ succeeded }) => succeeded);
  }
}

interface Write {
  readonly operations: readonly Operation[];
  readonly bytes: number;
}

/** Each key occurs at most once, so the writes may be applied in any order. */
function takeWrites(changes: MapChanges, maxWrites: number): readonly Write[] {
  const writes: Write[] = [];
  while (changes.count > 0 && writes.length < maxWrites && bytesOf(writes) < BYTES_PER_ROUND)
    writes.push(takeWrite(changes));
  return writes;
}

/** A change that exceeds BYTES_PER_WRITE gets a write of its own. */
function takeWrite(changes: MapChanges): Write {
  const operations: Operation[] = [];
  let bytes = 0;
  const fits = (change: UnreadChange) => operations.length === 0 || bytes + sizeOf(change) <= BYTES_PER_WRITE;
  for (const change of changes.takeWhile(fits)) {
    const { key, value } = change;
    bytes += sizeOf(change);
    operations.push(value === null ? deletion(key) : put(key, value));
    if (operations.length === CHANGES_PER_WRITE) break;
  }
  return { operations, bytes };
}

function sizeOf({ key, value }: UnreadChange): number {
  return key.length + (value?.length ?? 0);
}

function bytesOf(writes: readonly Write[]): number {
  return writes.reduce((sum, { bytes }) => sum + bytes, 0);
}

function nested({ operations }: Write): Operation {
  return { kind: 'txn', comparisons: [], success: operations, failure: [] };
}

/** The backlog, as the number of changes not yet copied, at three points in a round. */
interface CopyRound {
  /** At the start of the round. */
  readonly before: number;
  /** After the round took the changes that it will copy. */
  readonly left: number;
  /** After the round's writes to the target. Includes the changes that clients made meanwhile. */
  readonly after: number;
}

/**
 * Decides how much to copy per round, and when to seal the source. Client writes queue behind each round, so
 * rounds grow only if clients change rows about as fast as they are copied.
 */
class CopyPace {
  /** The maximum number of writes to the target in the next round. */
  writes: number;
  /** True once the backlog is small, or further rounds would not shrink it. */
  shouldSeal = false;

  constructor(writes: number) {
    this.writes = writes;
  }

  /** Call after each round that started after the initial scan of the rows had finished. */
  recordRound({ before, left, after }: CopyRound): void {
    const mayGrow = left > 0 && this.writes < MAX_WRITES_PER_ROUND;
    if (after <= SEAL_BACKLOG || (after >= before && !mayGrow)) this.shouldSeal = true;
    else if (mayGrow && 2 * (before - after) < before - left) this.writes *= 2;
  }
}
