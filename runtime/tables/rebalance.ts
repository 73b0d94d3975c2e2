/** Starts automatic splits, merges and moves of a shard, based on its `ShardPlanner` and the hosts' load. */

import type { SharedStore } from '../shared/shared-store.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Directory } from './directory.ts';
import { keyAfterPrefix, minShards, splitKeyFor } from './shard-keys.ts';
import { canMerge, type ShardPlanner } from './shard-planner.ts';
import { rowsOf, shardKeyOfRow } from './shard-state.ts';
import {
  addMigration,
  isBusy,
  keyRangeOf,
  type MigrationPlan,
  type NewShard,
  planMerge,
  planMove,
  planSplit,
  type ShardRange,
  type ShardRecord,
  type TableRecord,
} from './table-record.ts';

/** The page size of the scan for the median key. */
const KEYS_PER_PAGE = 2000;
/**
 * How many of the latest writes are sampled to split a hot shard. At most KEPT_CHANGES of the
 * HistoryCompactor, so that the history normally still has them.
 */
const SAMPLED_WRITES = 1000;

export interface ManagedShard {
  /** The name of the table. */
  readonly name: string;
  readonly id: number;
  readonly store: SharedStore;
  readonly tables: Directory;
  readonly planner: ShardPlanner;
}

/** Call about once a second on every replica. All collect statistics, but only the leader acts on them. */
export async function rebalance(shard: ManagedShard, isLeading: boolean, atMs: number): Promise<void> {
  const { name, id, store, tables, planner } = shard;
  const record = tables.record(name);
  const shardRecord = record?.parts.find((each) => each.id === id);
  if (record === undefined || shardRecord === undefined) return;
  const hasMinuteEnded = planner.observe({ atMs, bytes: store.liveBytes, revision: store.revision }, record);
  tables.writes.set(id, isLeading ? planner.writes : 0);
  if (!isLeading || isBusy(record, id)) return;
  await publishIsSmall(shard, shardRecord, planner.isSmall(atMs));
  const shardKey = await chooseSplitKey(shard, record, hasMinuteEnded);
  if (planner.isLarge && shardKey === undefined) planner.postponeSplit(atMs);
  if (shardKey !== undefined) {
    const [added] = await tables.newShards(1, shardRecord.members.length);
    await startMigration(shard, (known) => planSplit(known, shardKey, added as NewShard));
  } else if (hasMinuteEnded && canMerge(record, id, minShards(record, tables.hosts.length)))
    await startMigration(shard, (known) => planMerge(known, shardRecord.start));
  else if (hasMinuteEnded) await moveIfUnbalanced(shard, shardRecord);
}

/** The shard key at which to split. Undefined if no split is needed, or none is possible. */
async function chooseSplitKey(
  { id, store, tables, planner }: ManagedShard,
  record: TableRecord,
  hasMinuteEnded: boolean,
): Promise<ByteString | undefined> {
  const keyRange = keyRangeOf(record, id) as ShardRange;
  const hostWrites = () => [...tables.writes.values()].reduce((sum, writes) => sum + writes, 0);
  let shardKey: ByteString | undefined;
  if (planner.isLarge) shardKey = await splitKeyBySize(store, record, keyRange);
  else if (hasMinuteEnded) shardKey = planner.hotSplitKey(hostWrites(), () => latestWrites(store, keyRange));
  const nearest = shardKey && splitKeyFor(record, shardKey);
  return nearest !== undefined && nearest > keyRange.start ? nearest : undefined;
}

/**
 * Returns the key at which to split a large shard, normally the median. If all rows before the median share
 * its prefix, a split there is impossible, so this returns the first key with the next prefix.
 */
async function splitKeyBySize(
  store: SharedStore,
  record: TableRecord,
  keyRange: ShardRange,
): Promise<ByteString | undefined> {
  const median = await medianKey(store, keyRange);
  if (median === undefined || splitKeyFor(record, median) > keyRange.start) return median;
  return await firstKey(store, { start: keyAfterPrefix(record, median), end: keyRange.end });
}

/** Publishes in the table record whether the shard is small, so that its neighbour can decide on a merge. */
async function publishIsSmall(
  { name, id, tables }: ManagedShard,
  shardRecord: ShardRecord,
  isSmall: boolean,
): Promise<void> {
  if ((shardRecord.isSmall ?? false) === isSmall) return;
  await tables.change(name, (known) => {
    if (known === undefined) return known;
    const shards = known.parts.map((each) => (each.id === id ? { ...each, isSmall } : each));
    return { ...known, version: known.version + 1, parts: shards };
  });
}

/** Moves the shard if that evens out the hosts' load, but only while the table has no other migration. */
async function moveIfUnbalanced(shard: ManagedShard, shardRecord: ShardRecord): Promise<void> {
  const { tables } = shard;
  const members = tables.load.rebalanced(shardRecord);
  if (members === null) return;
  const [added] = await tables.newShards(1, members.length);
  const moved: NewShard = { id: (added as NewShard).id, members };
  await startMigration(shard, (known) =>
    known.underWay.length > 0 ? null : planMove(known, shardRecord.start, moved),
  );
}

/**
 * Adds a migration to the table record. Does nothing if the planned source or target is busy, or if the
 * planned source is not the shard `id` because the table has changed since the caller decided.
 */
export async function startMigration(
  { name, id, tables }: Pick<ManagedShard, 'name' | 'id' | 'tables'>,
  planFor: (record: TableRecord) => MigrationPlan | null,
): Promise<void> {
  await tables.change(name, (known) => {
    const plan = known && planFor(known);
    if (!known || !plan || plan.from !== id || isBusy(known, plan.from, plan.to)) return known;
    return addMigration(known, plan);
  });
}

/** The shard key of the median row. Undefined if there are fewer than two rows. */
async function medianKey(store: SharedStore, keyRange: ShardRange): Promise<ByteString | undefined> {
  const rows = rowsOf(keyRange);
  const counted = await store.read(range(rows, { countOnly: true }));
  let left = counted.kind === 'range' ? Math.floor(counted.count / 2) : 0;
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
async function firstKey(store: SharedStore, keyRange: ShardRange): Promise<ByteString | undefined> {
  const response = await store.read(range(rowsOf(keyRange), { limit: 1, keysOnly: true }));
  const key = response.kind === 'range' ? response.kvs[0]?.key : undefined;
  return key && shardKeyOfRow(key);
}

/** The shard keys of the latest writes, with one element per write. */
function latestWrites(store: SharedStore, keyRange: ShardRange): readonly ByteString[] {
  return store.latestKeys(rowsOf(keyRange), SAMPLED_WRITES).map(shardKeyOfRow);
}
