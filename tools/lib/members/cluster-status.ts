/**
 * The status of a cluster, from the responses of its servers. `raftchart top --json` prints these objects.
 */

export interface ClusterStatus {
  /** In milliseconds since 1970. */
  readonly timeMs: number;
  readonly clusterId: string;
  /** The highest term in any response so far. */
  readonly term: number;
  /** The name of the leader. Null if no server that responds knows a leader. */
  readonly leader: string | null;
  /** Sorted by name. */
  readonly members: readonly MemberStatus[];
  /** Warnings about endpoints that do not belong to the cluster. */
  readonly notes: readonly string[];
}

export interface MemberStatus {
  /** In hexadecimal, as etcdctl prints it. */
  readonly id: string;
  /** The member's name, or its id if it has never started. */
  readonly name: string;
  /** The client URL. Null if the member has never reported one. */
  readonly endpoint: string | null;
  readonly isLearner: boolean;
  /** The status that the member itself reports. Null if it does not respond. */
  readonly own: ServerStatus | null;
  /** Null if the member responds. */
  readonly silence: Silence | null;
  /** The number of entries in the leader's log that the member lacks. Null if it is unknown. */
  readonly lag: number | null;
  /** The leader's view of the member. Null for the leader itself, or if no leader responds. */
  readonly followed: FollowerProgress | null;
}

/** A field is null if the server does not report it. */
export interface ServerStatus {
  /** 'leader', 'follower', 'preCandidate' or 'candidate'. */
  readonly role: string;
  /** The active state of the server's chart. */
  readonly state: string | null;
  readonly term: number;
  readonly firstLogIndex: number | null;
  readonly lastLogIndex: number | null;
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly diskIsFull: boolean | null;
  /** The raftchart version of its binary. */
  readonly build: string | null;
  /** The store version that it uses. */
  readonly version: number | null;
}

export interface Silence {
  /** The time since the last response, or since the command started if there was none. */
  readonly silentMs: number;
  readonly hasAnswered: boolean;
  readonly reason: string;
}

export interface FollowerProgress {
  /** The active state of the leader's chart for this follower. */
  readonly progress: string;
  readonly nextIndex: number;
  readonly matchIndex: number;
  readonly inFlightMessages: number;
  readonly inFlightBytes: number;
}
