/** Passes a stream to a handler that also handles the requests of `node:http`. */

import type { IncomingHttpHeaders } from 'node:http';
import { type Duplex, Readable, Writable } from 'node:stream';
import { ErrorCode } from './frames.ts';
import { encodeHeaders, type HeaderValue } from './hpack/header-encoder.ts';
import type { ServerStream, StreamReceiver } from './server-stream.ts';

const CONTINUE = encodeHeaders({ ':status': 100 });
/** The memory of a handler's objects, as measured for an idle watch stream, and of a small response. */
export const HANDLER_BYTES = 46 * 1024;

/**
 * @param received Body chunks that another receiver has already read and returned to the flow-control window.
 */
export function serveStream(
  stream: ServerStream,
  handle: (request: Http2Request, response: Http2Response) => void,
  received: readonly Buffer[] = [],
): void {
  const response = new Http2Response(stream);
  const request = new Http2Request(stream, () => response.onStreamClose());
  stream.receiver = request;
  for (const chunk of received) request.push(chunk);
  // The client waits for this before it sends a long body.
  if (request.headers.expect === '100-continue') stream.sendHeaders(CONTINUE);
  stream.charge(HANDLER_BYTES);
  handle(request, response);
}

/** Adapts a stream's request to the interface of `IncomingMessage` in `node:http`. */
export class Http2Request extends Readable implements StreamReceiver {
  readonly httpVersion = '2.0';
  readonly httpVersionMajor = 2;
  readonly method: string;
  readonly url: string;
  /** Pseudo-header fields are included, as in `node:http2`. */
  readonly headers: IncomingHttpHeaders;
  readonly socket: Duplex;
  readonly stream: ServerStream;
  readonly #onClose: () => void;
  /** Buffered bytes that have not been returned to the flow-control window. */
  #unreadBytes = 0;
  #hasEnded = false;

  /** @param onClose Called when the stream is closed. */
  constructor(stream: ServerStream, onClose: () => void) {
    super();
    const { method, path, headers } = stream.head;
    this.method = method;
    this.url = path;
    this.headers = headers;
    this.socket = stream.socket;
    this.stream = stream;
    this.#onClose = onClose;
  }

  onData(chunk: Buffer): void {
    this.#unreadBytes += chunk.length;
    if (this.push(chunk)) this.#release();
  }

  onEnd(): void {
    this.#hasEnded = true;
    this.push(null);
  }

  /** Emits 'aborted' if the request is not complete. */
  onClose(): void {
    if (!this.stream.hasRequest) this.emit('aborted');
    if (!this.#hasEnded) this.push(null);
    this.#onClose();
  }

  override _read(): void {
    this.#release();
  }

  #release(): void {
    const bytes = this.#unreadBytes;
    this.#unreadBytes = 0;
    if (bytes > 0) this.stream.release(bytes);
  }
}

type Headers = Readonly<Record<string, HeaderValue | undefined>>;

/** Adapts a stream's response to the interface of `ServerResponse` in `node:http`. */
export class Http2Response extends Writable {
  readonly stream: ServerStream;
  #headers: Record<string, HeaderValue | undefined> = {};
  #trailers: Headers | undefined;
  #headersSent = false;
  /** Set from the end of the response until the stream is closed. */
  #onFinished: (() => void) | undefined;

  constructor(stream: ServerStream) {
    super();
    this.stream = stream;
  }

  /** Call it when the stream is closed. Emits 'close', as `ServerResponse` does. */
  onStreamClose(): void {
    if (this.#onFinished === undefined) this.destroy();
    else this.#onFinished();
  }

  get headersSent(): boolean {
    return this.#headersSent;
  }

  /** The status that a gRPC client gets; undefined before it is sent. */
  get grpcStatus(): HeaderValue | undefined {
    return this.#trailers?.['grpc-status'] ?? this.#headers['grpc-status'];
  }

  setHeader(name: string, value: HeaderValue): void {
    this.#headers[name.toLowerCase()] = value;
  }

  /** Sends the header of the response. */
  writeHead(status: number, headers: Headers = {}): this {
    if (this.#headersSent) throw new Error('The header of this response has been sent already.');
    for (const [name, value] of Object.entries(headers)) this.#headers[name.toLowerCase()] = value;
    this.#headersSent = true;
    this.stream.sendHeaders(encodeHeaders({ ':status': status, ...this.#headers, date: dateNow() }));
    return this;
  }

  flushHeaders(): void {
    if (!this.#headersSent) this.writeHead(200);
  }

  /** Sets the trailers, which are sent when the response ends. */
  addTrailers(trailers: Headers): void {
    this.#trailers = trailers;
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, onSent: () => void): void {
    this.flushHeaders();
    // The response to HEAD has no body.
    if (this.stream.head.method === 'HEAD') onSent();
    else this.stream.write(chunk, onSent);
  }

  override _final(onFinished: () => void): void {
    this.flushHeaders();
    this.#onFinished = onFinished;
    this.stream.end(this.#trailers === undefined ? null : encodeHeaders(this.#trailers));
  }

  override _destroy(error: Error | null, onDestroyed: (error?: Error | null) => void): void {
    this.stream.close(ErrorCode.cancel);
    onDestroyed(error);
  }
}

/** Formatting the date takes longer than the rest of a header, so it is done once per second. */
let date = '';
let dateSeconds = 0;

/** Returns the value for the `date` header, which has a resolution of one second. */
export function dateNow(): string {
  const seconds = Math.floor(Date.now() / 1000);
  if (seconds !== dateSeconds) date = new Date(seconds * 1000).toUTCString();
  dateSeconds = seconds;
  return date;
}
