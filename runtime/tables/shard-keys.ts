/**
 * Maps keys to shard keys, by which rows are sorted and assigned to shards. In a range-sharded table the
 * shard key is the key in UTF-8. In a hash-sharded table it is prefixed with a hash slot.
 */

import { crc32 } from '../base/checksum.ts';
import { keyOfText, keyUnder, sharedBytesOfText, textOfKey } from '../calls/store-keys.ts';
import { type ByteString, EMPTY_KEY } from '../store/byte-string.ts';
import type { NewShard, ShardRecord, TableRecord } from './table-record.ts';

type Sharding = Pick<TableRecord, 'splitBy' | 'keepTogether'>;

/** The number of hash slots. A slot is encoded as two big-endian bytes. */
const SLOTS = 2 ** 16;
const SLOT_BYTES = 2;
const SHARDS_PER_HOST = 3;

/** The prefix before the first delimiter, or the whole key. Keys that share it may be changed atomically. */
export function keyPrefix({ keepTogether }: Sharding, key: string): string {
  const end = keepTogether === null ? -1 : key.indexOf(keepTogether);
  return end === -1 ? key : key.slice(0, end);
}

export function shardKeyOf(table: Sharding, key: string): ByteString {
  return keyUnder(slotOf(table, key), key);
}

/** The bytes that precede the key in its shard key. */
export function slotOf(table: Sharding, key: string): ByteString {
  if (table.splitBy === 'range') return EMPTY_KEY;
  const prefix = sharedBytesOfText(keyPrefix(table, key));
  return encodeSlot(crc32(prefix, 0, prefix.length) % SLOTS) as ByteString;
}

export function keyAt({ splitBy }: Sharding, shardKey: ByteString): string {
  return textOfKey((splitBy === 'range' ? shardKey : shardKey.slice(SLOT_BYTES)) as ByteString);
}

/**
 * Rounds a shard key down to a valid split key, which never separates keys that start with the same prefix
 * plus delimiter. In a range-sharded table it may separate 'user1' from 'user1:cart', because 'user10' to
 * 'user19' sort between them: keeping such keys together would prevent most splits.
 */
export function splitKeyFor(table: Sharding, shardKey: ByteString): ByteString {
  if (table.splitBy === 'hash') return shardKey.slice(0, SLOT_BYTES) as ByteString;
  return keyOfText(keyPrefix(table, textOfKey(shardKey)));
}

/**
 * An upper bound for all keys that must stay in one shard with `shardKey`. UTF-8 never contains the byte
 * 0xff.
 */
export function keyAfterPrefix(table: Sharding, shardKey: ByteString): ByteString {
  const delimiter = table.splitBy === 'range' ? keyOfText(table.keepTogether ?? '') : '';
  return `${splitKeyFor(table, shardKey)}${delimiter}\xff` as ByteString;
}

/** The number of shards that a table starts with. Automatic merges never go below it. */
export function minShards({ splitBy }: Pick<TableRecord, 'splitBy'>, hosts: number): number {
  return splitBy === 'hash' ? SHARDS_PER_HOST * hosts : 1;
}

/** Divides the hash slots evenly among the shards of a new table. A single shard gets the whole key space. */
export function withEqualRanges(shards: readonly NewShard[]): readonly ShardRecord[] {
  return shards.map((shard, at) => ({
    ...shard,
    start: (at === 0 ? '' : encodeSlot(Math.floor((at * SLOTS) / shards.length))) as ByteString,
  }));
}

function encodeSlot(slot: number): string {
  return String.fromCharCode(slot >> 8, slot % 256);
}
