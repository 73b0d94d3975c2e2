/** Splits the received bytes of a connection into frames. Payloads are views of the received bytes. */
import { ConnectionError } from './connection-error.ts';
import { DEFAULT_FRAME_BYTES, ErrorCode, FRAME_HEADER_BYTES, LARGEST_INTEGER, PREFACE } from './frames.ts';

const NOTHING = Buffer.alloc(0);

export class FrameReader {
  /** Received chunks that are not concatenated yet, because a frame is incomplete. */
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #missingBytes = PREFACE.length;
  #bytes: Buffer = NOTHING;
  #at = 0;
  #hasPreface = false;

  /** The frame that `next` has found. */
  type = 0;
  flags = 0;
  streamId = 0;
  /** The bounds of the current frame's payload in `#bytes`. */
  #payloadStart = 0;
  #end = 0;

  /** A view of the received bytes. It is valid until the next call of `next`. */
  get payload(): Buffer {
    return this.#bytes.subarray(this.#payloadStart, this.#end);
  }

  get payloadBytes(): number {
    return this.#end - this.#payloadStart;
  }

  /** True if bytes were received that no `skip` has removed, such as the start of a frame. */
  get hasBytes(): boolean {
    return this.#at < this.#bytes.length || this.#waitingBytes > 0;
  }

  add(chunk: Buffer): void {
    this.#waiting.push(chunk);
    this.#waitingBytes += chunk.length;
  }

  /**
   * Finds the next complete frame without removing it. Returns false if there is none yet. Throws a
   * ConnectionError if the client does not speak HTTP/2 or the frame is too large.
   */
  next(): boolean {
    if (this.#at === this.#bytes.length || !this.#isComplete()) {
      if (this.#waitingBytes === 0 || this.#waitingBytes < this.#missingBytes) return this.#releaseRead();
      this.#join();
      if (!this.#isComplete()) return false;
    }
    const bytes = this.#bytes;
    const at = this.#at;
    this.type = bytes[at + 3] as number;
    this.flags = bytes[at + 4] as number;
    this.streamId = bytes.readUInt32BE(at + 5) & LARGEST_INTEGER;
    return true;
  }

  /** Removes the frame that `next` has found. */
  skip(): void {
    this.#at = this.#end;
  }

  /**
   * Drops the buffer if it is fully read, so that an idle connection does not keep its last packet in memory.
   * Always returns false, for `next` to return.
   */
  #releaseRead(): false {
    if (this.#at < this.#bytes.length) return false;
    this.#bytes = NOTHING;
    this.#at = 0;
    return false;
  }

  #join(): void {
    const rest = this.#bytes.subarray(this.#at);
    if (rest.length > 0) this.#waiting.unshift(rest);
    this.#bytes = this.#waiting.length === 1 ? (this.#waiting[0] as Buffer) : Buffer.concat(this.#waiting);
    this.#at = 0;
    this.#waiting = [];
    this.#waitingBytes = 0;
  }

  /**
   * Whether a whole frame begins at `#at`. If not, `#missingBytes` says how many bytes are needed to go on.
   */
  #isComplete(): boolean {
    if (!this.#hasPreface && !this.#readPreface()) return false;
    const length = this.#bytes.length - this.#at;
    this.#missingBytes = FRAME_HEADER_BYTES - length;
    if (this.#missingBytes > 0) return false;
    const payloadBytes = this.#bytes.readUIntBE(this.#at, 3);
    if (payloadBytes > DEFAULT_FRAME_BYTES)
      throw new ConnectionError(ErrorCode.frameSizeError, `a frame has ${payloadBytes} bytes`);
    this.#payloadStart = this.#at + FRAME_HEADER_BYTES;
    this.#end = this.#payloadStart + payloadBytes;
    this.#missingBytes = this.#end - this.#bytes.length;
    return this.#missingBytes <= 0;
  }

  #readPreface(): boolean {
    const start = this.#bytes.subarray(0, PREFACE.length);
    if (!start.equals(PREFACE.subarray(0, start.length)))
      throw new ConnectionError(
        ErrorCode.protocolError,
        'the connection does not begin with the preface of HTTP/2',
      );
    this.#missingBytes = PREFACE.length - start.length;
    if (this.#missingBytes > 0) return false;
    this.#at = PREFACE.length;
    this.#hasPreface = true;
    return true;
  }
}
