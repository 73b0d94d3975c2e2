/**
 * Handles the frames of one client (RFC 9113 §5 and §6). Methods throw a ConnectionError to end the
 * connection.
 */
import type { Duplex } from 'node:stream';
import { clientSettingsIn } from './client-settings.ts';
import { ConnectionError } from './connection-error.ts';
import type { ConnectionLimits } from './connection-limits.ts';
import { checkPriority, PRIORITY_BYTES, withoutPadding, wrongLength } from './frame-checks.ts';
import {
  DEFAULT_TABLE_BYTES,
  DEFAULT_WINDOW_BYTES,
  ErrorCode,
  Flag,
  FrameType,
  frame,
  LARGEST_INTEGER,
  numberFrame,
} from './frames.ts';
import { HeaderBlock } from './header-block.ts';
import { HeaderDecoder } from './hpack/header-decoder.ts';
import { RepeatedBlock } from './hpack/repeated-block.ts';
import type { Output } from './output.ts';
import { RateLimit } from './rate-limit.ts';
import { ReceiveWindow } from './receive-window.ts';
import { areValidTrailers, HeadReader, type RequestHead } from './request-head.ts';
import { ResponseSender } from './response-sender.ts';
import { ServerStream, type StreamOwner } from './server-stream.ts';
import { StreamTable } from './stream-table.ts';

/** The flow-control window for all request bodies together, which bounds their memory. */
export const CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;
/** Control frames that a client may send per request without being throttled. */
const FRAMES_PER_REQUEST = 4;
/** A SETTINGS frame can update every stream's window, so it counts as this many frames. */
const SETTINGS_COST = 50;

export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
}

export interface FrameHandlerOptions {
  readonly socket: Duplex;
  readonly output: Output;
  readonly limits: ConnectionLimits;
  /** Called when the header of a request is complete. It sets the receiver of the stream. */
  readonly onRequest: (stream: ServerStream) => void;
  /** Called when the client acknowledges a PING. */
  readonly onPong: () => void;
  /** Called when the last open stream has closed. */
  readonly onIdle: () => void;
}

export class FrameHandler implements StreamOwner {
  readonly socket: Duplex;
  readonly streams = new StreamTable();
  readonly sender: ResponseSender;
  freeBytes: number;
  readonly #options: FrameHandlerOptions;
  readonly #output: Output;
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
  delayMs = 0;
  /** If true, new requests are refused. */
  isClosing = false;

  constructor(options: FrameHandlerOptions) {
    const { socket, output, limits } = options;
    this.socket = socket;
    this.#options = options;
    this.#output = output;
    this.sender = new ResponseSender(output, limits.waitingResponseBytes);
    this.freeBytes = limits.heldBytes;
    this.#decoder = new HeaderDecoder(limits.headerListBytes);
    this.#repeatedHead = new RepeatedBlock(this.#decoder);
    this.#resets = new RateLimit(limits.resets);
    this.#otherFrames = new RateLimit(limits.otherFrames);
  }

  handle(received: Frame): void {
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
        this.#delay(this.#otherFrames.count());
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
    this.streams.remove(stream.id);
    if (code === ErrorCode.noError) this.#stopRequest(stream.id);
    else if (code !== undefined) this.#reset(stream.id, code);
    if (this.streams.openCount === 0) this.#options.onIdle();
  }

  /**
   * After an early response, the rest of the request is not needed (§8.1). RST_STREAM is deferred, because
   * the rest has often been received already. In that case it closes the stream normally, and a closed stream
   * must not be reset.
   */
  #stopRequest(streamId: number): void {
    this.streams.cutOff(streamId);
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
    const stream = this.streams.find(streamId);
    const content = withoutPadding(flags, payload);
    const endsStream = (flags & Flag.endStream) !== 0;
    if (!this.#window.take(payload.length))
      throw new ConnectionError(ErrorCode.flowControlError, 'the client exceeded the connection window');
    if (content.length === 0 && !endsStream) this.#delay(this.#otherFrames.count());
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
    block.add(payload, this.#options.limits);
    if ((flags & Flag.endHeaders) === 0) return;
    this.#block = undefined;
    this.#handleBlock(streamId, block.endsStream, block.bytes);
  }

  #handleBlock(streamId: number, endsStream: boolean, block: Buffer): void {
    if (streamId > this.streams.lastId) return this.#beginRequest(streamId, endsStream, block);
    const fields = this.#decoder.decode(block);
    const stream = this.streams.find(streamId);
    if (stream === undefined) return this.#ignoreLate(streamId, endsStream);
    const isValid = endsStream && fields !== undefined && areValidTrailers(fields);
    const error = stream.hasRequest || isValid ? stream.completeRequest() : ErrorCode.protocolError;
    if (error === undefined) stream.announceEnd();
    this.#closeInvalid(stream, error);
  }

