/** Adapts a stream's response to the interface of `ServerResponse` in `node:http`. */
import { Writable } from 'node:stream';
import { ErrorCode } from './frames.ts';
import { encodeHeaders, type HeaderValue } from './hpack/header-encoder.ts';
import type { ServerStream } from './server-stream.ts';

type Headers = Readonly<Record<string, HeaderValue | undefined>>;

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
