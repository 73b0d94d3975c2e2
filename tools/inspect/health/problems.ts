/** What can be wrong with a cluster: what clients notice, what to do, and when it began. */

import { beganAt, type HealthEvent, sinceWhen } from './events.ts';
import { riskOf, withClosedCopies, withLeaderlessGroups } from './group-problems.ts';
import {
  type HealthSample,
  LEADERLESS_MS,
  LIMITS,
  type MemberSample,
  REFUSED,
  type Resource,
} from './sample.ts';
import { dateAndTime, duration, shortTime } from './time-words.ts';
import { inWords } from './words.ts';

/** `bad`: requests fail. `risk`: they are slower, or soon may fail. `unknown`: the values are old. */
export type Severity = 'bad' | 'risk' | 'well' | 'unknown';

export interface Verdict {
  readonly severity: Severity;
  readonly headline: string;
  /** The rest of the first line. */
  readonly more: string;
  /** Null: clients notice nothing, and nothing is to do. */
  readonly help: Help | null;
  /** When the problem began; null without one. */
  readonly sinceMs: number | null;
}

export interface Help {
  readonly clientsSee: string;
  readonly toDo: string;
  /** To copy into a shell. */
  readonly command: string | null;
  readonly began: readonly HealthEvent[];
  /** The groups that are concerned. */
  readonly groups?: readonly string[];
}

/** Writes are slow if they take this many times as long as usual, but not below the first limit. */
const SLOW_TIMES = 5;
const NEVER_SLOW_MS = 50;
/** Slow, whatever is usual: a problem that lasts becomes usual. */
const ALWAYS_SLOW_MS = 250;
const SLOW_FOR_MS = 30_000;
const SLOW_DISK_MS = 100;
/** One working week. Certificates that are renewed automatically are newer. */
const CERTIFICATE_MS = 7 * 24 * 60 * 60_000;
const NEARLY_USED_UP = 0.9;

/** The worst one first. */
export function problemsOf(samples: readonly HealthSample[]): readonly Verdict[] {
  const last = samples.at(-1);
  if (last === undefined) return [];
  const silence = withoutAnswers(samples, last);
  if (silence !== null) return [silence];
  const { groups } = last;
  const leaderless =
    groups === undefined ? withoutLeader(samples, last) : withLeaderlessGroups(samples, groups);
  // Writes that time out are not slow ones.
  const slowWrites = leaderless === null ? withSlowWrites(samples, last) : null;
  const all = [
    leaderless,
    withFullStore(samples, last),
    slowWrites,
    // The members that are down are the reason, and the help for it names them.
    leaderless === null ? withoutMember(samples, last) : null,
    groups === undefined ? null : withClosedCopies(samples, groups),
    withFullDisk(samples, last),
    withOldCertificates(last),
    withSlowDisk(samples, last, slowWrites !== null),
    ...last.resources.map((resource) => nearlyUsedUp(samples, resource)),
  ];
  return all
    .filter((problem) => problem !== null)
    .sort((one, other) => Number(other.severity === 'bad') - Number(one.severity === 'bad'));
}

/** The inspector itself may be cut off, so it cannot tell what clients see. */
function withoutAnswers(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const since = sinceWhen(samples, ({ members }) => members.every(({ reason }) => reason !== null));
  const haveEnded = last.members.filter(({ reason }) => reason === REFUSED).length > last.members.length / 2;
  if (since === null || haveEnded || last.timeMs - since < LEADERLESS_MS) return null;
  return {
    severity: 'unknown',
    headline: `No ${last.groups === undefined ? 'member' : 'host'} has answered for ${duration(last.timeMs - since)}.`,
    more: '',
    help: {
      clientsSee: 'Not known. If they get no answers either, all requests fail.',
      toDo: 'Check the network between the inspector and the cluster. Then check that its machines run, and are not overloaded.',
      command: null,
      began: [],
    },
    sinceMs: since,
  };
}

