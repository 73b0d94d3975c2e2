/**
 * Serves most gRPC calls of the KV and Watch services without the Connect library, whose overhead would
 * dominate. The library still handles other formats and options, and reports invalid messages.
 */

import {
  type DescMessage,
  type DescMethodUnary,
  fromBinary,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { Code, ConnectError } from '@connectrpc/connect';
import { defined } from '../../../../base/assert.ts';
import { backgroundClock } from '../../../../node/system/system-clock.ts';
import type { Clock, RunningTimer } from '../../../../raft/clock/clock.ts';
import { MAX_TIMER_MS } from '../../../../raft/option-ranges.ts';
import { ErrorCode } from '../../../http2/frames.ts';
import type { CommonFields } from '../../../http2/request-head.ts';
import { Http2Response } from '../../../http2/serve-stream.ts';
import type { ServerStream, ShortMessage, StreamReceiver } from '../../../http2/server-stream.ts';
import type { Client, Credentials } from '../../etcd/auth/client.ts';
import type { ClientRequest } from '../../etcd/backend-client.ts';
import { connectErrorOf, etcdError } from '../../etcd/etcd-errors.ts';
import type { FastCall, FastMethod } from '../../etcd/fast-path.ts';
import { KvResponse } from '../../etcd/kv-responses/kv-response.ts';
import { PREFIX_BYTES, writePrefix } from '../../etcd/kv-responses/protobuf-fields.ts';
import type { Services } from '../../etcd/services/services.ts';
import type { CallCounters, CountedMethod } from '../../pages/metrics/call-counters.ts';
import * as rpc from '../../protocol/rpc_pb.ts';
import { MS_PER_UNIT } from './connect-adapter.ts';
import { DirectWatch } from './direct-watch.ts';
import { hasTooManyFields } from './field-limits.ts';
import { CONTENT_TYPE, responseHead, trailersOf } from './grpc-format.ts';
import { sendLargeResponse } from './large-response.ts';
import { ENVELOPE_BYTES } from './rpc-handler.ts';

const CONTENT_TYPES: ReadonlySet<unknown> = new Set(['application/grpc', 'application/grpc+proto']);
const ENCODINGS: ReadonlySet<unknown> = new Set([undefined, 'identity']);

const WATCH_PATH = `/${rpc.Watch.typeName}/Watch`;

/** gRPC allows eight digits. */
const TIMEOUT = /^\d{1,8}[HMSmun]$/;

export class DirectCalls {
  /** By path. */
  readonly #methods = new Map<string, DirectCallOptions>();
  readonly #beginWatch: (stream: ServerStream) => void;

  constructor(services: Services, maxRequestBytes: number, counters: CallCounters, scale = 1) {
    const { kv, fastReads, fastPuts, clientOf } = services;
    const watches = counters.method(WATCH_PATH);
    this.#beginWatch = (stream) => {
      stream.receiver = new DirectWatch(stream, services, watches, maxRequestBytes + ENVELOPE_BYTES);
    };
    const methods: Readonly<Record<string, Pick<DirectCallOptions, 'method' | 'fastMethod'>>> = {
      Range: {
        method: methodOf(rpc.KV.method.range, (...call) => kv.range(...call)),
        fastMethod: (body, start, call) => fastReads.begin(body, start, call),
      },
      Put: {
        method: methodOf(rpc.KV.method.put, (...call) => kv.put(...call)),
        fastMethod: (body, start, call) => fastPuts.begin(body, start, call),
      },
      DeleteRange: { method: methodOf(rpc.KV.method.deleteRange, (...call) => kv.deleteRange(...call)) },
      Txn: {
        method: methodOf(rpc.KV.method.txn, (...call) => kv.txn(...call), scale),
        fastMethod: (body, start, call) => fastPuts.beginTxn(body, start, call),
      },
      Compact: { method: methodOf(rpc.KV.method.compact, (...call) => kv.compact(...call)) },
    };
    const deadlines = new CallDeadlines(backgroundClock);
    for (const [name, method] of Object.entries(methods)) {
      const path = `/${rpc.KV.typeName}/${name}`;
      this.#methods.set(path, { ...method, deadlines, clientOf, counted: counters.method(path) });
    }
  }

  /** Serves the call or passes it on, possibly after its message has arrived. */
  begin(stream: ServerStream, passOn: PassOn): void {
    const { common, timeout } = stream.head;
    if (common.path === WATCH_PATH && timeout === undefined && isPlain(common))
      return this.#beginWatch(stream);
    const options = common.headers.hasleader === undefined ? this.#methods.get(common.path) : undefined;
    const timeoutMs = timeout === undefined ? undefined : timeoutMsOf(timeout);
    if (options === undefined || !isPlain(common) || timeoutMs === 0) return passOn(stream, []);
    const call = new DirectCall(stream, options, passOn);
    if (timeoutMs !== undefined) call.limitTime(timeoutMs);
    stream.receiver = call;
  }
}

function isPlain({ method, headers }: CommonFields): boolean {
  return (
    method === 'POST' && CONTENT_TYPES.has(headers['content-type']) && ENCODINGS.has(headers['grpc-encoding'])
  );
}

