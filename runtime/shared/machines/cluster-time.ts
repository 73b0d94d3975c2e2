/**
 * Chooses the `nowMs` of commands and queries. A member relies on its wall clock only after it has compared
 * that with those of the other voters. It does so again after a jump. A clock that drifts, or whose machine
 * was paused, shows no jump, so it also does after its election, and from time to time.
 */

import type { Clock } from '../../raft/clock/clock.ts';
import type { ReportProblem } from '../../raft/node-problem.ts';

/** Clocks that differ by less than this agree, and a smaller jump is followed without a poll. */
export const TOLERANCE_MS = 2000;
/** Clocks that differ by more than this are reported. */
const MAX_SKEW_MS = 10_000;
/** A call may have waited, while later ones were run. */
const MAX_AGE_MS = 60_000;
/** While `nowMs` is ahead it runs this much slower, as NTP slews a clock: durations stay nearly right. */
const SLEW_RATE = 0.9;
/** A member whose clock a majority has not confirmed asks again after this time. */
const DOUBT_MS = 10_000;
/** Any other one asks again after this time, in which no working clock drifts by the tolerance. */
const TRUST_MS = 600_000;
const REPORT_INTERVAL_MS = 60_000;

/** What a majority says, as offsets from the monotonic clock of this member. */
export interface ClockVerdict {
  /** A majority is at least this far, and a majority is at most this far. */
  readonly least: number;
  readonly most: number;
  /** The median of the clocks that have responded; of two, the earlier one. */
  readonly median: number;
  /** How much later than these offsets the clocks may be, because their responses took time. */
  readonly delayMs: number;
}

/** Undefined if no majority has responded, and 'failed' if the request has not reached the others. */
export type PollResult = ClockVerdict | 'failed' | undefined;

interface ClusterTimeDependencies {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly unixMs: () => number;
  /** The time of the latest command that this member has applied. */
  readonly lastMs: () => number;
  readonly onProblem: ReportProblem;
}

export class ClusterTime {
  /** Starts to compare the clocks. Returns undefined if it cannot ask others. Never rejects. */
  poll: () => Promise<PollResult> | undefined = () => undefined;
  /** The term in which this member leads, if it does. */
  ledTerm: () => number | null = () => null;
  /** Called when a poll has ended. */
  onSettled = () => {};
  readonly #dependencies: ClusterTimeDependencies;
  /** The wall clock minus the monotonic clock, when that was last checked. */
  #checkedOffset: number | undefined;
  /** What to add to the wall clock, if a majority has contradicted it. */
  #correctionMs = 0;
  #checkedTerm: number | null = null;
  #checkedMs = 0;
  #trustMs = 0;
  /** The same offset, if the latest change that was applied had this member's time. It may be an old one. */
  #observedOffset: number | undefined;
  #polling: Promise<void> | undefined;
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

  /** Call it before `next` and `forQuery`, and wait for the promise if it returns one. Never rejects. */
  check(): Promise<void> | undefined {
    const term = this.ledTerm();
    const isElected = term !== null && term !== this.#checkedTerm;
    const isDue = this.#dependencies.clock.nowMs() >= this.#checkedMs + this.#trustMs;
    if (this.#polling !== undefined || !(this.#hasJumped || isElected || isDue)) return this.#polling;
    const offset = this.#offset;
    const poll = this.poll();
    if (poll === undefined)
      this.#accept(offset, term, { least: offset, most: offset, median: offset, delayMs: 0 });
    this.#polling = poll?.then((verdict) => {
      if (verdict !== 'failed') this.#accept(offset, term, verdict);
      this.#polling = undefined;
      this.onSettled();
    });
    return this.#polling;
  }

  /** Call for each change that is applied. */
  observe(nowMs: number): void {
    const lagMs = this.#trustedMs - nowMs;
    const agrees = Math.abs(lagMs) <= TOLERANCE_MS;
    this.#lagMs = agrees ? lagMs : 0;
    this.#observedOffset = agrees ? this.#offset : undefined;
    if (!agrees) this.#trustMs = Math.min(this.#trustMs, DOUBT_MS);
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

  /**
   * It follows the leader's time from behind, so that a query never sees a deadline pass before a command.
   */
  forQuery(lastMs: number): number {
    const isUnchecked = this.#checkedOffset === undefined && lastMs > 0;
    return isUnchecked ? lastMs : this.#after(lastMs, this.#trustedMs - this.#lagMs);
  }

  get #offset(): number {
    return this.ownMs - this.#dependencies.clock.nowMs();
  }

  get #hasJumped(): boolean {
    return !(Math.abs(this.#offset - (this.#checkedOffset ?? Number.NaN)) <= TOLERANCE_MS);
  }

  /** The clock may jump again after `check`. Until the next poll, the monotonic clock then gives the time. */
  get #trustedMs(): number {
    const hasJumped = this.#checkedOffset !== undefined && this.#hasJumped;
    const offset = hasJumped ? (this.#checkedOffset as number) : this.#offset;
    return Math.round(this.#dependencies.clock.nowMs() + offset + this.#correctionMs);
  }

  /** `offset` is that of this member's clock in the poll. The time moves only as far as a majority has. */
  #accept(offset: number, term: number | null, verdict: ClockVerdict | undefined): void {
    const known = this.#checkedOffset ?? this.#observedOffset;
    const before = (known ?? this.#firstChoice(verdict) ?? offset) + this.#correctionMs;
    const { least = before, most = before, delayMs = 0 } = verdict ?? {};
    const agreed = Math.min(Math.max(before, least), most);
    const isRight = offset >= agreed - TOLERANCE_MS && offset <= agreed + TOLERANCE_MS + delayMs;
    const isCertain = verdict !== undefined && isRight && most - least <= TOLERANCE_MS + delayMs;
    this.#checkedOffset = offset;
    this.#correctionMs = isRight ? 0 : agreed - offset;
    this.#checkedTerm = term;
    this.#checkedMs = this.#dependencies.clock.nowMs();
    this.#trustMs = isCertain ? TRUST_MS : DOUBT_MS;
    if (Math.abs(this.#correctionMs) > MAX_SKEW_MS)
      this.#report(
        "The cluster's time",
        this.#correctionMs,
        'No majority has confirmed this clock, so it is not used.',
      );
  }

  /** If two clocks contradict each other after a start, the earlier one does less harm, if it is possible. */
  #firstChoice(verdict: ClockVerdict | undefined): number | undefined {
    const { clock, lastMs } = this.#dependencies;
    const isPossible = verdict !== undefined && clock.nowMs() + verdict.median >= lastMs() - MAX_SKEW_MS;
    return isPossible ? verdict.median : verdict?.most;
  }

  /** The time never decreases. If it has been ahead, it would otherwise stand still until it is reached. */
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
