/**
 * A process that requests a lock again and again. It runs the lock request chart, and performs its effects as
 * runtime/calls/locks/locks.ts does.
 */

import { delays } from '../../../../generated/delays.ts';
import { eventFields } from '../../../../generated/event-fields.ts';
import type {
  LockRequest,
  StepEffects,
  Timeout,
  TimerName,
} from '../../../../generated/lock-request/role.ts';
import { start, step } from '../../../../generated/lock-request/step.ts';
import {
  type LockMode,
  type LockOutcome,
  type LockRequestEvent,
  lockEndMs,
  renewalsAreUnconfirmed,
  requestHasExpired,
} from '../../../../generated/lock-vocabulary.ts';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { lockSafety } from '../../../../spec/lemmas/locks.ts';
import { nameOfServer } from '../cluster-settings.ts';
import { numberOfLockBranch } from '../searched-branches.ts';
import type { LockCluster, LockCommand, QueueEntry } from './lock-cluster.ts';
import type { Journal } from './random-runs.ts';

/** What the processes of a run share. */
export interface LockWorld {
  readonly ttlMs: number;
  readonly clockDrift: number;
  readonly nowMs: number;
  readonly cluster: LockCluster;
  readonly journal: Journal;
  jobStarted(process: LockProcess, token: number): void;
}

/** A command on its way to the cluster, or its response on the way back. */
interface Call {
  readonly command: LockCommand;
  readonly entry: QueueEntry;
  readonly sentMs: number;
  /** Null until the cluster has executed the command. False if the request was not in the queue. */
  succeeded: boolean | null;
  /** False once the process has stopped waiting. The command may still take effect. */
  isAwaited: boolean;
}

interface Job {
  readonly token: number;
  /** True in the step that starts it. */
  isNew: boolean;
  isAborted: boolean;
  /** Null while it runs. Then: whether its request was still in the queue when it ended. */
  keptLock: boolean | null;
}

const trueResult = { id: 'lockResult', name: 'Every lock request gets exactly one result, and it is true.' };

/** The unit of the chart's delays is the renewal interval. */
const RENEWALS_PER_TTL = 4;

export class LockProcess implements StepEffects {
  readonly name: NodeId;
  readonly clockRate: number;
  /** Its timers are late, so its job learns that the deadline has passed only if it calls `isHeld`. */
  isPaused = false;
  /** The number of jobs that were started. */
  jobCount = 0;
  readonly #index: number;
  readonly #world: LockWorld;
  readonly #calls: Call[] = [];
  /** The expiry of each running timer. */
  readonly #timers = new Map<TimerName, number>();
  #request: LockRequest;
  /** The mode of the current request, and then those of the next ones, which repeat. */
  readonly #modes: LockMode[];
  #entry: QueueEntry = { mode: 'exclusive', token: 0, renewedMs: 0 };
  /** True once its server has reported the turn of `#entry`. */
  #hasTurn = false;
  /** True once the process knows that `#entry` was added to the queue. */
  #isQueued = false;
  #isRenewing = false;
  /** The job of the current request. */
  #job: Job | null = null;
  #isSettled = false;

  constructor(index: number, clockRate: number, modes: readonly LockMode[], world: LockWorld) {
    this.name = nameOfServer(index);
    this.clockRate = clockRate;
    this.#index = index;
    this.#modes = [...modes];
    this.#world = world;
    this.#request = this.#newRequest();
  }

  get role(): string {
    return this.#request.role;
  }

  get mode(): LockMode {
    return this.#modes[0] as LockMode;
  }

  get clockMs(): number {
    return this.#world.nowMs * this.clockRate;
  }

  /** The time until the deadline of the request, on the clock of this process. */
  get leftMs(): number {
    return lockEndMs(this.#request) - this.clockMs;
  }

  /** A job that is told to end needs time for that, so it may rely on the lock until the deadline. */
  get holdsLock(): boolean {
    return this.leftMs > 0 ? this.#job?.keptLock === null : this.#jobRuns && !this.isPaused;
  }

  get #jobRuns(): boolean {
    return this.#job !== null && !this.#job.isAborted && this.#job.keptLock === null;
  }

