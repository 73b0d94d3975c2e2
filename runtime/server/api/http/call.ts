/** The request and response of a call, with HTTP/1.1 or HTTP/2. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Http2Request, Http2Response } from '../../http2/serve-stream.ts';

export type CallRequest = IncomingMessage | Http2Request;
export type CallResponse = ServerResponse | Http2Response;

/**
 * Charges memory to the call until it ends. Returns false and cancels the call if its connection is over the
 * limit. HTTP/1.1 needs no accounting, because it has one call at a time.
 */
export function hold(call: CallRequest | CallResponse, bytes: number): boolean {
  return !('stream' in call) || call.stream.hold(bytes);
}
