/**
 * A unary gRPC call that is served without the Connect library, from its first frame to the response
 * trailers.
 */
import { Code, ConnectError } from '@connectrpc/connect';
import { MAX_TIMER_MS } from '../../../../raft/option-ranges.ts';
import { ErrorCode } from '../../../http2/frames.ts';
import { encodeHeaders } from '../../../http2/hpack/header-encoder.ts';
import { dateNow, Http2Response } from '../../../http2/http2-response.ts';
import type { ShortMessage } from '../../../http2/response-sender.ts';
import type { ServerStream, StreamReceiver } from '../../../http2/server-stream.ts';
import type { Client, Credentials } from '../../etcd/auth/client.ts';
import type { ClientRequest } from '../../etcd/backend-client.ts';
import { connectErrorOf } from '../../etcd/etcd-errors.ts';
import type { FastCall, FastMethod } from '../../etcd/fast-path/fast-call.ts';
import { KvResponse } from '../../etcd/kv-responses/kv-response.ts';
import { PREFIX_BYTES, writePrefix } from '../../etcd/kv-responses/protobuf-fields.ts';
import type { CountedMethod } from '../../pages/metrics/call-counters.ts';
import type { CallDeadlines, LimitedCall } from './call-deadlines.ts';
import { sendLargeResponse } from './large-response.ts';

/** Larger messages go to the Connect handler, which yields to the event loop between copying and parsing. */
const MAX_DIRECT_BYTES = 256 * 1024;
const CONTENT_TYPE = 'application/grpc+proto';
const OK = '0';
const OK_TRAILERS = encodeHeaders({ 'grpc-status': OK });

/** Parses a message, or throws if it is invalid. The returned function executes the call. */
export type DirectMethod = (message: Uint8Array) => (call: ClientRequest) => Promise<Uint8Array | KvResponse>;

/** Passes the call to another handler, with the body chunks `received` so far. */
export type PassOn = (stream: ServerStream, received: readonly Buffer[]) => void;

/** Shared by all calls of one method. */
export interface DirectCallOptions {
  readonly method: DirectMethod;
  /** The fast path, which is tried first. */
  readonly fastMethod?: FastMethod;
  readonly deadlines: CallDeadlines;
  readonly counted: CountedMethod;
  readonly clientOf: (credentials: Credentials) => Client;
}

export class DirectCall implements StreamReceiver, FastCall, LimitedCall {
  readonly #stream: ServerStream;
  readonly #options: DirectCallOptions;
  readonly #passOnTo: PassOn;
  readonly #beganAtMs = performance.now();
  /** Most bodies arrive in one chunk. */
  #first: Buffer | undefined;
  #others: Buffer[] | undefined;
  #receivedBytes = 0;
  #deadlineMs = Number.POSITIVE_INFINITY;
  /** Set when a chunked response begins. */
  #largeResponse: Http2Response | undefined;
  #status: string | undefined;
  #client: Client | undefined;

  constructor(stream: ServerStream, options: DirectCallOptions, passOn: PassOn) {
    this.#stream = stream;
    this.#options = options;
    this.#passOnTo = passOn;
    options.counted.started += 1;
  }

  get client(): Client {
    const { head, socket } = this.#stream;
    this.#client ??= this.#options.clientOf({ headers: head.common.headers, socket });
    return this.#client;
  }

  get deadlineMs(): number {
    return this.#deadlineMs;
  }

  /** Sets the client's deadline. Call it right after construction. */
  limitTime(timeoutMs: number): void {
    this.#deadlineMs = this.#options.deadlines.nowMs() + Math.min(timeoutMs, MAX_TIMER_MS);
    this.#options.deadlines.add(this);
  }

