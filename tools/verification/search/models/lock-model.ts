/**
 * Several processes compete for one lock. Each has a server, and a clock that drifts by up to the allowed
 * maximum. Processes pause; their commands are delayed, reordered and lost, and so are the responses.
 */

import { chartEvents } from '../../../../generated/event-fields.ts';
import type { LockMode, LockRequestEvent } from '../../../../generated/lock-vocabulary.ts';
import { LockCluster } from './lock-cluster.ts';
import { LockProcess, type LockWorld } from './lock-process.ts';
import { drawKinds, type Journal, type RandomModel } from './random-runs.ts';

interface LockSettings {
  readonly ttlMs: number;
  readonly clockDrift: number;
  /** How fast the clock of each process runs. */
  readonly clockRates: readonly number[];
  /** For each process, the modes of its requests, which repeat. */
  readonly modes: readonly (readonly LockMode[])[];
}

interface LockAction {
  /** One of the actions below, or the type of an event. */
  readonly kind: string;
  readonly process: number;
  /** Chooses among pending calls or timers. */
  readonly position: number;
  /** A duration, in TTLs. */
  readonly ttls: number;
}

/** These events report something that has happened in the model, so they cannot occur at any time. */
const facts: ReadonlySet<string> = new Set<LockRequestEvent['type']>([
  'RequestQueued',
  'RequestRefused',
  'QueueUnanswered',
  'TurnReached',
  'RequestRenewed',
  'RequestExpired',
  'LockTimeEnded',
  'JobEnded',
]);

const usualActions = ['time', 'edge', 'execute', 'execute', 'respond', 'respond', 'turn', 'expire', 'again'];
const optionalActions = [
  'renew',
  'renew',
  'lag',
  'timeOut',
  'refuse',
  'endJob',
  'timer',
  'pause',
  // Withdrawals, changes of the known leader, and events that an edit adds.
  ...chartEvents.lockRequest.filter((type) => !facts.has(type)),
];

const ACTIONS = 80;
/** The fraction of runs that end with a fault-free period, to check liveness. */
const FAULT_FREE_SHARE = 0.05;

const mutualExclusion = { id: 'lock', name: 'A lock has one exclusive holder, or only shared ones.' };
const fencing = {
  id: 'fencingToken',
  name: 'Each holder of a lock has a greater fencing token than those before it, unless both are shared.',
};
const liveness = {
  id: 'lockStandstill',
  name: 'Once all faults have ended, every waiting process eventually acquires the lock.',
};

export const lockModel: RandomModel<LockSettings, LockAction> = {
  name: 'lock',
  livenessId: liveness.id,
  draw(random) {
    const clockDrift = random.pick([0, 0.01, 0.1, 0.3, 0.5]);
    const processes = random.pick([2, 2, 3]);
    const clockRates = Array.from({ length: processes }, () => 1 + clockDrift * random.pick([-1, 0, 1]));
    const kinds = drawKinds(random, usualActions, optionalActions);
    const longest = random.pick([0.1, 0.4, 1.2]);
    const actions = Array.from({ length: ACTIONS }, () => ({
      kind: random.pick(kinds),
      process: random.below(processes),
      position: random.below(3),
      // Never a round number: if a deadline and an expiry coincided, rounding would decide which comes first.
      ttls: random.fraction() * longest,
    }));
    if (random.chance(FAULT_FREE_SHARE))
      actions.push({ kind: 'faultFree', process: 0, position: 0, ttls: 0 });
    const ttlMs = random.pick([1000, 10_000, 600_000]);
    const sharedChance = random.pick([0, 0.4, 0.7]);
    const drawMode = (): LockMode => (random.chance(sharedChance) ? 'shared' : 'exclusive');
    const modes = clockRates.map(() => [drawMode(), drawMode()]);
    return { settings: { ttlMs, clockDrift, clockRates, modes }, actions };
  },
  start: (settings, journal) => new LockRun(settings, journal),
};

/** In each round of the fault-free period, every process takes these actions, and a little time passes. */
const faultFreeActions = ['LeaderFound', 'endJob', 'again', 'renew', 'flush', 'expire', 'turn', 'timer'];
const FAULT_FREE_ROUND_TTLS = 0.0613;
const FAULT_FREE_ROUNDS = 400;
/** How much of a fault-free period without progress is printed. */
const FAULT_FREE_LINES = 20;
/** How close to a deadline the action `edge` goes, in TTLs. */
const EDGE_TTLS = 1e-4;

class LockRun implements LockWorld {
  readonly ttlMs: number;
  readonly clockDrift: number;
  readonly cluster: LockCluster;
  readonly journal: Journal;
  nowMs = 0;
  readonly #processes: readonly LockProcess[];
  /** The highest fencing token that a job of each mode has had. */
  readonly #highestTokens = { exclusive: Number.NEGATIVE_INFINITY, shared: Number.NEGATIVE_INFINITY };

