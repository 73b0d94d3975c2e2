/** The deadlines of a job, in memory that the job's thread shares with the node's thread. */

import type { Clock } from '../../raft/clock/clock.ts';
import { systemClock } from '../system/system-clock.ts';

/** The array indices of two timestamps, which are in microseconds of `threadClock`, and of a flag. */
const END = 0;
const LAST_HEARTBEAT = 1;
const IS_REVOKED = 2;
const BYTE_LENGTH = 3 * BigInt64Array.BYTES_PER_ELEMENT;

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
   * Called by the thread that first notices that the run has lost its leadership or lock. A late renewal or
   * heartbeat must not undo that, or the node would go on leading for a job that has been told to end.
   */
  revoke(): void {
    Atomics.store(this.#times, IS_REVOKED, 1n);
  }

  /** The time after which the run is over even if its lease is renewed, unless a heartbeat comes first. */
  get limitMs(): number {
    if (Atomics.load(this.#times, IS_REVOKED) === 1n) return Number.NEGATIVE_INFINITY;
    return this.#read(LAST_HEARTBEAT) + this.#maxBlockedMs;
  }

  /** The time at which the job loses its leadership or lock. */
  get endMs(): number {
    return Math.min(this.#read(END), this.limitMs);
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
