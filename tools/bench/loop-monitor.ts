/** Measures the longest time for which the event loop of a server was blocked. */

import { closeSync, openSync, readSync } from 'node:fs';
import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';

export interface LongestBlock {
  /** The time between two turns of the event loop. */
  readonly milliseconds: number;
  /**
   * `milliseconds` minus the time spent waiting for a CPU. Null if the operating system does not report that.
   */
  readonly ownMs: number | null;
  /**
   * The time that the event loop's thread spent running. For the rest of `ownMs` it was waiting for the disk.
   */
  readonly runningMs: number | null;
  /** The time spent in garbage collection. */
  readonly garbageMs: number;
}

const TICK_MS = 1;
const NO_BLOCK = { startMs: 0, milliseconds: 0, ownMs: 0, runningMs: 0 };

/**
 * The length of a stall. Excludes the wait for a CPU if it is known, because that depends on other processes.
 */
export const blockedMs = ({ milliseconds, ownMs }: LongestBlock): number => ownMs ?? milliseconds;

/** Reads the clocks in every turn of the loop, at most once a millisecond. */
export class LoopMonitor {
  readonly #readThreadClock = openThreadClock();
  #last = { timeMs: performance.now(), runningMs: 0, waitedMs: 0 };
  #longest = NO_BLOCK;
  #collections: PerformanceEntry[] = [];

  constructor() {
    setInterval(() => this.#measure(), TICK_MS).unref();
    new PerformanceObserver((list) => this.#collections.push(...list.getEntries())).observe({ type: 'gc' });
  }

  /** The longest stall since the last call. */
  takeLongest(): LongestBlock {
    this.#measure();
    const { startMs, milliseconds, ownMs, runningMs } = this.#longest;
    const garbageMs = this.#collections
      .filter(({ startTime }) => startTime >= startMs && startTime < startMs + milliseconds + TICK_MS)
      .reduce((sum, { duration }) => sum + duration, 0);
    this.#longest = NO_BLOCK;
    this.#collections = [];
    const ofThread = this.#readThreadClock === null ? { ownMs: null, runningMs: null } : { ownMs, runningMs };
    return { milliseconds, ...ofThread, garbageMs };
  }

  #measure(): void {
    const last = this.#last;
    const thread = this.#readThreadClock?.() ?? { runningMs: 0, waitedMs: 0 };
    this.#last = { timeMs: performance.now(), ...thread };
    const milliseconds = this.#last.timeMs - last.timeMs - TICK_MS;
    const ownMs = milliseconds - (thread.waitedMs - last.waitedMs);
    const runningMs = thread.runningMs - last.runningMs;
    if (ownMs > this.#longest.ownMs) this.#longest = { startMs: last.timeMs, milliseconds, ownMs, runningMs };
  }
}

/**
 * Returns a function for the total time, in milliseconds, that this thread was running, and that it was
 * runnable but waiting for a CPU. Returns null if the system does not report these times.
 */
function openThreadClock(): (() => { runningMs: number; waitedMs: number }) | null {
  try {
    const file = openSync(`/proc/self/task/${process.pid}/schedstat`, 'r');
    const text = Buffer.alloc(64);
    process.once('exit', () => closeSync(file));
    return () => {
      const [running, waited] = text.toString('latin1', 0, readSync(file, text, 0, 64, 0)).split(' ');
      return { runningMs: Number(running) / 1e6, waitedMs: Number(waited) / 1e6 };
    };
  } catch {
    return null;
  }
}
