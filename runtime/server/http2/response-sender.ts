/** Sends the responses of a connection's streams, subject to flow control (RFC 9113 §5.2). */
import {
  DEFAULT_FRAME_BYTES,
  DEFAULT_WINDOW_BYTES,
  Flag,
  FRAME_HEADER_BYTES,
  FrameType,
  frameHeader,
  LARGEST_INTEGER,
  writeFrameHeader,
} from './frames.ts';
import type { Output } from './output.ts';

/** Changes the size of the dynamic table to 0 (RFC 7541 §6.3). */
const EMPTY_TABLE = Buffer.of(0x20);

/** The data of one stream that is not sent yet. */
export interface WaitingData {
  readonly id: number;
  /** The stream's send window. Negative if the client has reduced the initial window size. */
  readonly sendWindow: number;
  readonly hasData: boolean;
  /** Removes and returns up to `maxBytes` bytes. */
  take(maxBytes: number): Buffer;
  /** Called after each `take`, once the bytes are queued for sending. */
  onTaken(): void;
}

/** A response whose message fits into one frame. */
export interface ShortResponse {
  /** Encoded header blocks, each shorter than a frame. */
  readonly header: Buffer;
  readonly trailers: Buffer;
  readonly message: ShortMessage;
}

/** A message that serializes itself straight into the output buffer, which saves an allocation. */
export interface ShortMessage {
  /** An upper bound for its size. */
  readonly mostBytes: number;
  /** Writes the message at position `at`, and returns the position after it. */
  write(target: Buffer, at: number): number;
}

export class ResponseSender {
  readonly #output: Output;
  readonly #maxWaitingBytes: number;
  /** Streams that wait for the window of the connection, or until the client has read enough. */
  readonly #waiting = new Set<WaitingData>();
  #waitingBytes = 0;
  #window = DEFAULT_WINDOW_BYTES;
  /** Whether the table size update has been sent; undefined if none is needed. */
  #tableIsEmptied: boolean | undefined;

  constructor(output: Output, maxWaitingBytes: number) {
    this.#output = output;
    this.#maxWaitingBytes = maxWaitingBytes;
  }

  /** Sends a HEADERS frame, and CONTINUATION frames if the block is longer than a frame may be. */
  sendHeaders(streamId: number, fields: Buffer, endsStream: boolean): void {
    const block = this.#tableIsEmptied === false ? Buffer.concat([EMPTY_TABLE, fields]) : fields;
    if (this.#tableIsEmptied === false) this.#tableIsEmptied = true;
    for (let at = 0; at === 0 || at < block.length; at += DEFAULT_FRAME_BYTES) {
      const fragment = block.subarray(at, at + DEFAULT_FRAME_BYTES);
      const isLast = at + DEFAULT_FRAME_BYTES >= block.length;
      const type = at === 0 ? FrameType.headers : FrameType.continuation;
      const flags = (isLast ? Flag.endHeaders : 0) | (endsStream && at === 0 ? Flag.endStream : 0);
      this.#output.send(frameHeader({ type, flags, streamId }, fragment.length));
      this.#output.send(fragment);
    }
  }

  /** Sends a whole response. Returns false and sends nothing if flow control or backpressure prevents it. */
  sendShort(streamId: number, { header, message, trailers }: ShortResponse): boolean {
    const { mostBytes } = message;
    const isLarge = mostBytes > DEFAULT_FRAME_BYTES || mostBytes > this.#window;
    if (isLarge || this.#tableIsEmptied === false || this.#output.isFull) return false;
    const output = this.#output;
    const target = output.reserve(3 * FRAME_HEADER_BYTES + header.length + mostBytes + trailers.length);
    const { headers: type, data } = FrameType;
    const start = output.position;
    writeFrameHeader(target, start, { type, flags: Flag.endHeaders, streamId, length: header.length });
    target.set(header, start + FRAME_HEADER_BYTES);
    const dataAt = start + FRAME_HEADER_BYTES + header.length;
    const end = message.write(target, dataAt + FRAME_HEADER_BYTES);
    const length = end - dataAt - FRAME_HEADER_BYTES;
    writeFrameHeader(target, dataAt, { type: data, flags: 0, streamId, length });
    const flags = Flag.endHeaders | Flag.endStream;
    writeFrameHeader(target, end, { type, flags, streamId, length: trailers.length });
    target.set(trailers, end + FRAME_HEADER_BYTES);
    output.position = end + FRAME_HEADER_BYTES + trailers.length;
    this.#window -= length;
    return true;
  }

  /**
   * Call it when the client reduces the dynamic table size. The next header block must acknowledge that (RFC
   * 9113 §4.3.1). The table is unused, so it is set to size 0, which never needs another update.
   */
  emptyTable(): void {
    this.#tableIsEmptied ??= false;
  }

  /** Ends a response without trailers. */
  sendEnd(streamId: number): void {
    this.#output.send(frameHeader({ type: FrameType.data, flags: Flag.endStream, streamId }, 0));
  }

  /**
   * Sends as much as the windows allow. If the stream's own window is the limit, call it again when that
   * grows.
   */
  sendData(stream: WaitingData): void {
    while (stream.hasData && stream.sendWindow > 0) {
      if (!this.#canSend()) return void this.#waiting.add(stream);
      const bytes = stream.take(Math.min(stream.sendWindow, this.#window, DEFAULT_FRAME_BYTES));
      this.#window -= bytes.length;
      this.#output.send(frameHeader({ type: FrameType.data, streamId: stream.id }, bytes.length));
      this.#output.send(bytes);
      stream.onTaken();
    }
  }

  /** Adjusts the count of queued bytes. Returns false if it exceeds the limit. */
  countWaiting(bytes: number): boolean {
    this.#waitingBytes += bytes;
    return this.#waitingBytes <= this.#maxWaitingBytes;
  }

  /** Forgets a stream that was closed. */
  remove(stream: WaitingData): void {
    this.#waiting.delete(stream);
  }

  /** Returns false if the window becomes larger than HTTP/2 allows. */
  openWindow(bytes: number): boolean {
    this.#window += bytes;
    if (this.#window > LARGEST_INTEGER) return false;
    this.resume();
    return true;
  }

  /** Resumes the waiting streams in order. */
  resume(): void {
    for (const stream of this.#waiting) {
      if (!this.#canSend()) return;
      this.#waiting.delete(stream);
      this.sendData(stream);
    }
  }

  #canSend(): boolean {
    return this.#window > 0 && !this.#output.isFull;
  }
}
