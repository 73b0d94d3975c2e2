/** The deadlines of a job, in memory that the job's thread shares with the node's thread. */

import type { Clock } from '../../raft/clock/clock.ts';
import { systemClock } from '../system-clock.ts';

/** The array indices of the two timestamps, which are in microseconds of `threadClock`. */
const END = 0;
const LAST_HEARTBEAT = 1;
const BYTE_LENGTH = 2 * BigInt64Array.BYTES_PER_ELEMENT;

export class JobTimes {
  readonly memory: SharedArrayBuffer;
  readonly #times: BigInt64Array;
  readonly #maxBlockedMs: number;

  /** `maxBlockedMs` applies to the job's thread: see WhileLeadingOptions. */
  constructor(maxBlockedMs: number, memory: SharedArrayBuffer = new SharedArrayBuffer(BYTE_LENGTH)) {
    this.memory = memory;
    this.#times = new BigInt64Array(memory);
    this.#maxBlockedMs = maxBlockedMs;
  }

  /** Set by the node's thread: the time at which the lease of the leadership or lock expires. */
  set leaseEndMs(endMs: number) {
    this.#write(END, endMs);
  }

  /** Called periodically by the job's thread, to show that its event loop is not blocked. */
  recordHeartbeat(): void {
    this.#write(LAST_HEARTBEAT, threadClock.nowMs());
  }

  /**
   * The time at which the job's thread counts as blocked, unless it records another heartbeat before then.
   */
  get blockedEndMs(): number {
    return this.#read(LAST_HEARTBEAT) + this.#maxBlockedMs;
  }

  /** The time at which the job loses its leadership or lock. */
  get endMs(): number {
    return Math.min(this.#read(END), this.blockedEndMs);
  }

  #read(position: number): number {
    return Number(Atomics.load(this.#times, position)) / 1000;
  }

  /** Clamps the time, so that Infinity can be stored. */
  #write(position: number, timeMs: number): void {
    const microseconds = Math.min(Math.max(0, Math.floor(timeMs * 1000)), Number.MAX_SAFE_INTEGER);
    Atomics.store(this.#times, position, BigInt(microseconds));
  }
}

/**
 * A clock that is the same in all threads of a process. The origin of `performance.now()` may differ between
 * threads.
 */
export const threadClock: Clock = {
  ...systemClock,
  nowMs() {
    const [seconds, nanoseconds] = process.hrtime();
    return seconds * 1000 + nanoseconds / 1_000_000;
  },
};
