/** A token bucket that limits the rate of one kind of frame. */
export interface Rate {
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
