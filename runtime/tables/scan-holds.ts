/**
 * A scan holds the revision at which it reads a shard, by creating a key in that shard. The leader does not
 * compact the history beyond the revision of such a key. Because the hold is replicated, it survives a change
 * of the leader, and the scan can read each page from any replica.
 */

import { keysWith } from '../calls/store-keys.ts';
import type { MemberStore } from '../member/member-store.ts';
import type { Clock } from '../raft/clock/clock.ts';
import { deletion, ifUnchanged, range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { KeyValue } from '../store/results.ts';

const HOLDS = 'scan/';
const BACKUP_HOLDS = `${HOLDS}backup/`;
/** A hold expires if its key is not rewritten for this long, because its host may have crashed. */
export const HOLD_TIMEOUT_MS = 5 * 60_000;
/** The holds of scans expire if the history exceeds both this size and that of the live data. */
const MAX_HELD_BYTES = 64 * 1024 * 1024;
/** While memory is tight, all holds expire at this share of the live data: twice the usual history. */
const TIGHT_SHARE = 1 / 8;

export type Holder = 'scan' | 'backup';

/** `name` must be unique in the shard. */
export function holdKey(name: string, holder: Holder = 'scan'): ByteString {
  return ((holder === 'backup' ? BACKUP_HOLDS : HOLDS) + name) as ByteString;
}

/** The holds in a local replica. */
export class ScanHolds {
  /** True while the host is short of memory. Writes then take precedence over scans. */
  isTight = false;
  readonly #store: MemberStore;
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** When this replica first saw each hold, by the revision of its latest renewal. */
  #seenAtMs = new Map<number, number>();

  constructor(store: MemberStore, clock: Pick<Clock, 'nowMs'>) {
    this.#store = store;
    this.#clock = clock;
  }

  /** The lowest revision that a scan holds. Infinity if there is none. */
  lowestRevision(): number {
    const valid = this.#read().filter((hold) => !this.#isExpired(hold));
    return valid.reduce((lowest, hold) => Math.min(lowest, hold.createRevision), Number.POSITIVE_INFINITY);
  }

  /** Call on the leader. After a failure, the next call tries again. */
  deleteExpired(): void {
    for (const { key, modRevision } of this.#read().filter((hold) => this.#isExpired(hold)))
      this.#store.attempt(ifUnchanged(key, modRevision, deletion(key))).catch(() => undefined);
  }

  /** Reads the store and not a watch, which could miss a hold that was applied in this turn. */
  #read(): readonly KeyValue[] {
    const response = this.#store.readLocal(range(keysWith(HOLDS)));
    const holds = response.kind === 'range' ? response.kvs : [];
    const nowMs = this.#clock.nowMs();
    this.#seenAtMs = new Map(holds.map(({ modRevision: at }) => [at, this.#seenAtMs.get(at) ?? nowMs]));
    return holds;
  }

  #isExpired({ key, modRevision }: KeyValue): boolean {
    const { bytes, liveBytes } = this.#store;
    // A backup cannot go on at a later revision, and hurries to copy a shard that grows.
    const usualBytes = key.startsWith(BACKUP_HOLDS) ? bytes : Math.max(MAX_HELD_BYTES, liveBytes);
    if (bytes - liveBytes > (this.isTight ? liveBytes * TIGHT_SHARE : usualBytes)) return true;
    return this.#clock.nowMs() - (this.#seenAtMs.get(modRevision) ?? 0) > HOLD_TIMEOUT_MS;
  }
}
