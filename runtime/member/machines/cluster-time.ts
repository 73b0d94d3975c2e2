/**
 * Chooses the `nowMs` of commands and queries. A member relies on its wall clock only after it has compared
 * that with those of the other voters. It does so again after a jump. A clock that drifts, or whose machine
 * was paused, shows no jump, so it also does after its election, from time to time, and if the leader's clock
 * seems to have jumped.
 */

import {
  agreedTime,
  CLOCK_TOLERANCE_MS,
  type ClockComparison,
  type ClockPoll,
  clockHasJumped,
  majorityConfirmsTime,
  mustCompareClocks,
  queryLagMs,
  timeBefore,
} from '../../../generated/vocabulary.ts';
import { bytesOfText, textOfBytes } from '../../calls/store-keys.ts';
import { type Clock, settledWithin } from '../../raft/clock/clock.ts';
import type { ReportProblem } from '../../raft/node-problem.ts';

/** Clocks that differ by more than this are reported. */
const MAX_SKEW_MS = 10_000;
/** A call may wait in a queue, so the time that its member gave it counts as skew only if it is this old. */
const MAX_AGE_MS = 60_000;
/**
 * While `nowMs` is ahead of the clock, it advances at this rate, as when NTP slews a clock. The clock then
 * catches up, and durations stay nearly right.
 */
const SLEW_RATE = 0.9;
/** A member whose clock a majority has not confirmed asks again after this time. */
const DOUBT_MS = 10_000;
/** A member whose clock was confirmed asks again after this time, before drift can exceed the tolerance. */
const TRUST_MS = 600_000;
/** After this time a member's latest poll says nothing any more, because its clock may have drifted since. */
const EXPIRY_MS = 2 * TRUST_MS;
/** How long queries wait for a poll that follows a failed one. It covers the wait for a third clock. */
const QUERY_WAIT_MS = 4000;
const REPORT_INTERVAL_MS = 60_000;

interface Comparison extends ClockComparison {
  /** What to add to the wall clock, if a majority has contradicted it. */
  readonly correctionMs: number;
  /** When the poll ended, and when the next one is due, on the monotonic clock. */
  readonly atMs: number;
  dueMs: number;
  /** The value of `leaderJumps` when the poll began. */
  readonly leaderJumps: number;
}

type Asked = Pick<Comparison, 'ownOffset' | 'ledTerm' | 'leaderJumps'>;

interface ClusterTimeDependencies {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly unixMs: () => number;
  /** The time of the latest command that this member has applied. */
  readonly lastMs: () => number;
  readonly onProblem: ReportProblem;
}

