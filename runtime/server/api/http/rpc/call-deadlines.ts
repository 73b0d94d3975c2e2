/**
 * Enforces client deadlines. All calls share one timer, because a timer per call would cost more than the
 * rest of a fast-path call.
 */
import type { Clock, RunningTimer } from '../../../../raft/clock/clock.ts';

export interface LimitedCall {
  /** On the clock of {@link CallDeadlines}. */
  readonly deadlineMs: number;
  /** Called at the deadline, or directly after it. */
  endAtDeadline(): void;
}

/**
 * The minimum pause between two sweeps, per open call. A sweep scans 100,000 open calls in about a
 * millisecond, so this pause limits sweeping to 1 % of the CPU time.
 */
const PAUSE_MS_PER_CALL = 0.001;

export class CallDeadlines {
  readonly #clock: Clock;
  readonly #open = new Set<LimitedCall>();
  #timer: RunningTimer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;
  #pauseEndMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  add(call: LimitedCall): void {
    this.#open.add(call);
    this.#wakeAt(call.deadlineMs);
  }

  /** Call it when the call has ended. */
  remove(call: LimitedCall): void {
    this.#open.delete(call);
  }

  /** The timer is not reset when a call ends, because most calls end long before their deadlines. */
  #wakeAt(deadlineMs: number): void {
    const timerMs = Math.max(deadlineMs, this.#pauseEndMs);
    if (timerMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = timerMs;
    const delayMs = Math.max(0, Math.ceil(timerMs - this.#clock.nowMs()));
    this.#timer = this.#clock.startTimer(delayMs, () => this.#endOverdue());
  }

  #endOverdue(): void {
    const nowMs = this.#clock.nowMs();
    this.#timer = undefined;
    this.#timerMs = Number.POSITIVE_INFINITY;
    this.#pauseEndMs = nowMs + this.#open.size * PAUSE_MS_PER_CALL;
    let nextMs = Number.POSITIVE_INFINITY;
    for (const call of this.#open) {
      if (call.deadlineMs > nowMs) nextMs = Math.min(nextMs, call.deadlineMs);
      else {
        this.#open.delete(call);
        call.endAtDeadline();
      }
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#wakeAt(nextMs);
  }
}
