/** One request and its response (RFC 9113 §5.1). */

import type { Duplex } from 'node:stream';
import { defined } from '../../base/assert.ts';
import { CallMemory, type ConnectionMemory } from './call-memory.ts';
import {
  DEFAULT_FRAME_BYTES,
  DEFAULT_WINDOW_BYTES,
  ErrorCode,
  Flag,
  FRAME_HEADER_BYTES,
  FrameType,
  frame,
  frameHeader,
  LARGEST_INTEGER,
  MARKER,
  writeFrameHeader,
} from './frames.ts';
import type { Output } from './output.ts';
import { ReceiveWindow } from './receive-window.ts';
import type { RequestHead } from './request-head.ts';

/** The flow-control window for one request body. */
export const STREAM_WINDOW_BYTES = 1024 * 1024;
/** So about a thousand small requests run at once, which leaves room in the node's queue for others. */
const MIN_REQUEST_BYTES = 16 * 1024;

/** Gets the body of a request. */
export interface StreamReceiver {
  /** Call the stream's `release` when the chunk has been consumed. */
  onData(chunk: Buffer): void;
  /** The request is complete. */
  onEnd(): void;
  /**
   * The response is complete, or one side has cancelled the call. Called once, and no other method is called
   * afterwards.
   */
  onClose(): void;
}

/** What a stream needs from its connection. */
export interface StreamOwner {
  readonly socket: Duplex;
  readonly sender: ResponseSender;
  readonly memory: ConnectionMemory;
  isStream(path: string): boolean;
  /** Returns `bytes` to the connection's receive window, and `streamBytes` to the stream's. */
  openWindows(streamId: number, bytes: number, streamBytes: number): void;
  /** Forgets the stream. If `code` is defined, the stream is reset with it. */
  onClosed(stream: ServerStream, code: number | undefined): void;
}

interface Chunk {
  bytes: Buffer;
  readonly onSent: (() => void) | undefined;
}

export class ServerStream extends CallMemory {
  readonly id: number;
  readonly head: RequestHead;
  /** Must be set by the connection's `onRequest` callback. */
  receiver: StreamReceiver | undefined;
  /** Set it if the request is a stream of messages, between which the client may pause indefinitely. */
  mayPause = false;
  /** Set it if the call counts against `requestBytes`. It must not wait for a later call, as a lock does. */
  takesTurns = false;
  readonly #owner: StreamOwner;
  readonly #receiveWindow = new ReceiveWindow(STREAM_WINDOW_BYTES);
  #unreleasedBytes = 0;
  #receivedBytes = 0;
  /** What the call has taken of the connection's `requests`. */
  #requestBytes = 0;
  /** Stays true if the stream is closed before its turn, so that the request never counts as complete. */
  #isQueued = false;
  /** Body bytes still expected according to `content-length`; NaN without that header. */
  #missingBytes: number;
  #hasRequest = false;
  #sendWindow: number;
  readonly #chunks: Chunk[] = [];
  /** Undefined until the response ends; null if it has no trailers. */
  #trailers: Buffer | null | undefined;
  #stalledChecks = 0;

  constructor(id: number, head: RequestHead, owner: StreamOwner, sendWindow: number) {
    super(owner.memory, owner.isStream(head.path));
    this.id = id;
    this.head = head;
    this.#owner = owner;
    this.#sendWindow = sendWindow;
    this.#missingBytes = head.common.contentBytes;
  }

  /** The connection of the client. */
  get socket(): Duplex {
    return this.#owner.socket;
  }

  /** True if the client has sent the whole request, and it does not wait for its turn. */
  get hasRequest(): boolean {
    return this.#hasRequest && !this.#isQueued;
  }

  /** Sends an encoded header block. It may be that of an informational (1xx) response. */
  sendHeaders(block: Buffer): void {
    if (!this.closed) this.#owner.sender.sendHeaders(this.id, block, false);
  }

