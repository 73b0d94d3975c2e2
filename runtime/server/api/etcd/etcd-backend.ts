/** The node behind the API server, as the server needs it. `raftBackend` implements it; the command line adds `space`. */

import type { VersionReport } from '../../../node/machine-versions.ts';
import type { Cancellation } from '../../../raft/requests/client-request.ts';
import type { SnapshotSource } from '../../../raft/state-machine.ts';
import type { Refusal } from '../../../store/answers.ts';
import type { Access, ReadableAuth } from '../../../store/auth/auth-state.ts';
import type { Caller } from '../../../store/auth/caller.ts';
import type { ReadableStore } from '../../../store/key-value-store.ts';
import type { Watchers } from '../../../store/watch/watchers.ts';

export interface EtcdBackend {
  /**
   * Replicates a command of `runtime/store`. Resolves with the state machine's answer when the command is
   * applied. Rejects with a RaftError, whose `outcome` says whether the command may still take effect.
   */
  propose(command: Uint8Array): Promise<Uint8Array>;
  /** Answers a linearizable query of `runtime/store`. Rejects with a RaftError, also if `signal` aborts. */
  read(query: Uint8Array, signal?: Cancellation): Promise<Uint8Array>;
  /**
   * Answers a query from the applied state of this server, for requests with `serializable`. That state may
   * be outdated, but never older than in an earlier answer, not even after a restart. Rejects with a
   * RaftError.
   */
  readLocal(query: Uint8Array, signal?: Cancellation): Uint8Array | Promise<Uint8Array>;
  /** Returns a snapshot of the applied state of this server. The caller closes it. */
  snapshot(): SnapshotSource;
  /**
   * Changes the members; this server must be the leader. Resolves when the change is committed. Rejects with
   * NotLeaderError, ReconfigurationRefusedError or an error whose outcome is 'unknown'.
   */
  changeMembers(change: ServedMemberChange): Promise<void>;
  /**
   * Transfers leadership to the member. Rejects with NotLeaderError, TransferRefusedError or
   * RequestTimeoutError.
   */
  transferLeadership(memberId: bigint): Promise<void>;
  /**
   * Sends a query to the peer port of the leader. Resolves with the answer of its PeerQueryHandler, or with
   * undefined if no leader is known or reachable. Rejects with a RaftError of outcome 'unknown' if the leader
   * did not answer, because it may have carried out the request.
   */
  askLeader(query: Uint8Array): Promise<Uint8Array | undefined>;
  /**
   * Optional: sends a query to the peer port of a member. Resolves with undefined if its address is unknown.
   * Rejects if it does not answer.
   */
  askMember?(memberId: bigint, query: Uint8Array): Promise<Uint8Array | undefined>;
  /**
   * Optional: raises the version of the store, after which servers of earlier builds are refused. Resolves
   * when this server has applied it. Rejects with a ConnectError of the code FailedPrecondition, which names
   * the servers that must be replaced or started first, and with a RaftError if there is no leader.
   */
  requireVersion?(version: number): Promise<void>;
  /** Optional: the version of the store, and those that the servers support. */
  readonly versions?: ServedVersions | undefined;
  /** Optional: the traffic with a member since the start. */
  trafficWith?(memberId: bigint): ServedTraffic | undefined;
  status(): ServedNodeStatus;
  /** Optional: the part of the status that each answer contains, without the work for the rest. */
  identity?(): AnsweringMember;
  /**
   * Optional: the applied state of this server, for faster reads of single keys. Returns undefined while a
   * command is half done.
   */
  store?(): ReadableStore | undefined;
  /** Optional: the users and roles that this server has applied. Default: clients need no user. */
  auth?(): ReadableAuth;
  /**
   * Optional: false until a linearizable read has succeeded since the start. A server with an empty disk has
   * recovered at once, but knows nothing.
   */
  hasCaughtUp?(): boolean;
  /** Optional: whether the applied alarm CORRUPT names this server. Default: as `comparison` last saw it. */
  isCorrupt?(): boolean;
  /** Optional: the reason for refusing a call about a lease, by the applied state of this server. */
  refusalOfLease?(caller: Caller, access: Access, lease: bigint): Refusal | undefined;
  /** Optional: the directory of the data, for the space that is left there. */
  readonly dataDir?: string;
  /** Optional: true if this server writes its name and client URLs to the store when it has started. */
  readonly announcesItself?: boolean;
  /** The watchers of the applied state of this server. */
  readonly watchers: Watchers;
  /** The space quota of the store on this server; absent if there is no quota. */
  readonly space?: ServedSpace;
  /** The comparison of the data with other servers; absent if there is none. */
  readonly comparison?: ServedComparison;
  /** The time of the leases. Without it, calls of the service Lease are refused. */
  readonly leases?: ServedLeases;
}

