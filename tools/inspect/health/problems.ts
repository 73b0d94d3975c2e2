/** Detects the problems of a cluster, with their impact on clients, the remedy and the start time. */

import { beganAt, sinceWhen } from './events.ts';
import {
  riskOf,
  withClosedReplicas,
  withLeaderlessGroups,
  withUnderReplicatedShards,
} from './group-problems.ts';
import type { Verdict } from './health-verdict.ts';
import {
  DOWN_MS,
  type HealthSample,
  LEADERLESS_MS,
  LIMITS,
  type MemberSample,
  REFUSED,
  type Resource,
} from './sample.ts';
import { dateAndTime, duration, shortTime } from './time-words.ts';
import { inWords } from './words.ts';

/** Writes are slow at this multiple of the usual p99 latency, but never below `NEVER_SLOW_MS`. */
const SLOW_TIMES = 5;
const NEVER_SLOW_MS = 50;
/** Writes are always slow above this latency. Otherwise a lasting problem would become the usual latency. */
const ALWAYS_SLOW_MS = 250;
const SLOW_FOR_MS = 30_000;
const SLOW_DISK_MS = 100;
/** A certificate is reported a week before its expiry. Automatically renewed ones never get this close. */
const CERTIFICATE_MS = 7 * 24 * 60 * 60_000;
const NEARLY_USED_UP = 0.9;

/** Worst first. */
export function problemsOf(samples: readonly HealthSample[]): readonly Verdict[] {
  const last = samples.at(-1);
  if (last === undefined) return [];
  const silence = withoutResponses(samples, last);
  if (silence !== null) return [silence];
  const { groups } = last;
  const leaderless =
    groups === undefined ? withoutLeader(samples, last) : withLeaderlessGroups(samples, groups);
  // Writes that time out for lack of a leader are not reported as slow.
  const slowWrites = leaderless === null ? withSlowWrites(samples, last) : null;
  const all = [
    leaderless,
    withFullStore(samples, last),
    slowWrites,
    // If there is no leader, the advice for that problem already names the members that are down.
    ...(leaderless === null ? [withoutMember(samples, last), withCutOffMember(samples, last)] : []),
    groups === undefined ? null : withClosedReplicas(samples, groups),
    groups === undefined ? null : withUnderReplicatedShards(samples, groups),
    withFullDisk(samples, last),
    withExpiringCertificates(last),
    withSlowDisk(samples, last, slowWrites !== null),
    ...last.resources.map((resource) => nearlyUsedUp(samples, resource)),
    leaderless === null ? withLateMember(last) : null,
  ];
  return all
    .filter((problem) => problem !== null)
    .sort((one, other) => Number(other.severity === 'bad') - Number(one.severity === 'bad'));
}

/**
 * Reports that no member responds. The inspector itself may be partitioned from the cluster, so the impact on
 * clients is unknown.
 */
function withoutResponses(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const since = sinceWhen(samples, ({ members }) => members.every(({ reason }) => reason !== null));
  const haveEnded = last.members.filter(({ reason }) => reason === REFUSED).length > last.members.length / 2;
  if (since === null || haveEnded) return null;
  return {
    severity: 'unknown',
    headline: `No ${last.groups === undefined ? 'member' : 'host'} has responded${lasting(last, since)}.`,
    more: '',
    help: {
      clientsSee: 'Unknown. If they get no responses either, all requests fail.',
      toDo: 'Check the network between the inspector and the cluster. Then check that its machines are up and not overloaded.',
      command: null,
      began: [],
    },
    sinceMs: since,
  };
}

/** ' for 6 s', or '' if only the last poll has shown the problem. */
const lasting = ({ timeMs }: HealthSample, sinceMs: number) =>
  timeMs === sinceMs ? '' : ` for ${duration(timeMs - sinceMs)}`;

function withoutLeader(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  // A leader notices only after an election timeout that it has lost its majority.
  const isDoomed = (sample: HealthSample) => spareMembers(sample, ({ reason }) => reason !== REFUSED) < 0;
  const since = sinceWhen(samples, (sample) => sample.leader === null || isDoomed(sample));
  if (since === null) return null;
  const down = last.members.filter(({ reason, isLearner }) => reason !== null && !isLearner);
  const needed = -spareMembers(last, ({ reason }) => reason === null);
  if (needed <= 0 && last.timeMs - since < LEADERLESS_MS)
    return {
      severity: 'risk',
      headline: 'No leader: writes wait for an election.',
      more: '',
      help: null,
      sinceMs: since,
    };
  const toDo =
    needed > 0
      ? `Restart ${listOf(down, 'or')} with its data: ${needed === 1 ? 'one is enough' : `${needed} are needed`}. ` +
        'If their disks are permanently lost, create a new cluster from the data of a surviving member: see ' +
        '"Servers" in docs/operations/recovery.md.'
      : 'A majority is running. Check the network between the members: each must reach a majority.';
  return {
    severity: 'bad',
    headline: `No ${last.leader === null ? 'leader' : 'majority'}${lasting(last, since)}: all writes fail.`,
    more: '',
    help: {
      clientsSee:
        'Writes and linearizable reads time out. Serializable reads work on the members that are up. No acknowledged write is lost.',
      toDo,
      command: null,
      began: beganAt(samples, since),
    },
    sinceMs: since,
  };
}

