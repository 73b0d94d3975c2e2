/**
 * Forwards bytes from one socket to another, in order. It can delay them, or hold them until the link is
 * restored.
 */

import type { Socket } from 'node:net';

/** With more bytes in the queue, the sending socket is paused, as TCP's flow control would do. */
const MAX_QUEUED_BYTES = 1024 * 1024;

interface Chunk {
  /** Null for the end of the connection. */
  readonly bytes: Buffer | null;
  readonly dueMs: number;
}

export class BytePump {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #queue: Chunk[] = [];
  #queuedBytes = 0;
  #isHeld: boolean;
  #delayMs: number;
  #timer: NodeJS.Timeout | null = null;
  #hasEnded = false;

  constructor(from: Socket, to: Socket, link: { readonly isHeld: boolean; readonly delayMs: number }) {
    this.#from = from;
    this.#to = to;
    this.#isHeld = link.isHeld;
    this.#delayMs = link.delayMs;
    from.on('data', (bytes) => this.#enqueue(bytes));
    from.on('end', () => this.#end());
    // 'close' follows every error and ends the other socket, so the error itself needs no action.
    from.on('error', () => undefined);
    from.on('close', () => this.#end());
  }

  /**
   * Starts or stops holding back all bytes, and the close of the connection. Held bytes are lost if the
   * receiving socket is closed in the meantime.
   */
  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#deliver();
  }

  delay(delayMs: number): void {
    this.#delayMs = delayMs;
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#queue.length = 0;
    this.#isHeld = true;
  }

  #enqueue(bytes: Buffer): void {
    this.#queue.push({ bytes, dueMs: performance.now() + this.#delayMs });
    this.#queuedBytes += bytes.length;
    if (this.#queuedBytes > MAX_QUEUED_BYTES) this.#from.pause();
    this.#deliver();
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#queue.push({ bytes: null, dueMs: performance.now() + this.#delayMs });
    this.#deliver();
  }

  #deliver(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    for (let next = this.#queue[0]; next !== undefined && !this.#isHeld; next = this.#queue[0]) {
      const waitMs = next.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.#deliver(), waitMs);
        return;
      }
      this.#queue.shift();
      this.#forward(next.bytes);
    }
  }

  #forward(bytes: Buffer | null): void {
    if (bytes === null) {
      this.#to.destroySoon();
      return;
    }
    this.#queuedBytes -= bytes.length;
    if (!this.#to.destroyed) this.#to.write(bytes);
    if (this.#queuedBytes <= MAX_QUEUED_BYTES) this.#from.resume();
  }
}
