/** The messages between the checking process and the hosts of a table. */

import type { Outcome } from '../gateway.ts';
import type { Change, KeyRange } from '../workload/store.ts';

/** Given to a worker as JSON, on its command line. */
export interface TableWorkerOptions {
  readonly id: string;
  readonly dataDir: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly joinExisting?: boolean;
  readonly clusterToken?: string;
  readonly lostAfterMs?: number;
  /** The path of a release's `raftchart/node`. Default: this checkout's. */
  readonly library?: string | null;
  /** The table comes from this backup. The first of the peers restores it, and the others wait for it. */
  readonly restoresFrom?: string;
}

export type ShardChange =
  | { readonly op: 'split' | 'merge'; readonly key: string }
  | { readonly op: 'move'; readonly key: string; readonly hosts: readonly string[] };

export type TableCall =
  | { readonly op: 'read'; readonly key: string }
  | { readonly op: 'change'; readonly change: Change }
  | { readonly op: 'scan'; readonly range: KeyRange }
  | ShardChange
  /** Returns the first key of each shard. */
  | { readonly op: 'parts' }
  /** Returns a shard key that two shards own, or null. */
  | { readonly op: 'sharedPlace' }
  /** Returns the number of migrations started so far, or null while any is in progress. */
  | { readonly op: 'handovers' }
  | { readonly op: 'memory' }
  | { readonly op: 'status' }
  | { readonly op: 'retire' | 'remove'; readonly name: string }
  /** `backUp` saves the table, and `backUpAll` everything. */
  | { readonly op: 'backUp' | 'backUpAll'; readonly file: string }
  /** Takes a lock, and stores its token in a map. Returns the token, and the one that the map had before. */
  | { readonly op: 'lock' }
  /** Backs the table up, restores it under another name, scans that table, and drops it. */
  | { readonly op: 'scanBackup'; readonly file: string; readonly range: KeyRange }
  /** Closes the host gracefully. */
  | { readonly op: 'close' };

/** The response to `memory`. */
export interface HostMemory {
  readonly liveBytes: number;
  /** The number of groups that the host has a replica of. */
  readonly replicas: number;
}

/** The response to `lock`. */
export type LockResult = Readonly<Record<'token' | 'stored', number>>;

export interface TableRequest {
  readonly id: number;
  readonly call: TableCall;
}

export type TableReport =
  /** The table is open. */
  | { readonly kind: 'opened' }
  /** The host had an uncaught exception or found corrupt data, which must not happen on a healthy disk. */
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'done'; readonly id: number; readonly outcome: Outcome<unknown> };
