/** The server's side of an HTTP/2 connection: its life cycle, and the client's frames (RFC 9113 §5, §6). */

import type { Duplex } from 'node:stream';
import { defined } from '../../base/assert.ts';
import { CALL_BYTES, ConnectionMemory } from './call-memory.ts';
import type { CallPacer, PacedConnection } from './call-pacer.ts';
import { ConnectionError } from './connection-error.ts';
import { type ConnectionLimits, DEFAULT_LIMITS, RateLimit, type ReachedLimit } from './connection-limits.ts';
import { FrameReader } from './frame-reader.ts';
import {
  DEFAULT_FRAME_BYTES,
  DEFAULT_TABLE_BYTES,
  DEFAULT_WINDOW_BYTES,
  ErrorCode,
  Flag,
  FrameType,
  frame,
  LARGEST_INTEGER,
  MARKER,
  numberFrame,
  Setting,
} from './frames.ts';
import { HeaderDecoder } from './hpack/header-decoder.ts';
import { RepeatedBlock } from './hpack/repeated-block.ts';
import { Output } from './output.ts';
import { ReceiveWindow } from './receive-window.ts';
import { areValidTrailers, HeadReader, type RequestHead } from './request-head.ts';
import { ResponseSender, ServerStream, STREAM_WINDOW_BYTES, type StreamOwner } from './server-stream.ts';
import { StreamTable } from './stream-table.ts';

/** How long the client gets to read the GOAWAY and close the connection. */
const CLOSE_TIMEOUT_MS = 1000;
/** The flow-control window for all request bodies together, which bounds their memory. */
const CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;
/** Control frames that a client may send per request without being throttled. */
const FRAMES_PER_REQUEST = 4;
/** A SETTINGS frame can update every stream's window, so it counts as this many frames. */
const SETTINGS_COST = 50;

interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
}

interface ServerConnectionOptions {
  readonly pacer: Pick<CallPacer, 'offer'>;
  /** Called when the header of a request is complete. It sets the receiver of the stream. */
  readonly onRequest: (stream: ServerStream) => void;
  /** Whether a call of this path may stay open indefinitely. Default: none does. */
  readonly isStream?: (path: string) => boolean;
  readonly limits?: Partial<ConnectionLimits>;
  readonly onLimit?: (limit: ReachedLimit) => void;
}

export class ServerConnection implements PacedConnection, StreamOwner {
  readonly socket: Duplex;
  readonly sender: ResponseSender;
  readonly memory: ConnectionMemory;
  readonly isStream: (path: string) => boolean;
  readonly #pacer: Pick<CallPacer, 'offer'>;
  readonly #reader = new FrameReader();
  readonly #output: Output;
  readonly #onRequest: (stream: ServerStream) => void;
  readonly #limits: ConnectionLimits;
  readonly #streams = new StreamTable();
  readonly #decoder: HeaderDecoder;
  readonly #headReader = new HeadReader();
  readonly #repeatedHead: RepeatedBlock<RequestHead>;
  readonly #window = new ReceiveWindow(CONNECTION_WINDOW_BYTES);
  readonly #resets: RateLimit;
  readonly #otherFrames: RateLimit;
  /** Streams whose response was complete before their request. */
  readonly #respondedEarly = new Set<number>();
  #initialSendWindow = DEFAULT_WINDOW_BYTES;
  #hasSettings = false;
  /** An incomplete header block. Only CONTINUATION frames may follow. */
  #block: HeaderBlock | undefined;
  /** How long to stop reading, because the client has exceeded a rate limit. */
  #delayMs = 0;
  /** If true, new requests are refused. */
  #isClosing = false;
  #heardAtMs = performance.now();
  #onPong: (() => void) | undefined;
  /** Whether the client has acknowledged a `MARKER` since the last `endStalled`. */
  #isReading = false;
  #silentChecks = 0;
  /**
   * True while this connection is queued in the pacer: from `offer` until all its received calls are handled.
   */
  #isOffered = false;
  #hasMoreCalls = false;
  #delay: NodeJS.Timeout | undefined;
  #hasEnded = false;
  #isClosed = false;
  #onClosed: (() => void) | undefined;

