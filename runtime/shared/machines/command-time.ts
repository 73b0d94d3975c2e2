/** Chooses the `nowMs` of a call. It never decreases, so one wrong clock could otherwise stop it for good. */

import type { Clock } from '../../raft/clock/clock.ts';
import type { ReportProblem } from '../../raft/node-problem.ts';

/** Clocks that differ by more than this are reported. */
const MAX_SKEW_MS = 10_000;
/** A call may have waited, while later ones were run. */
const MAX_AGE_MS = 60_000;
/** While `nowMs` is ahead it runs this much slower, as NTP slews a clock: durations stay nearly right. */
const SLEW_RATE = 0.9;
const REPORT_INTERVAL_MS = 60_000;

export interface CommandTimeDependencies {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly unixMs: () => number;
  readonly onProblem: ReportProblem;
}

export class CommandTime {
  readonly #dependencies: CommandTimeDependencies;
  /** Null unless `nowMs` is ahead: its latest value, and when that was on the monotonic clock. */
  #ahead: { readonly nowMs: number; readonly atMs: number } | null = null;
  #reportedMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: CommandTimeDependencies) {
    this.#dependencies = dependencies;
  }

  /** The Unix time on the clock of this member. */
  get ownMs(): number {
    return Math.floor(this.#dependencies.unixMs());
  }

  /** `lastMs` is the time of the previous command, and `receivedMs` that of the member that got the call. */
  next(lastMs: number, receivedMs: number): number {
    const { ownMs } = this;
    if (lastMs > ownMs + MAX_SKEW_MS) return this.#slew(lastMs, ownMs);
    this.#ahead = null;
    const isPlausible = receivedMs <= ownMs + MAX_SKEW_MS && receivedMs >= lastMs - MAX_AGE_MS;
    if (isPlausible) return Math.max(lastMs, receivedMs);
    this.#report('The member that received a call', receivedMs - ownMs, "The call got this member's time.");
    return Math.max(lastMs, ownMs);
  }

  #slew(lastMs: number, ownMs: number): number {
    const atMs = this.#dependencies.clock.nowMs();
    const before = this.#ahead ?? { nowMs: lastMs, atMs };
    this.#ahead = { nowMs: Math.max(lastMs, before.nowMs + SLEW_RATE * (atMs - before.atMs)), atMs };
    const remedy = 'It cannot go back, so it runs 10 % slower until the clock has caught up.';
    this.#report('The nowMs of typed commands', lastMs - ownMs, remedy);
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
