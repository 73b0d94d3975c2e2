const SMALL_SHARE = 1 / 512;
/** What a budget still allows while the one that it is a part of is spent. */
const MIN_BYTES = 64 * 1024;

/** An amount of memory for which calls wait, in the order of their arrival. */
export class ByteBudget {
  readonly #ownMaxBytes: number;
  readonly #whole: ByteBudget | undefined;
  readonly #waiting = new Map<object, () => void>();
  #usedBytes = 0;

  /**
   * @param whole A budget that is charged too. No call waits in its queue, so a client that reads never waits
   *   for one that does not.
   */
  constructor(maxBytes: number, whole?: ByteBudget) {
    this.#ownMaxBytes = maxBytes;
    this.#whole = whole;
  }

  get #maxBytes(): number {
    return this.#whole?.isSpent ? MIN_BYTES : this.#ownMaxBytes;
  }

  get isSpent(): boolean {
    return this.#usedBytes >= this.#maxBytes || this.#waiting.size > 0;
  }

  /**
   * A small amount may overtake the waiting calls, so that a short read does not wait for many long lists.
   */
  admits(bytes: number): boolean {
    return !this.isSpent || (bytes <= SMALL_SHARE * this.#maxBytes && this.#usedBytes < 2 * this.#maxBytes);
  }

  /** Negative `bytes` free memory. The budget may be exceeded, so that a result of any size gets its turn. */
  add(bytes: number): void {
    this.#usedBytes += bytes;
    this.#whole?.add(bytes);
    // Without this margin, every sent frame would wake thousands of watch streams, of which one continues.
    if (this.#waiting.size === 0 || bytes > 0 || this.#usedBytes > 0.9 * this.#maxBytes) return;
    for (const call of this.#waiting.keys()) {
      if (this.#usedBytes >= this.#maxBytes) return;
      this.wake(call);
    }
  }

  wait(call: object, onWoken: () => void): void {
    this.#waiting.set(call, onWoken);
  }

  wake(call: object): void {
    const onWoken = this.#waiting.get(call);
    this.#waiting.delete(call);
    onWoken?.();
  }
}
