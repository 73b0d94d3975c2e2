/** Draws the schedule of faults. */

import { otherLocalTypes } from '../../lib/chart/sample-events.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { type Fault, partitionShapes, scheduledFaults } from './faults.ts';

/** The common properties of the faults in one seed. */
interface Style {
  readonly kinds: readonly Fault['kind'][];
  readonly aims: readonly Fault['aim'][];
  readonly shapes: readonly Fault['shape'][];
  /** Maximum ticks between two faults. */
  readonly mostGap: number;
  readonly mostTicks: number;
}

export interface ScheduleOptions {
  readonly servers: number;
  readonly ticks: number;
  readonly electionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
}

const aimSets = [
  ['server'],
  ['server', 'server', 'leader'],
  ['server', 'leader', 'leader', 'winner'],
  ['server', 'winner'],
  ['server', 'leader', 'saver', 'saver'],
  ['server', 'leader', 'changer', 'changer'],
] as const;

/** The faults are rare in some seeds, so that the cluster recovers from each, and overlap in others. */
function drawStyle(random: SeededRandom, { electionTimeoutMs, heartbeatIntervalMs }: ScheduleOptions): Style {
  const turmoil = 3 * heartbeatIntervalMs;
  const mostGap = random.pick([
    turmoil,
    turmoil,
    electionTimeoutMs,
    4 * electionTimeoutMs,
    16 * electionTimeoutMs,
  ]);
  const favourites = scheduledFaults.filter((kind) => random.chance(kind === 'reconfigure' ? 0.75 : 0.5));
  return {
    kinds: favourites.length === 0 ? scheduledFaults : favourites,
    aims: random.pick(aimSets),
    shapes: partitionShapes,
    mostGap,
    mostTicks: Math.ceil(Math.max(electionTimeoutMs, mostGap / 2) * random.pick([1, 3])),
  };
}

/**
 * Successive leaders crash, are isolated or have their disk stall, often just after their election. So logs
 * diverge in many terms, as in Figure 8, and entries are replaced before they are durable.
 */
function failingLeaders(random: SeededRandom, { electionTimeoutMs }: ScheduleOptions): Style {
  const kinds = ['crash', 'partition', 'partition', 'stall'] as const;
  return {
    kinds: random.chance(0.3) ? [...kinds, 'reconfigure', 'reconfigure'] : kinds,
    aims: ['winner', 'winner', 'leader', 'server'],
    shapes: ['isolate'],
    mostGap: electionTimeoutMs,
    mostTicks: 8 * electionTimeoutMs,
  };
}

export function drawSchedule(
  random: SeededRandom,
  options: ScheduleOptions,
  leadersFail: boolean,
): readonly Fault[] {
  const style = leadersFail ? failingLeaders(random, options) : drawStyle(random, options);
  const { kinds, aims, shapes, mostGap, mostTicks } = style;
  const schedule: Fault[] = [];
  for (let atTick = random.below(mostGap); atTick < options.ticks; atTick += random.between(1, mostGap)) {
    schedule.push({
      number: schedule.length,
      atTick,
      kind: random.pick(kinds),
      server: random.below(options.servers),
      aim: random.pick(aims),
      other: random.below(options.servers),
      ticks: random.between(1, mostTicks),
      effects: random.below(12),
      shape: random.pick(shapes),
      sides: random.next(),
    });
  }
  return schedule;
}

/** Faults that restart a server with an empty disk or an old backup, numbered from `first`. */
export function drawLostDisks(
  random: SeededRandom,
  options: ScheduleOptions,
  first: number,
): readonly Fault[] {
  const { servers, electionTimeoutMs } = options;
  return drawRepeatedly(random, options, { first, mostGap: 10 * electionTimeoutMs }, () => ({
    kind: 'lostDisk',
    server: random.below(servers),
    aim: random.pick(['server', 'leader']),
    other: 0,
    ticks: random.between(1, 2 * electionTimeoutMs),
    effects: random.below(12),
  }));
}

