/** Creates the record of a table, and its first shards. */

import type { ByteString } from '../store/byte-string.ts';
import type { HostTables } from './host-tables.ts';
import { minShards, withEqualRanges } from './shard-keys.ts';
import { readState } from './shard-state.ts';
import type { TableOptions } from './table.ts';
import type { TableRecord } from './table-record.ts';

const DEFAULT_REPLICAS = 3;
const DEFAULT_SHARD_BYTES = 64 * 1024 * 1024;
/**
 * How long the creation of a table waits for unreachable hosts. The hosts of a new cluster start at slightly
 * different times, and the late ones should get their share of the shards.
 */
const STARTUP_WAIT_MS = 1000;

/** A table that a restore is about to fill. */
export interface RestoredLayout extends Required<Pick<TableRecord, 'restoring'>> {
  /** The first shard key of each shard, sorted and starting with the empty key. */
  readonly starts: readonly ByteString[];
}

/** Resolves with the table's record, which is that of another caller if the table exists by then. */
export async function createTable(
  tables: HostTables,
  name: string,
  options: TableOptions,
  layout?: RestoredLayout,
): Promise<TableRecord> {
  const {
    splitBy,
    keepTogether = null,
    copies: replicas = DEFAULT_REPLICAS,
    partBytes = DEFAULT_SHARD_BYTES,
  } = options;
  const count = layout?.starts.length ?? minShards(options, tables.hosts.length);
  await tables.waitForHosts(STARTUP_WAIT_MS);
  const shards = withEqualRanges(await tables.newShards(count, replicas)).map((shard, at) => ({
    ...shard,
    start: layout?.starts[at] ?? shard.start,
  }));
  const first = { version: 1, splitBy, keepTogether, partBytes, parts: shards, handovers: 0, underWay: [] };
  const created = layout === undefined ? first : { ...first, restoring: layout.restoring };
  // Several hosts may create the table at once. The first record wins, and the other shard ids stay unused.
  const record = (await tables.change(name, (known) => known ?? created)) as TableRecord;
  // Wait until the new shards have elected leaders. Failures are ignored: some hosts may not be up yet.
  await Promise.allSettled(
    record.parts.map(async ({ id }) => (await tables.shard(id)).store.read(readState)),
  );
  return record;
}
