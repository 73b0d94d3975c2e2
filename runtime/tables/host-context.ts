/**
 * What the background work of a host needs from `HostTables`, which starts it: its replicas and its planner.
 */

import type { SharedStore } from '../calls/shared-store.ts';
import type { MemberStore } from '../member/member-store.ts';
import type { Directory } from './directory.ts';
import type { HostSpace } from './host-space.ts';
import type { ClusterView } from './planner/cluster-view.ts';
import type { HostMonitor } from './planner/host-monitor.ts';
import type { RunningAttempts } from './running-attempts.ts';
import type { ShardClient } from './shard-client.ts';
import type { NewShard, TableRecord } from './table-record.ts';

export interface OpenShard {
  readonly store: SharedStore;
  readonly client: ShardClient;
}

export interface HostContext {
  readonly directory: Directory;
  readonly monitor: HostMonitor;
  readonly space: HostSpace;
  readonly attempts: RunningAttempts;
  readonly isClosed: boolean;
  readonly change: Directory['change'];
  nowMs(): number;
  record(name: string): TableRecord | undefined;
  view(): ClusterView;
  enforceRemovals(): void;
  followSharedGroup(): Promise<void>;
  activeShard(id: number): NewShard | undefined;
  shard(id: number): Promise<OpenShard>;
  clientOf(store: MemberStore, shard: NewShard, table: string): ShardClient;
  changed(ms: number): Promise<void>;
  wake(): void;
}