  /** Calls `onSent` when flow control has let all bytes through, unless the stream closes first. */
  write(bytes: Buffer, onSent?: () => void): void {
    if (this.closed) return;
    if (bytes.length === 0) return onSent?.();
    this.#chunks.push({ bytes, onSent });
    if (this.mayPause) this.#owner.memory.events.add(bytes.length);
    if (!this.#owner.sender.countWaiting(bytes.length)) {
      this.#owner.memory.onLimit('waitingResponseBytes');
      this.cancel(true);
    } else if (this.#chunks.length === 1) this.#owner.sender.sendData(this);
  }

  /** Ends the response when all data is sent, with an encoded block of trailers if there are any. */
  end(trailers: Buffer | null = null): void {
    if (this.#trailers !== undefined) return;
    this.#trailers = trailers;
    this.#endIfSent();
  }

  /**
   * Sends a whole response, including its header. Returns false and sends nothing if it would have to wait.
   */
  respond(response: ShortResponse): boolean {
    if (this.closed || this.#trailers !== undefined || this.hasData) return false;
    if (response.message.mostBytes > this.#sendWindow) return false;
    if (!this.#owner.sender.sendShort(this.id, response)) return false;
    this.#trailers = response.trailers;
    this.#close(this.#hasRequest ? undefined : ErrorCode.noError);
    return true;
  }

  /** Resets the stream with the error code, unless it is closed. */
  close(code: number): void {
    this.#close(code);
  }

  protected cancel(hasRun: boolean): void {
    this.close(hasRun ? ErrorCode.enhanceYourCalm : ErrorCode.refusedStream);
  }

  /** Returns a consumed body chunk to the flow-control windows. */
  release(bytes: number): void {
    if (this.closed) return;
    this.#unreleasedBytes -= bytes;
    this.#owner.openWindows(this.id, bytes, this.#hasRequest ? 0 : this.#receiveWindow.release(bytes));
  }

  /**
   * Handles a DATA frame. Its padding counts against the window too. Returns an error code if the client
   * violated the protocol.
   */
  receiveData(chunk: Buffer, paddingBytes: number, isLast: boolean): number | undefined {
    this.#unreleasedBytes += chunk.length + paddingBytes;
    if (this.#hasRequest) return ErrorCode.streamClosed;
    if (!this.#receiveWindow.take(chunk.length + paddingBytes)) return ErrorCode.flowControlError;
    if (chunk.length > 0 && !this.hasData) this.#stalledChecks = 0;
    this.#receivedBytes += chunk.length;
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes < 0) return ErrorCode.protocolError;
    const error = isLast ? this.completeRequest() : undefined;
    if (error !== undefined) return error;
    if (paddingBytes > 0) this.release(paddingBytes);
    if (chunk.length > 0) this.receiver?.onData(chunk);
    if (isLast) this.announceEnd();
    return undefined;
  }

  /**
   * Call it when a frame ends the request, before passing on its content: the receiver may respond
   * immediately, and a complete request must not be reset. Returns the same as `receiveData`.
   */
  completeRequest(): number | undefined {
    if (this.#hasRequest) return ErrorCode.streamClosed;
    if (this.#missingBytes > 0) return ErrorCode.protocolError;
    this.#hasRequest = true;
    return undefined;
  }

  /**
   * Notifies the receiver that the request is complete. With `takesTurns`, that waits until there is room.
   */
  announceEnd(): void {
    const { requests } = this.#owner.memory;
    if (!this.takesTurns || !requests.isSpent || this.closed) {
      this.#chargeRequest();
      return this.#deliverEnd();
    }
    this.#isQueued = true;
    // The request is taken out of the connection's window again, so that the client keeps further ones.
    this.release(-this.#receivedBytes);
    this.wait(requests, 'requestBytes', () => {
      this.#chargeRequest();
      // A call that ends at once would otherwise wake the next one, until the stack overflows.
      queueMicrotask(() => this.#deliverEnd());
    });
  }

  #chargeRequest(): void {
    if (!this.takesTurns || this.closed) return;
    this.#requestBytes = Math.max(this.#receivedBytes, MIN_REQUEST_BYTES);
    this.#owner.memory.requests.add(this.#requestBytes);
  }

  #deliverEnd(): void {
    if (this.closed) return;
    this.#isQueued = false;
    this.receiver?.onEnd();
  }

  /**
   * Returns for how many consecutive checks the call has waited for its client.
   *
   * @param isReading Whether the client has read on this connection since the last check. It may then need
   *   any time to reach this stream's data, and to open its window.
   */
  checkStall(isReading: boolean): number {
    const isStalled = this.hasData ? !isReading : !this.#hasRequest && !this.mayPause;
    this.#stalledChecks = isStalled ? this.#stalledChecks + 1 : 0;
    return this.#stalledChecks;
  }

  /** Handles RST_STREAM from the client. */
  receiveReset(): void {
    this.#close(undefined);
  }

  /** Changes the window for the response. Returns false if it becomes larger than HTTP/2 allows. */
  openSendWindow(bytes: number): boolean {
    this.#sendWindow += bytes;
    if (this.#sendWindow > LARGEST_INTEGER) return false;
    if (this.hasData) this.#owner.sender.sendData(this);
    return true;
  }

  /** Negative if the client has reduced the initial window size. */
  get sendWindow(): number {
    return this.#sendWindow;
  }

  get hasData(): boolean {
    return this.#chunks.length > 0;
  }

  /** Removes and returns up to `maxBytes` bytes of the data that is not sent yet. */
  take(maxBytes: number): Buffer {
    const chunk = defined(this.#chunks[0]);
    const bytes = chunk.bytes.subarray(0, maxBytes);
    chunk.bytes = chunk.bytes.subarray(bytes.length);
    this.#stalledChecks = 0;
    this.#sendWindow -= bytes.length;
    this.#owner.sender.countWaiting(-bytes.length);
    if (this.mayPause) this.#owner.memory.events.add(-bytes.length);
    return bytes;
  }

  /** Called after each `take`, once the bytes are queued for sending. */
  onTaken(): void {
    if ((this.#chunks[0] as Chunk).bytes.length > 0) return;
    this.#chunks.shift()?.onSent?.();
    this.#endIfSent();
  }

  #endIfSent(): void {
    if (this.#trailers === undefined || this.hasData || this.closed) return;
    if (this.#trailers === null) this.#owner.sender.sendEnd(this.id);
    else this.#owner.sender.sendHeaders(this.id, this.#trailers, true);
    // The rest of the request is not needed any more (§8.1).
    this.#close(this.#hasRequest ? undefined : ErrorCode.noError);
  }

  #close(code: number | undefined): void {
    if (this.closed) return;
    this.free();
    if (this.hasData) this.#dropData();
    this.#owner.memory.requests.add(-this.#requestBytes);
    this.#owner.sender.remove(this);
    this.#owner.openWindows(this.id, this.#unreleasedBytes, 0);
    this.#owner.onClosed(this, code);
    this.receiver?.onClose();
  }

  #dropData(): void {
    let waitingBytes = 0;
    for (const { bytes } of this.#chunks.splice(0)) waitingBytes += bytes.length;
    this.#owner.sender.countWaiting(-waitingBytes);
    if (this.mayPause) this.#owner.memory.events.add(-waitingBytes);
  }
}

/** Changes the size of the dynamic table to 0 (RFC 7541 §6.3). */
const EMPTY_TABLE = Buffer.of(0x20);

/**
 * A PING follows every so many bytes of response data. A client with a large window has nothing else to send
 * while it reads, and a keepalive PING waits behind megabytes in the socket buffers. Its acknowledgements of
 * these markers tell a slow reader from a dead one, down to about 3 kB/s by default.
 */
const MARKER_BYTES = 128 * 1024;

/** A response whose message fits into one frame. */
interface ShortResponse {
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

/** Sends the responses of a connection's streams, subject to flow control (RFC 9113 §5.2). */
export class ResponseSender {
  readonly #output: Output;
  readonly #maxWaitingBytes: number;
  /** Streams that wait for the window of the connection, or until the client has read enough. */
  readonly #waiting = new Set<ServerStream>();
  #waitingBytes = 0;
  #window = DEFAULT_WINDOW_BYTES;
  #unmarkedBytes = 0;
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
    this.#countSent(length);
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
  sendData(stream: ServerStream): void {
    while (stream.hasData && stream.sendWindow > 0) {
      if (!this.#canSend()) return void this.#waiting.add(stream);
      const bytes = stream.take(Math.min(stream.sendWindow, this.#window, DEFAULT_FRAME_BYTES));
      this.#output.send(frameHeader({ type: FrameType.data, streamId: stream.id }, bytes.length));
      this.#output.send(bytes);
      this.#countSent(bytes.length);
      stream.onTaken();
    }
  }

  /** Adjusts the count of queued bytes. Returns false if it exceeds the limit. */
  countWaiting(bytes: number): boolean {
    this.#waitingBytes += bytes;
    return this.#waitingBytes <= this.#maxWaitingBytes;
  }

  /** Forgets a stream that was closed. */
  remove(stream: ServerStream): void {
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

  #countSent(bytes: number): void {
    this.#window -= bytes;
    this.#unmarkedBytes += bytes;
    if (this.#unmarkedBytes < MARKER_BYTES) return;
    this.#unmarkedBytes = 0;
    this.#output.send(frame({ type: FrameType.ping }, MARKER));
  }

  #canSend(): boolean {
    return this.#window > 0 && !this.#output.isFull;
  }
}
