/** The background loop of a replica. On the leader it runs migrations, and advises the planner. */

import { defined } from '../base/assert.ts';
import { NodeStoppedError } from '../base/errors.ts';
import type { RaftNode } from '../member/raft-node.ts';
import type { HostContext } from './host-context.ts';
import { migrate } from './migration.ts';
import { deleteStrayRows, latestAttemptOf } from './migration-commands.ts';
import type { ShardAdvisor } from './shard-advice.ts';
import { GrowthLimit } from './shard-load.ts';
import { initializeShard } from './shard-state.ts';
import { endMigration, isBusy, keyRangeOf, type Migration, type TableRecord } from './table-record.ts';

/** How often the loop runs if no table record changes. */
const POLL_INTERVAL_MS = 1000;
const RETRY_MS = 50;

/** A shard with a replica on this host. */
export interface LocalShard {
  /** The name of the table. */
  readonly name: string;
  readonly id: number;
  readonly node: RaftNode;
  readonly advisor: ShardAdvisor;
  readonly tables: HostContext;
}

/** Runs until the node is stopped. */
export async function runShard(shard: LocalShard): Promise<void> {
  const { id, node, advisor, tables } = shard;
  for (let isInitialized = false; !node.isStopped; ) {
    const isLeading = leads(node);
    try {
      // The new target of a migration starts without a key range.
      if (isLeading && !isInitialized)
        await initializeShard(node.sharedStore, keyRangeOf(recordOf(shard), id));
      isInitialized ||= isLeading;
      await advisor.observe(recordOf(shard), isLeading, tables.nowMs());
      const migration = migrationOf(shard);
      if (isLeading) await (migration === undefined ? cleanUpTarget(shard) : runMigration(shard, migration));
    } catch (cause) {
      // Unless the node has stopped, the next iteration retries, for example after a timeout. Nothing awaits
      // this loop, so even a broken invariant is only retried: throwing it would end the user's process.
      if (cause instanceof NodeStoppedError) break;
    }
    await tables.changed(mayTakeOver(shard) ? RETRY_MS : POLL_INTERVAL_MS);
  }
}

/** A replica is opened because a record lists it, and records are never deleted. */
function recordOf({ name, tables }: LocalShard): TableRecord {
  return defined(tables.record(name));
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
function migrationOf(shard: LocalShard): Migration | undefined {
  const { underWay, isDropped } = recordOf(shard);
  return isDropped ? undefined : underWay.find(({ from }) => from === shard.id);
}

async function runMigration(shard: LocalShard, migration: Migration): Promise<void> {
  const { name, id, node, tables } = shard;
  // From the record that lists the migration. A later one may already give the migrated keys to the target.
  const targetRange = keyRangeOf(recordOf(shard), migration.to);
  const earlier = latestAttemptOf(node.sharedStore, migration);
  if (earlier !== undefined && (await tables.attempts.runsOn(earlier, id))) return;
  const { store: target } = await tables.shard(migration.to);
  let isRunning = true;
  const awaitRequest = async () => {
    while (isRunning && !migrationOf(shard)?.isCancelRequested) await tables.changed(POLL_INTERVAL_MS);
  };
  const isObsolete = () => migrationOf(shard)?.number !== migration.number;
  // Until the copy begins, which takes an election in the target.
  const growth = new GrowthLimit();
  tables.attempts.running.set(id, () =>
    growth.isExceeded(tables.nowMs(), node.sharedStore.local.dataBytes, recordOf(shard).partBytes, false),
  );
  try {
    await migrate({
      migration,
      host: node.id,
      source: node.sharedStore,
      target,
      targetRange,
      // The attempt outlasts this host's leadership. The fencing token keeps it apart from any later one.
      isAbandoned: () => node.isStopped || isObsolete(),
      pause: (ms) => tables.changed(ms),
      nowMs: () => tables.nowMs(),
      holdWritesWhile: (isBehind) => tables.attempts.running.set(id, isBehind),
      cancellation: awaitRequest(),
      record: (outcome) =>
        tables.change(name, (record) => record && endMigration(record, migration.number, outcome)),
    });
  } finally {
    isRunning = false;
    tables.attempts.running.delete(id);
  }
}

/** The source of a cancelled merge cannot do this, because the target may have been without a quorum. */
async function cleanUpTarget(shard: LocalShard): Promise<void> {
  const { name, id, node, tables } = shard;
  const record = recordOf(shard);
  const number = record.parts.find((each) => each.id === id)?.strayRowsOf;
  if (number === undefined || isBusy(record, id) || record.isDropped) return;
  if (!(await deleteStrayRows(node.sharedStore, record.handovers))) return;
  await tables.change(name, (known) => {
    const before = known?.parts.find((each) => each.id === id && each.strayRowsOf === number);
    if (known === undefined || before === undefined) return known;
    const { strayRowsOf: _, ...clean } = before;
    const parts = known.parts.map((each) => (each === before ? clean : each));
    return { ...known, version: known.version + 1, parts };
  });
}