  onData(chunk: Buffer): void {
    if (this.#first === undefined) this.#first = chunk;
    else if (this.#others === undefined) this.#others = [chunk];
    else this.#others.push(chunk);
    this.#receivedBytes += chunk.length;
    this.#stream.release(chunk.length);
    if (this.#stream.hold(chunk.length) && this.#receivedBytes > MAX_DIRECT_BYTES) this.#passOn();
  }

  onEnd(): void {
    const body = this.#body();
    if (body === undefined) this.#passOnAll();
    else if (this.#options.fastMethod?.(body, PREFIX_BYTES, this) !== true) this.#callMethod(body);
  }

  onClose(): void {
    this.#options.deadlines.remove(this);
    this.#largeResponse?.onStreamClose();
    this.#options.counted.end(this.#status, this.#beganAtMs);
  }

  #passOn(): void {
    this.#options.deadlines.remove(this);
    // Undo the count, because the handler that takes over counts the call itself.
    this.#options.counted.started -= 1;
    this.#passOnTo(this.#stream, this.#chunks());
  }

  #chunks(): readonly Buffer[] {
    return this.#first === undefined ? [] : [this.#first, ...(this.#others ?? [])];
  }

  /** Returns the request body, or undefined unless it is exactly one uncompressed message. */
  #body(): Buffer | undefined {
    const body = this.#others === undefined ? this.#first : Buffer.concat(this.#chunks());
    if (body === undefined || body.length < PREFIX_BYTES || body[0] !== 0) return undefined;
    return body.readUInt32BE(1) === body.length - PREFIX_BYTES ? body : undefined;
  }

  #callMethod(body: Buffer): void {
    let call: ReturnType<DirectMethod>;
    try {
      call = this.#options.method(body.subarray(PREFIX_BYTES));
    } catch {
      return this.#passOnAll();
    }
    void this.#respond(call);
  }

  #passOnAll(): void {
    this.#passOn();
    this.#stream.receiver?.onEnd();
  }

  get aborted(): boolean {
    return this.#stream.closed;
  }

  respond(message: ShortMessage): void {
    if (this.#stream.closed) return;
    // The status is counted when the stream closes.
    this.#status = OK;
    if (this.#stream.respond({ header: responseHead(), message, trailers: OK_TRAILERS })) return;
    const body = Buffer.allocUnsafe(message.mostBytes);
    this.#stream.sendHeaders(responseHead());
    this.#stream.write(body.subarray(0, message.write(body, 0)));
    this.#end(OK, OK_TRAILERS);
  }

  handOver(): void {
    this.#callMethod(this.#body() as Buffer);
  }

  fail(thrown: unknown): void {
    this.#fail(connectErrorOf(thrown));
  }

  async #respond(call: ReturnType<DirectMethod>): Promise<void> {
    try {
      const response = await call({ client: this.client, cancellation: this });
      if (!(response instanceof KvResponse)) this.respond(new EncodedMessage(withPrefix(response)));
      else if (response.isLarge) await this.#sendLarge(response);
      else this.respond(new EncodedMessage(response.protobuf()));
    } catch (thrown) {
      this.#fail(connectErrorOf(thrown));
    }
  }

  #fail({ code, rawMessage }: ConnectError): void {
    if (this.#largeResponse !== undefined) return this.#stream.close(ErrorCode.internalError);
    const status = String(code);
    this.#stream.sendHeaders(responseHead());
    this.#end(status, encodeHeaders({ 'grpc-message': encodeURI(rawMessage), 'grpc-status': status }));
  }

  #end(status: string, trailers: Buffer): void {
    if (!this.#stream.closed) this.#status = status;
    this.#stream.end(trailers);
  }

  async #sendLarge(answer: KvResponse): Promise<void> {
    if (this.#stream.closed) return;
    this.#largeResponse = new Http2Response(this.#stream);
    const header = new Headers({ 'content-type': CONTENT_TYPE });
    const trailer = new Headers({ 'grpc-status': OK });
    const router = { status: 200, header, trailer };
    await sendLargeResponse({ answer, timeoutMs: undefined }, router, this.#largeResponse);
    if (!this.#largeResponse.destroyed) this.#status = OK;
  }

  /** Ends the call at the deadline of the client. */
  endAtDeadline(): void {
    if (this.#largeResponse === undefined && this.#status === undefined)
      return this.#fail(new ConnectError('the operation timed out', Code.DeadlineExceeded));
    // The response has begun, and may wait for flow control. A second header would violate HTTP/2.
    this.#status = undefined;
    this.#stream.close(ErrorCode.cancel);
  }
}

class EncodedMessage implements ShortMessage {
  readonly mostBytes: number;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.mostBytes = bytes.length;
    this.#bytes = bytes;
  }

  write(target: Buffer, at: number): number {
    target.set(this.#bytes, at);
    return at + this.mostBytes;
  }
}

function withPrefix(message: Uint8Array): Buffer {
  const body = Buffer.allocUnsafe(PREFIX_BYTES + message.length);
  body.set(message, writePrefix(body, 0, message.length));
  return body;
}

let head: Buffer = Buffer.alloc(0);
let headDate = '';

/**
 * The encoded header block that all responses share. It is rebuilt once per second, when its `date` changes.
 */
function responseHead(): Buffer {
  const date = dateNow();
  if (date !== headDate) head = encodeHeaders({ ':status': 200, 'content-type': CONTENT_TYPE, date });
  headDate = date;
  return head;
}
