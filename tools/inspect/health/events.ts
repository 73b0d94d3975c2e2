/** Derives events, such as leader changes, from consecutive samples. */

import { memoized } from '../../lib/cache.ts';
import { DOWN_MS, type HealthSample, type MemberSample } from './sample.ts';
import { duration } from './time-words.ts';
import { counted } from './words.ts';

export interface HealthEvent {
  readonly timeMs: number;
  readonly text: string;
  /** What clients noticed. */
  readonly effect: string;
}

const NO_OUTAGE = 'the others kept serving';

/** Newest first. Cached, because the view renders every second, even without a new sample. */
export const eventsIn = memoized(findEvents);

function findEvents(samples: readonly HealthSample[]): readonly HealthEvent[] {
  let led = samples[0];
  const events = samples.flatMap((sample, at) => {
    const before = samples[at - 1];
    const lastLed = led;
    if (sample.leader !== null) led = sample;
    if (before === undefined) return [];
    const changes = [
      ...changesOfLeader(lastLed as HealthSample, sample),
      ...changesOfMembers(before, sample),
      ...changesOfStore(before, sample),
    ].map(([text, effect]) => ({ timeMs: sample.timeMs, text, effect }));
    return [...changes, ...stopsAt(samples, at)];
  });
  return events.sort((one, other) => other.timeMs - one.timeMs);
}

type Change = readonly [text: string, effect: string];

function changesOfLeader(last: HealthSample, { leader, term, timeMs }: HealthSample): readonly Change[] {
  if (leader === null || last.leader === null || (leader === last.leader && term === last.term)) return [];
  return [[`${leader} leads term ${term}`, `up to ${duration(timeMs - last.timeMs)} without a leader`]];
}

function changesOfMembers(before: HealthSample, after: HealthSample): readonly Change[] {
  const isIn = ({ members }: HealthSample, id: string) => members.some((member) => member.id === id);
  const added = after.members.filter(({ id }) => !isIn(before, id));
  const removed = before.members.filter(({ id }) => !isIn(after, id));
  const promoted = after.members.filter(
    ({ id, isLearner }) =>
      !isLearner && before.members.some((member) => member.id === id && member.isLearner),
  );
  const returned = after.members.filter(
    ({ name, role }) => role !== 'down' && memberOf(before, name)?.role === 'down',
  );
  const changes = [
    ...added.map(({ name, isLearner }) => `${name} was added${isLearner ? ' as a learner' : ''}`),
    ...promoted.map(({ name }) => `${name} was promoted to a voter`),
    ...removed.map(({ name }) => `${name} was removed`),
    ...returned.map(({ name }) => `${name} is back`),
  ];
  return changes.map((text) => [text, '']);
}

/** A member is declared down only after a few seconds. The event is dated to its first missed poll. */
function stopsAt(samples: readonly HealthSample[], at: number): readonly HealthEvent[] {
  const isDown = (name: string, position: number) => memberOf(samples[position], name)?.role === 'down';
  const stopped = (samples[at]?.members ?? []).filter(
    ({ name }) => isDown(name, at) && memberOf(samples[at - 1], name) !== undefined && !isDown(name, at - 1),
  );
  return stopped.map(({ name }) => {
    const lastSeen = samples.slice(0, at).findLastIndex((sample) => !isSilent(memberOf(sample, name)));
    const wasLeader = memberOf(samples[lastSeen], name)?.role === 'leader';
    // A timeout may also mean that the member is slow, or unreachable from the inspector.
    const isLate = memberOf(samples[at], name)?.reason?.startsWith('no answer') === true;
    const verb = lastSeen === -1 ? 'was down already' : isLate ? 'stopped responding' : 'stopped';
    return {
      timeMs: (samples[lastSeen + 1] as HealthSample).timeMs,
      text: wasLeader ? `${name}, the leader, ${verb}` : `${name} ${verb}`,
      effect: effectOnGroups(samples, lastSeen, at) ?? effectBetween(samples, lastSeen + 1, at),
    };
  });
}

function isSilent(member: MemberSample | undefined): boolean {
  return member !== undefined && member.reason !== null;
}

function memberOf(sample: HealthSample | undefined, name: string): MemberSample | undefined {
  return sample?.members.find((member) => member.name === name);
}

function changesOfStore(
  { isStoreFull: was }: HealthSample,
  { isStoreFull: is }: HealthSample,
): readonly Change[] {
  if (is && !was) return [['the store became full', 'puts were rejected']];
  return was && !is ? [['the store has free space again', 'puts are accepted']] : [];
}

/**
 * Describes how many groups lost their leader between the two samples and did not elect another. Null unless
 * the samples are of hosts with many groups.
 */
function effectOnGroups(samples: readonly HealthSample[], from: number, to: number): string | null {
  if (samples[to]?.groups === undefined) return null;
  // Also looks at the next few samples, because with many groups the elections take a few more seconds.
  const after = Math.min(...samples.slice(to, to + 5).map(({ groups }) => groups?.leaderless ?? 0));
  const lost = after - (samples[from]?.groups?.leaderless ?? after);
  if (lost > 0) return `${counted(lost)} ${lost === 1 ? 'group' : 'groups'} without a leader`;
  return samples[from] === undefined || after > 0 ? '' : NO_OUTAGE;
}

/** Describes how long the cluster had no leader, if it lost its leader between the two samples. */
function effectBetween(samples: readonly HealthSample[], from: number, to: number): string {
  // An election usually begins and ends between two polls, and then shows only in the term.
  const oldTerm = (samples[from - 1] ?? samples[from])?.term;
  const lost = samples.findIndex(
    ({ leader, term }, at) => at >= from && at <= to && (leader === null || term !== oldTerm),
  );
  if (lost === -1) return NO_OUTAGE;
  const next = samples.slice(lost).find(({ leader }) => leader !== null);
  if (next === undefined) return 'no leader since then';
  const last = samples[lost - 1] ?? (samples[lost] as HealthSample);
  return `up to ${duration(next.timeMs - last.timeMs)} without a leader`;
}

/**
 * The time since which the predicate has held for every sample. Null if it does not hold for the last one.
 */
export function sinceWhen(
  samples: readonly HealthSample[],
  holds: (sample: HealthSample, at: number) => boolean,
): number | null {
  const before = samples.findLastIndex((sample, at) => !holds(sample, at));
  return samples[before + 1]?.timeMs ?? null;
}

/** The last three events up to the start of a problem. */
export function beganAt(samples: readonly HealthSample[], sinceMs: number): readonly HealthEvent[] {
  return eventsIn(samples)
    .filter(({ timeMs }) => timeMs <= sinceMs + DOWN_MS)
    .slice(0, 3);
}
