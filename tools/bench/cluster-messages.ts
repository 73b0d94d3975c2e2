/**
 * The messages between the benchmark and its server processes. They must stay compatible, because `--compare`
 * starts the server of another checkout.
 */

import type { LoadFigures, LoadOptions } from './load.ts';
import type { LongestBlock } from './loop-monitor.ts';

export type ServerRequest =
  | {
      readonly kind: 'open';
      readonly id: string;
      readonly dataDir: string;
      readonly peers: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'propose'; readonly load: LoadOptions }
  | { readonly kind: 'status' }
  | { readonly kind: 'longest block' };

export type ServerReport =
  | { readonly kind: 'opened'; readonly endpoint: string }
  | { readonly kind: 'leader'; readonly leaderId: string | null }
  | {
      readonly kind: 'status';
      /** CPU time since the process started. */
      readonly processorMicroseconds: number;
      readonly currentTerm: number;
      readonly snapshotIndex: number;
    }
  /** The longest event-loop stall since the previous such request. */
  | { readonly kind: 'longest block'; readonly longest: LongestBlock }
  | { readonly kind: 'figures'; readonly figures: LoadFigures };