function withFullStore(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const since = sinceWhen(samples, ({ isStoreFull }) => isStoreFull);
  if (since === null) return null;
  return {
    severity: 'bad',
    headline: `The store has been full for ${duration(last.timeMs - since)}: every put is rejected.`,
    more: '',
    help: {
      clientsSee: 'Puts fail with "database space exceeded". Reads and deletions work.',
      toDo: 'Compact the history, which cannot be undone, and disarm the alarm. If the store stays full, delete keys and repeat this, or raise --quota-backend-bytes.',
      command: `${compaction(last)}\n${etcdctl(last, 'alarm disarm')}`,
      began: beganAt(samples, since),
    },
    sinceMs: since,
  };
}

function withSlowWrites(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const usual = usualLatencyMs(samples);
  const limitMs = Math.max(NEVER_SLOW_MS, Math.min(ALWAYS_SLOW_MS, SLOW_TIMES * (usual ?? ALWAYS_SLOW_MS)));
  // A single fast sample does not end the problem.
  const isSlow = (_: HealthSample, at: number) =>
    samples.slice(Math.max(0, at - 2), at + 1).some(({ answerMs }) => (answerMs ?? 0) > limitMs);
  const since = sinceWhen(samples, isSlow);
  if (since === null || last.answerMs === null || last.timeMs - since < SLOW_FOR_MS) return null;
  const leader = last.members.find(({ name }) => name === last.leader);
  // Blames the leader's disk if its fsync latency is at least an eighth of the write latency. A write waits
  // for at most two fsyncs, and the remaining factor allows for the coarse buckets of both histograms.
  const isDisk = (leader?.diskMs ?? 0) > Math.max(LIMITS.diskMs, last.answerMs / 8);
  const other = last.members.find(
    (member) => member.role === 'follower' && (member.diskMs ?? 0) <= LIMITS.diskMs,
  );
  const canMove = isDisk && other !== undefined;
  return {
    severity: 'risk',
    headline: `Writes are slow: p99 latency is ${shortTime(last.answerMs)}.`,
    more: isDisk ? `The disk of ${leader?.name}, the leader, is slow.` : '',
    help: {
      clientsSee: `A p99 write latency of ${shortTime(last.answerMs)}${usual === null || 2 * usual > last.answerMs ? '' : ` instead of ${shortTime(usual)}`}. No write fails for this reason.`,
      toDo: canMove
        ? `Transfer leadership to ${other.name}, whose disk is fast. Then see what else uses the disk of ${leader?.name}, for example with iostat -x 2.`
        : 'Compare the disk latency, network latency and CPU usage of the members below.',
      command: canMove ? etcdctl(last, `move-leader ${other.id}`, leader) : null,
      began: [{ timeMs: since, text: 'writes became slow', effect: '' }],
    },
    sinceMs: since,
  };
}

/**
 * Reports members with slow disks. `isLeaderKnown` is true if `withSlowWrites` has already reported slow
 * writes. The leader is then left out, because that report covers its disk.
 */
function withSlowDisk(
  samples: readonly HealthSample[],
  last: HealthSample,
  isLeaderKnown: boolean,
): Verdict | null {
  const slow = last.members.flatMap(({ name, role }) => {
    if (isLeaderKnown && role === 'leader') return [];
    const diskMs = (sample: HealthSample | undefined) =>
      sample?.members.find((member) => member.name === name)?.diskMs ?? 0;
    const latestMs = (at: number) => Math.max(...[at, at - 1, at - 2].map((each) => diskMs(samples[each])));
    const since = sinceWhen(samples, (_, at) => latestMs(at) > SLOW_DISK_MS);
    if (since === null || last.timeMs - since < SLOW_FOR_MS) return [];
    return [{ name, since, ms: latestMs(samples.length - 1) }];
  });
  const [first] = slow;
  if (first === undefined) return null;
  return {
    severity: 'risk',
    headline: `The ${slow.length === 1 ? 'disk' : 'disks'} of ${listOf(slow, 'and')} ${slow.length === 1 ? 'is' : 'are'} slow.`,
    more: `p99 fsync latency is ${shortTime(Math.max(...slow.map(({ ms }) => ms)))}.`,
    help: {
      clientsSee:
        last.groups === undefined
          ? 'Nothing, as long as a majority has fast disks. If another member fails, all writes are slow.'
          : `Writes are slow in the groups that ${listOf(slow, 'or')} leads.`,
      toDo: `See what else uses the disk, on ${first.name}:`,
      command: 'iostat -x 2',
      began: [{ timeMs: first.since, text: `the disk of ${first.name} became slow`, effect: '' }],
    },
    sinceMs: first.since,
  };
}

