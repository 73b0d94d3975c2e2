/** How a cluster does at one moment, as the view "Health" shows it. */

export interface HealthSample {
  /** In milliseconds since 1970. */
  readonly timeMs: number;
  readonly term: number;
  /** The name of the leader; null if there is none. */
  readonly leader: string | null;
  /** Writes of all clients in a second, since the sample before. */
  readonly doneWrites: number;
  readonly failedWrites: number;
  /** 99 of 100 writes were answered within this time. Null: there were none. */
  readonly answerMs: number | null;
  /** In the order of their names. */
  readonly members: readonly MemberSample[];
  readonly resources: readonly Resource[];
  /** True while the alarm NOSPACE is raised. */
  readonly isStoreFull: boolean;
  /** The revision of the store, if a member has answered. */
  readonly revision?: number;
  /** Only for hosts with many groups. The members are then hosts, without a common term or leader. */
  readonly groups?: GroupsSample;
}

export interface GroupsSample {
  readonly count: number;
  /** The groups without a leader at this moment, also during an election. */
  readonly leaderless: number;
  /** The groups that lack a copy, and lose their majority with one more. */
  readonly withoutSpare: number;
  /** The groups with a voter on which they do not run, although the host does. */
  readonly notOpen: number;
  /** The open requests of groups without a leader. */
  readonly waitingRequests: number;
  /** Only the latest sample keeps them. */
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

/** Groups with copies on the same hosts. */
export interface GroupRow {
  /** Empty in the last row, if it has the groups of all other hosts. */
  readonly hosts: readonly string[];
  /** The hosts whose copies do not run. */
  readonly missing: readonly string[];
  readonly count: number;
  readonly leaderless: number;
  /** How many more of the hosts may fail. */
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
  /** Why a member that is down does not answer. */
  readonly reason: string | null;
  /** How long ago the leader appended the last entry that this member has. */
  readonly behindMs: number | null;
  /** The share of the leader's log that a learner has. Null for other members, and if it is unknown. */
  readonly learned: number | null;
  /** 99 of 100 writes to its disk take less. */
  readonly diskMs: number | null;
  /** 99 of 100 round trips from the leader take less. */
  readonly networkMs: number | null;
  /** The share of one core. */
  readonly processor: number | null;
  /** True: its disk has no space, so it takes no puts. */
  readonly isDiskFull: boolean;
  /** In milliseconds since 1970. Null: its clients need no TLS, or it has not answered. */
  readonly certificateEndsMs: number | null;
  /** Only for a host: how many groups it leads, of those that it has a copy of. */
  readonly leads?: { readonly led: number; readonly of: number };
}

/** Something that can run out. */
export interface Resource {
  readonly kind: 'store' | 'disk' | 'files';
  /** The member with the least left. */
  readonly member: string;
  readonly used: number;
  readonly limit: number;
}

/** Values above these limits are not normal. */
export const LIMITS = { behindMs: 1000, diskMs: 10, networkMs: 10, processor: 0.8 } as const;

/** The time that the view "Health" shows. */
export const KEPT_MS = 60 * 60_000;

/** No answer for so long: the member is down. One poll may be late. */
export const DOWN_MS = 5000;

/** An election takes less than a second. */
export const LEADERLESS_MS = 2000;

/** Why a member is down, if its machine answers: the process has ended. */
export const REFUSED = 'connection refused';

/** Why a member is down, if only the others can tell. */
export const NO_CONNECTION = 'no connection';

/** The samples of the last hour. After a lost connection, `added` has earlier ones again. */
export function appended(
  samples: readonly HealthSample[],
  added: readonly HealthSample[],
): readonly HealthSample[] {
  const [firstMs, lastMs] = [added[0]?.timeMs ?? 0, added.at(-1)?.timeMs ?? 0];
  const before = samples.filter(({ timeMs }) => timeMs < firstMs && lastMs - timeMs < KEPT_MS);
  const brief = (sample: HealthSample) =>
    sample.groups?.details ? { ...sample, groups: { ...sample.groups, details: null } } : sample;
  return [...before.map(brief), ...added];
}
