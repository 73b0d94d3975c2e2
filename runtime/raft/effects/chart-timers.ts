/** Runs the timers of the server's chart, and those of the leader's progress chart for each follower. */

import { delays } from '../../../generated/delays.ts';
import type { Timeout, TimerName } from '../../../generated/server/role.ts';
import {
  type FollowerTimeout,
  type FollowerTimer,
  type NodeId,
  type TimerLengths,
  timerLengthMs,
  timerStretch,
} from '../../../generated/vocabulary.ts';
import type { Clock, Random } from '../clock/clock.ts';
import { TimersOfChart } from './timers-of-chart.ts';

export type { TimerLengths };

/** The event of a timer that has expired. */
export type TimerEvent = Timeout | FollowerTimeout;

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
    this.#own.stretchOf = (timer) => timerStretch(timer, lengths, clock.recentDelayMs?.() ?? 0);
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
}
