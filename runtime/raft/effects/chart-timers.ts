/** Runs the timers of the server's chart, and those of the leader's progress chart for each follower. */

import { delays } from '../../../generated/delays.ts';
import type { Timeout, TimerName } from '../../../generated/server/role.ts';
import {
  type FollowerTimeout,
  type FollowerTimer,
  type NodeId,
  type TimerLengths,
  timerLengthMs,
} from '../../../generated/vocabulary.ts';
import type { Clock, Random, RunningTimer } from '../clock/clock.ts';

export type { TimerLengths };

/** The event of a timer that has expired. */
export type TimerEvent = Timeout | FollowerTimeout;

/** The timers after which a follower suspects its leader, and a leader its followers. */
const FAILURE_DETECTORS: ReadonlySet<TimerName> = new Set(['electionTimeout', 'minimumElectionTimeout']);
/** Delays up to this share of the election timeout, as from garbage collection, do not stretch it. */
const TOLERATED_DELAY_SHARE = 1 / 10;
const MAX_STRETCH = 4;

export class ChartTimers {
  readonly #clock: Clock;
  readonly #lengths: TimerLengths;
  readonly #random: Random;
  readonly #expire: (event: TimerEvent) => void;
  readonly #own: TimersOfChart<TimerName>;
  readonly #followers = new Map<NodeId, TimersOfChart<FollowerTimer>>();

  constructor(clock: Clock, random: Random, lengths: TimerLengths, expire: (event: TimerEvent) => void) {
    this.#clock = clock;
    this.#lengths = lengths;
    this.#random = random;
    this.#expire = expire;
    this.#own = this.#timersOf(delays.server, (timer) => ({ type: 'Timeout', timer }));
    this.#own.stretchOf = (timer) => (FAILURE_DETECTORS.has(timer) ? this.#stretch() : 1);
  }

  start(timer: TimerName): void;
  start(timer: FollowerTimer, follower: NodeId): void;
  start(timer: TimerName | FollowerTimer, follower?: NodeId): void {
    if (follower === undefined) this.#own.start(timer as TimerName);
    else this.#of(follower).start(timer as FollowerTimer);
  }

  cancel(timer: TimerName): void;
  cancel(timer: FollowerTimer, follower: NodeId): void;
  cancel(timer: TimerName | FollowerTimer, follower?: NodeId): void {
    if (follower === undefined) this.#own.cancel(timer as TimerName);
    else this.#of(follower).cancel(timer as FollowerTimer);
  }

  /** The running timers, named as in traces: 'electionTimeout', 'probeRetry/n2'. */
  get running(): readonly string[] {
    const ofFollowers = [...this.#followers].flatMap(([id, { running }]) =>
      running.map((name) => `${name}/${id}`),
    );
    return [...this.#own.running, ...ofFollowers];
  }

  close(): void {
    for (const timers of [this.#own, ...this.#followers.values()]) timers.close();
  }

  #of(follower: NodeId): TimersOfChart<FollowerTimer> {
    const known = this.#followers.get(follower);
    if (known !== undefined) return known;
    const made = this.#timersOf(delays.followerProgress, (timer) => ({
      type: 'FollowerTimeout',
      id: follower,
      timer,
    }));
    this.#followers.set(follower, made);
    return made;
  }

  #timersOf<Name extends string>(of: Readonly<Record<Name, number>>, eventOf: (timer: Name) => TimerEvent) {
    return new TimersOfChart<Name>(
      this.#clock,
      of,
      (delay, timer) => timerLengthMs(timer, delay, this.#lengths, this.#random),
      (timer) => this.#expire(eventOf(timer)),
    );
  }

  /**
   * The factor by which election timeouts are longer now. If this server's own timers are late, the silence
   * of its peers is weak evidence: their messages are probably delayed too. Stretching is safe, because
   * leases rely only on a lower bound of these timeouts. @paper §5.6
   */
  #stretch(): number {
    const share = (this.#clock.recentDelayMs?.() ?? 0) / this.#lengths.electionTimeoutMs;
    return Math.min(MAX_STRETCH, Math.max(1, share / TOLERATED_DELAY_SHARE));
  }
}

