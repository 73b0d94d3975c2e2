/** Splits a stream of bytes into frames. */

import { LENGTH_BYTES } from '../../raft/transport/message-frame.ts';

/** Receives the frame [start, end) of `bytes`, and may retain the buffer. Returns false to stop. */
export type FrameHandler = (bytes: Uint8Array, start: number, end: number) => boolean;

/**
 * A frame that arrives within one chunk is not copied: it is a view of that chunk, which has at most 64 KiB.
 * Any other frame gets a buffer of exactly its size. An entry that stays in the log therefore retains little
 * extra memory.
 */
export class FrameAssembler {
  /** May be changed between frames. */
  maxFrameBytes: number;
  #header = 0;
  #headerBytes = 0;
  #frame: Uint8Array | null = null;
  #filled = 0;

  constructor(maxFrameBytes: number) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /** Consumes the next chunk. If a frame is too large, returns its length; push nothing after that. */
  push(chunk: Uint8Array, handle: FrameHandler): number | null {
    let at = 0;
    while (at < chunk.length) {
      if (this.#frame !== null) {
        at = this.#fill(this.#frame, chunk, at);
        if (!this.#deliver(handle)) return null;
        continue;
      }
      at = this.#readHeader(chunk, at);
      if (this.#headerBytes < LENGTH_BYTES) return null;
      const byteLength = this.#header;
      if (byteLength > this.maxFrameBytes) return byteLength;
      this.#header = 0;
      this.#headerBytes = 0;
      if (chunk.length - at < byteLength) {
        // The buffer need not be zeroed, because only a complete frame is delivered.
        this.#frame = Buffer.allocUnsafeSlow(byteLength);
      } else {
        at += byteLength;
        if (!handle(chunk, at - byteLength, at)) return null;
      }
    }
    return null;
  }

  #readHeader(chunk: Uint8Array, start: number): number {
    let at = start;
    while (this.#headerBytes < LENGTH_BYTES && at < chunk.length) {
      this.#header = (this.#header | ((chunk[at++] as number) << (8 * this.#headerBytes++))) >>> 0;
    }
    return at;
  }

  #fill(frame: Uint8Array, chunk: Uint8Array, start: number): number {
    const end = Math.min(chunk.length, start + frame.length - this.#filled);
    frame.set(chunk.subarray(start, end), this.#filled);
    this.#filled += end - start;
    return end;
  }

  /** Passes the frame on if it is complete. Returns false to stop. */
  #deliver(handle: FrameHandler): boolean {
    const frame = this.#frame;
    if (frame === null || this.#filled < frame.length) return true;
    this.#frame = null;
    this.#filled = 0;
    return handle(frame, 0, frame.length);
  }
}
