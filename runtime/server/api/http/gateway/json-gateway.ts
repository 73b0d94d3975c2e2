/**
 * etcd's JSON gateway: the same calls as HTTP POST with JSON bodies, with exactly the output of grpc-gateway.
 */

import { Code, ConnectError } from '@connectrpc/connect';
import { MAX_TIMER_MS } from '../../../../raft/option-ranges.ts';
import { connectErrorOf, etcdError } from '../../etcd/etcd-errors.ts';
import type { KvResponse } from '../../etcd/kv-responses/kv-response.ts';
import type { Services } from '../../etcd/services/services.ts';
import type { CallCounters } from '../../pages/metrics/call-counters.ts';
import { allowPauses, type CallRequest, type CallResponse, memoryOf } from '../call.ts';
import { certificateOf } from '../certificate-user.ts';
import { readBody } from '../request-body.ts';
import { abortedOnLoss, MS_PER_UNIT } from '../rpc/connect-adapter.ts';
import { DOWNGRADE_PATH, notImplementedText } from '../unimplemented.ts';
import { writeChunk } from '../write-chunk.ts';
import { gatewayCalls, type JsonCall } from './gateway-calls.ts';
import { gatewayStreams, type JsonStream } from './gateway-streams.ts';
import { objectsIn } from './json-sequence.ts';

/** The gateway paths of etcd 3.4 and later, of 3.3, and of 3.2, which some clients still use. */
const PREFIX = /^\/v3(alpha|beta)?\//;

export class JsonGateway {
  readonly #calls: ReadonlyMap<string, JsonCall>;
  readonly #streams: ReadonlyMap<string, JsonStream>;
  readonly #maxBodyBytes: number;
  readonly #services: Services;

  constructor(services: Services, maxRequestBytes: number, counters: CallCounters, scale = 1) {
    this.#maxBodyBytes = bodyBytesFor(maxRequestBytes, scale);
    this.#services = services;
    this.#calls = gatewayCalls(services, counters, scale);
    this.#streams = gatewayStreams(services);
  }

  serves(path: string): boolean {
    return PREFIX.test(path);
  }

