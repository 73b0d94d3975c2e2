/** Shards without a table, for tests of migrations. */

import type { SharedStore } from '../../../runtime/calls/shared-store.ts';
import { bytesOfText } from '../../../runtime/calls/store-keys.ts';
import { put, range } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import {
  changeIf,
  isState,
  readState,
  rowKey,
  rowsOf,
  type StoredState,
  shardKeyOfRow,
  stateIn,
} from '../../../runtime/tables/shard-state.ts';
import { includes, type Migration, type ShardRange } from '../../../runtime/tables/table-record.ts';

export const places: ShardRange = { start: 'a' as ByteString, end: null };
/** A leader that is never deposed or asked to cancel, and has no directory. */
export const leading = {
  targetRange: null,
  host: 'h1',
  nowMs: () => 0,
  holdWritesWhile: () => undefined,
  isAbandoned: () => false,
  pause: () => new Promise<void>((resolve) => setImmediate(resolve)),
  cancellation: new Promise<never>(() => undefined),
  record: async () => undefined,
};

export async function stateOf(store: SharedStore): Promise<StoredState> {
  return stateIn(await store.read(readState)) as StoredState;
}

export async function rowsIn(store: SharedStore): Promise<readonly string[]> {
  const answer = await store.read(range(rowsOf(places)));
  return answer.kind === 'range' ? answer.kvs.map(({ key }) => shardKeyOfRow(key)) : [];
}

/** Writes a row to the shard that owns its key. Returns the number of shards that accepted it. */
export async function write(parts: readonly SharedStore[], place: string): Promise<number> {
  let count = 0;
  for (const store of parts) {
    const state = await stateOf(store);
    if (!includes(state.places, place)) continue;
    const row = put(rowKey(place as ByteString), bytesOfText('value'));
    if ((await changeIf(store, [isState(state)], [row])).succeeded) count += 1;
  }
  return count;
}

export const migrationOf = (number: number): Migration => ({ number, from: 1, to: 2, members: [], places });
