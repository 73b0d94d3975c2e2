/**
 * The clock shared by all groups of a host. It batches their deferred tasks into one turn of the event loop,
 * and coalesces their timers, because a busy group starts and cancels over a hundred timers per second.
 */

import { defined } from '../base/assert.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';

/** Deadlines are rounded up to a multiple of this, so that many timers share one system timer. */
const TICK_MS = 5;
/** After this long a turn yields to the event loop, so that I/O is handled before the remaining tasks. */
const TURN_MS = 10;

type Task = () => void;

export class HostClock implements Clock {
  /**
   * For work that is batched across groups. A task deferred here runs at the end of the current turn, or of
   * the next turn if none is running.
   */
  readonly turnEnd: Pick<Clock, 'defer'> = {
    defer: (task) => {
      this.#turnEndTasks.push(task);
      if (!this.#isRunning) this.#schedule();
    },
  };
  readonly #clock: Clock;
  readonly #ticks = new Map<number, Tick>();
  #tasks: Task[] = [];
  #turnEndTasks: Task[] = [];
  #isScheduled = false;
  #isRunning = false;
  readonly #turn = () => this.#runTurn();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  recentDelayMs(): number {
    return this.#clock.recentDelayMs?.() ?? 0;
  }

  startTimer(delayMs: number, fire: Task): RunningTimer {
    const at = Math.ceil((this.#clock.nowMs() + delayMs) / TICK_MS);
    let tick = this.#ticks.get(at);
    if (tick === undefined) {
      tick = new Tick(() => this.#ticks.delete(at));
      this.#ticks.set(at, tick);
      this.#arm(tick, at * TICK_MS);
    }
    return tick.add(fire);
  }

  defer(task: Task): void {
    this.#tasks.push(task);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#turn);
  }

  /** Tasks that are deferred during a turn run in the next one. */
  #runTurn(): void {
    const tasks = this.#tasks;
    const endMs = this.#clock.nowMs() + TURN_MS;
    this.#tasks = [];
    this.#isScheduled = false;
    this.#isRunning = true;
    let count = 0;
    while (count < tasks.length && (count === 0 || this.#clock.nowMs() < endMs)) {
      this.#run(defined(tasks[count]));
      count += 1;
    }
    if (count < tasks.length) this.#tasks = [...tasks.slice(count), ...this.#tasks];
    for (const task of this.#turnEndTasks.splice(0)) this.#run(task);
    this.#isRunning = false;
    if (this.#tasks.length + this.#turnEndTasks.length > 0) this.#schedule();
  }

  /** Node.js may fire a timer slightly early; it is then armed again. Queued tasks run before the timers. */
  #arm(tick: Tick, dueMs: number): void {
    tick.systemTimer = this.#clock.startTimer(Math.max(0, dueMs - this.#clock.nowMs()), () => {
      if (this.#clock.nowMs() < dueMs) this.#arm(tick, dueMs);
      else if (this.#tasks.length > 0) this.defer(() => this.#fire(tick));
      else this.#fire(tick);
    });
  }

  #fire(tick: Tick): void {
    for (const timer of tick.end()) this.#run(() => timer.fire());
  }

  /** Rethrows an error in a later task, so that one group cannot keep the others from running. */
  #run(task: Task): void {
    try {
      task();
    } catch (cause) {
      this.#clock.defer(() => {
        throw cause;
      });
    }
  }
}

/** The timers that are due at the same time. */
class Tick {
  systemTimer: RunningTimer | null = null;
  readonly #onEnd: () => void;
  readonly #timers: SharedTimer[] = [];
  #runningCount = 0;
  #hasEnded = false;

  /** `onEnd` is called when the timers fire, or once all of them have been canceled. */
  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  add(fire: Task): RunningTimer {
    const timer = new SharedTimer(this, fire);
    this.#timers.push(timer);
    this.#runningCount += 1;
    return timer;
  }

  onCancel(): void {
    this.#runningCount -= 1;
    if (this.#runningCount > 0 || this.#hasEnded) return;
    this.systemTimer?.cancel();
    this.end();
  }

  /** Returns the timers to fire. */
  end(): readonly SharedTimer[] {
    this.#hasEnded = true;
    this.#onEnd();
    return this.#timers;
  }
}

class SharedTimer implements RunningTimer {
  readonly #tick: Tick;
  #fire: Task | null;

  constructor(tick: Tick, fire: Task) {
    this.#tick = tick;
    this.#fire = fire;
  }

  fire(): void {
    const fire = this.#fire;
    this.#fire = null;
    fire?.();
  }

  cancel(): void {
    if (this.#fire === null) return;
    this.#fire = null;
    this.#tick.onCancel();
  }
}
