/** Client requests: JSON gateway bodies and gRPC messages. */

import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { type Services, servicesOn } from '../../../../runtime/server/api/etcd/services/services.ts';
import type { CallRequest, CallResponse } from '../../../../runtime/server/api/http/call.ts';
import { JsonGateway } from '../../../../runtime/server/api/http/gateway/json-gateway.ts';
import { rpcHandlers } from '../../../../runtime/server/api/http/rpc/rpc-handler.ts';
import { CallCounters } from '../../../../runtime/server/api/pages/metrics/call-counters.ts';
import {
  DeleteRangeRequestSchema,
  PutRequestSchema,
  PutResponseSchema,
  RangeRequestSchema,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { machineAt } from '../key-value-requests.ts';
import { localBackend } from '../local-backend.ts';
import { type FuzzTarget, mustHold, type Verdict } from '../target.ts';

const MAX_REQUEST_BYTES = 64 * 1024;

/** A complete response. */
interface Reply {
  readonly status: number;
  readonly body: Buffer;
}

/** The server's side of a call, without a connection. */
class Response extends EventEmitter {
  readonly headersSent = false;
  readonly destroyed = false;
  writableEnded = false;
  reply: Reply | null = null;
  #status = 0;

  setHeader(): void {}

  addTrailers(): void {}

  writeHead(status: number): void {
    this.#status = status;
  }

  end(body: Buffer): void {
    this.writableEnded = true;
    this.reply = { status: this.#status, body };
  }
}

/** Sends one body through `handle`, and returns the response. No unexpected error may occur. */
async function call(
  input: Uint8Array,
  headers: Readonly<Record<string, string>>,
  handle: (services: Services, request: CallRequest, response: CallResponse) => Promise<void>,
): Promise<Reply> {
  const failures: unknown[] = [];
  const onFailure = (cause: unknown) => failures.push(cause);
  const limits = { maxRequestBytes: MAX_REQUEST_BYTES, maxLearners: 1 };
  const services = servicesOn({ node: localBackend(machineAt()), ...limits, onFailure });
  const body = Readable.from([Buffer.from(input)], { objectMode: false });
  const request = Object.assign(body, { headers, method: 'POST', httpVersion: '1.1', url: PUT_PATH });
  const response = new Response();
  await handle(services, request as never, response as never);
  mustHold(failures.length === 0, `An unexpected error: ${failures[0]}`);
  mustHold(response.reply !== null, 'No response was sent.');
  const { status, body: text } = response.reply;
  mustHold(status !== 500 || text.includes(UNREADABLE), `Internal error: ${text}`);
  return response.reply;
}

/**
 * The error for a body that is not valid protobuf. gRPC and Connect report it as an internal error, so this
 * is the only status 500 that is allowed.
 */
const UNREADABLE = '"message":"parse binary: ';
const PUT_PATH = '/etcdserverpb.KV/Put';

/** The first line of the body names the call, so that one target tests all calls. */
async function checkJson(input: Uint8Array): Promise<Verdict> {
  const [name = 'range', ...lines] = Buffer.from(input).toString('latin1').split('\n');
  const path = `/v3/kv/${name.replaceAll('"', '')}`;
  const body = Buffer.from(lines.join('\n'), 'latin1');
  const { status, body: text } = await call(body, {}, (services, request, response) =>
    new JsonGateway(services, MAX_REQUEST_BYTES, new CallCounters()).answer(path, request, response),
  );
  const answer: unknown = JSON.parse(text.toString('utf8'));
  const isError = typeof answer === 'object' && answer !== null && 'error' in answer;
  mustHold(isError === (status !== 200), `Status ${status} comes with ${text}`);
  return isError ? 'refused' : 'accepted';
}

async function checkProtobuf(input: Uint8Array): Promise<Verdict> {
  const headers = { 'content-type': 'application/proto' };
  const { status, body } = await call(input, headers, async (services, request, response) => {
    await rpcHandlers(services, MAX_REQUEST_BYTES).get(PUT_PATH)?.(request, response);
  });
  if (status !== 200) return 'refused';
  mustHold(fromBinary(PutResponseSchema, body).header !== undefined, 'The response has no header.');
  return 'accepted';
}

const key = new TextEncoder().encode('key');

const putBytes = () =>
  toBinary(PutRequestSchema, create(PutRequestSchema, { key, value: key, prevKv: true }));

const otherBytes = () => [
  toBinary(PutRequestSchema, create(PutRequestSchema, { key: new Uint8Array(200), value: key })),
  toBinary(RangeRequestSchema, create(RangeRequestSchema, { key, rangeEnd: key })),
  toBinary(DeleteRangeRequestSchema, create(DeleteRangeRequestSchema, { key, rangeEnd: key })),
];

const json = [
  'put\n{"key":"a2V5","value":"dmFsdWU=","prev_kv":true,"lease":"0"}',
  'range\n{"key":"AA==","range_end":"AA==","limit":"3","sort_order":"DESCEND","sort_target":4}',
  'range\n{"key":"a2V5","revision":0,"keys_only":true,"min_mod_revision":"-1"}',
  'deleterange\n{"key":"a2V5","rangeEnd":"a2V6","prevKv":false}',
  'txn\n{"compare":[{"key":"a2V5","target":"MOD","result":1,"mod_revision":"3"}],"success":[{"request_put":{"key":"a2V5"}}]}',
  'compaction\n{"revision":"1","physical":true}',
];

export const targets: readonly FuzzTarget[] = [
  {
    name: 'gateway-json',
    promise: 'Every body gets a JSON response or a JSON client error.',
    seeds: () => json.map((text) => Buffer.from(text)),
    check: checkJson,
  },
  {
    name: 'protobuf-calls',
    promise: 'Every message gets a response or a client error.',
    seeds: () => [putBytes(), ...otherBytes()],
    check: checkProtobuf,
  },
];