function withoutMember(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const down = last.members.filter(({ role, isLearner }) => role === 'down' && !isLearner);
  const [first] = down;
  if (first === undefined) return null;
  // When the first of them stopped, which is a few seconds before it was declared down.
  const since = Math.min(...down.map(({ name }) => silentSince(samples, name)));
  const [is, has] = down.length === 1 ? ['is', 'has'] : ['are', 'have'];
  const hasEnded = first.reason === REFUSED;
  const canReplace = !hasEnded && last.groups === undefined;
  const replace = 'If its disk is lost, remove the member, and add it again with an empty directory:';
  return {
    severity: 'risk',
    headline: `${listOf(down, 'and')} ${since === last.timeMs ? is : `${has} been`} down${lasting(last, since)}.`,
    more: last.groups === undefined ? toleranceOf(last) : riskOf(last.groups),
    help: {
      clientsSee: `Nothing, as long as the leader reaches a majority. Only clients with no endpoint other than ${listOf(down, 'or')} get no response.`,
      toDo: hasEnded
        ? `Restart ${first.name} with its data; it catches up by itself. Its process has exited, and its log may say why.`
        : `${first.name}: ${first.reason}. Check its process, its machine and its network.${canReplace ? ` ${replace}` : ''}`,
      command: canReplace ? etcdctl(last, `member remove ${first.id}`) : null,
      began: beganAt(samples, since),
    },
    sinceMs: since,
  };
}

/** Reports members that respond to the inspector, but do not exchange messages with the leader. */
function withCutOffMember(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const cutOff = last.members.filter(isCutOff);
  if (cutOff.length === 0) return null;
  const since = sinceWhen(samples, ({ members }) => members.some(isCutOff)) as number;
  const [names, is] = [listOf(cutOff, 'and'), cutOff.length === 1 ? 'is' : 'are'];
  const state = cutOff.every(({ lacksLeader }) => lacksLeader)
    ? 'out of contact with'
    : 'not keeping up with';
  return {
    severity: 'risk',
    headline: `${names} ${is} ${state} the leader, ${last.leader}.`,
    more: toleranceOf(last),
    help: {
      clientsSee: `Writes and linearizable reads through ${names} wait or fail. Serializable reads there may be stale.`,
      toDo: `Check the network between ${last.leader} and ${names}, in both directions.`,
      command: null,
      began: beganAt(samples, since),
    },
    sinceMs: since,
  };
}

/** A voter whose responses are lost still follows the leader. Only its replication lag shows the problem. */
const isCutOff = ({ reason, lacksLeader, isLearner, behindMs }: MemberSample) =>
  reason === null && (lacksLeader === true || (!isLearner && (behindMs ?? 0) >= DOWN_MS));

/** Reports voters that have missed the last poll, but too few polls to count as down. */
function withLateMember({ members }: HealthSample): Verdict | null {
  const late = members.filter(
    ({ reason, role, isLearner }) => reason !== null && role !== 'down' && !isLearner,
  );
  if (late.length === 0) return null;
  const headline = `${listOf(late, 'and')} did not respond to the last poll.`;
  return { severity: 'unknown', headline, more: '', help: null, sinceMs: null };
}

function toleranceOf(last: HealthSample): string {
  const spare = spareMembers(last);
  if (spare < 0) return 'The others are no majority, so all writes may fail.';
  if (spare === 0) return 'If another member fails, all writes fail.';
  return `The cluster tolerates ${spare} more ${spare === 1 ? 'failure' : 'failures'}.`;
}

function withFullDisk(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const full = last.members.filter(({ isDiskFull }) => isDiskFull);
  if (full.length === 0) return null;
  const since = sinceWhen(samples, ({ members }) => members.some(({ isDiskFull }) => isDiskFull)) as number;
  const names = listOf(full, 'and');
  return {
    severity: last.failedWrites >= 0.5 ? 'bad' : 'risk',
    headline: `The disk of ${names} is full.`,
    more: 'A member with a full disk rejects puts and falls behind.',
    help: {
      clientsSee: `Puts through ${names} are rejected. The other members accept them, as long as a majority has free space.`,
      toDo: `Free up space on the disk of ${names}. No restart is needed. Do not remove files of the data directory.`,
      command: null,
      began: [{ timeMs: since, text: `the disk of ${names} was full`, effect: '' }],
    },
    sinceMs: since,
  };
}

