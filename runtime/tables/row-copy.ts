/** Copies the rows of a key range from one shard to another, and then the changes to them. */

import { FlightLimit } from '../calls/flight-limit.ts';
import { MapChanges, type UnreadChange } from '../calls/maps/map-changes.ts';
import type { SharedStore } from '../calls/shared-store.ts';
import type { MemberStore } from '../member/member-store.ts';
import type { RangeFollower } from '../member/range-follower.ts';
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
/** Writers may add this share of what is copied, so a range grows by at most a third while it migrates. */
const WRITERS_SHARE = 1 / 4;
/** Writers may exceed their share by this much, so that a light load never waits. */
const BURST_BYTES = 256 * 1024;
/** Copying a row, however small, takes about as long as copying this many bytes. */
const ROW_OVERHEAD_BYTES = 128;
/** Writes are held back only for a time. The copy stops chasing them after losing so many rounds. */
const MAX_LOST_ROUNDS = 8;
/**
 * Up to this many bytes of final changes are sent in the command that activates the target. Writers are then
 * blocked for only two commits: the seal and the activation.
 */
const FINAL_BYTES = 1024 * 1024;
/** How long to wait when there are no changes to copy. */
const POLL_INTERVAL_MS = 2;

export interface MigratingShards {
  readonly migration: Migration;
  readonly source: MemberStore;
  readonly target: SharedStore;
  /** True once the local replica has stopped, or another attempt has ended the migration. */
  readonly isAbandoned: () => boolean;
  readonly pause: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
  /** Receives a function that says whether writes to the source should wait for the copy. */
  readonly holdWritesWhile: (isBehind: () => boolean) => void;
}

/**
 * Lists only the keys. A page with values is copied several times on its way, and the store could no longer
 * reuse the memory of those values once the source has deleted them.
 */
class RowChanges extends MapChanges {
  #hasListed = false;

  override get readsValuesLater(): boolean {
    return !this.#hasListed || super.readsValuesLater;
  }

  override end(): void {
    this.#hasListed = true;
    super.end();
  }
}

export class RowCopy {
  readonly #shards: MigratingShards;
  readonly #isOurs: Comparison;
  /** Reads the values of a large range only when it is their turn, or the host would hold them twice. */
  readonly #changes = new RowChanges();
  readonly #follower: RangeFollower;
  /** The size of a round. More than the links can carry would only delay the reads that share them. */
  readonly #limit = new FlightLimit();
  /** The number of changes that the current round has left, and `#writtenBytes` at its start. */
  #round = { left: 0, writtenBytes: 0 };
  /** How much writers may add in the current round. Negative if writes in flight have overdrawn it. */
  #creditBytes = BURST_BYTES;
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
    this.#shards.holdWritesWhile(() => this.#isWanted && this.#addedBytes > this.#creditBytes);
    for (let lostRounds = 0; this.#isWanted; ) {
      const { hasReadPairs } = this.#follower;
      const before = changes.count;
      const writes = takeWrites(changes, this.#limit.bytes);
      const left = changes.count;
      this.#round = { left, writtenBytes: this.#writtenBytes };
      if (!(await this.#send(writes))) return false;
      const addedBytes = this.#addedBytes;
      if (addedBytes === 0 || this.#creditBytes >= 0) lostRounds = 0;
      else if (hasReadPairs && changes.count >= before) lostRounds += 1;
      // Reads wait from the seal on, so a few large rows are too much as well.
      const isSmall = left === 0 && changes.count <= SEAL_BACKLOG && addedBytes <= FINAL_BYTES;
      // If the source has compacted changes that were not read yet, the range is being listed again.
      if (hasReadPairs && this.#follower.hasReadPairs && isSmall) return true;
      if (lostRounds === MAX_LOST_ROUNDS) return true;
      const copiedBytes = bytesOf(writes) + (before - left) * ROW_OVERHEAD_BYTES;
      this.#creditBytes = Math.min(this.#creditBytes - addedBytes, BURST_BYTES) + copiedBytes * WRITERS_SHARE;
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
      const writes = isComplete ? takeWrites(changes, Math.max(this.#limit.bytes, FINAL_BYTES)) : [];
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

  get #writtenBytes(): number {
    const { appliedBytes, writeCount } = this.#shards.source.local;
    return appliedBytes + writeCount * ROW_OVERHEAD_BYTES;
  }

  /**
   * An upper bound for the growth of the backlog in this round, whose values are not all read yet. Writes to
   * the rows that stay count only if others go to the range.
   */
  get #addedBytes(): number {
    const { left, writtenBytes } = this.#round;
    return this.#follower.hasReadPairs && this.#changes.count <= left ? 0 : this.#writtenBytes - writtenBytes;
  }

  async #send(writes: readonly Write[]): Promise<boolean> {
    const { target, pause, nowMs } = this.#shards;
    const sentMs = nowMs();
    if (writes.length === 0) await pause(POLL_INTERVAL_MS);
    // Every write checks the token: a delayed write of a deposed leader would overwrite newer values.
    const responses = writes.map(({ operations }) => changeIf(target, [this.#isOurs], operations));
    const results = await Promise.all(responses);
    this.#limit.noteResponse(bytesOf(writes), { sentMs, nowMs: nowMs() }, writes.length > 0);
    return results.every(({ succeeded }) => succeeded);
  }
}

interface Write {
  readonly operations: readonly Operation[];
  readonly bytes: number;
}

/** Each key occurs at most once, so the writes may be applied in any order. */
function takeWrites(changes: MapChanges, maxBytes: number): readonly Write[] {
  const writes: Write[] = [];
  while (changes.count > 0 && writes.length < MAX_WRITES_PER_ROUND && bytesOf(writes) < maxBytes)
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