function withoutLeader(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const since = sinceWhen(samples, ({ leader }) => leader === null);
  if (since === null || last.timeMs - since < LEADERLESS_MS) return null;
  const down = last.members.filter(({ role, isLearner }) => role === 'down' && !isLearner);
  const needed = -spareMembers(last);
  const toDo =
    needed > 0
      ? `Start ${listOf(down, 'or')} again with its data: ${needed === 1 ? 'one is enough' : `${needed} are needed`}. ` +
        'If their disks are lost for ever, make a new cluster from the data of a server that is left: see ' +
        '"Recovery without a majority" in the documents.'
      : 'A majority runs. Check the network between the members: each must reach a majority.';
  return {
    severity: 'bad',
    headline: `No leader for ${duration(last.timeMs - since)}: all writes fail.`,
    more: '',
    help: {
      clientsSee:
        'Writes and linearizable reads time out. Serializable reads work on the members that run. No acknowledged write is lost.',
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
    headline: `The store has been full for ${duration(last.timeMs - since)}: every put is refused.`,
    more: '',
    help: {
      clientsSee: 'Puts fail with "database space exceeded". Reads and deletions work.',
      toDo: 'Remove the old versions of all keys, which cannot be undone, and allow puts again. If the store stays full, delete keys and repeat this, or raise --quota-backend-bytes.',
      command: `${compaction(last)}\n${etcdctl(last, 'alarm disarm')}`,
      began: beganAt(samples, since),
    },
    sinceMs: since,
  };
}

function withSlowWrites(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const usual = usualAnswerMs(samples);
  const limitMs = Math.max(NEVER_SLOW_MS, Math.min(ALWAYS_SLOW_MS, SLOW_TIMES * (usual ?? ALWAYS_SLOW_MS)));
  // A single fast sample does not end the problem.
  const isSlow = (_: HealthSample, at: number) =>
    samples.slice(Math.max(0, at - 2), at + 1).some(({ answerMs }) => (answerMs ?? 0) > limitMs);
  const since = sinceWhen(samples, isSlow);
  if (since === null || last.answerMs === null || last.timeMs - since < SLOW_FOR_MS) return null;
  const leader = last.members.find(({ name }) => name === last.leader);
  // A write waits for at most two writes of the disk, and the buckets of both times are coarse.
  const isDisk = (leader?.diskMs ?? 0) > Math.max(LIMITS.diskMs, last.answerMs / 8);
  const other = last.members.find(
    (member) => member.role === 'follower' && (member.diskMs ?? 0) <= LIMITS.diskMs,
  );
  const canMove = isDisk && other !== undefined;
  return {
    severity: 'risk',
    headline: `Writes take ${shortTime(last.answerMs)}.`,
    more: isDisk ? `The disk of ${leader?.name}, the leader, is slow.` : '',
    help: {
      clientsSee: `Writes take up to ${shortTime(last.answerMs)}${usual === null || 2 * usual > last.answerMs ? '' : ` instead of ${shortTime(usual)}`}. None fails for this reason.`,
      toDo: canMove
        ? `Let ${other.name} lead: its disk is fast. Then see what else uses the disk of ${leader?.name}, for example with iostat -x 2.`
        : 'Compare the disks, the network and the processors of the members below.',
      command: canMove ? etcdctl(last, `move-leader ${other.id}`, leader) : null,
      began: [{ timeMs: since, text: 'writes became slow', effect: '' }],
    },
    sinceMs: since,
  };
}

/** Slow for clients only if the member leads, which `withSlowWrites` reports. */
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
    more: `A disk write takes ${shortTime(Math.max(...slow.map(({ ms }) => ms)))}.`,
    help: {
      clientsSee:
        last.groups === undefined
          ? 'Nothing, while a majority has fast disks. If another member fails, all writes are slow.'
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
  // The first of them that stopped. It is known to be down some seconds later.
  const since = Math.min(...down.map(({ name }) => silentSince(samples, name)));
  const spare = spareMembers(last);
  const hasEnded = first.reason === REFUSED;
  const canReplace = !hasEnded && last.groups === undefined;
  const replace = 'If its disk is lost, remove the member, and add it again with an empty directory:';
  const more =
    spare > 0 ? `${spare} more can fail without harm.` : 'If another member fails, all writes fail.';
  return {
    severity: 'risk',
    headline: `${listOf(down, 'and')} ${down.length === 1 ? 'has' : 'have'} been down for ${duration(last.timeMs - since)}.`,
    more: last.groups === undefined ? more : riskOf(last.groups),
    help: {
      clientsSee: `Nothing: a majority runs. Only clients that ask ${listOf(down, 'or')} alone get no answer.`,
      toDo: hasEnded
        ? `Start ${first.name} again with its data; it catches up by itself. Its process has ended, and its log may say why.`
        : `${first.name}: ${first.reason}. Check its process, its machine and its network.${canReplace ? ` ${replace}` : ''}`,
      command: canReplace ? etcdctl(last, `member remove ${first.id}`) : null,
      began: beganAt(samples, since),
    },
    sinceMs: since,
  };
}

function withFullDisk(samples: readonly HealthSample[], last: HealthSample): Verdict | null {
  const full = last.members.filter(({ isDiskFull }) => isDiskFull);
  if (full.length === 0) return null;
  const since = sinceWhen(samples, ({ members }) => members.some(({ isDiskFull }) => isDiskFull)) as number;
  const names = listOf(full, 'and');
  return {
    severity: last.failedWrites >= 0.5 ? 'bad' : 'risk',
    headline: `The disk of ${names} is full.`,
    more: 'A member without space takes no puts, and falls behind.',
    help: {
      clientsSee: `Puts through ${names} are refused. The other members take them, while a majority has space.`,
      toDo: `Make room on the disk of ${names}. No restart is needed. Do not remove files of the data directory.`,
      command: null,
      began: [{ timeMs: since, text: `the disk of ${names} was full`, effect: '' }],
    },
    sinceMs: since,
  };
}

function withOldCertificates({ members, timeMs }: HealthSample): Verdict | null {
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
      clientsSee: `${isOver ? 'No' : `Nothing yet. From ${end} on, no`} new connection succeeds. Connections that are open continue.`,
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
      'When it is full, every put is refused.',
      'Delete keys that are not needed, and remove the old versions of all keys, which cannot be undone:',
    ],
    disk: [
      `The disk of ${member} is ${share} full.`,
      'When it is full, this member takes no puts.',
      `Make room on the disk of ${member}, or give it a larger one.`,
    ],
    files: [
      `${member} has ${share} of its files open.`,
      'When none is left, it refuses new clients.',
      `Each connection is a file. Close connections that are not needed, or raise the limit (LimitNOFILE= of systemd, ulimit -n) and restart ${member}.`,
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

/** For a member that answers: the given one, or else any. */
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

/** How many more members may fail. Negative: so many are missing for a majority. */
export function spareMembers({ members }: HealthSample): number {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const running = voters.filter(({ role }) => role !== 'down');
  return running.length - (Math.floor(voters.length / 2) + 1);
}

/** The time of the first poll that the member did not answer. */
function silentSince(samples: readonly HealthSample[], name: string): number {
  return sinceWhen(samples, ({ members }) =>
    members.some((member) => member.name === name && member.reason !== null),
  ) as number;
}

/** The median before the last minute. Null if there were few writes. */
export function usualAnswerMs(samples: readonly HealthSample[]): number | null {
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
