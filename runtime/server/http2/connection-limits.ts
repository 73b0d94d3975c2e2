/**
 * Per-connection limits. Frame floods are throttled, and requests that would use too much memory are refused.
 */

import { getHeapStatistics } from 'node:v8';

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
  /**
   * Open calls, their requests, and the results of writes beyond `resultBytes`. A call is cancelled only if
   * the other calls have used up the limit, so one call may exceed it.
   */
  readonly heldBytes: number;
  /** Cancelled calls, including those that the server cancels because of invalid frames. */
  readonly resets: Rate;
  /** Frames that belong to no request: PING, SETTINGS, PRIORITY, unknown frames, and DATA without bytes. */
  readonly otherFrames: Rate;
}

export const DEFAULT_LIMITS: ConnectionLimits = {
  openStreams: 2 ** 31 - 1,
  headerListBytes: 64 * 1024,
  continuations: 8,
  requestBytes: 16 * 1024 * 1024,
  resultBytes: 128 * 1024 * 1024,
  eventBytes: 128 * 1024 * 1024,
  waitingResponseBytes: 512 * 1024 * 1024,
  heldBytes: Math.max(256 * 1024 * 1024, Math.floor(getHeapStatistics().heap_size_limit / 4)),
  resets: { perSecond: 10_000, atOnce: 10_000 },
  otherFrames: { perSecond: 10_000, atOnce: 10_000 },
};

/** What happens at each limit, and what the operator can do. */
export const LIMIT_WARNINGS = {
  openStreams: 'open streams, so further calls wait or are refused. Raise --max-concurrent-streams',
  heldBytes: 'memory for open streams and requests, so further calls fail. Set --max-concurrent-streams',
  requestBytes: 'requests in progress, so further calls wait. Let it send less at once',
  resultBytes: 'memory for responses, so further reads wait. Let it request less at once',
  eventBytes: 'memory for unread watch events, so further events wait. Let it read all its streams',
  waitingResponseBytes: 'memory for unread responses, so calls are canceled. Let it read all its streams',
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