/**
 * Faults that inject local events that the simulator has no specific support for, such as one newly added to
 * spec/events.ts: about one per two election timeouts, on a random server or the leader, numbered from
 * `first`. Empty if there are no such event types.
 */
export function drawOtherEvents(
  random: SeededRandom,
  options: ScheduleOptions,
  first: number,
): readonly Fault[] {
  if (otherLocalTypes.length === 0 || random.chance(0.4)) return [];
  const { servers, electionTimeoutMs } = options;
  return drawRepeatedly(random, options, { first, mostGap: 4 * electionTimeoutMs }, () => ({
    kind: 'otherEvent',
    server: random.below(servers),
    aim: random.pick(['server', 'leader']),
    other: random.below(servers),
    ticks: 0,
    effects: random.below(1 << 20),
  }));
}

function drawRepeatedly(
  random: SeededRandom,
  { ticks }: ScheduleOptions,
  { first, mostGap }: { readonly first: number; readonly mostGap: number },
  draw: () => Omit<Fault, 'number' | 'atTick' | 'shape' | 'sides'>,
): readonly Fault[] {
  const faults: Fault[] = [];
  for (let atTick = random.between(1, mostGap); atTick < ticks; atTick += random.between(1, mostGap))
    faults.push({ number: first + faults.length, atTick, ...draw(), shape: 'isolate', sides: 0 });
  return faults;
}

type PartialFault = Pick<Fault, 'atTick' | 'kind'> & Partial<Fault>;

/**
 * Faults that hit a leader while it holds a lease, to provoke a premature election. One server loses contact
 * with the leader and keeps campaigning. Then the leader is isolated, and the others restart or receive a
 * leadership transfer. The faults are numbered from `first`.
 */
export function drawLeaseFaults(
  random: SeededRandom,
  options: ScheduleOptions,
  first: number,
): readonly Fault[] {
  const { ticks, electionTimeoutMs: timeout } = options;
  const faults: PartialFault[] = [];
  for (let atTick = 4 * timeout; atTick < ticks; atTick += random.between(8, 14) * timeout)
    faults.push(...drawFaultsOfOneLease(random, options, atTick));
  return faults.map((fault, offset) => ({
    server: random.below(options.servers),
    aim: 'leader',
    other: random.below(options.servers),
    ticks: 4 * timeout,
    effects: 1,
    shape: 'isolate',
    sides: 0,
    ...fault,
    number: first + offset,
  }));
}

function drawFaultsOfOneLease(
  random: SeededRandom,
  { servers, electionTimeoutMs: timeout, heartbeatIntervalMs }: ScheduleOptions,
  atTick: number,
): readonly PartialFault[] {
  const cutTick = atTick + random.between(timeout, 2 * timeout);
  const unheard: PartialFault = { atTick, kind: 'partition', shape: 'oneWay', ticks: 5 * timeout };
  const cut: PartialFault = { atTick: cutTick, kind: 'partition' };
  const restart = (): PartialFault => ({
    // The server crashes when it handles the leader's next message.
    atTick: cutTick - random.between(0, heartbeatIntervalMs),
    kind: 'crash',
    aim: 'server',
    server: random.below(servers),
    effects: 0,
    ticks: random.between(1, 3),
  });
  switch (random.pick(['cut', 'restart', 'restart', 'transfer', 'pause'] as const)) {
    case 'cut':
      return [unheard, cut];
    case 'restart':
      return [unheard, cut, restart(), ...(servers > 3 ? [restart(), restart()] : [])];
    case 'transfer':
      return [
        { atTick: cutTick, kind: 'transfer' },
        { atTick: cutTick + random.below(4), kind: 'partition', shape: 'deaf' },
      ];
    case 'pause':
      return [unheard, { atTick: cutTick, kind: 'pause', ticks: random.between(1, 3) * timeout }];
  }
}
