/** The messages between the table benchmark and its hosts. */

export interface TablesHostOptions {
  readonly id: string;
  readonly dataDir: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly joinExisting?: boolean;
  readonly splitBy: 'range' | 'hash';
  readonly copies?: number;
}

export type TablesRequest =
  /** Sets each key from `first` up to `keys` once, to a string of this length. */
  | { readonly kind: 'fill'; readonly first?: number; readonly keys: number; readonly bytes: number }
  /** Reads from every shard. */
  | { readonly kind: 'read' }
  /** Waits until every shard responds and the planner is quiet. */
  | { readonly kind: 'settle' }
  /** Clients set keys, one request at a time each, until they are stopped. */
  | { readonly kind: 'write'; readonly keys: number; readonly clients: number }
  | { readonly kind: 'stop' }
  /** Splits the shard that holds the key with this number. */
  | { readonly kind: 'split'; readonly at: number };

export type TablesReport =
  | { readonly kind: 'opened' }
  /** The CPU time since the start of the process. */
  | { readonly kind: 'filled'; readonly cpuMs: number }
  | { readonly kind: 'read'; readonly cpuMs: number }
  | {
      readonly kind: 'settled';
      /** How long the table had been settled when the figures were taken. */
      readonly settledMs: number;
      /** Since the start of the process. */
      readonly cpuMs: number;
      readonly residentBytes: number;
      readonly peakBytes: number;
      readonly shards: number;
      /** For each host of the cluster. */
      readonly replicas: readonly number[];
    }
  /** The latency of each successful call. */
  | { readonly kind: 'written'; readonly tookMs: readonly number[]; readonly failed: number }
  | { readonly kind: 'split'; readonly ms: number };
