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

/** The faults of one direction of a link. All its connections share this object. */
export interface LinkFaults {
  /**
   * Holds back all bytes, and the close of the connection. Held bytes are lost if the receiving socket is
   * closed in the meantime.
   */
  isHeld: boolean;
  delayMs: number;
}

export class BytePump {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #queue: Chunk[] = [];
  #queuedBytes = 0;
  #faults: Readonly<LinkFaults>;
  #timer: NodeJS.Timeout | undefined;
  #hasEnded = false;

  constructor(from: Socket, to: Socket, faults: Readonly<LinkFaults>) {
    this.#from = from;
    this.#to = to;
    this.#faults = faults;
    from.on('data', (bytes) => this.#enqueue(bytes));
    from.on('end', () => this.#end());
    // 'close' follows every error and ends the other socket, so the error itself needs no action.
    from.on('error', () => undefined);
    from.on('close', () => this.#end());
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#queue.length = 0;
    this.#faults = { isHeld: true, delayMs: 0 };
  }

  #enqueue(bytes: Buffer): void {
    this.#queue.push({ bytes, dueMs: performance.now() + this.#faults.delayMs });
    this.#queuedBytes += bytes.length;
    if (this.#queuedBytes > MAX_QUEUED_BYTES) this.#from.pause();
    this.deliver();
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#queue.push({ bytes: null, dueMs: performance.now() + this.#faults.delayMs });
    this.deliver();
  }

  /** Forwards the bytes that are due. Call it when the link is no longer held. */
  deliver(): void {
    clearTimeout(this.#timer);
    for (let next = this.#queue[0]; next !== undefined && !this.#faults.isHeld; next = this.#queue[0]) {
      const waitMs = next.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.deliver(), waitMs);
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
