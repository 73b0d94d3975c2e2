/**
 * Per-connection limits. Frame floods are throttled, and requests that would use too much memory are refused.
 */

export interface ConnectionLimits {
  /** Further requests get REFUSED_STREAM, and are safe to retry. */
  readonly openStreams: number;
  /** The size of a decoded request header, as in SETTINGS_MAX_HEADER_LIST_SIZE. */
  readonly headerListBytes: number;
  /** CONTINUATION frames per header block. A block of `headerListBytes` needs three. */
  readonly continuations: number;
  /** Response bytes queued because the client is not reading. */
  readonly waitingResponseBytes: number;
  /**
   * Request and response bytes that open calls hold in memory. A call is cancelled only if the other calls
   * have used up the limit, so one call may exceed it.
   */
  readonly heldBytes: number;
  /** Cancelled calls, including those that the server cancels because of invalid frames. */
  readonly resets: Rate;
  /** Frames that belong to no request: PING, SETTINGS, PRIORITY, unknown frames, and DATA without bytes. */
  readonly otherFrames: Rate;
}

export const DEFAULT_LIMITS: ConnectionLimits = {
  openStreams: 1000,
  headerListBytes: 64 * 1024,
  continuations: 8,
  waitingResponseBytes: 128 * 1024 * 1024,
  heldBytes: 256 * 1024 * 1024,
  resets: { perSecond: 10_000, atOnce: 10_000 },
  otherFrames: { perSecond: 10_000, atOnce: 10_000 },
};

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