  async answer(path: string, request: CallRequest, response: CallResponse): Promise<void> {
    try {
      const method = path.replace(PREFIX, '');
      const stream = this.#streams.get(method);
      const call = this.#calls.get(method);
      if (stream === undefined && call === undefined) {
        if (method !== DOWNGRADE_PATH) throw new ConnectError('Not Found', Code.NotFound);
        throw new ConnectError(notImplementedText(path), Code.Unimplemented);
      }
      if (request.method !== 'POST') {
        request.resume();
        return respondMethodNotAllowed(response, 'POST');
      }
      const requiresLeader = request.headers['grpc-metadata-hasleader'] === 'true';
      // A watch is not rejected here: it waits for the next leader, and OpenStreams ends it if none is
      // elected.
      if (requiresLeader && method !== 'watch' && this.#services.hasLostLeader()) throw etcdError('noLeader');
      const { authorization, 'grpc-metadata-token': token } = request.headers;
      const client = this.#services.clientOf({
        headers: { authorization, token },
        ...certificateOf(request),
      });
      const memory = memoryOf(response);
      const signal = gatewaySignal(request, response);
      if (stream !== undefined) {
        allowPauses(request);
        const objects = objectsIn(request, this.#maxBodyBytes);
        await endAfter(response, stream(objects, { signal, client, requiresLeader, memory }, response));
        return void request.resume();
      }
      const body = await readBody(request, this.#maxBodyBytes);
      if (body === undefined) throw etcdError('requestTooLarge');
      if (call !== undefined) await sendResponse(response, await call(body, { signal, client, memory }));
    } catch (thrown) {
      request.resume();
      // A compaction can overtake a paged range. The client must not wait for the rest of the response.
      if (response.headersSent && !response.writableEnded) response.destroy();
      else sendError(response, thrown);
    }
  }
}

async function sendResponse(response: CallResponse, reply: string | KvResponse): Promise<void> {
  if (typeof reply === 'string') return sendText(response, 200, Buffer.from(reply, 'latin1'));
  if (!reply.isLarge) return sendText(response, 200, reply.json('protobuf'));
  if (response.destroyed) return;
  response.writeHead(200, { 'content-type': 'application/json' });
  for await (const chunk of reply.jsonChunks('protobuf')) if (!(await writeChunk(response, chunk))) return;
  response.end();
}

/** An error after the first line is sent as the last line. */
async function endAfter(response: CallResponse, lines: Promise<void>): Promise<void> {
  try {
    await lines;
    response.end();
  } catch (thrown) {
    if (!response.headersSent) throw thrown;
    const { code, rawMessage } = connectErrorOf(thrown);
    const status = { grpc_code: code, http_code: HTTP_STATUS[code], message: rawMessage };
    response.end(`${JSON.stringify({ error: status })}\n`);
  }
}

/** Sends a JSON value, unless the client has disconnected. */
export function sendJson(response: CallResponse, status: number, value: unknown): void {
  sendText(response, status, Buffer.from(JSON.stringify(value)));
}

/** Sends the error that a client of the gateway gets. */
export function sendError(response: CallResponse, thrown: unknown): void {
  const { code, rawMessage } = connectErrorOf(thrown);
  sendJson(response, HTTP_STATUS[code], errorBody(code, rawMessage));
}

/** Refuses a request because the path requires another method. */
export function respondMethodNotAllowed(response: CallResponse, allowed: 'GET' | 'POST'): void {
  response.setHeader('allow', allowed);
  sendJson(response, 405, errorBody(Code.Unimplemented, 'Method Not Allowed'));
}

function sendText(response: CallResponse, status: number, text: Uint8Array): void {
  if (response.headersSent || response.destroyed) return;
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(text);
}

/** Returns an error body as grpc-gateway does. */
export function errorBody(code: Code, text: string): unknown {
  return { error: text, code, message: text };
}

/**
 * The body size limit for a request size limit: base64 takes four characters for three bytes. The rest is for
 * the names of fields: over 100 bytes for each operation that a transaction may have.
 */
function bodyBytesFor(requestBytes: number, scale: number): number {
  return Math.ceil(requestBytes / 3) * 4 + scale * 512 * 1024;
}

/**
 * The HTTP status for each gRPC code, as in grpc-gateway 1.16 and the official builds of etcd. Debian builds
 * etcd 3.4 with an older gateway, which has 412 for FailedPrecondition.
 */
const HTTP_STATUS: Readonly<Record<Code, number>> = {
  [Code.Canceled]: 408,
  [Code.Unknown]: 500,
  [Code.InvalidArgument]: 400,
  [Code.DeadlineExceeded]: 504,
  [Code.NotFound]: 404,
  [Code.AlreadyExists]: 409,
  [Code.PermissionDenied]: 403,
  [Code.ResourceExhausted]: 429,
  [Code.FailedPrecondition]: 400,
  [Code.Aborted]: 409,
  [Code.OutOfRange]: 400,
  [Code.Unimplemented]: 501,
  [Code.Internal]: 500,
  [Code.Unavailable]: 503,
  [Code.DataLoss]: 500,
  [Code.Unauthenticated]: 401,
};

/**
 * Aborts when the client disconnects or the timeout expires. Throws a ConnectError if the `grpc-timeout`
 * header is invalid.
 */
function gatewaySignal(request: CallRequest, response: CallResponse): AbortSignal {
  const timeout = request.headers['grpc-timeout'];
  const lost = abortedOnLoss(response);
  if (timeout === undefined) return lost;
  const late = new AbortController();
  const abort = () => late.abort(new ConnectError('context deadline exceeded', Code.DeadlineExceeded));
  const timer = setTimeout(abort, timeoutMsOf(String(timeout)));
  response.once('close', () => clearTimeout(timer));
  return AbortSignal.any([lost, late.signal]);
}

function timeoutMsOf(text: string): number {
  const [, digits, unit = ''] = /^(\d{1,15})([HMSmun])$/.exec(text) ?? [];
  if (digits === undefined) throw new ConnectError(`invalid grpc-timeout: ${text}`, Code.InvalidArgument);
  return Math.min(Number(digits) * (MS_PER_UNIT[unit] ?? 1), MAX_TIMER_MS);
}
