/**
 * Several processes compete for one lock. Each has a server and a clock that drifts by up to the allowed
 * maximum. Calls to the cluster take arbitrarily long, and their responses may be lost.
 */

import { chartEvents } from '../../../../generated/event-fields.ts';
import type { LockRequest, StepEffects, Timeout } from '../../../../generated/lock-request/role.ts';
import { start, step } from '../../../../generated/lock-request/step.ts';
import { type LockOutcome, type LockRequestEvent, lockEndMs } from '../../../../generated/lock-vocabulary.ts';
import type { Violation } from '../../../../spec/invariants.ts';
import { nameOfServer } from '../cluster-settings.ts';
import { numberOfLockBranch } from '../searched-branches.ts';
import { LockCluster } from './lock-cluster.ts';

export interface LockSettings {
  readonly clockDrift: number;
  /** How fast the clock of each process runs. */
  readonly clockRates: readonly number[];
}

/** Time passes, or something happens to one process. */
export interface LockAction {
  /** One of `lockActions`. */
  readonly kind: string;
  /** The index of the process. */
  readonly place: number;
  readonly ms: number;
}

const TTL_MS = 100;
const MOMENT_MS = 0.1;

/** A call from a process to the cluster. */
interface Call {
  readonly kind: 'join' | 'renew' | 'leave';
  readonly sentMs: number;
  /** The token of the lock request. For `join`, the cluster assigns it. */
  token: number;
  /** Null until the call is applied. False if the request had already left the queue. */
  succeeded: boolean | null;
}

/** A process with its current lock request. */
interface Process {
  request: LockRequest;
  effects: StepEffects;
  readonly calls: Call[];
  isRenewing: boolean;
  /** An aborted job no longer counts as a holder of the lock. */
  job: 'none' | 'running' | 'aborted';
  /** The status of the current request's job. */
  course: 'not started' | 'started' | 'told to end';
  /** True once the current request has settled. */
  isSettled: boolean;
  /** The number of jobs that were started. */
  jobs: number;
}

const lockSafety = { id: 'lock', name: 'a lock has one holder' };
const trueResult = { id: 'lockResult', name: 'a request for a lock has one true result' };
const lockLiveness = { id: 'lockStandstill', name: 'every process gets the lock in its turn' };

const courseOf: Readonly<Record<LockOutcome, Process['course']>> = {
  done: 'started',
  lost: 'told to end',
  refused: 'not started',
  withdrawn: 'not started',
  leaderless: 'not started',
};

/** In the fault-free period, every process renews its request once per round. */
const FAULT_FREE_ROUNDS = 30;
const FAULT_FREE_ROUND_MS = 15;

/**
 * These events report something that has happened in the model, so they cannot be injected at arbitrary
 * times.
 */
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

/**
 * Events that can occur at any time: application requests, changes of the known leader, and events that an
 * edit adds.
 */
const otherEvents = chartEvents.lockRequest.filter((type) => !facts.has(type));

export const lockActions: readonly string[] = [
  'time',
  'edge',
  'effect',
  'answer',
  'lostAnswer',
  'refusal',
  'renewal',
  'expiry',
  'turn',
  'jobEnd',
  'timeout',
  ...otherEvents,
];

export class LockRun {
  violation: Violation | null = null;
  /** A human-readable log of the run. */
  readonly story: string[] = [];
  /** The transitions that were taken, by their numbers in searched-branches.ts. */
  readonly branches: number[] = [];
  readonly #settings: LockSettings;
  readonly #cluster: LockCluster;
  readonly #processes: readonly Process[];
  #nowMs = 0;

  constructor(settings: LockSettings) {
    this.#settings = settings;
    const { clockRates } = settings;
    this.#cluster = new LockCluster(clockRates.length, TTL_MS, (server) => this.#clockOf(server));
    this.#processes = clockRates.map(() => ({ calls: [], isRenewing: false, job: 'none', jobs: 0 }) as never);
    for (const index of clockRates.keys()) this.#begin(index);
  }