export class ClusterTime {
  /**
   * Starts to compare the clocks. `known` is the offset of this member's time, if it has one.
   * Returns undefined if it cannot ask others, and resolves with null if the request has not reached them.
   * Never rejects.
   */
  poll: (known: number | undefined) => Promise<ClockPoll | null> | undefined = () => undefined;
  /** The term in which this member leads, if it does. */
  ledTerm: () => number | null = () => null;
  /** Called when a poll has ended. */
  onSettled = () => {};
  /** How often the leader's clock has jumped against this member's monotonic clock. */
  leaderJumps = 0;
  readonly #dependencies: ClusterTimeDependencies;
  /** The leader's clock minus this member's monotonic clock, after the latest such jump. */
  #leaderOffset: number | undefined;
  /** Null until the first poll has ended. */
  #comparison: Comparison | null = null;
  /**
   * The `nowMs` of the latest change, minus the monotonic clock when it was applied here. The cluster's time
   * cannot be behind that, so a poll uses it as a lower bound.
   */
  #floorOffset = Number.NEGATIVE_INFINITY;
  #polling: Promise<void> | undefined;
  /** What queries wait for during `#polling`. */
  #queryWait: Promise<void> | undefined;
  #hasPollFailed = false;
  /** How far the time of the latest change was behind this member's when it was applied. */
  #lagMs = 0;
  /** Null unless `nowMs` is ahead: its latest value, and when that was on the monotonic clock. */
  #ahead: { readonly nowMs: number; readonly atMs: number } | null = null;
  #reportedMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: ClusterTimeDependencies) {
    this.#dependencies = dependencies;
  }

  /** The Unix time on the clock of this member. */
  get ownMs(): number {
    return Math.floor(this.#dependencies.unixMs());
  }

  get isPolling(): boolean {
    return this.#polling !== undefined;
  }

  /** False if this member is comparing the clocks, or should do so. */
  get isCurrent(): boolean {
    const comparison = this.#comparison;
    if (this.isPolling || comparison?.leaderJumps !== this.leaderJumps) return false;
    const isDue = this.#dependencies.clock.nowMs() >= comparison.dueMs;
    return !isDue && !mustCompareClocks(comparison, this.#offset, this.ledTerm());
  }

  /** Call it before `next`, and wait for the promise if it returns one. Never rejects. */
  check(): Promise<void> | undefined {
    if (this.isPolling || this.isCurrent) return this.#polling;
    const asked = { ownOffset: this.#offset, ledTerm: this.ledTerm(), leaderJumps: this.leaderJumps };
    const polling = this.poll(this.#knownOffset);
    if (polling === undefined) this.#adopt(asked, asked.ownOffset, TRUST_MS);
    this.#polling = polling?.then((poll) => {
      if (poll !== null) this.#accept(asked, poll);
      this.#polling = undefined;
      this.#queryWait = undefined;
      this.#hasPollFailed = poll === null;
      this.onSettled();
    });
    return this.#polling;
  }

  /**
   * Like `check`, for queries. On full disks they work although every poll fails at its time limit, and they
   * would queue up. So after a failure they share one shorter wait, and those that come after it do not wait.
   */
  checkForQuery(clock: Clock): Promise<void> | undefined {
    const polling = this.check();
    if (!this.#hasPollFailed) return polling;
    this.#queryWait ??= polling && settledWithin(clock, QUERY_WAIT_MS, polling);
    return this.#queryWait;
  }

  /** Call for each change that is applied. */
  observe(nowMs: number): void {
    const lagMs = this.#trustedMs - nowMs;
    const agrees = Math.abs(lagMs) <= CLOCK_TOLERANCE_MS;
    this.#lagMs = agrees ? lagMs : 0;
    this.#floorOffset = nowMs - this.#dependencies.clock.nowMs();
    const comparison = this.#comparison;
    if (!agrees && comparison !== null) comparison.dueMs = comparison.atMs + DOUBT_MS;
  }

  /** For `observeLeader` on a follower. */
  encodeOwnTime(): Uint8Array {
    return bytesOfText(String(this.ownMs));
  }

  /**
   * Call with the leader's response to each ReadIndex request. While a machine is paused both its clocks
   * stand still, so only another clock can show the pause. That one may have jumped itself: a poll decides.
   */
  observeLeader(payload: Uint8Array): void {
    const offset = Number(textOfBytes(payload) || undefined) - this.#dependencies.clock.nowMs();
    if (Number.isNaN(offset)) return;
    this.#leaderOffset ??= this.#knownOffset ?? offset;
    if (!clockHasJumped({ ownOffset: this.#leaderOffset, ledTerm: null }, offset)) return;
    this.#leaderOffset = offset;
    this.leaderJumps += 1;
  }

  /** `lastMs` is the time of the previous command, and `receivedMs` that of the member that got the call. */
  next(lastMs: number, receivedMs: number): number {
    const nowMs = this.#trustedMs;
    if (receivedMs > nowMs + MAX_SKEW_MS || receivedMs < nowMs - MAX_AGE_MS)
      this.#report(
        'The member that received a call',
        receivedMs - this.ownMs,
        "The call got the cluster's time.",
      );
    return this.#after(lastMs, nowMs);
  }

  /** The `nowMs` of a query. */
  forQuery(lastMs: number): number {
    const lagMs = queryLagMs(this.#lagMs, this.ledTerm());
    if (this.#knownOffset !== undefined || lastMs === 0) return this.#after(lastMs, this.#trustedMs - lagMs);
    // No poll could be committed, as on full disks. The time goes on from the latest change or snapshot.
    const atMs = this.#dependencies.clock.nowMs();
    this.#floorOffset = Math.max(this.#floorOffset, lastMs - atMs);
    return Math.round(this.#floorOffset + atMs);
  }

  /** The wall clock minus the monotonic clock. */
  get #offset(): number {
    return this.ownMs - this.#dependencies.clock.nowMs();
  }

  /**
   * The offset of the cluster's time according to the latest poll. An applied change does not confirm this
   * member's clock: a restart replays old changes, and a clock that is behind agrees with one of them.
   */
  get #knownOffset(): number | undefined {
    const comparison = this.#comparison;
    const isRecent = comparison !== null && this.#dependencies.clock.nowMs() < comparison.atMs + EXPIRY_MS;
    return isRecent ? comparison.ownOffset + comparison.correctionMs : undefined;
  }

  /** The clock may jump again after `check`. Until the next poll, the monotonic clock then gives the time. */
  get #trustedMs(): number {
    const comparison = this.#comparison;
    const current = this.#offset;
    const offset =
      comparison !== null && clockHasJumped(comparison, current) ? comparison.ownOffset : current;
    return Math.round(this.#dependencies.clock.nowMs() + offset + (comparison?.correctionMs ?? 0));
  }

  /** `asked` describes this member when the poll began. */
  #accept(asked: Asked, poll: ClockPoll): void {
    const { clock, lastMs } = this.#dependencies;
    // A member that has restored a snapshot may not have applied any change.
    const floor = Math.max(this.#floorOffset, lastMs() > 0 ? lastMs() - clock.nowMs() : -Infinity);
    const before = timeBefore(poll, this.#knownOffset, floor);
    const trustMs = majorityConfirmsTime(poll, asked.ownOffset) ? TRUST_MS : DOUBT_MS;
    this.#adopt(asked, agreedTime(poll, before, asked.ownOffset), trustMs);
  }

  #adopt(asked: Asked, offset: number, trustMs: number): void {
    const atMs = this.#dependencies.clock.nowMs();
    const correctionMs = offset - asked.ownOffset;
    this.#comparison = { ...asked, correctionMs, atMs, dueMs: atMs + trustMs };
    if (Math.abs(correctionMs) <= MAX_SKEW_MS) return;
    const remedy = 'No majority has confirmed this clock, so it is not used.';
    this.#report("The cluster's time", correctionMs, remedy);
  }

  /**
   * Returns a time that is not before `lastMs`. If an earlier leader's clock was far ahead, simply taking the
   * maximum would freeze `nowMs`, and all timers with it, until this clock gets there. So it slews instead.
   */
  #after(lastMs: number, nowMs: number): number {
    if (lastMs <= nowMs + MAX_SKEW_MS) {
      this.#ahead = null;
      return Math.max(lastMs, nowMs);
    }
    const atMs = this.#dependencies.clock.nowMs();
    const before = this.#ahead ?? { nowMs: lastMs, atMs };
    this.#ahead = { nowMs: Math.max(lastMs, before.nowMs + SLEW_RATE * (atMs - before.atMs)), atMs };
    const remedy = 'It cannot go back, so it runs 10 % slower until the clock has caught up.';
    this.#report('The nowMs of typed commands', lastMs - this.ownMs, remedy);
    return Math.floor(this.#ahead.nowMs);
  }

  #report(subject: string, aheadMs: number, remedy: string): void {
    const { clock, onProblem } = this.#dependencies;
    if (clock.nowMs() - this.#reportedMs < REPORT_INTERVAL_MS) return;
    this.#reportedMs = clock.nowMs();
    const detail =
      `${subject} is ${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'} the clock of ` +
      `this member. ${remedy} Synchronize the clocks of all members.`;
    onProblem({ kind: 'clockSkew', peer: null, detail });
  }
}