  constructor(socket: Duplex, options: ServerConnectionOptions) {
    const { pacer, onRequest, isStream = () => false, limits, onLimit = () => {} } = options;
    this.socket = socket;
    this.#pacer = pacer;
    this.#output = new Output(socket, () => this.#continueSending());
    this.#onRequest = onRequest;
    this.#limits = { ...DEFAULT_LIMITS, ...limits };
    this.sender = new ResponseSender(this.#output, this.#limits.waitingResponseBytes);
    this.memory = new ConnectionMemory(this.#limits, onLimit);
    this.isStream = isStream;
    this.#decoder = new HeaderDecoder(this.#limits.headerListBytes);
    this.#repeatedHead = new RepeatedBlock(this.#decoder);
    this.#resets = new RateLimit(this.#limits.resets);
    this.#otherFrames = new RateLimit(this.#limits.otherFrames);
    this.#sendFirstFrames(this.#limits);
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.once('end', () => {
      this.#hasEnded = true;
      if (!this.#isOffered) this.destroy();
    });
    socket.once('error', () => this.destroy());
    socket.once('close', () => this.destroy());
  }

  /** The time of the last received data, by `performance.now()`. */
  get lastReceivedMs(): number {
    return this.#heardAtMs;
  }

  get closed(): boolean {
    return this.#isClosed;
  }

  get hasMoreCalls(): boolean {
    return this.#hasMoreCalls;
  }

  /** Sends a PING. `onPong` is called when the client acknowledges this or an earlier one. */
  ping(onPong: () => void): void {
    this.#onPong = onPong;
    this.#output.send(frame({ type: FrameType.ping }, Buffer.alloc(8)));
  }

  /**
   * Refuses new requests and closes the connection after the open ones. Resolves when their responses are
   * written to the socket, or the connection is lost.
   */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#onClosed = resolve;
      if (this.#isClosed) return resolve();
      this.#isClosing = true;
      this.#sendGoAway(ErrorCode.noError, '');
      this.#endIfDone();
    });
  }

  /**
   * Call it periodically. Cancels the calls that have waited for the client during more than `maxChecks`
   * checks, and closes the connection if it has no others, or if it is stalled within a frame or header.
   */
  endStalled(maxChecks: number): void {
    // Other connections may have freed the memory for which events wait.
    this.memory.events.add(0);
    this.#silentChecks += 1;
    if (this.#silentChecks > maxChecks && (this.#reader.hasBytes || this.#block !== undefined))
      return this.destroy();
    for (const stream of this.#streams.open) {
      if (stream.checkStall(this.#isReading) <= maxChecks) continue;
      stream.close(ErrorCode.cancel);
      if (this.#streams.openCount === 0 && !this.#isClosing) void this.close();
    }
    this.#isReading = false;
  }

  /** Aborts the connection and all calls. */
  destroy(): void {
    this.#isClosed = true;
    clearTimeout(this.#delay);
    this.#closeStreams();
    this.socket.destroy();
    this.#onClosed?.();
  }

  passCalls(limit: number): number {
    let steps = 0;
    this.#hasMoreCalls = false;
    try {
      while (!this.#isClosed && this.#delay === undefined && this.#reader.next()) {
        const isStep = this.#isStep();
        this.#hasMoreCalls = isStep && steps === limit;
        if (this.#hasMoreCalls) break;
        if (isStep) steps += 1;
        this.#reader.skip();
        this.#handle(this.#reader);
        if (this.#delayMs > 0) this.#wait();
      }
    } catch (thrown) {
      if (!(thrown instanceof ConnectionError)) throw thrown;
      this.#fail(thrown);
    }
    this.#isOffered = this.#hasMoreCalls;
    if (this.#hasEnded && !this.#hasMoreCalls) this.destroy();
    this.#updateBackpressure();
    return steps;
  }

  /** Whether the next frame begins a call, or completes the request of one. Other frames take little time. */
  #isStep(): boolean {
    const { type, flags, streamId } = this.#reader;
    if (type === FrameType.headers) return streamId > this.#streams.lastId;
    return type === FrameType.data && (flags & Flag.endStream) !== 0;
  }

  #receive(chunk: Buffer): void {
    if (this.#isClosed) return;
    this.#heardAtMs = performance.now();
    this.#silentChecks = 0;
    this.#reader.add(chunk);
    this.#offer();
  }

  #offer(): void {
    if (this.#isOffered || this.#delay !== undefined) return;
    this.#isOffered = true;
    this.#pacer.offer(this);
  }

  /** Stops reading until the rate limit allows more frames. */
  #wait(): void {
    this.#delay = setTimeout(() => {
      this.#delay = undefined;
      this.#offer();
    }, this.#delayMs);
    this.#delayMs = 0;
  }

  /** Backpressure: pauses the socket while frames are pending or the client is not reading. */
  #updateBackpressure(): void {
    const isBusy = this.#hasMoreCalls || this.#delay !== undefined || this.#output.isFlooded;
    if (isBusy === this.socket.isPaused()) return;
    if (isBusy) this.socket.pause();
    else this.socket.resume();
  }

  #continueSending(): void {
    this.sender.resume();
    this.#updateBackpressure();
  }

  #sendFirstFrames({ openStreams, headerListBytes }: ConnectionLimits): void {
    const settings = [
      [Setting.maxConcurrentStreams, openStreams],
      [Setting.initialWindowSize, STREAM_WINDOW_BYTES],
      [Setting.maxHeaderListSize, headerListBytes],
    ] as const;
    const payload = Buffer.alloc(settings.length * 6);
    for (const [at, [name, value]] of settings.entries()) {
      payload.writeUInt16BE(name, at * 6);
      payload.writeUInt32BE(value, at * 6 + 2);
    }
    this.#output.send(frame({ type: FrameType.settings }, payload));
    const increment = CONNECTION_WINDOW_BYTES - DEFAULT_WINDOW_BYTES;
    this.#output.send(numberFrame({ type: FrameType.windowUpdate }, increment));
  }

  /** `reason` is debug data for the client's log. */
  #sendGoAway(code: number, reason: string): void {
    const numbers = Buffer.alloc(8);
    numbers.writeUInt32BE(this.#streams.lastId);
    numbers.writeUInt32BE(code, 4);
    this.#output.send(frame({ type: FrameType.goAway }, Buffer.concat([numbers, Buffer.from(reason)])));
  }

  #fail({ code, message }: ConnectionError): void {
    this.#sendGoAway(code, message);
    this.#isClosed = true;
    this.#closeStreams();
    this.#end();
  }

  #endIfDone(): void {
    if (!this.#isClosing || this.#isClosed || this.#streams.openCount > 0) return;
    this.#isClosed = true;
    this.#end();
  }

  /**
   * Half-closes first. Closing a socket with unread input sends a TCP reset, which could discard frames that
   * the client has not read yet.
   */
  #end(): void {
    this.#output.flush();
    this.socket.end();
    this.socket.resume();
    this.#onClosed?.();
    const timer = setTimeout(() => this.socket.destroy(), CLOSE_TIMEOUT_MS).unref();
    this.socket.once('close', () => clearTimeout(timer));
  }

  #closeStreams(): void {
    for (const stream of [...this.#streams.open]) stream.receiveReset();
  }

  /** Throws a ConnectionError to end the connection, like the methods for each type of frame. */
  #handle(received: Frame): void {
    const { type, flags, streamId } = received;
    if (!this.#hasSettings && (type !== FrameType.settings || (flags & Flag.acknowledgement) !== 0))
      throw new ConnectionError(ErrorCode.protocolError, 'the first frame is not SETTINGS');
    if (this.#block !== undefined && (type !== FrameType.continuation || streamId !== this.#block.streamId))
      throw new ConnectionError(ErrorCode.protocolError, 'a header is interrupted by another frame');
    switch (type) {
      case FrameType.data:
        return this.#handleData(received);
      case FrameType.headers:
        return this.#handleHeaders(received);
      case FrameType.continuation:
        return this.#handleContinuation(received);
      case FrameType.resetStream:
        return this.#handleReset(received);
      case FrameType.windowUpdate:
        return this.#handleWindowUpdate(received);
      default:
        this.#throttle(this.#otherFrames.count());
        return this.#handleOther(received);
    }
  }

  openWindows(streamId: number, bytes: number, streamBytes: number): void {
    const increment = this.#window.release(bytes);
    if (increment > 0) this.#output.send(numberFrame({ type: FrameType.windowUpdate }, increment));
    if (streamBytes > 0)
      this.#output.send(numberFrame({ type: FrameType.windowUpdate, streamId }, streamBytes));
  }

  onClosed(stream: ServerStream, code: number | undefined): void {
    this.#streams.remove(stream.id);
    if (code === ErrorCode.noError) this.#stopRequest(stream.id);
    else if (code !== undefined) this.#reset(stream.id, code);
    if (this.#streams.openCount === 0) this.#endIfDone();
  }

  /**
   * After an early response, the rest of the request is not needed (§8.1). RST_STREAM is deferred, because
   * the rest has often been received already. In that case it closes the stream normally, and a closed stream
   * must not be reset.
   */
  #stopRequest(streamId: number): void {
    this.#streams.cutOff(streamId);
    this.#respondedEarly.add(streamId);
    setImmediate(() => {
      if (this.#respondedEarly.delete(streamId)) this.#reset(streamId, ErrorCode.noError);
    });
  }

  #handleOther({ type, flags, streamId, payload }: Frame): void {
    const isAboutConnection =
      type === FrameType.settings || type === FrameType.ping || type === FrameType.goAway;
    if (isAboutConnection && streamId !== 0)
      throw new ConnectionError(ErrorCode.protocolError, 'a connection-level frame has a stream id');
    if (type === FrameType.settings) this.#handleSettings(flags, payload);
    if (type === FrameType.ping) this.#handlePing(flags, payload);
    if (type === FrameType.goAway && payload.length < 8) throw wrongLength('GOAWAY');
    if (type === FrameType.pushPromise)
      throw new ConnectionError(ErrorCode.protocolError, 'a client cannot send PUSH_PROMISE');
    if (type !== FrameType.priority) return;
    if (streamId === 0) throw new ConnectionError(ErrorCode.protocolError, 'PRIORITY has no stream id');
    checkPriority(streamId, payload);
  }

  #handleData({ flags, streamId, payload }: Frame): void {
    const stream = this.#streams.find(streamId);
    const content = withoutPadding(flags, payload);
    const endsStream = (flags & Flag.endStream) !== 0;
    if (!this.#window.take(payload.length))
      throw new ConnectionError(ErrorCode.flowControlError, 'the client exceeded the connection window');
    if (content.length === 0 && !endsStream) this.#throttle(this.#otherFrames.count());
    if (stream === undefined) {
      this.#ignoreLate(streamId, endsStream);
      return this.openWindows(streamId, payload.length, 0);
    }
    this.#closeInvalid(stream, stream.receiveData(content, payload.length - content.length, endsStream));
  }

  #handleHeaders({ flags, streamId, payload }: Frame): void {
    const content = withoutPadding(flags, payload);
    const hasPriority = (flags & Flag.priority) !== 0;
    if (hasPriority) checkPriority(streamId, content.subarray(0, PRIORITY_BYTES));
    const fields = hasPriority ? content.subarray(PRIORITY_BYTES) : content;
    const endsStream = (flags & Flag.endStream) !== 0;
    if ((flags & Flag.endHeaders) === 0) this.#block = new HeaderBlock(streamId, endsStream, fields);
    else this.#handleBlock(streamId, endsStream, fields);
  }

  #handleContinuation({ flags, streamId, payload }: Frame): void {
    const block = this.#block;
    if (block === undefined)
      throw new ConnectionError(ErrorCode.protocolError, 'CONTINUATION does not follow an incomplete header');
    block.add(payload, this.#limits);
    if ((flags & Flag.endHeaders) === 0) return;
    this.#block = undefined;
    this.#handleBlock(streamId, block.endsStream, block.bytes);
  }

  #handleBlock(streamId: number, endsStream: boolean, block: Buffer): void {
    if (streamId > this.#streams.lastId) return this.#beginRequest(streamId, endsStream, block);
    const fields = this.#decoder.decode(block);
    const stream = this.#streams.find(streamId);
    if (stream === undefined) return this.#ignoreLate(streamId, endsStream);
    const isValid = endsStream && fields !== undefined && areValidTrailers(fields);
    const error = stream.hasRequest || isValid ? stream.completeRequest() : ErrorCode.protocolError;
    if (error === undefined) stream.announceEnd();
    this.#closeInvalid(stream, error);
  }

  /** Handles a frame for a closed stream. The client may not know yet that the server has closed it. */
  #ignoreLate(streamId: number, endsStream: boolean): void {
    if (!this.#streams.isCutOff(streamId)) throw this.#streams.closedError(streamId);
    if (endsStream) this.#respondedEarly.delete(streamId);
  }

  #beginRequest(streamId: number, endsStream: boolean, block: Buffer): void {
    const head = this.#decodeHead(block);
    this.#streams.begin(streamId);
    this.#otherFrames.refill(FRAMES_PER_REQUEST);
    if (this.#isClosing || this.#streams.openCount >= this.#limits.openStreams)
      return this.#reject(streamId, ErrorCode.refusedStream);
    if (typeof head === 'number') return this.#reject(streamId, head);
    const stream = new ServerStream(streamId, head, this, this.#initialSendWindow);
    if (!stream.hasRoom) return this.#reject(streamId, ErrorCode.refusedStream);
    const error = endsStream ? stream.completeRequest() : undefined;
    if (error !== undefined) return this.#reject(streamId, error);
    this.#streams.add(stream);
    stream.charge(CALL_BYTES + this.#decoder.listBytes);
    // Most clients never exceed this limit: they queue further calls without telling anyone.
    if (this.#streams.openCount === this.#limits.openStreams) this.memory.onLimit('openStreams');
    this.#onRequest(stream);
    if (endsStream) stream.announceEnd();
  }

  /**
   * Returns an error code if the header is invalid or too large. The headers of refused requests are decoded,
   * too, because they change the dynamic table.
   */
  #decodeHead(block: Buffer): RequestHead | number {
    const repeated = this.#repeatedHead.find(block);
    if (repeated !== undefined) return repeated;
    const { tableChanges } = this.#decoder;
    const fields = this.#decoder.decode(block);
    if (fields === undefined) return ErrorCode.enhanceYourCalm;
    const head = this.#headReader.read(fields);
    if (head === undefined) return ErrorCode.protocolError;
    this.#repeatedHead.remember(block, tableChanges, head);
    return head;
  }

  #handleReset({ streamId, payload }: Frame): void {
    if (payload.length !== 4) throw wrongLength('RST_STREAM');
    this.#throttle(this.#resets.count());
    this.#respondedEarly.delete(streamId);
    this.#streams.find(streamId)?.receiveReset();
  }

  #handleWindowUpdate({ streamId, payload }: Frame): void {
    if (payload.length !== 4) throw wrongLength('WINDOW_UPDATE');
    this.#throttle(this.#otherFrames.count());
    const increment = payload.readUInt32BE(0) & LARGEST_INTEGER;
    if (streamId !== 0) {
      const stream = this.#streams.find(streamId);
      if (increment === 0) this.#closeInvalid(stream, ErrorCode.protocolError);
      else if (stream?.openSendWindow(increment) === false)
        this.#closeInvalid(stream, ErrorCode.flowControlError);
      return;
    }
    if (increment === 0) throw new ConnectionError(ErrorCode.protocolError, 'WINDOW_UPDATE has no increment');
    if (!this.sender.openWindow(increment)) throw tooLargeWindow();
  }

  #handleSettings(flags: number, payload: Buffer): void {
    if ((flags & Flag.acknowledgement) !== 0) {
      if (payload.length > 0) throw wrongLength('SETTINGS');
      return;
    }
    this.#hasSettings = true;
    this.#throttle(this.#otherFrames.count(SETTINGS_COST));
    const { initialWindow, headerTableBytes = DEFAULT_TABLE_BYTES } = clientSettingsIn(payload);
    if (headerTableBytes < DEFAULT_TABLE_BYTES) this.sender.emptyTable();
    // Send the acknowledgement before any data: the client applies a larger window only once it has received
    // it.
    this.#output.send(frame({ type: FrameType.settings, flags: Flag.acknowledgement }, Buffer.alloc(0)));
    if (initialWindow === undefined) return;
    const increment = initialWindow - this.#initialSendWindow;
    this.#initialSendWindow = initialWindow;
    for (const stream of this.#streams.open) if (!stream.openSendWindow(increment)) throw tooLargeWindow();
  }

  #handlePing(flags: number, payload: Buffer): void {
    if (payload.length !== 8) throw wrongLength('PING');
    if ((flags & Flag.acknowledgement) === 0)
      this.#output.send(frame({ type: FrameType.ping, flags: Flag.acknowledgement }, payload));
    else if (payload.equals(MARKER)) this.#isReading = true;
    else this.#onPong?.();
  }

  /** Resets the stream if `code` is defined. */
  #closeInvalid(stream: ServerStream | undefined, code: number | undefined): void {
    if (code === undefined || stream === undefined) return;
    this.#throttle(this.#resets.count());
    stream.close(code);
  }

