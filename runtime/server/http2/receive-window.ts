/** The receive window of a stream or connection (RFC 9113 §5.2). */
export class ReceiveWindow {
  readonly #size: number;
  #left: number;
  /** Bytes consumed but not yet announced in a WINDOW_UPDATE. */
  #released = 0;

  constructor(size: number) {
    this.#size = size;
    this.#left = size;
  }

  /** Returns false if the client has sent more than it may. */
  take(bytes: number): boolean {
    this.#left -= bytes;
    return this.#left >= 0;
  }

  /**
   * Marks bytes as consumed. Returns the increment to announce, which is 0 until half the window is consumed,
   * to save frames.
   */
  release(bytes: number): number {
    this.#released += bytes;
    if (this.#released < this.#size / 2) return 0;
    const increment = this.#released;
    this.#left += increment;
    this.#released = 0;
    return increment;
  }
}