  constructor({ ttlMs, clockDrift, clockRates, modes }: LockSettings, journal: Journal) {
    this.ttlMs = ttlMs;
    this.clockDrift = clockDrift;
    this.journal = journal;
    this.cluster = new LockCluster(clockRates.length, ttlMs);
    this.#processes = clockRates.map(
      (rate, index) => new LockProcess(index, rate, modes[index] as LockMode[], this),
    );
    const rates = this.#processes.map(({ name, clockRate }) => `${name} ${clockRate}`);
    const firstModes = this.#processes.map(({ name, mode }) => `${name} ${mode}`);
    journal.lines?.push(
      `Each process requests the lock at 0 ms, with a TTL of ${ttlMs} ms. Clocks may drift by ${clockDrift}.`,
      `Times are real times. Clock rates: ${rates.join(', ')}. Modes: ${firstModes.join(', ')}.`,
    );
  }

  take(action: LockAction): void {
    this.#perform(action, this.#processes[action.process % this.#processes.length] as LockProcess);
    for (const process of this.#processes) {
      if (!process.isPaused) process.checkDeadline();
      process.checkLemmas(null);
    }
  }

  #perform({ kind, position, ttls }: LockAction, process: LockProcess): void {
    switch (kind) {
      case 'time':
        return this.#pass(ttls * this.ttlMs);
      case 'edge':
        return this.#pass(process.leftMs / process.clockRate - EDGE_TTLS * this.ttlMs);
      case 'execute':
        return process.executeCall(position);
      case 'respond':
        return process.receiveResponse(position);
      case 'flush':
        return process.completeCalls();
      case 'timeOut':
      case 'refuse':
        return process.failCall(position, kind === 'refuse');
      case 'renew':
        return process.renew();
      case 'expire':
        return process.removeExpired();
      case 'lag':
      case 'turn':
        process.applyLog(kind === 'lag' ? 1 : undefined);
        return process.checkTurn();
      case 'endJob':
        return process.endJob();
      case 'again':
        return process.requestAgain();
      case 'timer':
        return process.fireTimer(position);
      case 'pause':
        process.isPaused = !process.isPaused;
        return process.tell(process.isPaused ? 'it pauses, so its timers are late' : 'it resumes');
      case 'faultFree':
        return this.#runFaultFree();
      default:
        return process.send({ type: kind } as LockRequestEvent);
    }
  }

  /** Does not use `modesConflict`, because that rule is being checked. */
  jobStarted(process: LockProcess, token: number): void {
    const { mode, name } = process;
    const holder = this.#processes.find(
      (other) => other !== process && other.holdsLock && (mode === 'exclusive' || other.mode === 'exclusive'),
    );
    if (holder !== undefined)
      this.journal.report(
        mutualExclusion,
        name,
        `Its ${mode} job starts while ${holder.name} holds the lock in ${holder.mode} mode.`,
      );
    const { exclusive, shared } = this.#highestTokens;
    const earlier = mode === 'shared' ? exclusive : Math.max(exclusive, shared);
    if (!(token > earlier))
      this.journal.report(fencing, name, `It gets the fencing token ${token} after ${earlier}.`);
    this.#highestTokens[mode] = Math.max(this.#highestTokens[mode], token);
  }

  #pass(ms: number): void {
    if (!(ms > 0 && Number.isFinite(ms))) return;
    this.nowMs += ms;
    this.journal.lines?.push(`time passes until ${Math.round(this.nowMs)} ms`);
  }

  #runFaultFree(): void {
    const { journal } = this;
    const told = journal.lines?.push('all faults end') ?? 0;
    const jobsBefore = this.#processes.map(({ jobCount }) => jobCount);
    const starving = () => this.#processes.find(({ jobCount }, index) => jobCount === jobsBefore[index]);
    for (const process of this.#processes) {
      process.isPaused = false;
      process.checkDeadline();
    }
    for (let round = 0; round < FAULT_FREE_ROUNDS && starving() !== undefined; round += 1) {
      for (const process of this.#processes.keys())
        for (const kind of faultFreeActions) this.take({ kind, process, position: 0, ttls: 0 });
      if (journal.violation !== null) return;
      this.take({ kind: 'time', process: 0, position: 0, ttls: FAULT_FREE_ROUND_TTLS });
    }
    const starved = starving();
    if (starved === undefined) return;
    journal.lines?.splice(told + FAULT_FREE_LINES, Number.POSITIVE_INFINITY, '… and so on');
    journal.report(
      liveness,
      starved.name,
      `It never gets the lock, although nothing fails. Its request is in the state ${starved.role}.`,
    );
  }
}
