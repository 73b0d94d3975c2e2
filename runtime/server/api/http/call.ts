/** The request and response of a call, with HTTP/1.1 or HTTP/2. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Http2Request } from '../../http2/http2-request.ts';
import type { Http2Response } from '../../http2/http2-response.ts';

export type CallRequest = IncomingMessage | Http2Request;
export type CallResponse = ServerResponse | Http2Response;

/**
 * Counts memory that the call needs until it ends. Returns false, and cancels the call, if its connection
 * holds too much. With HTTP/1.1 a connection has one call at a time.
 */
export function hold(call: CallRequest | CallResponse, bytes: number): boolean {
  return !('stream' in call) || call.stream.hold(bytes);
}