function methodOf<Request extends DescMessage, Response extends DescMessage>(
  { input, output }: DescMethodUnary<Request, Response>,
  reply: (
    message: MessageShape<Request>,
    call: ClientRequest,
  ) => Promise<MessageShape<Response> | KvResponse>,
  scale = 1,
): DirectMethod {
  return (bytes) => {
    if (hasTooManyFields(input, bytes, scale)) throw etcdError('tooManyOperations');
    const message = fromBinary(input, bytes);
    return async (call) => {
      const response = await reply(message, call);
      return response instanceof KvResponse ? response : toBinary(output, response);
    };
  };
}

/**
 * Parses a `grpc-timeout` header. Returns 0 if it is malformed or zero; the call is then left to the Connect
 * library.
 */
function timeoutMsOf(header: string): number {
  const unitMs = MS_PER_UNIT[header.slice(-1)];
  if (unitMs === undefined || !TIMEOUT.test(header)) return 0;
  return Number.parseInt(header, 10) * unitMs;
}

/** Larger messages go to the Connect handler, which yields to the event loop between copying and parsing. */
const MAX_DIRECT_BYTES = 256 * 1024;
const OK = '0';
const OK_TRAILERS = trailersOf(undefined);

/** Parses a message, or throws if it is invalid. The returned function executes the call. */
type DirectMethod = (message: Uint8Array) => (call: ClientRequest) => Promise<Uint8Array | KvResponse>;

/** Passes the call to another handler, with the body chunks `received` so far. */
export type PassOn = (stream: ServerStream, received: readonly Buffer[]) => void;

/** Shared by all calls of one method. */
interface DirectCallOptions {
  readonly method: DirectMethod;
  /** The fast path, which is tried first. */
  readonly fastMethod?: FastMethod;
  readonly deadlines: CallDeadlines;
  readonly counted: CountedMethod;
  readonly clientOf: (credentials: Credentials) => Client;
}

/**
 * A unary gRPC call that is served without the Connect library, from its first frame to the response
 * trailers.
 */
class DirectCall implements StreamReceiver, FastCall, LimitedCall {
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
    if (body === undefined) return this.#passOnAll();
    try {
      if (this.#options.fastMethod?.(body, PREFIX_BYTES, this) === true) return;
    } catch (thrown) {
      // A node that has stopped throws when it is asked for its state.
      return this.fail(thrown);
    }
    this.#callMethod(body);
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
      // The message cannot be decoded. The Connect handler reports that.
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

  respondWith(response: KvResponse): void {
    // A write cannot run again when there is room, so a result that does not fit is charged like a request.
    if (!this.#stream.holdResult(response.bytes)) this.#stream.hold(response.bytes, true);
    void this.#respond(async () => response);
  }

  handOver(): void {
    this.#callMethod(defined(this.#body()));
  }

  fail(thrown: unknown): void {
    this.#fail(connectErrorOf(thrown));
  }

  async #respond(call: ReturnType<DirectMethod>): Promise<void> {
    try {
      const response = await call({ client: this.client, cancellation: this, memory: this.#stream });
      if (!(response instanceof KvResponse)) this.respond(new EncodedMessage(withPrefix(response)));
      else if (response.isLarge) await this.#sendLarge(response);
      else this.respond(new EncodedMessage(response.protobuf()));
    } catch (thrown) {
      this.#fail(connectErrorOf(thrown));
    }
  }

  #fail(error: ConnectError): void {
    if (this.#largeResponse !== undefined) return this.#stream.close(ErrorCode.internalError);
    this.#stream.sendHeaders(responseHead());
    this.#end(String(error.code), trailersOf(error));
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

interface LimitedCall {
  /** On the clock of {@link CallDeadlines}. */
  readonly deadlineMs: number;
  /** Called at the deadline, or directly after it. */
  endAtDeadline(): void;
}

/**
 * The minimum pause between two sweeps, per open call. A sweep scans 100,000 open calls in about a
 * millisecond, so this pause limits sweeping to 1 % of the CPU time.
 */
const PAUSE_MS_PER_CALL = 0.001;

/**
 * Enforces client deadlines. All calls share one timer, because a timer per call would cost more than the
 * rest of a fast-path call.
 */
export class CallDeadlines {
  readonly #clock: Clock;
  readonly #open = new Set<LimitedCall>();
  #timer: RunningTimer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;
  #pauseEndMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  add(call: LimitedCall): void {
    this.#open.add(call);
    this.#wakeAt(call.deadlineMs);
  }

  /** Call it when the call has ended. */
  remove(call: LimitedCall): void {
    this.#open.delete(call);
  }

  /** The timer is not reset when a call ends, because most calls end long before their deadlines. */
  #wakeAt(deadlineMs: number): void {
    const timerMs = Math.max(deadlineMs, this.#pauseEndMs);
    if (timerMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = timerMs;
    const delayMs = Math.max(0, Math.ceil(timerMs - this.#clock.nowMs()));
    this.#timer = this.#clock.startTimer(delayMs, () => this.#endOverdue());
  }

  #endOverdue(): void {
    const nowMs = this.#clock.nowMs();
    this.#timer = undefined;
    this.#timerMs = Number.POSITIVE_INFINITY;
    this.#pauseEndMs = nowMs + this.#open.size * PAUSE_MS_PER_CALL;
    let nextMs = Number.POSITIVE_INFINITY;
    for (const call of this.#open) {
      if (call.deadlineMs > nowMs) nextMs = Math.min(nextMs, call.deadlineMs);
      else {
        this.#open.delete(call);
        call.endAtDeadline();
      }
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#wakeAt(nextMs);
  }
}