function withExpiringCertificates({ members, timeMs }: HealthSample): Verdict | null {
  const leftMs = ({ certificateEndsMs }: MemberSample) => (certificateEndsMs ?? Infinity) - timeMs;
  const old = members.filter((member) => leftMs(member) < CERTIFICATE_MS);
  const [first] = old.toSorted((one, other) => leftMs(one) - leftMs(other));
  if (first === undefined) return null;
  const isOver = leftMs(first) <= 0;
  const [whose, verb] =
    old.length === 1
      ? [`The certificate of ${first.name}`, isOver ? 'has expired' : 'expires']
      : [
          old.length === members.filter(({ certificateEndsMs }) => certificateEndsMs !== null).length
            ? 'All certificates'
            : `The certificates of ${listOf(old, 'and')}`,
          isOver ? 'have expired' : 'expire',
        ];
  const end = dateAndTime(first.certificateEndsMs as number);
  return {
    severity: isOver ? 'bad' : 'risk',
    headline: `${whose} ${verb}${isOver ? '' : ` in ${duration(leftMs(first))}`}.`,
    more: isOver ? `It was valid until ${end}.` : `Until ${end}, clients notice nothing.`,
    help: {
      clientsSee: `${isOver ? 'No' : `Nothing yet. From ${end} on, no`} new connection succeeds. Open connections keep working.`,
      toDo: 'Write a new certificate to the same path, on each of these members. No restart is needed. Then check the new date:',
      command: `openssl s_client -connect ${first.address} </dev/null 2>/dev/null | openssl x509 -noout -enddate`,
      began: [],
    },
    sinceMs: null,
  };
}

function nearlyUsedUp(samples: readonly HealthSample[], resource: Resource): Verdict | null {
  const { kind, member, used, limit } = resource;
  const last = samples.at(-1) as HealthSample;
  const isKnown = kind === 'store' ? last.isStoreFull : last.members.some(({ isDiskFull }) => isDiskFull);
  if (used < NEARLY_USED_UP * limit || (isKnown && kind !== 'files')) return null;
  const share = `${Math.floor((100 * used) / limit)} %`;
  const words: Readonly<Record<Resource['kind'], readonly [string, string, string]>> = {
    store: [
      `The store is ${share} full.`,
      'When it is full, every put is rejected.',
      'Delete keys that are not needed, and compact the history, which cannot be undone:',
    ],
    disk: [
      `The disk of ${member} is ${share} full.`,
      'When it is full, this member rejects puts.',
      `Free up space on the disk of ${member}, or give it a larger one.`,
    ],
    files: [
      `${member} uses ${share} of its file descriptors.`,
      'When none is left, it refuses new clients.',
      `Each connection uses a file descriptor. Close connections that are not needed, or raise the limit (LimitNOFILE= of systemd, ulimit -n) and restart ${member}.`,
    ],
  };
  const [headline, more, toDo] = words[kind];
  return {
    severity: 'risk',
    headline,
    more,
    help: {
      clientsSee: 'Nothing yet.',
      toDo,
      command: kind === 'store' ? compaction(last) : null,
      began: [],
    },
    sinceMs: null,
  };
}

/** An etcdctl command for the given member, or else for any voter that is up. */
export function etcdctl(last: HealthSample, words: string, member?: MemberSample): string {
  return `etcdctl --endpoints=${member?.address ?? addressIn(last)} ${words}`;
}

function compaction(last: HealthSample): string {
  return etcdctl(last, `compact ${last.revision ?? 'REVISION'}`);
}

function addressIn({ members }: HealthSample): string {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return (voters.find(({ role }) => role !== 'down') ?? voters[0])?.address ?? '';
}

/** How many more voters may fail. If negative, how many are missing for a majority. */
export function spareMembers(
  { members }: HealthSample,
  counts = (member: MemberSample) => member.reason === null && !isCutOff(member),
): number {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return voters.filter(counts).length - (Math.floor(voters.length / 2) + 1);
}

/** The time of the first of the polls that the member has missed. */
function silentSince(samples: readonly HealthSample[], name: string): number {
  return sinceWhen(samples, ({ members }) =>
    members.some((member) => member.name === name && member.reason !== null),
  ) as number;
}

/** The median p99 write latency, excluding the last minute. Null if too few samples had writes. */
export function usualLatencyMs(samples: readonly HealthSample[]): number | null {
  const lastMs = samples.at(-1)?.timeMs ?? 0;
  const earlier = samples.flatMap(({ timeMs, answerMs }) =>
    answerMs === null || lastMs - timeMs < 60_000 ? [] : answerMs,
  );
  const sorted = earlier.sort((one, other) => one - other);
  return sorted.length < 10 ? null : (sorted[Math.floor(sorted.length / 2)] as number);
}

export function listOf(members: readonly { readonly name: string }[], word: 'and' | 'or'): string {
  return inWords(
    members.map(({ name }) => name),
    word,
  );
}
