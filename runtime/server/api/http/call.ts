/** The request and response of a call, with HTTP/1.1 or HTTP/2. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { CallMemory, type ConnectionMemory } from '../../http2/call-memory.ts';
import { ErrorCode } from '../../http2/frames.ts';
import type { Http2Request, Http2Response } from '../../http2/serve-stream.ts';
import { etcdError } from '../etcd/etcd-errors.ts';

export type CallRequest = IncomingMessage | Http2Request;
export type CallResponse = ServerResponse | Http2Response;

const http1Calls = new WeakMap<CallRequest | CallResponse, CallMemory>();

/** The memory of an HTTP/1.1 call, from now until its response closes. */
export class Http1Memory extends CallMemory {
  readonly #response: ServerResponse;

  constructor(
    request: IncomingMessage,
    response: ServerResponse,
    connection: ConnectionMemory,
    isStream: boolean,
  ) {
    super(connection, isStream);
    this.#response = response;
    http1Calls.set(request, this).set(response, this);
    response.once('close', () => this.free());
  }

  protected cancel(): void {
    this.#response.destroy();
  }
}

export const memoryOf = (call: CallRequest | CallResponse) =>
  'stream' in call ? call.stream : http1Calls.get(call);

/** Charges memory to the call until it ends. Returns false and cancels the call if there is no room. */
export const hold = (call: CallRequest, bytes: number): boolean => memoryOf(call)?.hold(bytes) ?? true;

/** A client at its limit of memory must still be able to cancel a watch, so small messages need no room. */
const SMALL_MESSAGE_BYTES = 64 * 1024;

/** Charges `moreBytes` for a streamed message of `bytes`. Throws etcd's error if there is no room for it. */
export function chargeStreamed(memory: CallMemory | undefined, moreBytes: number, bytes: number): void {
  if (bytes > SMALL_MESSAGE_BYTES && memory?.hasRoom === false) throw etcdError('tooManyRequests');
  memory?.charge(moreBytes);
}

/** Aborts a response that cannot be completed. gRPC clients resume after this code, but not after CANCEL. */
export function resetCall(response: CallResponse): void {
  if ('stream' in response) response.stream.close(ErrorCode.internalError);
  else response.destroy();
}

/**
 * Exempts a request that is a stream of messages from the time limit for stalled requests. HTTP/1.1 does so
 * once the response has begun, but gRPC clients may open a stream long before they send a message.
 */
export function allowPauses(request: CallRequest): void {
  if ('stream' in request) request.stream.mayPause = true;
}
