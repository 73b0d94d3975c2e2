/**
 * Ends calls at the deadlines of their clients. One timer serves all calls, because a timer for each would
 * take longer than the rest of a short call.
 */
import type { Clock, RunningTimer } from '../../../../raft/clock/clock.ts';

export interface LimitedCall {
  /** By the clock of the deadlines. */
  readonly deadlineMs: number;
  /** Called at the deadline, or directly after it. */
  endAtDeadline(): void;
}

/**
 * The timer looks at all open calls, a hundred thousand of them in about a millisecond. With this pause for
 * each of them, it takes at most a hundredth of the time.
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

  /** The timer continues when its call has ended, because most calls end long before their deadlines. */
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
