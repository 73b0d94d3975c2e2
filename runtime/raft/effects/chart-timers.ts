/** Runs the timers of the server's chart, and those of the leader's progress chart for each follower. */

import { delays } from '../../../generated/delays.ts';
import type { Server, Timeout, TimerName } from '../../../generated/server/role.ts';
import {
  electionStretch,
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
  /** The server whose elections may need longer timeouts; null until it has started. */
  server: Server | null = null;
  /** This process's latest write of the term and the vote, if any. Its end is null while it lasts. */
  #voteWrite: { readonly beganMs: number; endMs: number | null } | null = null;
  /** The longest that a vote has taken to arrive since the last commit, and the term after its election. */
  #lateVote = { ms: 0, nextTerm: 0, commitIndex: 0 };
  #writeBeganMs = 0;
  #isClosed = false;

  constructor(clock: Clock, random: Random, lengths: TimerLengths, expire: (event: TimerEvent) => void) {
    this.#clock = clock;
    this.#lengths = lengths;
    this.#random = random;
    this.#expire = expire;
    this.#own = this.#timersOf(delays.server, (timer) => ({ type: 'Timeout', timer }));
    this.#own.stretchOf = (timer) => this.#stretchOf(timer);
  }

  noteWriteBegun(): void {
    this.#writeBeganMs = this.#clock.nowMs();
  }

  /** Call this at the end of a write. A vote takes two syncs, and its request must then reach the leader. */
  get wasWriteSlow(): boolean {
    return this.#clock.nowMs() - this.#writeBeganMs >= this.#lengths.electionTimeoutMs / 4;
  }

  noteVoteWrite(isDone: boolean): void {
    if (!isDone) this.#voteWrite = { beganMs: this.#clock.nowMs(), endMs: null };
    else if (this.#voteWrite !== null) this.#voteWrite.endMs = this.#clock.nowMs();
  }

  /**
   * Call this for each response to a request for votes. One that came too late shows how slow the voter is.
   */
  noteVoteResponse(term: number): void {
    // The request was made before a restart, so its time is unknown. Measured from the clock's origin, the
    // voter could seem very slow, and one lost vote would stall the next election for dozens of timeouts.
    if (this.#voteWrite === null) return;
    if (this.server?.leaderId !== null || this.server.currentTerm !== term) return;
    const { commitIndex } = this.server;
    const ms = this.#clock.nowMs() - this.#voteWrite.beganMs;
    if (commitIndex !== this.#lateVote.commitIndex || ms > this.#lateVote.ms)
      this.#lateVote = { ms, nextTerm: term + 1, commitIndex };
  }

  start(timer: TimerName): void;
  start(timer: FollowerTimer, follower: NodeId): void;
  start(timer: TimerName | FollowerTimer, follower?: NodeId): void {
    // A disk error can stop the server in the middle of a step, which then goes on.
    if (this.#isClosed) return;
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
    this.#isClosed = true;
    for (const timers of [this.#own, ...this.#followers.values()]) timers.close();
  }

  #stretchOf(timer: TimerName): number {
    const forDelay = timerStretch(timer, this.#lengths, this.#clock.recentDelayMs?.() ?? 0);
    if (timer !== 'electionTimeout' || this.server === null) return forDelay;
    const { beganMs, endMs } = this.#voteWrite ?? { beganMs: 0, endMs: 0 };
    // An election may take several terms. After a commit, the slow voter may have recovered.
    const { ms, nextTerm, commitIndex } = this.#lateVote;
    const othersMs = commitIndex === this.server.commitIndex && nextTerm <= this.server.currentTerm ? ms : 0;
    const voteWriteMs = Math.max((endMs ?? this.#clock.nowMs()) - beganMs, othersMs);
    return Math.max(forDelay, electionStretch(this.server, this.#lengths, voteWriteMs));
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
