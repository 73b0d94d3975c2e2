/**
 * Extends a run in random phases: one server gets an event, and then all messages among a set of connected
 * servers are delivered. A few phases produce divergent logs, deposed leaders and unfinished membership
 * changes, which would take dozens of single steps.
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { type Action, type Slowness, slowDisk, slowMachine } from './actions.ts';
import { indexOfServer, serverTimers, TIMEOUT_MS } from './cluster-settings.ts';
import { drawAction } from './drawn-events.ts';
import { leads } from './harm-watch.ts';
import { findRivals } from './rivals.ts';
import type { Run } from './run.ts';

/** The event kinds and probabilities of a round. Different mixes expose different bugs. */
export interface EventMix {
  /** See drawn-events.ts. */
  readonly kinds: readonly string[];
  /** The probability that all messages in flight are lost before a phase. */
  readonly loss: number;
}

/** The maximum number of deliveries in a row, because an edited spec may exchange messages forever. */
const MAX_ARRIVALS = 60;
const MAX_DELAYED = 2;
/** The number of attempts to draw an event, because the drawn kind may be impossible on the drawn server. */
const MAX_ATTEMPTS = 8;

type Lateness = Required<Pick<Extract<Action, { kind: 'arrival' }>, 'isRepeated' | 'isDelayed'>>;

interface Delivery {
  readonly random: SeededRandom;
  readonly slowness?: Slowness;
  readonly most?: number;
  /**
   * Stops delivery as soon as a server wins an election, advances its commit index or switches its
   * configuration, depending on the value.
   */
  readonly endsWith?: Moment | null;
  /** Messages from these servers stay in flight, and may arrive later. */
  readonly silent?: number;
}

export type Moment = 'election' | 'commit' | 'change';

/** A bit mask of all servers. */
export const everyone = ({ servers }: Run) => (1 << servers.length) - 1;

export function takePhase(run: Run, random: SeededRandom, { kinds, loss }: EventMix): void {
  if (random.chance(loss)) run.take({ kind: 'loss' });
  if (run.settings.limits.leaseLimits && random.chance(0.2))
    run.take({ kind: 'time', ms: random.pick([0.1, 0.3, 0.6]) * TIMEOUT_MS });
  if (random.chance(0.3)) deliverLate(run);
  if (random.chance(0.08)) passFaultFreePeriod(run, random);
  else passBusyPeriod(run, random, kinds);
}

function passBusyPeriod(run: Run, random: SeededRandom, kinds: EventMix['kinds']): void {
  let connected = everyone(run);
  if (random.chance(0.6))
    for (const server of run.servers.keys()) if (random.chance(0.35)) connected &= ~(1 << server);
  const slowness = (random.chance(0.1) ? slowDisk : 0) | (random.chance(0.1) ? slowMachine : 0);
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const server = random.below(run.servers.length);
    const drawn = random.chance(0.1)
      ? ({ kind: 'work', server, slowness: random.pick([0, slowDisk]) } as const)
      : drawAction(random.pick(kinds), { run, server, random });
    if (drawn === null || !run.take({ slowness, ...drawn })) continue;
    if (drawn.kind !== 'crash') connected |= 1 << server;
    break;
  }
  const most = random.chance(0.8) ? MAX_ARRIVALS : random.below(6);
  const silent = random.chance(0.15) ? 1 << random.below(run.servers.length) : 0;
  deliverAmong(run, connected, { random, slowness, most, silent, endsWith: drawMoment(random) });
}

/** Delivers the oldest delayed message. Its response stays in flight. */
export function deliverLate(run: Run): void {
  if (run.take({ kind: 'late' })) deliver(run, 0);
}

export const drawMoment = (random: SeededRandom): Moment | null =>
  random.chance(0.25) ? random.pick(['election', 'commit', 'change']) : null;

/**
 * Delivers messages among these servers, mostly in order, until none is left. Stops early if a server could
 * be elected without an entry that was just committed, because the next message may close that window.
 */
export function deliverAmong(run: Run, connected: number, delivery: Delivery): void {
  const { random, slowness = 0, most = MAX_ARRIVALS, endsWith = null, silent = 0 } = delivery;
  const isIn = (servers: number, name: string) => (servers & (1 << indexOfServer(name))) !== 0;
  const committed = run.harm.committed.length;
  for (let count = 0; count < most && run.harm.violation === null; count += 1) {
    const indexes: number[] = [];
    for (const [index, { to, message }] of run.messages.entries())
      if (isIn(connected, to) && isIn(connected & ~silent, message.from)) indexes.push(index);
    if (indexes.length === 0) return;
    const index = random.chance(0.85) ? (indexes[0] as number) : random.pick(indexes);
    const receiver = indexOfServer((run.messages[index] as (typeof run.messages)[number]).to);
    const before = momentOf(run, receiver, endsWith);
    const configuration = configurationOf(run, receiver);
    deliver(run, index, { slowness, ...drawLateness(run, index, random) });
    if (momentOf(run, receiver, endsWith) > before) return;
    const isDecisive =
      run.harm.committed.length > committed || configurationOf(run, receiver) !== configuration;
    if (isDecisive && findRivals(run).length > 0) return;
  }
}

const configurationOf = ({ servers }: Run, index: number) =>
  (servers[index] as (typeof servers)[number]).live.configuration;

/** Most traffic is replication, so other message types are delayed with a higher probability. */
function drawLateness({ delayed, messages }: Run, index: number, random: SeededRandom): Lateness {
  const isUsual = messages[index]?.message.type.startsWith('AppendEntries') === true;
  const isDelayed = delayed.length < MAX_DELAYED && random.chance(isUsual ? 0.01 : 0.05);
  return { isDelayed, isRepeated: random.chance(isDelayed ? 0.5 : 0.03) };
}

/** A number that increases when the awaited event occurs on the server. */
function momentOf({ servers }: Run, index: number, moment: Moment | null): number {
  const { live } = servers[index] as (typeof servers)[number];
  if (moment === 'commit') return live.commitIndex;
  if (moment === 'change') return live.configurations.at(-1)?.index ?? 0;
  return moment === 'election' && leads(live) ? 1 : 0;
}

export function deliver(
  run: Run,
  index: number,
  more: Partial<Lateness> & { readonly slowness?: Slowness } = {},
): void {
  const sending = run.messages[index];
  if (sending === undefined) return;
  const { to, message } = sending;
  const isAlike = (other: typeof sending) =>
    other.to === to && other.message.from === message.from && other.message.type === message.type;
  const nth = run.messages.slice(0, index).filter(isAlike).length;
  run.take({
    kind: 'arrival',
    server: indexOfServer(to),
    from: message.from,
    type: message.type,
    nth,
    ...more,
  });
}

/**
 * Lets a few election timeouts pass without faults, so that learners catch up, membership changes complete,
 * and leaders perform their automatic promotions and transfers.
 */
function passFaultFreePeriod(run: Run, random: SeededRandom): void {
  for (let periods = random.pick([1, 1, 2, 3]); periods > 0; periods -= 1)
    for (const timer of serverTimers.keys())
      for (const server of run.servers.keys()) {
        const { live, timers } = run.servers[server] as (typeof run.servers)[number];
        if (!leads(live) || (timers[timer] as number) < 0) continue;
        run.take({ kind: 'timer', server, timer });
        deliverAmong(run, everyone(run), { random, endsWith: drawMoment(random) });
      }
}
