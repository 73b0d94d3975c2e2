/**
 * The types that every other file of the specification uses. The names are those of Figure 2 of the paper.
 */

declare const brand: unique symbol;

/**
 * The name of a server: 1 to 64 characters, unique in the cluster. A server that lost its disk needs a new
 * name.
 */
export type NodeId = string & { readonly [brand]: 'NodeId' };

/**
 * The logical clock of Raft, an integer. It is 0 before the first election, and never decreases. @paper §5.1
 */
export type Term = number & { readonly [brand]: 'Term' };

/** A position in the log, an integer from 1. 0 is the position before the first entry. @paper §5.3 */
export type LogIndex = number & { readonly [brand]: 'LogIndex' };

/**
 * A 'noop' has no content, a 'command' comes from a client, and a 'configuration' changes the members, or the
 * version that all of them support.
 */
export type EntryKind = 'noop' | 'command' | 'configuration';

/**
 * One entry of the log. It never changes, so the log, messages and the disk may share it. @sealed Encoded
 * once, with its own checksum: the same bytes go to the disk and to every follower. @paper §5.3
 */
export interface LogEntry {
  /** The term of the leader that appended the entry. */
  readonly term: Term;
  /** The position in the log. */
  readonly index: LogIndex;
  readonly kind: EntryKind;
  /**
   * The members, in a configuration entry; null in every other. It takes effect when it is in the log,
   * committed or not. @paper §6
   */
  readonly configuration: Configuration | null;
  /**
   * The bytes for the state machine: a command, or the new version in a configuration entry. Otherwise empty.
   * The protocol does not read them.
   * @maxBytes 10485760
   */
  readonly command: Uint8Array;
}

/** A position in the log, and the term of the entry there. Both are 0 before the first entry. */
export interface LogPosition {
  readonly index: LogIndex;
  readonly term: Term;
}

/** The address of a member. */
export interface MemberAddress {
  readonly id: NodeId;
  /** The protocol does not read it. It is empty if the transport needs no address. @maxBytes 4096 */
  readonly address: string;
}

/**
 * The members of the cluster. During a change of voters this is C-old,new: `oldVoters` is not empty, and
 * every decision needs a majority of `voters` and a majority of `oldVoters`. All lists are sorted by id and
 * have no duplicates. @paper §6
 */
export interface Configuration {
  /**
   * The servers whose votes and replicas count. It is empty only in a server that knows no members yet.
   * @maxItems 64
   */
  readonly voters: readonly NodeId[];
  /** The voters of C-old during a change; otherwise empty. @maxItems 64 */
  readonly oldVoters: readonly NodeId[];
  /**
   * Servers that receive the log without a vote. None of them is in `voters` or `oldVoters`. @thesis §4.2.1
   * @maxItems 64
   */
  readonly learners: readonly NodeId[];
  /** Learners that the leader promotes to voters when they have caught up. @thesis §4.2.1 @maxItems 64 */
  readonly futureVoters: readonly NodeId[];
  /** One address for each voter, old voter and learner. @maxItems 192 */
  readonly addresses: readonly MemberAddress[];
}

/**
 * Describes a snapshot: the last entry that it covers, and the configuration at that entry. @sealed It goes
 * to the disk and to followers with its own checksum. @paper §7, Figure 13
 */
export interface SnapshotMetadata {
  /** The index of the last entry that the snapshot covers; at least 1. */
  readonly lastIncludedIndex: LogIndex;
  /** The term of that entry. */
  readonly lastIncludedTerm: Term;
  /** The latest configuration at or before lastIncludedIndex. */
  readonly configuration: Configuration;
  /** The size of the whole snapshot. */
  readonly bytes: number;
}
