/** The server's side of an HTTP/2 connection, on a socket without or with TLS (RFC 9113). */
import type { Duplex } from 'node:stream';
import type { CallPacer, PacedConnection } from './call-pacer.ts';
import { ConnectionError } from './connection-error.ts';
import { type ConnectionLimits, DEFAULT_LIMITS } from './connection-limits.ts';
import { CONNECTION_WINDOW_BYTES, FrameHandler } from './frame-handler.ts';
import { FrameReader } from './frame-reader.ts';
import { DEFAULT_WINDOW_BYTES, ErrorCode, Flag, FrameType, frame, numberFrame, Setting } from './frames.ts';
import { Output } from './output.ts';
import { type ServerStream, STREAM_WINDOW_BYTES } from './server-stream.ts';

/** How long the client gets to read the GOAWAY and close the connection. */
const CLOSE_TIMEOUT_MS = 1000;

export interface ServerConnectionOptions {
  readonly pacer: Pick<CallPacer, 'offer'>;
  /** Called when the header of a request is complete. It sets the receiver of the stream. */
  readonly onRequest: (stream: ServerStream) => void;
  readonly limits?: Partial<ConnectionLimits>;
}

export class ServerConnection implements PacedConnection {
  readonly #socket: Duplex;
  readonly #pacer: Pick<CallPacer, 'offer'>;
  readonly #reader = new FrameReader();
  readonly #output: Output;
  readonly #frames: FrameHandler;
  #heardAtMs = performance.now();
  #onPong: (() => void) | undefined;
  /**
   * True while this connection is queued in the pacer: from `offer` until all its received calls are handled.
   */
  #isOffered = false;
  #hasMoreCalls = false;
  #delay: NodeJS.Timeout | undefined;
  #hasEnded = false;
  #isClosed = false;
  #onClosed: (() => void) | undefined;

  constructor(socket: Duplex, { pacer, onRequest, limits }: ServerConnectionOptions) {
    this.#socket = socket;
    this.#pacer = pacer;
    this.#output = new Output(socket, () => this.#continueSending());
    const allLimits = { ...DEFAULT_LIMITS, ...limits };
    this.#frames = new FrameHandler({
      socket,
      output: this.#output,
      limits: allLimits,
      onRequest,
      onPong: () => this.#onPong?.(),
      onIdle: () => this.#endIfDone(),
    });
    this.#sendFirstFrames(allLimits);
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
      this.#frames.isClosing = true;
      this.#sendGoAway(ErrorCode.noError, '');
      this.#endIfDone();
    });
  }

  /** Aborts the connection and all calls. */
  destroy(): void {
    this.#isClosed = true;
    clearTimeout(this.#delay);
    this.#closeStreams();
    this.#socket.destroy();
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
        this.#frames.handle(this.#reader);
        if (this.#frames.delayMs > 0) this.#wait();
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
    if (type === FrameType.headers) return streamId > this.#frames.streams.lastId;
    return type === FrameType.data && (flags & Flag.endStream) !== 0;
  }

  #receive(chunk: Buffer): void {
    if (this.#isClosed) return;
    this.#heardAtMs = performance.now();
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
    }, this.#frames.delayMs);
    this.#frames.delayMs = 0;
  }

  /** Backpressure: pauses the socket while frames are pending or the client is not reading. */
  #updateBackpressure(): void {
    const isBusy = this.#hasMoreCalls || this.#delay !== undefined || this.#output.isFlooded;
    if (isBusy === this.#socket.isPaused()) return;
    if (isBusy) this.#socket.pause();
    else this.#socket.resume();
  }

  #continueSending(): void {
    this.#frames.sender.resume();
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
    numbers.writeUInt32BE(this.#frames.streams.lastId);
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
    if (!this.#frames.isClosing || this.#isClosed || this.#frames.streams.openCount > 0) return;
    this.#isClosed = true;
    this.#end();
  }

  /**
   * Half-closes first. Closing a socket with unread input sends a TCP reset, which could discard frames that
   * the client has not read yet.
   */
  #end(): void {
    this.#output.flush();
    this.#socket.end();
    this.#socket.resume();
    this.#onClosed?.();
    const timer = setTimeout(() => this.#socket.destroy(), CLOSE_TIMEOUT_MS).unref();
    this.#socket.once('close', () => clearTimeout(timer));
  }

  #closeStreams(): void {
    for (const stream of [...this.#frames.streams.open]) stream.receiveReset();
  }
}
