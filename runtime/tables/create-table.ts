/** Creates the record of a table, and its first shards. */

import { defined } from '../base/assert.ts';
import type { CallOptions } from '../calls/abort.ts';
import type { ByteString } from '../store/byte-string.ts';
import { waitForDrop } from './drop-table.ts';
import type { HostTables } from './host-tables.ts';
import type { ClusterView } from './planner/cluster-view.ts';
import { Placement } from './planner/placement.ts';
import { minShards, withEqualRanges } from './shard-keys.ts';
import { readState } from './shard-state.ts';
import { copiesOfTable, type NewShard, type TableRecord } from './table-record.ts';

const DEFAULT_REPLICAS = 3;
const DEFAULT_SHARD_BYTES = 64 * 1024 * 1024;
/**
 * How long the creation of a table waits for unreachable hosts. The hosts of a new cluster start at slightly
 * different times, and the late ones should get their share of the shards.
 */
const STARTUP_WAIT_MS = 1000;

export interface TableOptions extends CallOptions {
  /**
   * How keys are assigned to shards. `range`: each shard holds a contiguous key range, so keys can be scanned
   * in order. `hash`: keys are spread evenly, even if they are sequential, but there are no range scans.
   */
  readonly splitBy: 'range' | 'hash';
  /**
   * A non-empty delimiter, such as '/'. Keys with the same prefix before the first delimiter stay in one
   * shard, so `changeAll` can change them atomically. In a range-sharded table this holds only for keys that
   * contain the delimiter: use 'ann/' instead of 'ann'. Default: none, so any two keys may be separated.
   */
  readonly keepTogether?: string;
  /** The number of replicas of each shard, from 1 to 7, as far as there are hosts for them. Default: 3. */
  readonly copies?: number;
  /** The size in bytes above which a shard is split: an integer from 4,096 to 2^40. Default: 64 MiB. */
  readonly partBytes?: number;
}

/** A table that a restore is about to fill. */
export interface RestoredLayout extends Required<Pick<TableRecord, 'restoring'>> {
  /** The first shard key of each shard, sorted and starting with the empty key. */
  readonly starts: readonly ByteString[];
}

/** Resolves with the table's record. That is another caller's if the table exists or awaits a restore. */
export async function createTable(
  tables: HostTables,
  name: string,
  options: TableOptions,
  layout?: RestoredLayout,
): Promise<TableRecord> {
  const {
    splitBy,
    keepTogether = null,
    copies = DEFAULT_REPLICAS,
    partBytes = DEFAULT_SHARD_BYTES,
  } = options;
  await tables.waitForHosts(STARTUP_WAIT_MS, (view) => view.activeHosts.every((host) => view.isLive(host)));
  const polled = await tables.polledView(STARTUP_WAIT_MS);
  const count = layout?.starts.length ?? minShards(options, tables.view().activeHosts.length);
  const ids = await tables.directory.newShardIds(count);
  const settings = {
    splitBy,
    keepTogether,
    partBytes,
    copies,
    ...(layout && { restoring: layout.restoring }),
  };
  const isReserved = (known: TableRecord) => known.awaitsRestore === true && layout === undefined;
  let record: TableRecord;
  do {
    await waitForDrop(tables, name);
    // Several hosts may create the table at once. The first record wins, and the other shard ids stay unused.
    const changed = await tables.change(name, (known) => {
      if (known !== undefined && (known.parts.length > 0 || isReserved(known))) return known;
      const parts = withEqualRanges(placed(tables.view(polled), ids, copies)).map((shard, at) => ({
        ...shard,
        start: layout?.starts[at] ?? shard.start,
      }));
      return { ...countersAfter(known), ...settings, parts, underWay: [] };
    });
    record = defined(changed);
    if (isReserved(record)) return record;
  } while (record.isDropped);
  // Wait until the new shards have elected leaders. Failures are ignored: some hosts may not be up yet.
  await Promise.allSettled(
    record.parts.map(async ({ id }) => (await tables.shard(id)).store.read(readState)),
  );
  return record;
}

function placed(view: ClusterView, ids: readonly number[], copies: number): readonly NewShard[] {
  const placement = new Placement(view);
  return ids.map((id) => {
    const members = placement.allocate(copies);
    placement.add(members);
    return { id, members };
  });
}

/**
 * A table continues the counters of a dropped one of the same name. Otherwise hosts would take its record for
 * an older one, and a deposed leader could record the outcome of a migration that has the same number.
 */
function countersAfter(dropped: TableRecord | undefined) {
  if (dropped === undefined) return { version: 1, handovers: 0 };
  return { version: dropped.version + 1, firstVersion: dropped.version + 1, handovers: dropped.handovers };
}

/**
 * Raises the table's `copies` to those that `openTable` was called with. It never lowers them, so hosts with
 * different options cannot undo each other's change.
 */
export async function raiseCopies(tables: HostTables, name: string, copies: number): Promise<void> {
  const raised = (known: TableRecord | undefined) =>
    known === undefined || known.isDropped || copies <= copiesOfTable(known)
      ? known
      : { ...known, version: known.version + 1, copies };
  if (raised(tables.record(name)) !== tables.record(name)) await tables.change(name, raised);
}
