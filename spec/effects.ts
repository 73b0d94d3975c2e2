/** The effects that a server can emit. The runtime executes them in order. */

import type { ChildCommands } from './children.ts';
import type { FollowerEvent, FollowerProgress, FollowerTimer } from './followers.ts';
import type { InstallSnapshotRequest, ServerMessage } from './messages.ts';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from './vocabulary.ts';

/** The result of a client's request. Each token gets exactly one response. */
export type Answer =
  /**
   * The commands are committed and applied. Those with the tokens token … token + count − 1 have the indexes
   * index … index + count − 1.
   */
  | { readonly outcome: 'done'; readonly token: number; readonly count: number; readonly index: LogIndex }
  /**
   * The reads may query the state machine now. Another server may serve them when it has applied the log up
   * to index. @thesis §6.4
   */
  | { readonly outcome: 'readable'; readonly token: number; readonly count: number; readonly index: LogIndex }
  /** The request has no effect, and never will. leaderId is the server to ask instead; null if unknown. */
  | {
      readonly outcome: 'refused';
      readonly token: number;
      readonly count: number;
      readonly reason: Refusal;
      readonly leaderId: NodeId | null;
    }
  /**
   * The commands may still take effect: the server lost leadership before they were committed, or a snapshot
   * replaced the entries before their results were known.
   */
  | { readonly outcome: 'unknown'; readonly token: number; readonly count: number };

/** The reason why a request was rejected. */
export type Refusal =
  /** This server is not the leader. */
  | 'notLeader'
  /** The disk of this server is full. */
  | 'diskFull'
  /** The data of a restore has not reached enough servers yet. */
  | 'restoring'
  /** An earlier membership change is not finished. */
  | 'changeUnderWay'
  /** The leader has not committed an entry of its own term yet. */
  | 'termNotCommitted'
  /** The current members do not allow the change. */
  | 'impossibleChange'
  /** The learner must catch up before it is promoted. */
  | 'learnerLags'
  /** A leadership transfer is in progress. */
  | 'transferring'
  /** The target of the transfer has no vote, or is the leader already. */
  | 'unfitTarget'
  /** The target of the transfer is still applying its log, or did not take over in time. */
  | 'targetLags'
  /** Too many bytes are not committed yet. */
  | 'backlogFull';

/** The server saw that a protocol invariant is violated. It must stop. */
export type BrokenInvariant = 'TwoLeadersInOneTerm' | 'CommittedEntryContradicted';

export interface Effects {
  /** Writes currentTerm and votedFor together. Later messages wait until they are durable. */
  saveTermAndVote(currentTerm: Term, votedFor: NodeId | null): void;
  /**
   * Writes entries. They replace everything in the log from the index of the first one onwards. Later
   * messages that claim them wait until they are durable.
   */
  saveEntries(entries: readonly LogEntry[]): void;
  /**
   * Moves the start of the log to a position that a durable snapshot covers. If `keepsRest`, the entries
   * after it stay; otherwise the whole log is removed, and later messages that claim entries wait for that.
   */
  saveLogStart(start: LogPosition, keepsRest: boolean): void;
  /**
   * Writes a snapshot of the state machine as of the last EntriesApplied, and reports SnapshotSaved or
   * SnapshotFailed. `snapshot.bytes` is not known yet. Any snapshot that is being written or received is
   * dropped.
   */
  takeSnapshot(snapshot: SnapshotMetadata): void;
  /** Stores a chunk of a leader's snapshot. The chunk at offset 0 drops any incomplete snapshot. */
  savePiece(snapshot: SnapshotMetadata, offset: number, data: Uint8Array): void;
  /** Makes a complete snapshot durable, and reports SnapshotSaved. */
  saveSnapshot(snapshot: SnapshotMetadata): void;
  /**
   * Loads a durable snapshot into the state machine. Entries that the state machine has not applied yet are
   * covered by the snapshot, and are skipped.
   */
  restore(snapshot: SnapshotMetadata): void;
  /**
   * Sends the request at once, with `byteCount` bytes of the newest snapshot starting at request.offset as
   * its data.
   */
  sendPiece(to: NodeId, request: InstallSnapshotRequest, byteCount: number): void;
  /** Reports the members of the configuration that is now in force. @paper §6 */
  useConfiguration(configuration: Configuration): void;
  /**
   * Sends the message when the term, the vote and the entries that it claims are durable: see awaitedIndex.
   */
  send(to: NodeId, message: ServerMessage): void;
  /** Sends the message at once. It must not depend on a write that is not durable yet. @thesis §10.2.1 */
  sendAhead(to: NodeId, message: ServerMessage): void;
  /**
   * Gives committed entries to the state machine, in order and each exactly once. The runtime reports
   * progress with EntriesApplied.
   */
  apply(entries: readonly LogEntry[]): void;
  /** Responds to clients. For the outcomes 'done' and 'readable' the entries are already applied. */
  answer(answer: Answer): void;
  /** Stops the server. Its state must not be used any more. */
  halt(brokenInvariant: BrokenInvariant): void;
}

/** The effects of a server, and the commands to the charts of its followers. @paper §5.3 */
export interface ServerEffects extends Effects {
  readonly followers: ChildCommands<FollowerProgress, FollowerEvent, FollowerTimer>;
}
