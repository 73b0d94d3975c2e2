/** The actions of the random search. A run is a list of actions, so any part of it can be replayed. */

import type { LeaseLimits, ServerEvent } from '../../../generated/vocabulary.ts';

/** A bit mask of the components of a server that are slow. Their work completes in a later action. */
export type Slowness = number;
export const slowDisk: Slowness = 1;
export const slowMachine: Slowness = 2;
export const slowSnapshot: Slowness = 4;

interface OfServer {
  /** The index of the server in the cluster. */
  readonly server: number;
  readonly slowness?: Slowness;
}

/** Numbers that are too high for the sender's state are lowered, so that a shortened run still replays. */
export interface Invention {
  readonly sender: number;
  readonly type: 'entries' | 'snapshot' | 'first chunk' | 'last chunk' | RejectionType;
  /** The index before the entries, or the last one of the snapshot. */
  readonly index: number;
  /** For a snapshot, it varies the size instead. */
  readonly entryCount: number;
  readonly leaderCommit: number;
}

export type RejectionType = Extract<ServerEvent['type'], `${string}Response`>;

/** An action that happens to one server. */
export type ServerAction =
  /** A message arrives. `nth` selects it among the messages of this type on the link; 0 is the oldest. */
  | (OfServer & {
      readonly kind: 'arrival';
      readonly from: string;
      readonly type: string;
      readonly nth: number;
      /** It is selected among all messages that were ever sent: a duplicate, or one that was delayed. */
      readonly isOld?: boolean;
    })
  /** A message arrives that was not sent, but that the lemmas allow. See invented-messages.ts. */
  | (OfServer & { readonly kind: 'invention' } & Invention)
  /** A local event from a client, an operator or the runtime. */
  | (OfServer & { readonly kind: 'event'; readonly event: ServerEvent })
  /** A timer of the server's chart expires. */
  | (OfServer & { readonly kind: 'timer'; readonly timer: number })
  /**
   * A power failure and restart, after the first `keptCount` queued writes have reached the disk. Snapshots
   * are written independently of the log, so one may become durable before older writes. With
   * `leaseLimits`, the server restarts with these instead of its last ones. With `swapsLimits`, it takes the
   * other of the cluster's two sets of limits than at its first start.
   */
  | (OfServer & {
      readonly kind: 'crash';
      readonly keptCount: number;
      readonly keepsSnapshot: boolean;
      readonly leaseLimits?: LeaseLimits;
      readonly swapsLimits?: boolean;
    })
  /** The server fails for good. Only the liveness check follows. */
  | (OfServer & { readonly kind: 'outage' })
  | (OfServer & { readonly kind: 'fullDisk' | 'freeDisk' })
  /** From now on, these components of the server are slow. */
  | (OfServer & { readonly kind: 'slow'; readonly parts: Slowness })
  /** Pending writes, snapshots and applies complete. Some components may stay slow. */
  | (OfServer & { readonly kind: 'work' });

export type Action =
  | ServerAction
  | { readonly kind: 'time'; readonly ms: number }
  /** One server learns of a later cluster version. The others learn it from messages. */
  | { readonly kind: 'raise'; readonly first: number; readonly version: number }
  /** All messages in flight are lost. */
  | { readonly kind: 'loss' };

/** A linked list of actions, newest first. Runs with a common prefix share its nodes. */
export interface TakenActions {
  readonly action: Action;
  readonly before: TakenActions | null;
}

/** Returns the actions oldest first. */
export function listActions(last: TakenActions | null): readonly Action[] {
  const actions: Action[] = [];
  for (let taken = last; taken !== null; taken = taken.before) actions.push(taken.action);
  return actions.reverse();
}
