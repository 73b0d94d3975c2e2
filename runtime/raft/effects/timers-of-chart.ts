/** The timers of any chart, on a clock. */

import type { Clock, RunningTimer } from '../clock/clock.ts';

const NOT_RUNNING = Number.POSITIVE_INFINITY;

/** The clock of a group on a host stops its timers while the group is quiesced. See `GroupClock`. */
type PausableClock = Clock & { timerMs?(): number; deferAsTimer?(task: () => void): void };

/**
 * One timer of a chart. Restarting it only moves the deadline. The underlying clock timer keeps running, and
 * is re-armed if it fires before the deadline.
 */
class ChartTimer {
  readonly #clock: PausableClock;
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
    this.#startMs = this.#nowMs();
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

  /** If quiesced time counted, a follower would wake with its election timeout spent. */
  #nowMs(): number {
    return this.#clock.timerMs?.() ?? this.#clock.nowMs();
  }

  #setAlarm(): void {
    this.#alarmMs = this.#deadlineMs;
    const delayMs = Math.max(0, this.#deadlineMs - this.#nowMs());
    this.#alarm = this.#clock.startTimer(delayMs, () => {
      // After a process pause, handle the queued heartbeats first. They may restart this timer, which avoids
      // a needless election.
      const ring = () => this.#ring();
      // In a group that is quiesced in between, it would wake a follower without its leader.
      if (this.#clock.deferAsTimer === undefined) this.#clock.defer(ring);
      else this.#clock.deferAsTimer(ring);
    });
  }

  #ring(): void {
    if (this.#alarm === null) return;
    this.#alarm = null;
    if (this.#deadlineMs === NOT_RUNNING) return;
    // Stretch only now, so that a delay of this very alarm counts.
    this.#deadlineMs = this.#startMs + this.#lengthMs * this.#stretch();
    if (this.#deadlineMs > this.#nowMs()) return this.#setAlarm();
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