  /** The cluster executes a pending command. `position` chooses among them, so they can be reordered. */
  executeCall(position: number): void {
    const call = pick(this.#calls, position, ({ succeeded }) => succeeded === null);
    if (call === undefined) return;
    const { cluster, nowMs, journal } = this.#world;
    call.succeeded = cluster.commit(call.command, call.entry, nowMs);
    if (!call.isAwaited) this.#remove(call);
    if (journal.lines === null) return;
    const outcome = call.succeeded ? 'is committed' : 'finds the request gone';
    this.tell(`its command to ${call.command} ${outcome} (${call.entry.mode} request ${call.entry.token})`);
  }

  receiveResponse(position: number): void {
    const call = pick(this.#calls, position, ({ succeeded }) => succeeded !== null);
    if (call === undefined) return;
    this.#remove(call);
    const { command, entry, sentMs, succeeded } = call;
    if (entry !== this.#entry) return;
    if (command === 'join') {
      this.#isQueued = true;
      this.#isRenewing = true;
      this.send({ type: 'RequestQueued', token: entry.token, sentMs });
    } else this.send(succeeded ? { type: 'RequestRenewed', sentMs } : { type: 'RequestExpired' });
    this.checkTurn();
  }

  /** Completes the pending calls in order. */
  completeCalls(): void {
    for (let count = this.#calls.length; count > 0; count -= 1) {
      this.executeCall(0);
      this.receiveResponse(0);
    }
  }

  /** A call times out. If `isRefused`, the process knows that its command will never take effect. */
  failCall(position: number, isRefused: boolean): void {
    const call = pick(
      this.#calls,
      position,
      (one) => one.isAwaited && !(isRefused && one.succeeded !== null),
    );
    if (call === undefined) return;
    call.isAwaited = false;
    if (isRefused || call.succeeded !== null) this.#remove(call);
    if (call.command === 'join' && call.entry === this.#entry)
      this.send({ type: isRefused ? 'RequestRefused' : 'QueueUnanswered' });
  }

  renew(): void {
    if (!this.#isRenewing) return;
    if (renewalsAreUnconfirmed(this.#request, this.clockMs)) this.applyLog();
    if (!this.#isRenewing) return;
    this.#call('renew');
    if (this.#world.journal.lines !== null) this.tell('it sends a renewal');
  }

  /** The server of this process applies committed commands. */
  applyLog(count?: number): void {
    const { cluster, journal } = this.#world;
    if (!cluster.apply(this.#index, this.clockMs, count) || journal.lines === null) return;
    const tokens = cluster.turnsOn(this.#index).map(({ token }) => token);
    this.tell(`its server applies the log; requests whose turn has come: ${tokens.join(', ') || 'none'}`);
  }

  /** The server of this process acts as the leader. */
  removeExpired(): void {
    const { cluster, nowMs, journal } = this.#world;
    this.applyLog();
    for (const [entry, seenMs] of cluster.expiredOn(this.#index, this.clockMs)) {
      cluster.commit('leave', entry, nowMs);
      if (journal.lines === null) continue;
      const elapsed = `${Math.round(this.clockMs - seenMs)} ms on its clock`;
      this.tell(`its server leads, and removes request ${entry.token}, ${elapsed} after the last renewal`);
    }
  }

  checkTurn(): void {
    if (this.#request.role === 'ended') return;
    this.#hasTurn ||= this.#world.cluster.turnsOn(this.#index).includes(this.#entry);
    if (this.#hasTurn) this.send({ type: 'TurnReached', atMs: this.clockMs });
  }

  checkDeadline(): void {
    if (this.#jobRuns && this.leftMs <= 0) this.send({ type: 'LockTimeEnded' });
  }

  fireTimer(position: number): void {
    const [timer] = pick([...this.#timers], position, ([, expiryMs]) => expiryMs <= this.clockMs) ?? [];
    if (timer === undefined) return;
    this.#timers.delete(timer);
    this.send({ type: 'Timeout', timer });
  }

  endJob(): void {
    if (this.#job === null || this.#job.keptLock !== null) return;
    this.checkDeadline();
    this.#job.keptLock = this.#world.cluster.olderThan(this.#entry) !== null;
    this.send({ type: 'JobEnded' });
  }

  /** A request that is still renewed keeps its place, so another one would only wait behind it. */
  requestAgain(): void {
    if (this.#request.role !== 'ended' || this.#isRenewing || this.#job?.keptLock === null) return;
    if (!this.#isSettled)
      this.#world.journal.report(trueResult, this.name, 'Its request ends without a result.');
    this.#job = null;
    this.#isSettled = false;
    this.#modes.push(this.#modes.shift() as LockMode);
    if (this.#world.journal.lines !== null) this.tell(`it requests the lock again, in ${this.mode} mode`);
    this.#request = this.#newRequest();
  }

  send(event: LockRequestEvent | Timeout): void {
    const { role } = this.#request;
    const name = event.type === 'Timeout' ? event.timer : event.type;
    const { lines } = this.#world.journal;
    const before = lines?.length ?? 0;
    step(this.#request, this.#withAddedFields(event), this);
    // The line of the event precedes those of its effects.
    lines?.splice(before, 0, this.#lineOf(`${name}: ${this.#describeStep(role)}`));
    this.checkLemmas(name);
  }

  checkLemmas(event: string | null): void {
    const { nowMs, ttlMs, clockDrift, cluster, journal } = this.#world;
    const { clockMs, holdsLock } = this;
    const job = this.#jobRuns ? this.#job : null;
    journal.check(lockSafety, this.name, {
      nowMs,
      ttlMs,
      clockDrift,
      event,
      queued: this.#isQueued ? this.#entry : null,
      mode: this.mode,
      older: job && cluster.olderThan(this.#entry),
      job: job && { token: job.token, isNew: job.isNew, holdsLock },
      leftMs: this.leftMs,
      isRenewing: this.#isRenewing,
      hasEnded: this.#request.role === 'ended',
      expiresAfter: (elapsedMs) => requestHasExpired({ ttlMs, renewalSeenMs: clockMs }, clockMs + elapsedMs),
      stopsRenewingAfter: (silentMs) => renewalsAreUnconfirmed(this.#request, clockMs + silentMs),
    });
    if (job !== null) job.isNew = false;
  }

  tell(text: string): void {
    this.#world.journal.lines?.push(this.#lineOf(text));
  }

  joinQueue(): void {
    this.#isRenewing = false;
    this.#isQueued = false;
    this.#hasTurn = false;
    this.#entry = { mode: this.mode, token: 0, renewedMs: 0 };
    this.#call('join');
  }

  leaveQueue(): void {
    this.#isRenewing = false;
    this.#call('leave');
  }

  startJob(token: number): void {
    if (this.#isSettled)
      this.#world.journal.report(trueResult, this.name, 'Its job starts after the result.');
    if (this.#job !== null)
      this.#world.journal.report(trueResult, this.name, 'Its job starts a second time.');
    this.#job = { token, isNew: true, isAborted: false, keptLock: null };
    this.jobCount += 1;
    if (this.#world.journal.lines !== null) this.tell(`its job starts with the fencing token ${token}`);
    this.#world.jobStarted(this, token);
  }

  abortJob(): void {
    this.#isRenewing = false;
    if (this.#job !== null) this.#job.isAborted = true;
    this.tell('its job is told to end');
  }

  settle(outcome: LockOutcome): void {
    const untruth = this.#isSettled ? 'has had a result before' : this.#untruthOf(outcome);
    this.#isSettled = true;
    this.#timers.clear();
    if (untruth !== null)
      this.#world.journal.report(
        trueResult,
        this.name,
        `Its request gets the result "${outcome}", but ${untruth}.`,
      );
  }

  startTimer(timer: TimerName): void {
    this.#timers.set(
      timer,
      this.clockMs + (delays.lockRequest[timer] * this.#world.ttlMs) / RENEWALS_PER_TTL,
    );
  }

  cancelTimer(timer: TimerName): void {
    this.#timers.delete(timer);
  }

  took(branch: number): void {
    this.#world.journal.branches.push(numberOfLockBranch(branch));
  }

  /** `lost` promises nothing. `done` promises a job under the lock, and the others promise that none ran. */
  #untruthOf(outcome: LockOutcome): string | null {
    const job = this.#job;
    if (outcome === 'lost') return null;
    if (outcome !== 'done') return job === null ? null : 'its job was started';
    if (job === null || job.keptLock === null) return 'its job has not run to its end';
    return job.keptLock ? null : 'its job has outlived the lock';
  }

  #newRequest(): LockRequest {
    const { ttlMs, clockDrift } = this.#world;
    return start({ ttlMs, clockDrift, token: 0, renewedMs: Number.NEGATIVE_INFINITY }, this);
  }

  /** The model cannot know what a field means that an edit has added. A time is taken to be the present. */
  #withAddedFields<Event extends { readonly type: string }>(event: Event): Event {
    let complete = event;
    for (const name in eventFields[event.type])
      if (!(name in event) && name.endsWith('Ms')) complete = { ...complete, [name]: this.clockMs };
    return complete;
  }

  #call(command: LockCommand): void {
    const isAwaited = command !== 'leave';
    this.#calls.push({ command, entry: this.#entry, sentMs: this.clockMs, succeeded: null, isAwaited });
  }

  #remove(call: Call): void {
    this.#calls.splice(this.#calls.indexOf(call), 1);
  }

  #describeStep(roleBefore: string): string {
    const { role } = this.#request;
    const roles = role === roleBefore ? role : `${roleBefore} → ${role}`;
    if (!this.#isQueued || role === 'ended') return roles;
    return `${roles}; its deadline is at ${Math.round(this.#world.nowMs + this.leftMs / this.clockRate)} ms`;
  }

  #lineOf(text: string): string {
    return `${this.name}, ${Math.round(this.#world.nowMs)} ms: ${text}`;
  }
}

/** The item at `position` among those that match, counted round and round. */
function pick<Item>(items: readonly Item[], position: number, matches: (item: Item) => boolean) {
  const matching = items.filter(matches);
  return matching.length === 0 ? undefined : matching[position % matching.length];
}
