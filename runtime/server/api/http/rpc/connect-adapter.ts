/** Converts Node's requests and responses to those of the Connect router, and back. */
import { Code, ConnectError, type ContextValues, createContextValues } from '@connectrpc/connect';
import type { UniversalServerRequest, UniversalServerResponse } from '@connectrpc/connect/protocol';
import { MAX_TIMER_MS } from '../../../../raft/option-ranges.ts';
import type { CallRequest, CallResponse } from '../call.ts';
import { writeChunk } from '../write-chunk.ts';
import { checkedBody, type MessageOptions } from './checked-body.ts';
import { inKnownFormats, isGrpcType, plainContentType } from './grpc-format.ts';

/**
 * A fixed origin for the router. Connect's own adapter uses the `host` header and throws if it is invalid.
 */
const ORIGIN = 'http://raftchart';

/**
 * `MAX_TIMER_MS` (about 25 days) as a `grpc-timeout`. It is given in seconds, because that header allows only
 * eight digits.
 */
const LONGEST_GRPC_TIMEOUT = `${Math.floor(MAX_TIMER_MS / 1000)}S`;
const LONGEST_CONNECT_TIMEOUT = String(MAX_TIMER_MS);
const GRPC_TIMEOUT = /^(\d{1,8})([HMS])$/;
const CONNECT_TIMEOUT = /^(\d{1,10})$/;
/**
 * Milliseconds per unit of the `grpc-timeout` header. Connect's timeout has no unit and is in milliseconds.
 */
export const MS_PER_UNIT: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1000,
  m: 1,
  u: 0.001,
  n: 0.000_001,
};

/** @param message Options for checking the request message; null for a stream of messages. */
export function routerRequest(
  request: CallRequest,
  response: CallResponse,
  message: Omit<MessageOptions, 'values'> | null,
): UniversalServerRequest & {
  readonly contextValues: ContextValues;
  readonly body: AsyncIterable<Uint8Array>;
} {
  const contextValues = createContextValues();
  const body = isGrpcType(request.headers['content-type']) ? inKnownFormats(request) : request;
  return {
    // The router rejects bidirectional streams over HTTP/1.1, although they work if the client sends first.
    httpVersion: '2.0',
    method: request.method ?? '',
    url: ORIGIN + request.url,
    header: headersOf(request),
    body: message === null ? body : checkedBody(request, body, { ...message, values: contextValues }),
    signal: abortedOnLoss(response),
    contextValues,
  };
}

/**
 * Resolves when the whole response is passed to the connection. Does nothing if the client has disconnected.
 */
export async function sendRouterResponse(
  reply: UniversalServerResponse,
  response: CallResponse,
): Promise<void> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of reply.body ?? []) chunks.push(chunk);
  if (response.destroyed) return;
  response.writeHead(reply.status, Object.fromEntries(reply.header ?? []));
  if (reply.trailer !== undefined) response.addTrailers(Object.fromEntries(unescapeTrailer(reply.trailer)));
  response.end(Buffer.concat(chunks));
}

/**
 * Sends each message of a stream immediately, with backpressure. Resolves like {@link sendRouterResponse}.
 */
export async function sendRouterStream(
  reply: UniversalServerResponse,
  response: CallResponse,
): Promise<void> {
  if (!response.destroyed) {
    response.writeHead(reply.status, Object.fromEntries(reply.header ?? []));
    if ('flushHeaders' in response) response.flushHeaders();
  }
  for await (const chunk of reply.body ?? []) if (!(await writeChunk(response, chunk))) return;
  if (response.destroyed) return;
  if (reply.trailer !== undefined) response.addTrailers(Object.fromEntries(unescapeTrailer(reply.trailer)));
  response.end();
}

/** Aborts if the client disconnects before it gets the response. */
export function abortedOnLoss(response: CallResponse): AbortSignal {
  const controller = new AbortController();
  response.once('close', () => {
    if (!response.writableEnded) controller.abort(new ConnectError('the client went away', Code.Canceled));
  });
  return controller.signal;
}

function headersOf(request: CallRequest): Headers {
  const headers = new Headers();
  for (const [name, value] of Object.entries(request.headers)) {
    if (value !== undefined && !name.startsWith(':')) headers.set(name, String(value));
  }
  headers.set('content-type', plainContentType(headers.get('content-type') ?? ''));
  // Go's library treats an empty encoding as none.
  if (headers.get('grpc-encoding') === '') headers.delete('grpc-encoding');
  const grpcTimeout = GRPC_TIMEOUT.exec(headers.get('grpc-timeout') ?? '');
  if (isTooLong(grpcTimeout)) headers.set('grpc-timeout', LONGEST_GRPC_TIMEOUT);
  const connectTimeout = CONNECT_TIMEOUT.exec(headers.get('connect-timeout-ms') ?? '');
  if (isTooLong(connectTimeout)) headers.set('connect-timeout-ms', LONGEST_CONNECT_TIMEOUT);
  return headers;
}

/** The router passes the timeout to a Node timer, which would fire at once if it is too long. */
function isTooLong(timeout: RegExpExecArray | null): boolean {
  const [, digits = '0', unit = ''] = timeout ?? [];
  return Number(digits) * (MS_PER_UNIT[unit] ?? 1) > MAX_TIMER_MS;
}

/**
 * Removes unnecessary percent-encoding from `grpc-message`, such as that of the colon in `etcdserver: …`.
 * Clients that use grpc-js do not decode those escapes, and would not recognize etcd's errors.
 */
function unescapeTrailer(trailer: Headers): Headers {
  const message = trailer.get('grpc-message');
  if (message !== null) trailer.set('grpc-message', encodeURI(decodeURIComponent(message)));
  return trailer;
}