  /** Returns false if the action is not possible now. */
  take({ kind, place, ms }: LockAction): boolean {
    const process = this.#processes[place] as Process;
    const { request, calls } = process;
    const sentMs = this.#clockOf(place);
    switch (kind) {
      case 'time':
        return this.#pass(ms);
      case 'edge':
        return this.#passAlmostToEnd(place);
      case 'effect':
        return this.#applyCall(
          place,
          calls.find(({ succeeded }) => succeeded === null),
        );
      case 'answer':
        return this.#answer(
          place,
          calls.findIndex(({ succeeded }) => succeeded !== null),
        );
      case 'lostAnswer':
        return this.#loseAnswer(place);
      case 'refusal':
        if (calls[0]?.kind !== 'join' || calls[0].succeeded !== null) return false;
        calls.shift();
        return this.#send(place, { type: 'RequestRefused' });
      case 'renewal':
        if (process.isRenewing) calls.push({ kind: 'renew', sentMs, token: request.token, succeeded: null });
        return process.isRenewing;
      case 'expiry':
        // The action counts as taken even if nothing has expired, because the server has caught up with the
        // log.
        this.#cluster.removeExpired(place);
        return true;
      case 'turn':
        // The action counts as taken even if the process is not first in the queue, because later steps
        // depend on its server having caught up.
        this.#cluster.catchUp(place);
        this.#checkTurn(place);
        return true;
      case 'jobEnd':
        if (process.job === 'none') return false;
        process.job = 'none';
        return this.#send(place, { type: 'JobEnded' });
      case 'timeout':
        return this.#send(place, { type: 'Timeout', timer: 'leaderTimeout' });
      case 'calm':
        this.#runFaultFree();
        return true;
      default:
        return this.#send(place, { type: kind } as LockRequestEvent);
    }
  }

  /** Without faults, every process must eventually get the lock. */
  #runFaultFree(): void {
    const jobsBefore = this.#processes.map(({ jobs }) => jobs);
    for (let round = 0; round < FAULT_FREE_ROUNDS && this.violation === null; round += 1) {
      for (const index of this.#processes.keys())
        for (const kind of [
          'LeaderFound',
          'jobEnd',
          'effect',
          'answer',
          'renewal',
          'effect',
          'answer',
          'expiry',
          'turn',
        ])
          this.take({ kind, place: index, ms: 0 });
      this.#pass(FAULT_FREE_ROUND_MS);
    }
    const index = this.#processes.findIndex(({ jobs }, at) => jobs === jobsBefore[at]);
    if (index >= 0) this.#report(index, lockLiveness, 'It never gets the lock, although nothing fails.');
  }

  #report(index: number, property: Pick<Violation, 'id' | 'name'>, seen: string): void {
    this.violation ??= { ...property, server: nameOfServer(index), seen };
  }

  #clockOf = (index: number) => this.#nowMs * (this.#settings.clockRates[index] as number);

  /** Advances time. A holder whose lock has expired by its own clock is notified at once. */
  #pass(ms: number): boolean {
    this.#nowMs += ms;
    for (const [index, { job, request }] of this.#processes.entries())
      if (job === 'running' && this.#clockOf(index) >= lockEndMs(request))
        this.#send(index, { type: 'LockTimeEnded' });
    return true;
  }

  /** Advances time to just before this process's lock expires. */
  #passAlmostToEnd(index: number): boolean {
    const { job, request } = this.#processes[index] as Process;
    if (job !== 'running') return false;
    const leftMs = (lockEndMs(request) - this.#clockOf(index)) / (this.#settings.clockRates[index] as number);
    return this.#pass(Math.max(0, leftMs - MOMENT_MS));
  }

  #send(index: number, event: LockRequestEvent | Timeout): boolean {
    const { request, effects } = this.#processes[index] as Process;
    const { role } = request;
    const name = event.type === 'Timeout' ? event.timer : event.type;
    step(request, event, effects);
    this.#log(index, `${name}: ${role === request.role ? role : `${role} → ${request.role}`}`);
    if (request.role !== 'ended') return true;
    if (!(this.#processes[index] as Process).isSettled)
      this.#report(index, trueResult, 'Its program never gets a result.');
    this.#begin(index);
    return true;
  }

  #log(index: number, text: string): void {
    this.story.push(`${nameOfServer(index)}, ${Math.round(this.#nowMs)} ms: ${text}`);
  }

  #begin(index: number): void {
    const process = this.#processes[index] as Process;
    process.isSettled = false;
    process.course = 'not started';
    const state = { ttlMs: TTL_MS, clockDrift: this.#settings.clockDrift, token: 0 };
    process.effects = this.#effectsOf(index);
    process.request = start({ ...state, renewedMs: Number.NEGATIVE_INFINITY }, process.effects);
  }

  #effectsOf(index: number): StepEffects {
    const process = this.#processes[index] as Process;
    const call = (kind: Call['kind'], token: number) =>
      process.calls.push({ kind, sentMs: this.#clockOf(index), token, succeeded: null });
    return {
      joinQueue: () => {
        process.isRenewing = false;
        call('join', 0);
      },
      leaveQueue: (token) => {
        process.isRenewing = false;
        if (token > 0) call('leave', token);
      },
      startJob: () => {
        this.#log(index, 'its job begins');
        process.job = 'running';
        process.course = 'started';
        process.jobs += 1;
        if (process.isSettled)
          this.#report(index, trueResult, 'It begins a job for a request that has ended.');
        this.#checkExclusion(index);
      },
      abortJob: () => {
        this.#log(index, 'its job is told to end');
        process.isRenewing = false;
        process.job = 'aborted';
        process.course = 'told to end';
      },
      settle: (outcome) => {
        if (process.isSettled) this.#report(index, trueResult, 'Its program gets two results.');
        process.isSettled = true;
        if (process.course !== courseOf[outcome])
          this.#report(
            index,
            trueResult,
            `Its program gets the result "${outcome}", but its job was ${process.course}.`,
          );
      },
      startTimer: () => undefined,
      cancelTimer: () => undefined,
      took: (branch) => this.branches.push(numberOfLockBranch(branch)),
    };
  }

  #checkExclusion(index: number): void {
    const others = [...this.#processes.entries()].filter(
      ([other, { job }]) => job === 'running' && other !== index,
    );
    const [other] = others;
    if (other === undefined) return;
    this.#report(index, lockSafety, `Its job begins while that of ${nameOfServer(other[0])} still runs.`);
  }

  #applyCall(index: number, call: Call | undefined): boolean {
    if (call === undefined) return false;
    const { kind } = call;
    // The response comes from the leader, which has applied every command.
    const isKnown = kind === 'join' || this.#cluster.has(call.token);
    if (kind === 'join') call.token = this.#cluster.commit({ kind });
    else if (isKnown) this.#cluster.commit({ kind, token: call.token });
    call.succeeded = isKnown;
    this.#log(index, `its call to ${kind} takes effect${isKnown ? '' : ' too late'}`);
    return true;
  }

  #answer(index: number, at: number): boolean {
    const process = this.#processes[index] as Process;
    const [call] = at < 0 ? [] : process.calls.splice(at, 1);
    if (call === undefined) return false;
    const { kind, token, sentMs, succeeded } = call;
    if (kind === 'leave') return true;
    if (kind === 'join') {
      process.isRenewing = true;
      this.#send(index, { type: 'RequestQueued', token, sentMs });
    } else if (token !== process.request.token) return true;
    else if (succeeded === false) this.#send(index, { type: 'RequestExpired' });
    else this.#send(index, { type: 'RequestRenewed', sentMs });
    this.#checkTurn(index);
    return true;
  }

  #loseAnswer(index: number): boolean {
    const process = this.#processes[index] as Process;
    const call = process.calls.shift();
    if (call === undefined) return false;
    if (call.kind === 'join') this.#send(index, { type: 'QueueUnanswered' });
    return true;
  }

  /** Notifies the process if it is first in the queue, as far as its own server has applied the log. */
  #checkTurn(index: number): boolean {
    const { token } = (this.#processes[index] as Process).request;
    if (token === 0 || this.#cluster.firstToken(index) !== token) return false;
    return this.#send(index, { type: 'TurnReached', atMs: this.#clockOf(index) });
  }
}
