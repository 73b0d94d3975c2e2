/** Computes the timelines and charts of the Health view for the displayed period. */

import type { HealthSample, MemberRole } from './sample.ts';

export const PERIODS_MS = [60_000, 2 * 60_000, 5 * 60_000, 15 * 60_000, 60 * 60_000] as const;
const HIGH_MS = 30_000;

export interface Period {
  readonly fromMs: number;
  readonly lengthMs: number;
}

/** Samples are stale after two missed polls. */
export const STALE_MS = 5000;

/**
 * The period ends at the last sample, or now if that sample is stale. Unless the user chose a length, it is
 * the shortest period that contains all samples.
 */
export function periodOf(
  samples: readonly HealthSample[],
  nowMs: number,
  chosenMs: number | null = null,
): Period {
  const firstMs = samples[0]?.timeMs ?? 0;
  const lastSampleMs = samples.at(-1)?.timeMs ?? 0;
  const lastMs = nowMs - lastSampleMs > STALE_MS ? nowMs : lastSampleMs;
  const fitting = PERIODS_MS.find((length) => lastMs - firstMs <= length);
  const lengthMs = chosenMs ?? fitting ?? (PERIODS_MS.at(-1) as number);
  return { fromMs: lastMs - lengthMs, lengthMs };
}

/** The position of a time in the period, from 0 to 1. Times outside the period are not clamped. */
export function fractionOf({ fromMs, lengthMs }: Period, timeMs: number): number {
  return (timeMs - fromMs) / lengthMs;
}

/** The intervals of the period that have no samples. */
export function gapsIn(
  samples: readonly HealthSample[],
  { fromMs, lengthMs }: Period,
): readonly { readonly fromMs: number; readonly toMs: number }[] {
  const times = [...samples.map(({ timeMs }) => timeMs), fromMs + lengthMs];
  return times.slice(1).flatMap((toMs, at) => {
    const beganMs = times[at] as number;
    return toMs - beganMs > STALE_MS ? [{ fromMs: beganMs, toMs }] : [];
  });
}

export interface LaneSegment {
  readonly role: MemberRole;
  readonly term: number;
  /** The number of groups that a host leads. */
  readonly led: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The intervals in which the member kept its role and term, or a host led the same number of groups. */
export function laneOf(samples: readonly HealthSample[], id: string): readonly LaneSegment[] {
  const parts: LaneSegment[] = [];
  const own = samples.map(({ members }) => members.find((each) => each.id === id));
  // A member is declared down only after a few seconds, so this is backdated to its first missed poll.
  const isDown: boolean[] = [];
  for (let at = own.length - 1; at >= 0; at -= 1)
    isDown[at] = own[at]?.role === 'down' || (own[at]?.reason != null && isDown[at + 1] === true);
  for (const [at, { timeMs }] of samples.entries()) {
    const member = own[at];
    const last = parts.at(-1);
    if (last !== undefined) parts[parts.length - 1] = { ...last, toMs: timeMs };
    if (member === undefined) continue;
    const { term, leads } = member;
    const role = isDown[at] ? 'down' : member.role;
    const led = leads?.led ?? 0;
    if (last?.role === role && ((last.term === term && last.led === led) || role === 'down')) continue;
    parts.push({ role, term, led, fromMs: timeMs, toMs: timeMs });
  }
  return parts;
}

/** The mean of the samples in each column of the period, or 0 for a column without samples. */
export function columnsOf(
  samples: readonly HealthSample[],
  { period, count, read }: ColumnOptions,
): readonly number[] {
  const groups = Array.from({ length: count }, (): number[] => []);
  for (const sample of samples) {
    const at = Math.min(count - 1, Math.floor(fractionOf(period, sample.timeMs) * count));
    groups[at]?.push(read(sample));
  }
  return groups.map((group) => group.reduce((sum, value) => sum + value, 0) / Math.max(1, group.length));
}

export interface ColumnOptions {
  readonly period: Period;
  readonly count: number;
  readonly read: (sample: HealthSample) => number;
}

/** True if `isHigh` held for half a minute in a row during the period. Such a metric gets its own chart. */
export function wasHigh(
  samples: readonly HealthSample[],
  { fromMs }: Period,
  isHigh: (sample: HealthSample) => boolean,
): boolean {
  let sinceMs = Number.POSITIVE_INFINITY;
  return samples.some((sample) => {
    if (sample.timeMs < fromMs || !isHigh(sample)) sinceMs = Number.POSITIVE_INFINITY;
    else sinceMs = Math.min(sinceMs, sample.timeMs);
    return sample.timeMs - sinceMs >= HIGH_MS;
  });
}
