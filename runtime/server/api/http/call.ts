/** The request and response of a call, with HTTP/1.1 or HTTP/2. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Http2Request, Http2Response } from '../../http2/serve-stream.ts';

export type CallRequest = IncomingMessage | Http2Request;
export type CallResponse = ServerResponse | Http2Response;

/**
 * Charges memory to the call until it ends. Returns false and cancels the call if its connection is over the
 * limit. HTTP/1.1 needs no accounting, because it has one call at a time.
 */
export function hold(call: CallRequest, bytes: number): boolean {
  return !('stream' in call) || call.stream.hold(bytes);
}

/**
 * Exempts a request that is a stream of messages from the time limit for stalled requests. HTTP/1.1 does so
 * once the response has begun, but gRPC clients may open a stream long before they send a message.
 */
export function allowPauses(request: CallRequest): void {
  if ('stream' in request) request.stream.mayPause = true;
}

export const streamOf = (response: CallResponse) => ('stream' in response ? response.stream : undefined);
