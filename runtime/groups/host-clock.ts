/**
 * The clock that the groups of a host share. Their tasks run in one turn of the event loop, and their timers
 * share those of Node.js: a busy group starts and cancels more than a hundred timers a second.
 */

import type { Clock, RunningTimer } from '../raft/clock/clock.ts';

/** Timers fire together, at multiples of this time. */
const TICK_MS = 5;
/** After this time, messages get their turn before the remaining tasks. */
const TURN_MS = 10;

type Task = () => void;

export class HostClock implements Clock {
  /** For work that all groups share: its tasks run at the end of the present turn, or of the next one. */
  readonly turnEnd: Pick<Clock, 'defer'> = {
    defer: (task) => {
      this.#lastTasks.push(task);
      if (!this.#isRunning) this.#plan();
    },
  };
  readonly #clock: Clock;
  readonly #ticks = new Map<number, Tick>();
  #tasks: Task[] = [];
  #lastTasks: Task[] = [];
  #isPlanned = false;
  #isRunning = false;
  readonly #turn = () => this.#runTurn();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  startTimer(delayMs: number, fire: Task): RunningTimer {
    const at = Math.ceil((this.#clock.nowMs() + delayMs) / TICK_MS);
    let tick = this.#ticks.get(at);
    if (tick === undefined) {
      tick = new Tick(() => this.#ticks.delete(at));
      this.#ticks.set(at, tick);
      this.#await(tick, at * TICK_MS);
    }
    return tick.add(fire);
  }

  defer(task: Task): void {
    this.#tasks.push(task);
    this.#plan();
  }

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#clock.defer(this.#turn);
  }

  /** Tasks that are deferred meanwhile belong to the next turn. */
  #runTurn(): void {
    const tasks = this.#tasks;
    const endMs = this.#clock.nowMs() + TURN_MS;
    this.#tasks = [];
    this.#isPlanned = false;
    this.#isRunning = true;
    let count = 0;
    while (count < tasks.length && (count === 0 || this.#clock.nowMs() < endMs)) {
      this.#run(tasks[count] as Task);
      count += 1;
    }
    if (count < tasks.length) this.#tasks = [...tasks.slice(count), ...this.#tasks];
    for (const task of this.#lastTasks.splice(0)) this.#run(task);
    this.#isRunning = false;
    if (this.#tasks.length + this.#lastTasks.length > 0) this.#plan();
  }

  /** Node.js may call a timer a little early. Tasks that wait come before all timers. */
  #await(tick: Tick, dueMs: number): void {
    tick.alarm = this.#clock.startTimer(Math.max(0, dueMs - this.#clock.nowMs()), () => {
      if (this.#clock.nowMs() < dueMs) this.#await(tick, dueMs);
      else if (this.#tasks.length > 0) this.defer(() => this.#fire(tick));
      else this.#fire(tick);
    });
  }

  #fire(tick: Tick): void {
    for (const timer of tick.end()) this.#run(() => timer.fire());
  }

  /** An error in one group does not keep the others from running. */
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
  alarm: RunningTimer | null = null;
  readonly #onEnd: () => void;
  readonly #timers: SharedTimer[] = [];
  #runningCount = 0;
  #hasEnded = false;

  /** `onEnd` is called when its timers fire, or when all of them were canceled. */
  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  add(fire: Task): RunningTimer {
    const timer = new SharedTimer(this, fire);
    this.#timers.push(timer);
    this.#runningCount += 1;
    return timer;
  }

  noticeCancel(): void {
    this.#runningCount -= 1;
    if (this.#runningCount > 0 || this.#hasEnded) return;
    this.alarm?.cancel();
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
    this.#tick.noticeCancel();
  }
}
