/**
 * The scheduled events of a playground. Delays are drawn from a seed, and timers last as long as in the
 * runtime.
 */

import { delays } from '../../../generated/delays.ts';
import { type NodeId, timerLengthMs } from '../../../generated/vocabulary.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { timerKey, timerKeyOf } from '../../lib/chart/child-and-timer-names.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import type { ScenarioCluster } from '../../verification/scenario/scenario-cluster.ts';
import type { InFlight } from '../../verification/scenario/scenario-network.ts';
import type { TraceLine } from '../protocol/inspection.ts';

const lengths = { electionTimeoutMs: 150, heartbeatIntervalMs: 50 };
const latency = { minMs: 10, maxMs: 20 };
const WRITE_MS = 5;
const SNAPSHOT_MS = 20;

/** The arrival time of a held message. */
const NEVER = Number.POSITIVE_INFINITY;

/** A command of the scenario language, and its time. */
export interface Due {
  readonly atMs: number;
  readonly command: string;
}

/** A message in flight. */
interface Flight {
  readonly id: number;
  readonly sentMs: number;
  arrivesMs: number;
}

/**
 * A disk write in progress, and when it completes. `what` identifies the write: if it changes, a new write
 * has begun.
 */
interface Write {
  readonly what: unknown;
  atMs: number;
}

export class Schedule {
  readonly #random: SeededRandom;
  readonly #streams = new Map<string, SeededRandom>();
  /** By server, and then by timer: 'electionTimeout', 'probeRetry/n2'. */
  readonly #timers = new Map<NodeId, Map<string, number>>();
  readonly #writes = new Map<NodeId, Write>();
  readonly #snapshots = new Map<NodeId, Write>();
  #flights = new Map<InFlight, Flight>();
  #messages = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed, 'playground');
  }

  /** Starts and cancels timers according to the effects in a trace line of this server. */
  follow(server: NodeId, line: TraceLine, nowMs: number): void {
    if (line.kind === 'life') this.#forget(server);
    if (line.kind !== 'step') return;
    const event = line.event as { readonly type: string; readonly timer?: string; readonly id?: string };
    const timers = getOrInsert(this.#timers, server, () => new Map());
    if (event.type === 'EntriesSaved') this.#writes.delete(server);
    timers.delete(timerKeyOf(event) ?? '');
    for (const [effect, ...given] of line.orders as readonly (readonly string[])[]) {
      const [timer, follower] = given;
      const key = timerKey(given);
      if (effect === 'startTimer') {
        const random = this.#stream(server);
        const known: Readonly<Record<string, number>> =
          follower === undefined ? delays.server : delays.followerProgress;
        const name = String(timer);
        const lengthMs = timerLengthMs(name, known[name] ?? 0, lengths, () => random.fraction());
        timers.set(key, nowMs + Math.round(lengthMs));
      }
      if (effect === 'cancelTimer') timers.delete(key);
    }
  }

  /** Called after each command: schedules new writes and messages, and removes those that have ended. */
  afterCommand({ servers, network }: ScenarioCluster, nowMs: number): void {
    for (const [id, one] of servers) {
      if (!one.running) this.#forget(id);
      renew(this.#writes, id, one.hasUnsaved ? 'writes' : null, nowMs + WRITE_MS);
      renew(this.#snapshots, id, one.unsaved, nowMs + SNAPSHOT_MS);
    }
    const flights = new Map<InFlight, Flight>();
    for (const one of [...network.inFlight, ...network.held])
      flights.set(one, this.#flights.get(one) ?? this.#sent(one, nowMs));
    for (const one of network.held) (flights.get(one) as Flight).arrivesMs = NEVER;
    this.#flights = flights;
    for (const one of network.inFlight) {
      const flight = flights.get(one) as Flight;
      if (flight.arrivesMs === NEVER) flight.arrivesMs = nowMs + this.#latencyMs(one);
    }
    this.#keepOrder(network.inFlight);
  }

  /** Postpones all scheduled events by `ms`. */
  shift(ms: number): void {
    for (const timers of this.#timers.values())
      for (const [timer, atMs] of timers) timers.set(timer, atMs + ms);
    for (const one of [...this.#writes.values(), ...this.#snapshots.values()]) one.atMs += ms;
    for (const one of this.#flights.values()) one.arrivesMs += ms;
  }

  /** The running timers of one server, with the time at which they expire. */
  timersOf(server: NodeId): ReadonlyMap<string, number> {
    return this.#timers.get(server) ?? new Map();
  }

  /** The schedule of a message that is in flight or held. */
  flightOf(one: InFlight): Readonly<Flight> {
    return this.#flights.get(one) as Flight;
  }

  /** The next event. Ties are broken in the order messages, writes, timers. */
  next({ servers, network }: ScenarioCluster): Due | null {
    const due: (Due & { readonly server: NodeId })[] = network.inFlight.map((one) => ({
      server: one.to,
      atMs: this.flightOf(one).arrivesMs,
      command: `deliver ${one.from}->${one.to} ${one.message.type}`,
    }));
    for (const [server, { atMs }] of this.#writes) due.push({ server, atMs, command: `saved ${server}` });
    for (const [server, { atMs }] of this.#snapshots)
      due.push({ server, atMs, command: `snapshotted ${server}` });
    for (const [server, timers] of this.#timers)
      for (const [timer, atMs] of timers) due.push({ server, atMs, command: `timeout ${server} ${timer}` });
    const possible = due.filter(({ server }) => servers.get(server)?.isPaused !== true);
    const first = possible.reduce<Due | null>(
      (found, one) => (found !== null && found.atMs <= one.atMs ? found : one),
      null,
    );
    return first === null ? null : { atMs: first.atMs, command: first.command };
  }

  /** Messages on one link keep their order, because `deliver` always delivers the oldest one. */
  #keepOrder(inFlight: readonly InFlight[]): void {
    const last = new Map<string, number>();
    for (const one of inFlight) {
      const link = `${one.from}->${one.to}`;
      const flight = this.#flights.get(one) as Flight;
      flight.arrivesMs = Math.max(flight.arrivesMs, last.get(link) ?? 0);
      last.set(link, flight.arrivesMs);
    }
  }

  #sent(one: InFlight, nowMs: number): Flight {
    this.#messages += 1;
    return { id: this.#messages, sentMs: nowMs, arrivesMs: nowMs + this.#latencyMs(one) };
  }

  #latencyMs({ from, to }: InFlight): number {
    return this.#stream(`${from}->${to}`).between(latency.minMs, latency.maxMs);
  }

  #forget(server: NodeId): void {
    this.#timers.delete(server);
    this.#writes.delete(server);
    this.#snapshots.delete(server);
  }

  #stream(name: string): SeededRandom {
    return getOrInsert(this.#streams, name, () => this.#random.fork(name));
  }
}

function renew(writes: Map<NodeId, Write>, id: NodeId, what: unknown, atMs: number): void {
  if (what === null) writes.delete(id);
  else if (writes.get(id)?.what !== what) writes.set(id, { what, atMs });
}
