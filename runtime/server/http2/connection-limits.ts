/**
 * Per-connection limits. Frame floods are throttled, and requests that would use too much memory are refused.
 */

import { getHeapStatistics } from 'node:v8';
import { MemoryBudget } from './memory-budget.ts';

export interface ConnectionLimits {
  /** Further requests get REFUSED_STREAM, and are safe to retry. */
  readonly openStreams: number;
  /** The size of a decoded request header, as in SETTINGS_MAX_HEADER_LIST_SIZE. */
  readonly headerListBytes: number;
  /** CONTINUATION frames per header block. A block of `headerListBytes` needs three. */
  readonly continuations: number;
  /**
   * The KV requests that are being executed. Further ones wait, or they would overflow the node's
   * queue.
   */
  readonly requestBytes: number;
  /** The results that are being read or sent. Further reads wait. */
  readonly resultBytes: number;
  /** The queued messages of streaming calls. Further watch events wait. */
  readonly eventBytes: number;
  /** All queued response bytes. It ends the calls that cannot wait, so it must exceed the two above. */
  readonly waitingResponseBytes: number;
  /** What the connection shares with all others. */
  readonly budget: MemoryBudget;
  /** Cancelled calls, including those that the server cancels because of invalid frames. */
  readonly resets: Rate;
  /** Frames that belong to no request: PING, SETTINGS, PRIORITY, unknown frames, and DATA without bytes. */
  readonly otherFrames: Rate;
}

const MIB = 1024 * 1024;
const HEAP_BYTES = getHeapStatistics().heap_size_limit;
/** A connection's results, and its events, take at most a third of their part of the budget. */
const RESPONSE_BYTES = Math.min(128 * MIB, HEAP_BYTES / 12);

export const DEFAULT_LIMITS: ConnectionLimits = {
  openStreams: 2 ** 31 - 1,
  headerListBytes: 64 * 1024,
  continuations: 8,
  requestBytes: 16 * MIB,
  resultBytes: RESPONSE_BYTES,
  eventBytes: RESPONSE_BYTES,
  waitingResponseBytes: 512 * MIB,
  budget: new MemoryBudget(HEAP_BYTES),
  resets: { perSecond: 10_000, atOnce: 10_000 },
  otherFrames: { perSecond: 10_000, atOnce: 10_000 },
};

const SEND_LESS = 'Let it send less at once, or give it more connections';
const READ_ALL = 'Let it read all its streams';
const LARGER_HEAP = 'give the server a larger heap (NODE_OPTIONS=--max-old-space-size=MIB)';

/** What happens at each limit, and what the operator can do. */
export const LIMIT_WARNINGS = {
  openStreams: 'open streams, so further calls wait or are refused. Raise --max-concurrent-streams',
  requestBytes: `requests in progress, so further calls wait. ${SEND_LESS}`,
  resultBytes: `memory for responses, so further reads wait. ${SEND_LESS}`,
  eventBytes: `memory for unread watch events, so further events wait. ${READ_ALL}`,
  waitingResponseBytes: `memory for unread responses, so calls are canceled. ${READ_ALL}`,
  budget:
    'memory for open streams and requests, which all connections share, so further ones are refused. ' +
    `Let clients close the watches that they do not need, or ${LARGER_HEAP}`,
  responses:
    'memory for responses, which all connections share, so further reads wait. ' +
    `Let clients read in pages, or ${LARGER_HEAP}`,
};
export type ReachedLimit = keyof typeof LIMIT_WARNINGS;

/** A token bucket that limits the rate of one kind of frame. */
interface Rate {
  readonly perSecond: number;
  /** The burst size. */
  readonly atOnce: number;
}

export class RateLimit {
  readonly #rate: Rate;
  #left: number;
  #countedAtMs = performance.now();

  constructor(rate: Rate) {
    this.#rate = rate;
    this.#left = rate.atOnce;
  }

  /** Charges `cost` tokens. Returns how many milliseconds to wait before reading more frames, or 0. */
  count(cost = 1): number {
    this.#left -= cost;
    if (this.#left > 0) return 0;
    const now = performance.now();
    this.refill(((now - this.#countedAtMs) / 1000) * this.#rate.perSecond);
    this.#countedAtMs = now;
    return this.#left > 0 ? 0 : ((1 - this.#left) / this.#rate.perSecond) * 1000;
  }

  /** Adds tokens, up to the burst size. */
  refill(count: number): void {
    this.#left = Math.min(this.#rate.atOnce, this.#left + count);
  }
}
