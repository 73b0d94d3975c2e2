/** What the API server needs from a node. `raftBackend` implements it; the command line adds `space`. */

import type { RaftNode } from '../../../member/raft-node.ts';
import type { VersionReport } from '../../../node/data-directory/versions/machine-versions.ts';
import type { Metric } from '../../../node/metrics/metric-text.ts';
import type { Cancellation } from '../../../raft/requests/client-requests.ts';
import type { SnapshotSource } from '../../../raft/state-machine.ts';
import type { Access, ReadableAuth } from '../../../store/auth/auth-state.ts';
import type { Caller } from '../../../store/auth/caller.ts';
import type { ReadableStore } from '../../../store/key-value-store.ts';
import type { Rejection, TxnResult } from '../../../store/results.ts';
import type { Watchers } from '../../../store/watch/watchers.ts';

export interface EtcdBackend {
  /**
   * Replicates a command of `runtime/store`. Resolves with the state machine's response when the command is
   * applied. Rejects with a RaftError, whose `outcome` says whether the command may still take effect.
   */
  propose(command: Uint8Array): Promise<Uint8Array>;
  /** @internal The original `propose` of `raftBackend`, and the node that it calls. See `proposeFor`. */
  readonly direct?: { readonly propose: EtcdBackend['propose']; readonly node: RaftNode };
  /**
   * Runs a linearizable query of `runtime/store`. Rejects with a RaftError on failure or if `signal` aborts.
   */
  read(query: Uint8Array, signal?: Cancellation): Promise<Uint8Array>;
  /**
   * Runs a serializable query on this server's applied state. The result may be stale, but is never older
   * than an earlier result, even across restarts. Rejects with a RaftError.
   */
  readLocal(query: Uint8Array, signal?: Cancellation): Uint8Array | Promise<Uint8Array>;
  /** Returns a snapshot of the applied state of this server. The caller closes it. */
  snapshot(): SnapshotSource;
  /** Optional: converts the file of `etcdctl snapshot save` to etcd's format. */
  readonly convertSnapshot?: ConvertSnapshot | undefined;
  /** See `KeyValueMachine.awaitedTxns`. */
  readonly awaitedTxns: Map<number, (result: TxnResult) => void>;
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
   * Sends a query to the leader's PeerQueryHandler. Returns undefined if no leader is known or reachable. If
   * the leader does not respond, it may still have executed the request, so this rejects with a RaftError
   * whose outcome is 'unknown'.
   */
  askLeader(query: Uint8Array): Promise<Uint8Array | undefined>;
  /**
   * Sends a query to a member's peer port. Returns undefined if its address is unknown, and rejects
   * if it does not respond.
   */
  askMember(memberId: bigint, query: Uint8Array): Promise<Uint8Array | undefined>;
  /**
   * Raises the store version, and waits until the change is applied locally.
   * Rejects with a FailedPrecondition ConnectError that names the servers to upgrade or start first,
   * or with a RaftError if there is no leader.
   */
  requireVersion(version: number): Promise<void>;
  /** The versions in use, and those that the members support. Absent unless `openNode` has opened the node. */
  readonly versions?: ServedVersions | undefined;
  /** The traffic with a member since the start. */
  trafficWith(memberId: bigint): ServedTraffic | undefined;
  status(): ServedNodeStatus;
  /** See `RaftNode.isReady`. */
  isReady(): boolean;
  /** Yields whenever the leader changes, until the node stops. */
  leaders(): AsyncIterable<unknown>;
  /** The status fields for a response header. Cheaper than `status`. */
  identity(): MemberIdentity;
  /** The applied state, for fast single-key reads. Undefined while a command is partly applied. */
  store(): ReadableStore | undefined;
  /** The users and roles that this server has applied. */
  auth(): ReadableAuth;
  /**
   * False until the first linearizable read succeeds. `hasRecovered` is not enough to detect stale
   * state: a server with an empty disk counts as recovered at once, although it has no data yet.
   */
  hasCaughtUp(): boolean;
  /** Whether this server has a CORRUPT alarm in its applied state. */
  isCorrupt(): boolean;
  /** Checks the caller's access to a lease against the applied state, and returns any rejection. */
  refusalOfLease(caller: Caller, access: Access, lease: bigint): Rejection | undefined;
  /** Optional: further metrics for `/metrics`. */
  metrics?(): readonly Metric[] | Promise<readonly Metric[]>;
  /** Optional: the data directory. */
  readonly dataDir?: string;
  /** Optional: true if this server writes its name and client URLs to the store when it has started. */
  readonly announcesItself?: boolean;
  /** The watchers of the applied state of this server. */
  readonly watchers: Watchers;
  /** The space quota of the store on this server; absent if there is no quota. */
  readonly space?: ServedSpace;
  /** The periodic corruption check; absent if it is disabled. */
  readonly comparison?: ServedComparison;
  /** Lease expiry. */
  readonly leases: ServedLeases;
}

