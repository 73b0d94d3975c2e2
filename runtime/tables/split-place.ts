/** The places at which a part can be split in two. */

import type { SharedStore } from '../shared/shared-store.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import { placeOfRow, rowsOf } from './part-state.ts';
import type { Places } from './table-record.ts';

/** The number of keys to read at a time while the middle is searched. */
const KEYS_AT_A_TIME = 2000;
/** The number of writes that stand for all. The store keeps as many. */
const LATEST_WRITES = 1000;

/** Half of the rows are before this place. Undefined if there is none. */
export async function middleOfRows(store: SharedStore, places: Places): Promise<ByteString | undefined> {
  const rows = rowsOf(places);
  const counted = await store.read(range(rows, { countOnly: true }));
  let left = counted.kind === 'range' ? Math.floor(counted.count / 2) : 0;
  for (let key = rows.key; left > 0; ) {
    const limit = Math.min(left, KEYS_AT_A_TIME) + 1;
    const answer = await store.read(range({ ...rows, key }, { limit, keysOnly: true }));
    const last = answer.kind === 'range' ? answer.kvs.at(-1)?.key : undefined;
    if (last === undefined) return undefined;
    left -= limit - 1;
    key = last;
    if (left === 0) return placeOfRow(key);
  }
  return undefined;
}

/** The shard key of the first row in the range. Undefined if there is none. */
export async function firstOfRows(store: SharedStore, places: Places): Promise<ByteString | undefined> {
  const answer = await store.read(range(rowsOf(places), { limit: 1, keysOnly: true }));
  const key = answer.kind === 'range' ? answer.kvs[0]?.key : undefined;
  return key && placeOfRow(key);
}

/** The places of the latest writes, each as often as it was written. */
export function latestWrites(store: SharedStore, places: Places): readonly ByteString[] {
  return store.latestKeys(rowsOf(places), LATEST_WRITES).map(placeOfRow);
}
