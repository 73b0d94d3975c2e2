/** The messages between the table benchmark and its hosts. */

export interface TablesHostOptions {
  readonly id: string;
  readonly dataDir: string;
  readonly peers: Readonly<Record<string, string>>;
}

export type TablesRequest =
  /** Sets each of the keys once. */
  | { readonly kind: 'fill'; readonly keys: number }
  /** Clients set keys, one request at a time each, until they are stopped. */
  | { readonly kind: 'write'; readonly keys: number; readonly clients: number }
  | { readonly kind: 'stop' }
  /** Splits the shard that holds the key with this number. */
  | { readonly kind: 'split'; readonly at: number };

export type TablesReport =
  | { readonly kind: 'opened' }
  | { readonly kind: 'filled' }
  /** The latency of each successful call. */
  | { readonly kind: 'written'; readonly tookMs: readonly number[]; readonly failed: number }
  | { readonly kind: 'split'; readonly ms: number };