/**
 * Measures the time of the leases, which are in the store. Only the leader does that. Both methods reject
 * with a RaftError.
 */
export interface ServedLeases {
  /** Seconds. Shorter leases could expire during an election, so they get this TTL. */
  readonly minTtl: number;
  /**
   * Renews the leases. Resolves with the TTL of each one in seconds, which is 0 if there is no such lease, or
   * with undefined if this server does not lead.
   */
  renew(ids: readonly bigint[]): Promise<readonly number[] | undefined>;
  /** Resolves with the remaining time of the lease, or with undefined if this server does not lead. */
  remainingMs(id: bigint): Promise<number | undefined>;
}

export interface ServedVersions {
  report(): Promise<VersionReport>;
  /** The version then rises only if an operator asks for it, or for the first user. Throws a RaftError. */
  hold(): void;
}

export interface ServedSpace {
  /** The largest size of the store on this server. */
  readonly quotaBytes: number;
  hasSpaceFor(bytes: number): boolean;
  /**
   * Raises the alarm NOSPACE of this server if it is not raised. Resolves when this has succeeded or failed.
   */
  raise(): Promise<void>;
}

export interface ServedTraffic {
  readonly sentBytes: number;
  readonly receivedBytes: number;
}

export interface ServedComparison {
  /** True if the alarm CORRUPT names this server. It then refuses to read keys for clients. */
  readonly isCorrupt: boolean;
  /** The last revision at which this leader has found no difference. 0 on other servers. */
  readonly comparedRevision: number;
}

export interface ServedMemberChange {
  readonly kind: 'addLearner' | 'addFutureVoter' | 'promote' | 'remove' | 'update';
  readonly memberId: bigint;
  /** Required for additions and updates. */
  readonly peerUrl?: string;
}

/** The server that gives an answer. */
export interface AnsweringMember {
  /** The same on every server of a cluster; 64 bits, unsigned. */
  readonly clusterId: bigint;
  /** Different on every server of a cluster; 64 bits, unsigned. */
  readonly memberId: bigint;
  readonly term: number;
}

export interface ServedNodeStatus extends AnsweringMember {
  /** Like `memberId`; null if this server knows no leader. */
  readonly leaderId: bigint | null;
  /** The active state of the chart: 'leader.supported.heartbeat', 'follower.hearing', … */
  readonly role: string;
  readonly commitIndex: number;
  readonly lastApplied: number;
  /**
   * Optional: false after a start until the applied state is at least as recent as before. Until then
   * `readLocal` waits for a leader, and `snapshot` would return too little.
   */
  readonly hasRecovered?: boolean;
  /** The index of the first entry in the log; lastLogIndex + 1 if the log is empty. */
  readonly firstLogIndex: number;
  readonly lastLogIndex: number;
  /** The last index that is durable on this server's disk. */
  readonly durableIndex: number;
  /** The last index that the newest snapshot includes; 0 without a snapshot. */
  readonly snapshotIndex: number;
  /** True if the disk lacks space, so that this server takes no commands and falls behind. Default: false. */
  readonly diskIsFull?: boolean;
  /** Progress of each follower, on a leader. Empty on other servers. */
  readonly followers: readonly ServedFollower[];
  /** Bytes of commands that a leader has accepted and not yet committed. 0 on other servers. */
  readonly uncommittedBytes: number;
  /** Optional: the version of the store that is in force. */
  readonly machineVersion?: number;
  /** Unanswered requests of clients. */
  readonly openRequests: number;
  /** The members of the committed configuration. */
  readonly members: readonly ServedMember[];
}

export interface ServedFollower {
  readonly memberId: bigint;
  /**
   * The active state of the follower's chart: 'probe.paused', 'replicate.free', 'snapshot.taking.waiting', …
   */
  readonly progress: string;
  readonly nextIndex: number;
  readonly matchIndex: number;
  /** Unacknowledged messages with entries, and the bytes of the commands in them. */
  readonly inFlightMessages: number;
  readonly inFlightBytes: number;
  readonly isCaughtUp: boolean;
}

export interface ServedMember {
  /** The id of the member, like `memberId`. */
  readonly id: bigint;
  /** The id in the configuration, under which the member announces itself in the store. */
  readonly nodeId: string;
  /**
   * The name from the configuration, until the member announces one. Empty if it was added and has never run.
   */
  readonly name: string;
  /** The addresses of the member for other servers; empty if unknown. */
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  /** True for a learner that is promoted automatically when it has caught up. */
  readonly isFutureVoter: boolean;
  /** Whether this server is connected to the member. Always true for itself. */
  readonly isReachable: boolean;
}