  #reject(streamId: number, code: number): void {
    this.#throttle(this.#resets.count());
    this.#reset(streamId, code);
  }

  #reset(streamId: number, code: number): void {
    this.#streams.cutOff(streamId);
    this.#output.send(numberFrame({ type: FrameType.resetStream, streamId }, code));
  }

  #throttle(ms: number): void {
    this.#delayMs = Math.max(this.#delayMs, ms);
  }
}

const tooLargeWindow = () => new ConnectionError(ErrorCode.flowControlError, 'a window is too large');

/** A PRIORITY frame, and the same fields in a HEADERS frame. */
const PRIORITY_BYTES = 5;

/** Validates received frames (RFC 9113 §6). */
function withoutPadding(flags: number, payload: Buffer): Buffer {
  if ((flags & Flag.padded) === 0) return payload;
  const end = payload.length - (payload[0] ?? 0);
  if (end < 1) throw new ConnectionError(ErrorCode.protocolError, 'the padding is longer than its frame');
  return payload.subarray(1, end);
}

/** Priorities have no effect, but they must be valid. */
function checkPriority(streamId: number, fields: Buffer): void {
  if (fields.length !== PRIORITY_BYTES) throw wrongLength('PRIORITY');
  if ((fields.readUInt32BE(0) & LARGEST_INTEGER) === streamId)
    throw new ConnectionError(ErrorCode.protocolError, `stream ${streamId} depends on itself`);
}

