/** `/trace` streams the steps of this server as they happen. tools/trace/README.md describes the lines. */

import { Code } from '@connectrpc/connect';
import type { StreamSink } from '../../../node/trace/trace-stream.ts';
import type { CallRequest, CallResponse } from '../http/call.ts';
import { mayBeFromPage } from '../http/cross-origin.ts';
import { errorBody, sendJson } from '../http/gateway/json-gateway.ts';

export interface ServedTrace {
  /**
   * Streams trace lines until the sink closes: a `life` line (the header for this run of the server), the
   * last `entries` log entries, a `gap` line with the full state, and then one line per step. Each client has
   * its own stream.
   */
  watch(sink: StreamSink, entries: number): void;
  /** The commands in this server's log, including unapplied ones. */
  commands?(): readonly Uint8Array[];
}

const NOT_WATCHABLE = 'this server cannot be watched. Start it with --watchable.';
const FROM_PAGE =
  'cannot send the trace: the request may come from a web page, because it has an Origin header, or is a ' +
  'GET at a host name without TLS. Send a POST without that header, or use the IP address of this server.';

/**
 * Starts the trace stream. `?entries=100` limits how many log entries are sent before the first step.
 * With a limit, they also have at most 4 MiB. Default: the whole log.
 */
export function serveTrace(trace: ServedTrace | null, request: CallRequest, response: CallResponse): void {
  if (trace === null) return sendJson(response, 403, errorBody(Code.PermissionDenied, NOT_WATCHABLE));
  if (mayBeFromPage(request)) return sendJson(response, 403, errorBody(Code.PermissionDenied, FROM_PAGE));
  const text = new URLSearchParams(request.url?.split('?')[1]).get('entries');
  if (text !== null && !/^\d{1,15}$/.test(text)) {
    const words = `"${text}" is not a number of entries.`;
    return sendJson(response, 400, errorBody(Code.InvalidArgument, words));
  }
  if (response.headersSent || response.destroyed) return;
  response.writeHead(200, { 'content-type': 'application/x-ndjson' });
  try {
    trace.watch(response, text === null ? Number.MAX_SAFE_INTEGER : Number(text));
  } catch (thrown) {
    // The node has stopped, so nothing will be written.
    response.destroy();
    throw thrown;
  }
}
