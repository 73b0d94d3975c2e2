/** The background loop of a replica. On the leader it plans splits, merges and moves, and runs migrations. */

import { NodeStoppedError } from '../raft/errors.ts';
import type { RaftNode } from '../shared/raft-node.ts';
import type { Directory } from './directory.ts';
import { migrate } from './migration.ts';
import { rebalance } from './rebalance.ts';
import { ShardPlanner } from './shard-planner.ts';
import { initializeShard } from './shard-state.ts';
import { completeMigration, keyRangeOf, type Migration } from './table-record.ts';

/** How often the loop runs if no table record changes. */
const POLL_INTERVAL_MS = 1000;
const RETRY_MS = 50;

/** A shard with a replica on this host. */
export interface LocalShard {
  /** The name of the table. */
  readonly name: string;
  readonly id: number;
  readonly node: RaftNode;
  readonly tables: Directory;
}

/** Runs until the node is stopped. */
export async function runShard(shard: LocalShard): Promise<void> {
  const { id, node, tables } = shard;
  const planner = new ShardPlanner();
  for (let isInitialized = false; !node.isStopped; ) {
    const isLeading = leads(node);
    try {
      if (isLeading && !isInitialized) await initialize(shard);
      isInitialized ||= isLeading;
      if (isLeading && migrationOf(shard) !== undefined) await runMigration(shard);
      else await rebalance({ ...shard, store: node.sharedStore, planner }, isLeading, tables.nowMs());
    } catch (cause) {
      // Unless the node has stopped, the next iteration retries, for example after a timeout.
      if (cause instanceof NodeStoppedError) break;
    }
    await tables.changed(mayTakeOver(shard) ? RETRY_MS : POLL_INTERVAL_MS);
  }
  tables.writes.delete(id);
}

/** Stores the shard's initial state. The new target of a migration starts without a key range. */
async function initialize({ name, id, node, tables }: LocalShard): Promise<void> {
  const record = tables.record(name);
  if (record !== undefined) await initializeShard(node.sharedStore, keyRangeOf(record, id));
}

function leads(node: RaftNode): boolean {
  return !node.isStopped && node.status().leaderId === node.id;
}

/** Whether to poll quickly, because this host may have to take over from another leader soon. */
function mayTakeOver(shard: LocalShard): boolean {
  const { node } = shard;
  return migrationOf(shard) !== undefined || (!node.isStopped && node.status().leaderId === null);
}

/** The migration in progress whose source is this shard. */
function migrationOf({ name, id, tables }: LocalShard): Migration | undefined {
  return tables.record(name)?.underWay.find(({ from }) => from === id);
}

/** Runs the migration and records its completion in the directory, unless another leader takes over. */
async function runMigration(shard: LocalShard): Promise<void> {
  const { name, node, tables } = shard;
  const migration = migrationOf(shard);
  if (migration === undefined) return;
  const target = (await tables.shard(migration.to)).store;
  const pause = (ms: number) => tables.changed(ms);
  const hasLostLeadership = () => !leads(node);
  if (!(await migrate({ migration, source: node.sharedStore, target, hasLostLeadership, pause }))) return;
  // A former leader may have recorded the completion already. It must not be applied twice.
  await tables.change(name, (record) =>
    record?.underWay.some(({ number }) => number === migration.number)
      ? completeMigration(record, migration)
      : record,
  );
}
