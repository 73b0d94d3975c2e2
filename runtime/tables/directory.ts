/** The directory of tables, as the leaders of shards use it. `HostTables` implements it. */

import type { SharedStore } from '../shared/shared-store.ts';
import type { HostLoad } from './host-load.ts';
import type { ShardClient } from './shard-client.ts';
import type { NewShard, TableRecord } from './table-record.ts';

export interface OpenShard {
  readonly store: SharedStore;
  readonly client: ShardClient;
}

export interface Directory {
  /** True once the host is closed. */
  readonly isClosed: boolean;
  /** The current time on the host's clock. */
  nowMs(): number;
  /** The latest record of the table that this host has seen. It may be stale. */
  record(name: string): TableRecord | undefined;
  /**
   * Updates the record atomically; `next` may be called more than once. Resolves with the new record, which
   * `record` reflects from then on.
   */
  change(
    name: string,
    next: (record: TableRecord | undefined) => TableRecord | undefined,
  ): Promise<TableRecord | undefined>;
  /** The ids of all hosts in the cluster, sorted. */
  readonly hosts: readonly string[];
  /** The current distribution of replicas and leaders over the hosts, for all tables. */
  readonly load: HostLoad;
  /** By shard id: the number of writes in the last full minute, or 0 if this host is not the leader. */
  readonly writes: Map<number, number>;
  /** Allocates unused shard ids, and chooses `replicas` hosts for each of the new shards. */
  newShards(count: number, replicas: number): Promise<readonly NewShard[]>;
  /** The local replica of a shard, or a proxy for the remote ones. The shard must be in a known record. */
  shard(id: number): Promise<OpenShard>;
  /** Resolves at the next change of a table record or of a local shard's state, or after `ms`. */
  changed(ms: number, signal?: AbortSignal): Promise<void>;
}