/** `blobs` takes a snapshot and yields its file. The result throws a ConnectError. */
export type ConvertSnapshot = (
  blobs: () => AsyncIterable<Uint8Array>,
  signal: AbortSignal,
) => AsyncIterable<{ readonly blob: Uint8Array; readonly isLast: boolean }>;

/** Tracks the deadlines of the store's leases, on the leader only. Both methods reject with a RaftError. */
export interface ServedLeases {
  /**
   * Minimum TTL in seconds. A shorter lease could expire during an election, so its TTL is raised to this
   * minimum.
   */
  readonly minTtl: number;
  /**
   * Renews the leases and returns their TTLs in seconds (0 for an unknown lease). Returns undefined if this
   * server is not the leader.
   */
  renew(ids: readonly bigint[]): Promise<readonly number[] | undefined>;
  /** Returns the lease's remaining time, or undefined if this server is not the leader. */
  remainingMs(id: bigint): Promise<number | undefined>;
}

export interface ServedVersions {
  report(): Promise<VersionReport>;
  /** Raises the cluster version at once, to the latest one that all members support. */
  raiseClusterVersion(): Promise<void>;
  /** Disables automatic upgrades: the versions then rise only on request. Throws a RaftError. */
  hold(): void;
}

export interface ServedSpace {
  /** The store's size limit on this server. */
  readonly quotaBytes: number;
  hasSpaceFor(bytes: number): boolean;
  /** Raises this server's NOSPACE alarm unless it is active. Resolves whether or not that succeeds. */
  raise(): Promise<void>;
}

export interface ServedTraffic {
  readonly sentBytes: number;
  readonly receivedBytes: number;
}

export interface ServedComparison {
  /** True if this server has a CORRUPT alarm. It then rejects client reads. */
  readonly isCorrupt: boolean;
  /** The last revision at which this leader found no mismatch. 0 on other servers. */
  readonly comparedRevision: number;
}

export interface ServedMemberChange {
  readonly kind: 'addLearner' | 'addFutureVoter' | 'promote' | 'remove' | 'update';
  readonly memberId: bigint;
  /** Required for additions and updates. */
  readonly peerUrl?: string;
}

/** The server that sends a response. */
export interface MemberIdentity {
  /** The same on every server of a cluster; 64 bits, unsigned. */
  readonly clusterId: bigint;
  /** Different on every server of a cluster; 64 bits, unsigned. */
  readonly memberId: bigint;
  readonly term: number;
}

export interface ServedNodeStatus extends MemberIdentity {
  /** Like `memberId`; null if this server knows no leader. */
  readonly leaderId: bigint | null;
  /** The active state of the chart: 'leader.supported.heartbeat', 'follower.hearing', … */
  readonly role: string;
  readonly commitIndex: number;
  readonly lastApplied: number;
  /**
   * False after a restart until the applied state is at least as recent as it was before the
   * restart. Until then, `readLocal` waits for a leader and `snapshot` would be incomplete.
   */
  readonly hasRecovered: boolean;
  /** The index of the first entry in the log; lastLogIndex + 1 if the log is empty. */
  readonly firstLogIndex: number;
  readonly lastLogIndex: number;
  /** The last index that is durable on this server's disk. */
  readonly durableIndex: number;
  /** The last index that the newest snapshot includes; 0 without a snapshot. */
  readonly snapshotIndex: number;
  /** True if the disk is full, so this server accepts no commands and falls behind. */
  readonly diskIsFull: boolean;
  /** Progress of each follower, on a leader. Empty on other servers. */
  readonly followers: readonly ServedFollower[];
  /** Bytes of commands that a leader has accepted and not yet committed. 0 on other servers. */
  readonly uncommittedBytes: number;
  /** The store version in effect. */
  readonly machineVersion: number;
  /** The number of pending client requests. */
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
   * The member's name in the configuration; the member list shows it until the member announces a name. Empty
   * for a member that was added to a running cluster.
   */
  readonly name: string;
  /** The member's peer URLs; empty if unknown. */
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  /** True for a learner that is promoted automatically when it has caught up. */
  readonly isFutureVoter: boolean;
  /** Whether this server is connected to the member. Always true for itself. */
  readonly isReachable: boolean;
}
