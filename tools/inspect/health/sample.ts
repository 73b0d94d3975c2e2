/** The state of a cluster at one point in time, as the Health view shows it. */

export interface HealthSample {
  /** In milliseconds since 1970. */
  readonly timeMs: number;
  readonly term: number;
  /** The name of the leader; null if there is none. */
  readonly leader: string | null;
  /** Successful writes per second, of all clients, since the previous sample. */
  readonly doneWrites: number;
  readonly failedWrites: number;
  /** The p99 write latency. Null if there were no writes. */
  readonly answerMs: number | null;
  /** Sorted by name. */
  readonly members: readonly MemberSample[];
  readonly resources: readonly Resource[];
  /** True while the alarm NOSPACE is raised. */
  readonly isStoreFull: boolean;
  /** The revision of the store, if any member responded. */
  readonly revision?: number;
  /** Only for hosts with many groups. The members are then hosts, without a common term or leader. */
  readonly groups?: GroupsSample;
}

export interface GroupsSample {
  readonly count: number;
  /** The number of groups without a leader, including those that are in a normal election. */
  readonly leaderless: number;
  /** The groups that are missing a replica, and would lose their majority with one more failure. */
  readonly withoutSpare: number;
  /** The shards with fewer running replicas than their table has `copies`. */
  readonly underReplicated: number;
  /** The groups with a replica that is not open although its host is running. */
  readonly notOpen: number;
  /** The pending requests of groups without a leader. */
  readonly waitingRequests: number;
  /** Null in all but the latest sample, to save memory. */
  readonly details: GroupDetails | null;
}

export interface GroupDetails {
  readonly rows: readonly GroupRow[];
  readonly notOpenOn: readonly string[];
  /** Null: no group has been without a leader for longer than an election takes. */
  readonly failure: {
    readonly count: number;
    /** When the first and the last of these groups lost its leader. */
    readonly firstMs: number;
    readonly lastMs: number;
    readonly clientsSee: string;
    readonly toDo: string;
    readonly names: readonly string[];
  } | null;
}

/** Groups whose replicas are on the same hosts. */
export interface GroupRow {
  /** Empty in a last row that sums up the remaining groups. */
  readonly hosts: readonly string[];
  /** The hosts whose replicas are not running. */
  readonly missing: readonly string[];
  readonly count: number;
  readonly leaderless: number;
  /** How many more of these hosts may fail before the groups lose their majority. */
  readonly spare: number;
  /** Empty if there are too many groups. */
  readonly names: readonly string[];
}

export type MemberRole = 'leader' | 'follower' | 'candidate' | 'learner' | 'host' | 'down';

export interface MemberSample {
  readonly name: string;
  /** In hexadecimal, as etcdctl prints it. */
  readonly id: string;
  readonly address: string;
  readonly role: MemberRole;
  readonly isLearner: boolean;
  readonly term: number;
  /** Why the member did not respond. Null if it did. */
  readonly reason: string | null;
  /** True if it responds, but does not follow the leader that the others have. */
  readonly lacksLeader?: boolean;
  /** Replication lag: how long ago the leader appended the last entry that this member has. */
  readonly behindMs: number | null;
  /** The fraction of the leader's log that a learner has. Null for other members, or if unknown. */
  readonly learned: number | null;
  /** The p99 fsync latency. */
  readonly diskMs: number | null;
  /** The p99 round-trip time from the leader. */
  readonly networkMs: number | null;
  /** CPU usage, as a fraction of one core. */
  readonly processor: number | null;
  /** True if its disk is full, so that it rejects puts. */
  readonly isDiskFull: boolean;
  /**
   * The certificate's expiry, in milliseconds since 1970. Null without TLS, or before the first handshake.
   */
  readonly certificateEndsMs: number | null;
  /** Only for a host: how many groups it leads, and how many it has a replica of. */
  readonly leads?: { readonly led: number; readonly of: number };
}

/** A resource that can be exhausted. */
export interface Resource {
  readonly kind: 'store' | 'disk' | 'files';
  /** The member with the highest usage. */
  readonly member: string;
  readonly used: number;
  readonly limit: number;
}

/** Values above these thresholds are highlighted. */
export const LIMITS = { behindMs: 1000, diskMs: 10, networkMs: 10, processor: 0.8 } as const;

/** How much history the Health view keeps. */
export const RETENTION_MS = 60 * 60_000;

/** A member that has not responded for this long counts as down. The time allows for one late poll. */
export const DOWN_MS = 5000;

/** A missing leader is reported after this time. An election takes less than a second. */
export const LEADERLESS_MS = 2000;

/** The `reason` of a member whose machine is up but whose process has exited. */
export const REFUSED = 'connection refused';

/** The `reason` of a member that was not polled itself, but that its peers report as unreachable. */
export const NO_CONNECTION = 'no connection';

/** Appends samples, and keeps the last hour. After a reconnect, `added` overlaps the existing ones. */
export function appended(
  samples: readonly HealthSample[],
  added: readonly HealthSample[],
): readonly HealthSample[] {
  const [firstMs, lastMs] = [added[0]?.timeMs ?? 0, added.at(-1)?.timeMs ?? 0];
  const before = samples.filter(({ timeMs }) => timeMs < firstMs && lastMs - timeMs < RETENTION_MS);
  const brief = (sample: HealthSample) =>
    sample.groups?.details ? { ...sample, groups: { ...sample.groups, details: null } } : sample;
  return [...before.map(brief), ...added];
}
