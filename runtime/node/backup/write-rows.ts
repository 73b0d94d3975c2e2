/** Writes the rows of a backup to a table that is being restored. */

import { defined } from '../../base/assert.ts';
import { RequestTooLargeError } from '../../base/errors.ts';
import { type Clock, pause } from '../../raft/clock/clock.ts';
import { ifUnchanged, put } from '../../store/build-requests.ts';
import type { Operation } from '../../store/requests.ts';
import type { RangeResult } from '../../store/results.ts';
import { SeparatedKeys, type ShardClient } from '../../tables/shard-client.ts';
import { changeIf, readState, rowKey, stateIn } from '../../tables/shard-state.ts';
import { includes } from '../../tables/table-record.ts';
import type { TableAccess } from '../../tables/table-scan.ts';
import type { Row } from './backup-file.ts';
import { isTransient, MAX_ATTEMPTS, RETRY_MS } from './retries.ts';

/** The store allows 128 operations per transaction. */
const ROWS_PER_WRITE = 125;

/**
 * Sends one write at a time. A retry then tells the shard's session that the failed attempt was abandoned, so
 * that attempt cannot be applied late and overwrite what a client has written after the restore.
 */
export async function writeRows(table: TableAccess, rows: readonly Row[], clock: Clock): Promise<void> {
  for (let at = 0; at < rows.length; at += ROWS_PER_WRITE)
    await write(table, rows.slice(at, at + ROWS_PER_WRITE), clock);
}

async function write(table: TableAccess, rows: readonly Row[], clock: Clock): Promise<void> {
  const first = defined(rows[0]);
  const success = rows.map(({ key, value }) => put(rowKey(key), value));
  const operation: Operation = { kind: 'txn', comparisons: [], success, failure: [] };
  let send = (shard: ShardClient): Promise<unknown> => shard.change(first.key, operation);
  for (let attempt = 1; ; attempt += 1) {
    try {
      return void (await table.route(first.key, send));
    } catch (cause) {
      const isTooLarge = cause instanceof RequestTooLargeError;
      if (rows.length > 1 && (isTooLarge || cause instanceof SeparatedKeys)) {
        await write(table, rows.slice(0, rows.length >> 1), clock);
        return await write(table, rows.slice(rows.length >> 1), clock);
      }
      if (attempt === MAX_ATTEMPTS || !(isTooLarge || isTransient(cause))) throw cause;
      if (isTooLarge) send = (shard) => writeLargeRow(shard, first);
      else await pause(clock, attempt * RETRY_MS);
    }
  }
}

/**
 * A request repeats the shard's state, whose bounds may be longer now than when the row was accepted. This
 * one compares the state's revision instead, so it is smaller than any request that can have written the row.
 */
async function writeLargeRow({ store }: ShardClient, { key, value }: Row): Promise<true | undefined> {
  const response = await store.read(readState);
  if (!includes(stateIn(response)?.places ?? null, key)) return undefined;
  const state = defined((response as RangeResult).kvs[0]);
  const { comparisons, success } = ifUnchanged(state.key, state.modRevision, put(rowKey(key), value));
  return (await changeIf(store, comparisons, success)).succeeded || undefined;
}
