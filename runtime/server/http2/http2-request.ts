/** Adapts a stream's request to the interface of `IncomingMessage` in `node:http`. */
import type { IncomingHttpHeaders } from 'node:http';
import { type Duplex, Readable } from 'node:stream';
import type { ServerStream, StreamReceiver } from './server-stream.ts';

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
