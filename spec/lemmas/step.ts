/** All that can be known about a step of one server, including what the server itself cannot see. */

import type { Answer } from '../effects.ts';
import type { ServerEvent } from '../events.ts';
import type { ServerMessage } from '../messages.ts';
import type { DiskView, LogView, SentMessage } from '../properties/cluster-view.ts';
import type { ServerState } from '../state.ts';
import type { LogEntry, LogPosition, NodeId, SnapshotMetadata } from '../vocabulary.ts';

export type Ballot = Pick<DiskView, 'currentTerm' | 'votedFor'>;

/** A write that is not durable yet, or a message that waits for the writes before it. */
export type QueuedEffect =
  | { readonly kind: 'ballot'; readonly ballot: Ballot }
  | { readonly kind: 'entry'; readonly entry: LogEntry }
  | { readonly kind: 'logStart'; readonly start: LogPosition & { readonly keepsRest: boolean } }
  | ({ readonly kind: 'message' } & SentMessage);

/** A snapshot that is being written or received. */
export interface PendingSnapshot {
  readonly mark: SnapshotMetadata;
  readonly content: { readonly length: number };
  /** If true, it may become durable at any time, even before earlier writes of the log. */
  readonly isWhole: boolean;
}

/**
 * What the server would tell the runtime after this step. Lemmas do not import rules, because a bug in a
 * rule must not change the lemma that would reveal it. Times are in real time, without clock drift.
 */
export interface ServerClaims {
  /** True if it would confirm a read that arrives at this time without asking another server. */
  readsLocallyAt(ms: number): boolean;
  /** True if it would let a leader job run at this time. */
  isSureToLeadAt(ms: number): boolean;
  /** The index up to which its log must be durable before the message leaves, if the disk is full. */
  claimedIndex(message: ServerMessage): number;
  /** The log with which it would restart from its disk, if this snapshot were durable there. */
  logAfterRestart(snapshot: SnapshotMetadata): LogView;
  hasRecovered(): boolean;
  leaderMayRest(connected: readonly NodeId[]): boolean;
  followerMayRest(leaderId: NodeId, term: number, lastIndex: number): boolean;
  isDroppedAtRest(message: ServerMessage): boolean;
}

export interface Step {
  /** The state after the step. It is live, so no part of it may be kept. */
  readonly state: Readonly<ServerState>;
  readonly role: string;
  readonly disk: DiskView;
  readonly queue: readonly QueuedEffect[];
  readonly pendingSnapshot: PendingSnapshot | null;
  /** Null if the server starts. */
  readonly event: ServerEvent | { readonly type: 'Timeout' } | null;
  /** The messages that left the server, also those that had waited for a write. */
  readonly sent: readonly SentMessage[];
  readonly answers: readonly Answer[];
  /** The last index that the state machine was given, or that its snapshot contains. */
  readonly machineIndex: number;
  readonly claims: ServerClaims;
}
