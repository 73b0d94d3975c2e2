/** The messages between the multi-group benchmark and its hosts. */

export interface GroupsHostOptions {
  readonly id: string;
  readonly dataDir: string;
  readonly peers: Readonly<Record<string, string>>;
  /** The number of groups. */
  readonly count: number;
}

export type GroupsRequest =
  /** Measures CPU and memory use while the groups are idle. */
  | { readonly kind: 'idle'; readonly forMs: number }
  /** Callers put values of 256 bytes into the groups that this host leads. */
  | { readonly kind: 'puts'; readonly forMs: number; readonly callers: number }
  /** Puts a value into each group. */
  | { readonly kind: 'reach all' };

export type GroupsReport =
  | { readonly kind: 'opened'; readonly seconds: number }
  /** All groups have a leader. */
  | { readonly kind: 'settled'; readonly seconds: number }
  | {
      readonly kind: 'idle';
      readonly cores: number;
      readonly memoryBytes: number;
      /** The number of groups that this host leads. */
      readonly leads: number;
      /** The number of quiesced groups at the start or the end of the measurement, whichever is smaller. */
      readonly resting: number;
    }
  | { readonly kind: 'puts'; readonly perSecond: number }
  | { readonly kind: 'reach all' };