const NOT_RUNNING = Number.POSITIVE_INFINITY;

/**
 * One timer of a chart. Restarting it only moves the deadline. The underlying clock timer keeps running, and
 * is re-armed if it fires before the deadline.
 */
class ChartTimer {
  readonly #clock: Clock;
  readonly #expire: () => void;
  readonly #stretch: () => number;
  #startMs = 0;
  #lengthMs = 0;
  #deadlineMs = NOT_RUNNING;
  #alarm: RunningTimer | null = null;
  #alarmMs = NOT_RUNNING;

  constructor(clock: Clock, expire: () => void, stretch: () => number) {
    this.#clock = clock;
    this.#expire = expire;
    this.#stretch = stretch;
  }

  get isRunning(): boolean {
    return this.#deadlineMs !== NOT_RUNNING;
  }

  start(delayMs: number): void {
    this.#startMs = this.#clock.nowMs();
    this.#lengthMs = delayMs;
    this.#deadlineMs = this.#startMs + delayMs;
    if (this.#alarm !== null && this.#alarmMs <= this.#deadlineMs) return;
    this.#alarm?.cancel();
    this.#setAlarm();
  }

  cancel(): void {
    this.#deadlineMs = NOT_RUNNING;
  }

  /** Like `cancel`, but also cancels the underlying clock timer. Do not call `start` afterwards. */
  close(): void {
    this.cancel();
    this.#alarm?.cancel();
    this.#alarm = null;
  }

  #setAlarm(): void {
    this.#alarmMs = this.#deadlineMs;
    const delayMs = Math.max(0, this.#deadlineMs - this.#clock.nowMs());
    this.#alarm = this.#clock.startTimer(delayMs, () => {
      // After a process pause, handle the queued heartbeats first. They may restart this timer, which avoids
      // a needless election.
      this.#clock.defer(() => this.#ring());
    });
  }

  #ring(): void {
    if (this.#alarm === null) return;
    this.#alarm = null;
    if (this.#deadlineMs === NOT_RUNNING) return;
    // Stretch only now, so that a delay of this very alarm counts.
    this.#deadlineMs = this.#startMs + this.#lengthMs * this.#stretch();
    if (this.#deadlineMs > this.#clock.nowMs()) return this.#setAlarm();
    this.#deadlineMs = NOT_RUNNING;
    this.#expire();
  }
}

/** All timers of one chart. `delays` come from the chart's setup(); `lengthMs` converts them to ms. */
export class TimersOfChart<Name extends string> {
  /** Called when a timer is due. A factor above 1 lengthens it. */
  stretchOf: (timer: Name) => number = () => 1;
  /**
   * This is a plain object, because with many groups in a process, lookups in a Map would usually miss the
   * CPU cache.
   */
  readonly #timers: Partial<Record<Name, ChartTimer>> = {};
  readonly #delays: Readonly<Record<Name, number>>;
  readonly #lengthMs: (delay: number, timer: Name) => number;

  constructor(
    clock: Clock,
    delays: Readonly<Record<Name, number>>,
    lengthMs: (delay: number, timer: Name) => number,
    expire: (timer: Name) => void,
  ) {
    this.#delays = delays;
    this.#lengthMs = lengthMs;
    for (const name of this.#names)
      this.#timers[name] = new ChartTimer(
        clock,
        () => expire(name),
        () => this.stretchOf(name),
      );
  }

  /** In declaration order. */
  get running(): readonly Name[] {
    return this.#names.filter((name) => this.#timers[name]?.isRunning);
  }

  start(timer: Name): void {
    this.#timers[timer]?.start(this.#lengthMs(this.#delays[timer], timer));
  }

  cancel(timer: Name): void {
    this.#timers[timer]?.cancel();
  }

  /** Cancels all timers. Do not start them again. */
  close(): void {
    for (const name of this.#names) this.#timers[name]?.close();
  }

  get #names(): readonly Name[] {
    return Object.keys(this.#delays) as Name[];
  }
}