const wrongLength = (name: string) =>
  new ConnectionError(ErrorCode.frameSizeError, `a frame of type ${name} has a wrong length`);

/** Joins the header block of a HEADERS frame with those of its CONTINUATION frames (RFC 9113 §6.10). */
class HeaderBlock {
  readonly streamId: number;
  readonly endsStream: boolean;
  readonly #fragments: Buffer[];
  #bytes: number;

  constructor(streamId: number, endsStream: boolean, first: Buffer) {
    this.streamId = streamId;
    this.endsStream = endsStream;
    this.#fragments = [first];
    this.#bytes = first.length;
  }

  /**
   * Throws a ConnectionError if the block is too large. Rejecting only the stream is not possible, because
   * every block must be decoded to keep the dynamic table in sync.
   */
  add(fragment: Buffer, limits: { readonly continuations: number; readonly headerListBytes: number }): void {
    this.#fragments.push(fragment);
    this.#bytes += fragment.length;
    if (this.#fragments.length - 1 > limits.continuations || this.#bytes > limits.headerListBytes)
      throw new ConnectionError(ErrorCode.enhanceYourCalm, 'the header of a request is too large');
  }

  get bytes(): Buffer {
    return this.#fragments.length === 1 ? defined(this.#fragments[0]) : Buffer.concat(this.#fragments);
  }
}

const SETTING_BYTES = 6;
const LARGEST_FRAME_BYTES = 2 ** 24 - 1;

/**
 * The client settings that matter here. This server does not push or encode with the dynamic table, and sends
 * only frames of the default size.
 */
interface ClientSettings {
  /** The window of new streams. */
  readonly initialWindow?: number;
  readonly headerTableBytes?: number;
}

/** Reads the settings of a client (RFC 9113 §6.5). Throws a ConnectionError if a value is invalid. */
function clientSettingsIn(payload: Buffer): ClientSettings {
  if (payload.length % SETTING_BYTES !== 0)
    throw new ConnectionError(ErrorCode.frameSizeError, 'a SETTINGS frame is incomplete');
  const settings: { initialWindow?: number; headerTableBytes?: number } = {};
  for (let at = 0; at < payload.length; at += SETTING_BYTES) {
    const name = payload.readUInt16BE(at);
    const value = payload.readUInt32BE(at + 2);
    check(name, value);
    if (name === Setting.initialWindowSize) settings.initialWindow = value;
    // The smallest size must be acknowledged, even if a larger one follows (RFC 7541 §4.2).
    if (name === Setting.headerTableSize)
      settings.headerTableBytes = Math.min(value, settings.headerTableBytes ?? value);
  }
  return settings;
}

function check(name: number, value: number): void {
  if (name === Setting.enablePush && value > 1)
    throw new ConnectionError(ErrorCode.protocolError, 'SETTINGS_ENABLE_PUSH is neither 0 nor 1');
  if (name === Setting.initialWindowSize && value > LARGEST_INTEGER)
    throw new ConnectionError(ErrorCode.flowControlError, 'SETTINGS_INITIAL_WINDOW_SIZE is too large');
  if (name === Setting.maxFrameSize && (value < DEFAULT_FRAME_BYTES || value > LARGEST_FRAME_BYTES))
    throw new ConnectionError(ErrorCode.protocolError, 'SETTINGS_MAX_FRAME_SIZE is outside of its range');
}