  /** Handles a frame for a closed stream. The client may not know yet that the server has closed it. */
  #ignoreLate(streamId: number, endsStream: boolean): void {
    if (!this.streams.isCutOff(streamId)) throw this.streams.closedError(streamId);
    if (endsStream) this.#respondedEarly.delete(streamId);
  }

  #beginRequest(streamId: number, endsStream: boolean, block: Buffer): void {
    const head = this.#decodeHead(block);
    this.streams.begin(streamId);
    this.#otherFrames.refill(FRAMES_PER_REQUEST);
    if (this.isClosing || this.streams.openCount >= this.#options.limits.openStreams)
      return this.#reject(streamId, ErrorCode.refusedStream);
    if (typeof head === 'number') return this.#reject(streamId, head);
    const stream = new ServerStream(streamId, head, this, this.#initialSendWindow);
    const error = endsStream ? stream.completeRequest() : undefined;
    if (error !== undefined) return this.#reject(streamId, error);
    this.streams.add(stream);
    this.#options.onRequest(stream);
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
    this.#delay(this.#resets.count());
    this.#respondedEarly.delete(streamId);
    this.streams.find(streamId)?.receiveReset();
  }

  #handleWindowUpdate({ streamId, payload }: Frame): void {
    if (payload.length !== 4) throw wrongLength('WINDOW_UPDATE');
    this.#delay(this.#otherFrames.count());
    const increment = payload.readUInt32BE(0) & LARGEST_INTEGER;
    if (streamId !== 0) {
      const stream = this.streams.find(streamId);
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
    this.#delay(this.#otherFrames.count(SETTINGS_COST));
    const { initialWindow, headerTableBytes = DEFAULT_TABLE_BYTES } = clientSettingsIn(payload);
    if (headerTableBytes < DEFAULT_TABLE_BYTES) this.sender.emptyTable();
    // Send the acknowledgement before any data: the client applies a larger window only once it has received
    // it.
    this.#output.send(frame({ type: FrameType.settings, flags: Flag.acknowledgement }, Buffer.alloc(0)));
    if (initialWindow === undefined) return;
    const increment = initialWindow - this.#initialSendWindow;
    this.#initialSendWindow = initialWindow;
    for (const stream of this.streams.open) if (!stream.openSendWindow(increment)) throw tooLargeWindow();
  }

  #handlePing(flags: number, payload: Buffer): void {
    if (payload.length !== 8) throw wrongLength('PING');
    if ((flags & Flag.acknowledgement) !== 0) return this.#options.onPong();
    this.#output.send(frame({ type: FrameType.ping, flags: Flag.acknowledgement }, payload));
  }

  /** Resets the stream if `code` is defined. */
  #closeInvalid(stream: ServerStream | undefined, code: number | undefined): void {
    if (code === undefined || stream === undefined) return;
    this.#delay(this.#resets.count());
    stream.close(code);
  }

  #reject(streamId: number, code: number): void {
    this.#delay(this.#resets.count());
    this.#reset(streamId, code);
  }

  #reset(streamId: number, code: number): void {
    this.streams.cutOff(streamId);
    this.#output.send(numberFrame({ type: FrameType.resetStream, streamId }, code));
  }

  #delay(ms: number): void {
    this.delayMs = Math.max(this.delayMs, ms);
  }
}

const tooLargeWindow = () => new ConnectionError(ErrorCode.flowControlError, 'a window is too large');
