/**
 * Replaces shards whose replica on this host is damaged, by migrating their key range to a new shard on the
 * same hosts. The old shard's leader copies the data, so a majority of that shard's replicas must be healthy.
 */

import type { NodeProblem } from '../raft/node-problem.ts';
import type { DamagedStorageError } from '../raft/storage/storage-errors.ts';
import type { Directory } from './directory.ts';
import { startMigration } from './rebalance.ts';
import { readState } from './shard-state.ts';
import { activeShards, isBusy, type NewShard, planMove, type ShardRecord } from './table-record.ts';

const POLL_INTERVAL_MS = 1000;
/** After this time the next shard is repaired, even if the current repair is still waiting for a host. */
const REPAIR_TIMEOUT_MS = 60_000;

export class DamagedReplicas {
  readonly #tables: Directory;
  /** The tail of the queue of repairs, which run one at a time. */
  #repairs: Promise<void> = Promise.resolve();

  constructor(tables: Directory) {
    this.#tables = tables;
  }

  /** Resolves when the table no longer uses the shard, or when the host is closed. */
  async replace(name: string, id: number): Promise<void> {
    while (this.#isUsed(name, id)) {
      if (await this.#hasMajority(id)) {
        this.#repairs = this.#repairs.then(() => this.#replaceNow(name, id));
        await this.#repairs;
      } else await this.#tables.changed(POLL_INTERVAL_MS);
    }
  }

  async #replaceNow(name: string, id: number): Promise<void> {
    const endMs = this.#tables.nowMs() + REPAIR_TIMEOUT_MS;
    while (this.#isUsed(name, id) && this.#tables.nowMs() < endMs) {
      // A failed attempt is retried in the next iteration.
      await this.#startMigration(name, id).catch(() => undefined);
      await this.#tables.changed(POLL_INTERVAL_MS);
    }
  }

  async #startMigration(name: string, id: number): Promise<void> {
    const record = this.#tables.record(name);
    const shardRecord = record?.parts.find((shard) => shard.id === id);
    if (record === undefined || shardRecord === undefined || isBusy(record, id)) return;
    const { members, start }: ShardRecord = shardRecord;
    const [added] = await this.#tables.newShards(1, members.length);
    const replacement: NewShard = { id: (added as NewShard).id, members };
    await startMigration({ name, id, tables: this.#tables }, (known) => planMove(known, start, replacement));
  }

  /** A linearizable read succeeds only if the shard has a leader with a majority. */
  async #hasMajority(id: number): Promise<boolean> {
    try {
      await (await this.#tables.shard(id)).store.read(readState);
      return true;
    } catch {
      return false;
    }
  }

  #isUsed(name: string, id: number): boolean {
    const record = this.#tables.record(name);
    return (
      !this.#tables.isClosed && record !== undefined && activeShards(record).some((shard) => shard.id === id)
    );
  }
}

interface DamagedReplica {
  /** The name of the table. */
  readonly name: string;
  readonly members: readonly string[];
  /** The host with the damaged replica. */
  readonly host: string;
}

export function damageProblem(
  { name, members, host }: DamagedReplica,
  { path, expected, actual }: DamagedStorageError,
): NodeProblem {
  const others = members.filter((member) => member !== host);
  const advice =
    others.length > members.length / 2
      ? `The replica is out of service, and will be replaced once a majority of ${members.join(', ')} is reachable. Make sure that the other hosts are running.`
      : 'The other replicas are not a majority, so the keys of this shard stay unavailable. Create tables with at least three replicas (the option copies).';
  const detail =
    `${host} has a damaged replica of a shard of the table "${name}": ${path} should hold ${expected}, but it holds ` +
    `${actual}. ${advice}`;
  return { kind: 'damagedPart', peer: null, detail };
}
