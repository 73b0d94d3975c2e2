/** Tells the planner where to split a shard, and whether to merge it. Only a replica has its keys. */

import type { MemberStore } from '../member/member-store.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { ShardAdvice } from './planner/cluster-view.ts';
import { keyAfterPrefix, splitKeyFor } from './shard-keys.ts';
import { ShardLoad } from './shard-load.ts';
import { rowsOf, shardKeyOfRow } from './shard-state.ts';
import { isBusy, keyRangeOf, type ShardRange, type TableRecord } from './table-record.ts';

/** The page size of the scan for the median key. */
const KEYS_PER_PAGE = 2000;
/**
 * How many of the latest writes are sampled to split a hot shard. At most KEPT_CHANGES of the
 * HistoryCompactor, so that the history normally still has them.
 */
const SAMPLED_WRITES = 1000;
/** Keys count as ascending if this many of the latest log entries wrote only behind the split key. */
const ASCENDING_WRITES = 16;
/** The share of `partBytes` that a shard keeps then. It leaves room for its rows to grow. */
const ASCENDING_FILL = 3 / 4;

export class ShardAdvisor {
  /** Undefined unless this replica leads a shard that is not being migrated. */
  advice: ShardAdvice | undefined;
  readonly #id: number;
  readonly #store: MemberStore;
  readonly #writes: Map<number, number>;
  readonly #load = new ShardLoad();

  /** `writes` is shared by the host's shards: by id, the writes in the last minute, or 0 on a follower. */
  constructor(id: number, store: MemberStore, writes: Map<number, number>) {
    this.#id = id;
    this.#store = store;
    this.#writes = writes;
  }

  /** Call about once a second on every replica. All collect statistics, but only the leader gives advice. */
  async observe(record: TableRecord, isLeading: boolean, atMs: number): Promise<void> {
    const load = this.#load;
    // Without the gaps that a split leaves between the values, which would make the shard split again.
    const { dataBytes: bytes, writeCount } = this.#store.local;
    const hasMinuteEnded = load.observe({ atMs, bytes, writeCount }, record);
    this.#writes.set(this.#id, isLeading ? load.writes : 0);
    const keyRange = keyRangeOf(record, this.#id);
    if (!isLeading || keyRange === null || isBusy(record, this.#id)) {
      this.advice = undefined;
      return;
    }
    const { end } = keyRange;
    // The search for a split key reads half of the keys, so its result is kept while the split has to wait.
    const kept = hasMinuteEnded || this.advice?.end !== end ? undefined : this.advice.splitKey;
    const splitKey = kept ?? (await this.#splitKey(record, keyRange, hasMinuteEnded));
    if (load.isLarge && splitKey === undefined) load.postponeSplit(atMs);
    this.advice = { end, isSmall: load.isSmall(atMs), ...(splitKey !== undefined && { splitKey }) };
  }

  /** Undefined if no split is needed, or none is possible. */
  async #splitKey(
    record: TableRecord,
    keyRange: ShardRange,
    hasMinuteEnded: boolean,
  ): Promise<ByteString | undefined> {
    const store = this.#store;
    const hostWrites = () => [...this.#writes.values()].reduce((sum, writes) => sum + writes, 0);
    let shardKey: ByteString | undefined;
    if (this.#load.isLarge) shardKey = await splitKeyBySize(store, record, keyRange);
    else if (hasMinuteEnded)
      shardKey = this.#load.hotSplitKey(hostWrites(), () => latestWrites(store, keyRange));
    const nearest = shardKey && splitKeyFor(record, shardKey);
    return nearest !== undefined && nearest > keyRange.start ? nearest : undefined;
  }
}

/**
 * Returns the key at which to split a large shard, normally the median. If all rows before the median share
 * its prefix, a split there is impossible, so this returns the first key with the next prefix.
 */
async function splitKeyBySize(
  store: MemberStore,
  record: TableRecord,
  keyRange: ShardRange,
): Promise<ByteString | undefined> {
  // Ascending keys all go to the new shard. With half of the rows, it could be too large again before the
  // split has ended.
  const share = (ASCENDING_FILL * record.partBytes) / store.local.dataBytes;
  const late = share > 1 / 2 ? await keyAtShare(store, keyRange, share) : undefined;
  const [lowest = ''] = latestWrites(store, keyRange, ASCENDING_WRITES).toSorted();
  const key = late !== undefined && lowest > late ? late : await keyAtShare(store, keyRange, 1 / 2);
  if (key === undefined || splitKeyFor(record, key) > keyRange.start) return key;
  return await firstKey(store, { start: keyAfterPrefix(record, key), end: keyRange.end });
}

/** The shard key that has this share of the rows before it. Undefined if that is less than one row. */
async function keyAtShare(
  store: MemberStore,
  keyRange: ShardRange,
  share: number,
): Promise<ByteString | undefined> {
  const rows = rowsOf(keyRange);
  const counted = await store.read(range(rows, { countOnly: true }));
  let left = counted.kind === 'range' ? Math.floor(counted.count * share) : 0;
  for (let key = rows.key; left > 0; ) {
    const limit = Math.min(left, KEYS_PER_PAGE) + 1;
    const response = await store.read(range({ ...rows, key }, { limit, keysOnly: true }));
    const last = response.kind === 'range' ? response.kvs.at(-1)?.key : undefined;
    if (last === undefined) return undefined;
    left -= limit - 1;
    key = last;
    if (left === 0) return shardKeyOfRow(key);
  }
  return undefined;
}

/** The shard key of the first row in the range. Undefined if there is none. */
async function firstKey(store: MemberStore, keyRange: ShardRange): Promise<ByteString | undefined> {
  const response = await store.read(range(rowsOf(keyRange), { limit: 1, keysOnly: true }));
  const key = response.kind === 'range' ? response.kvs[0]?.key : undefined;
  return key && shardKeyOfRow(key);
}

/** The shard keys of the latest writes, with one element per write. */
function latestWrites(
  store: MemberStore,
  keyRange: ShardRange,
  count = SAMPLED_WRITES,
): readonly ByteString[] {
  return store.latestKeys(rowsOf(keyRange), count).map(shardKeyOfRow);
}
