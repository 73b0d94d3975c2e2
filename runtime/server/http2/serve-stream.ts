/** Passes a stream to a handler that also handles the requests of `node:http`. */
import { encodeHeaders } from './hpack/header-encoder.ts';
import { Http2Request } from './http2-request.ts';
import { Http2Response } from './http2-response.ts';
import type { ServerStream } from './server-stream.ts';

const CONTINUE = encodeHeaders({ ':status': 100 });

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
  handle(request, response);
}
