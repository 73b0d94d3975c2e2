/** Derives a schedule of faults from a seed: their kinds, times, durations and targets. */

import { SeededRandom } from '../../lib/seeded-random.ts';

export const faultClasses = [
  'kill',
  'power-loss',
  'pause',
  'partition',
  'one-way',
  'bridge',
  'isolate-leader',
  'delay',
  'reset',
  'slow-disk',
  'stalled-disk',
  'full-disk',
  'failed-sync',
  'hand-over',
  'new-member',
  'lost-disk',
  'old-disk',
  'other-version',
  'backup',
] as const;

export type FaultClass = (typeof faultClasses)[number];

/**
 * Which servers a fault hits. 'leader' is whichever server leads when the fault begins; others are chosen at
 * random.
 */
export type Targets = 'one' | 'leader' | 'follower' | 'minority' | 'all';

export interface ScheduledFault {
  readonly number: number;
  readonly kind: FaultClass;
  readonly targets: Targets;
  /** The start, in milliseconds since the nemesis began. */
  readonly atMs: number;
  /** The duration. */
  readonly forMs: number;
  /** For a slow network or disk, the delay in milliseconds. For a full disk, the bytes that still fit. */
  readonly strength: number;
  /** The seed for choosing the servers when the fault begins. */
  readonly draw: number;
}

export interface ScheduleOptions {
  readonly seed: number;
  readonly forMs: number;
  readonly faults: readonly FaultClass[];
}

/** Faults of one group follow each other. Faults of different groups may overlap. */
export const faultGroups: readonly (readonly FaultClass[])[] = [
  ['kill', 'power-loss', 'pause', 'lost-disk', 'old-disk', 'other-version'],
  ['partition', 'one-way', 'bridge', 'isolate-leader', 'delay', 'reset'],
  ['slow-disk', 'stalled-disk', 'full-disk', 'failed-sync'],
  ['hand-over', 'new-member', 'backup'],
];

/** The ranges of the pause between two faults of a group, and of the duration of a fault. */
const PAUSE_MS = [1000, 8000] as const;
const FAULT_MS = [300, 6000] as const;
/**
 * These faults need more time: a new member must catch up before it votes, and a server whose disk was
 * replaced must restart.
 */
const LONG_FAULT_MS = [3000, 12_000] as const;
const longFaults: readonly FaultClass[] = ['new-member', 'lost-disk', 'old-disk'];

const targetsOfKind: Readonly<Partial<Record<FaultClass, readonly Targets[]>>> = {
  'hand-over': ['one'],
  'new-member': ['one'],
  kill: ['one', 'leader', 'leader', 'minority', 'all'],
  'power-loss': ['one', 'leader', 'minority', 'all'],
  pause: ['one', 'leader', 'leader', 'minority'],
  delay: ['one', 'leader', 'all'],
  reset: ['one', 'leader', 'all'],
  'slow-disk': ['one', 'leader', 'minority', 'all'],
};

/** Returns the faults in the order of their start. A pure function. */
export function drawSchedule({ seed, forMs, faults }: ScheduleOptions): readonly ScheduledFault[] {
  const root = new SeededRandom(seed, 'torture');
  const schedule = faultGroups.flatMap((group, i) => {
    const kinds = group.filter((kind) => faults.includes(kind));
    // Do not rename the label: it selects the random stream, so every seed would get a different schedule.
    return kinds.length === 0 ? [] : drawGroup(root.fork(`lane ${i}`), kinds, forMs);
  });
  return schedule
    .sort((first, second) => first.atMs - second.atMs)
    .map((fault, i) => ({ ...fault, number: i + 1 }));
}

function drawGroup(random: SeededRandom, kinds: readonly FaultClass[], forMs: number): ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  for (let atMs = random.between(...PAUSE_MS); atMs < forMs; ) {
    const fault = drawFault(random, random.pick(kinds), atMs);
    faults.push({ ...fault, forMs: Math.min(fault.forMs, forMs - atMs) });
    atMs += fault.forMs + random.between(...PAUSE_MS);
  }
  return faults;
}

function drawFault(random: SeededRandom, kind: FaultClass, atMs: number): ScheduledFault {
  const [shortest, longest] = longFaults.includes(kind) ? LONG_FAULT_MS : FAULT_MS;
  return {
    number: 0,
    kind,
    targets: random.pick(targetsOfKind[kind] ?? ['one', 'leader']),
    atMs,
    forMs: random.between(shortest, longest),
    strength: drawStrength(random, kind),
    draw: random.next(),
  };
}

/** Picks from small and large values, because they lead to different failures. */
function drawStrength(random: SeededRandom, kind: FaultClass): number {
  if (kind === 'delay') return random.pick([5, 20, 60, 150, 300]);
  if (kind === 'full-disk') return random.pick([0, 700, 5000, 60_000]);
  return random.pick([2, 10, 40, 150]);
}
