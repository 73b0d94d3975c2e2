/** The messages between the checking process and the hosts of a table. */

import type { Outcome } from '../gateway.ts';
import type { Change, KeyRange } from '../workload/store.ts';

/** Given to a worker as JSON, on its command line. */
export interface TableWorkerOptions {
  readonly id: string;
  readonly dataDir: string;
  readonly peers: Readonly<Record<string, string>>;
}

export type PartChange =
  | { readonly op: 'split' | 'merge'; readonly key: string }
  | { readonly op: 'move'; readonly key: string; readonly hosts: readonly string[] };

export type TableCall =
  | { readonly op: 'read'; readonly key: string }
  | { readonly op: 'change'; readonly change: Change }
  | { readonly op: 'scan'; readonly range: KeyRange }
  | PartChange
  /** The answer is the first key of each part. */
  | { readonly op: 'parts' }
  /** The answer is a place that two parts answer for, or null. */
  | { readonly op: 'sharedPlace' }
  /** The answer is the number of handovers that were begun, or null while some are under way. */
  | { readonly op: 'handovers' }
  | { readonly op: 'memory' }
  /** Closes the host in order. */
  | { readonly op: 'close' };

/** The answer to `memory`. */
export interface HostMemory {
  readonly liveBytes: number;
  /** The number of groups that the host has a replica of. */
  readonly replicas: number;
}

export interface TableOrder {
  readonly id: number;
  readonly call: TableCall;
}

export type TableReport =
  /** The table is open. */
  | { readonly kind: 'opened' }
  /** Something that must not happen on a healthy disk. */
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'done'; readonly id: number; readonly outcome: Outcome<unknown> };
