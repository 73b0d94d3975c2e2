/** Maps the paths of the JSON gateway that return a stream to methods, as etcd 3.6 does. */

import { create, type DescMessage, type DescMethod, type MessageShape } from '@bufbuild/protobuf';
import type { Call } from '../../etcd/backend-client.ts';
import type { Services } from '../../etcd/services/services.ts';
import { gatewayFormat } from '../../etcd/watch/watch-json.ts';
import type { WatchOutput } from '../../etcd/watch/watch-service.ts';
import { Election } from '../../protocol/election_pb.ts';
import { Lease } from '../../protocol/lease_pb.ts';
import { Maintenance, WatchRequestSchema } from '../../protocol/rpc_pb.ts';
import { type CallResponse, memoryOf, resetCall } from '../call.ts';
import { writeChunk } from '../write-chunk.ts';
import { jsonWriter } from './gateway-calls.ts';
import { requestsIn } from './json-sequence.ts';

/** Takes the JSON objects of a request body, and writes JSON lines. Rejects with the error that ends them. */
export type JsonStream = (
  objects: AsyncIterable<string>,
  call: Call,
  response: CallResponse,
) => Promise<void>;

/**
 * Shorter lines are sent as one chunk, because clients such as python3-etcd3gw parse each chunk on its own.
 */
const LARGE_LINE = 1024 * 1024;
const LINE_FEED = 0x0a;

/** Returns the streaming calls, keyed by the path after `/v3/`. */
export function gatewayStreams(services: Services): ReadonlyMap<string, JsonStream> {
  const { maintenance, watch, lease, election } = services;
  const { snapshot } = Maintenance.method;
  const { observe } = Election.method;
  const keepAlive = jsonStream(Lease.method.leaseKeepAlive, (...call) => lease.leaseKeepAlive(...call));
  return new Map([
    [
      'maintenance/snapshot',
      jsonStream(snapshot, async function* (requests, call) {
        yield* maintenance.snapshot(await firstOf(snapshot.input, requests), call);
      }),
    ],
    [
      'election/observe',
      jsonStream(observe, async function* (requests, call) {
        yield* election.observe(await firstOf(observe.input, requests), call);
      }),
    ],
    [
      'watch',
      (objects, call, response) =>
        watch.watch(requestsIn(WatchRequestSchema, objects), call, new WatchLines(response)),
    ],
    ['lease/keepalive', keepAlive],
    ['kv/lease/keepalive', keepAlive],
  ]);
}

function jsonStream<Request extends DescMessage, Response extends DescMessage>(
  { input, output }: DescMethod & { readonly input: Request; readonly output: Response },
  method: (
    requests: AsyncIterable<MessageShape<Request>>,
    call: Call,
  ) => AsyncIterable<MessageShape<Response>>,
): JsonStream {
  const write = jsonWriter(output);
  return async (objects, call, response) => {
    for await (const result of method(requestsIn(input, objects), call))
      if (!(await writeLine(response, Buffer.from(`{"result":${write(result)}}\n`, 'latin1')))) return;
  };
}

async function firstOf<Request extends DescMessage>(
  schema: Request,
  requests: AsyncIterable<MessageShape<Request>>,
): Promise<MessageShape<Request>> {
  for await (const request of requests) return request;
  return create(schema);
}

/** The header waits for the first line, so that an error before it gets its HTTP status. */
function writeLine(response: CallResponse, chunk: Buffer): Promise<boolean> {
  if (!response.headersSent) response.writeHead(200, { 'content-type': 'application/json' });
  return writeChunk(response, chunk);
}

class WatchLines implements WatchOutput {
  readonly format = gatewayFormat;
  readonly #response: CallResponse;
  /** The first pieces of a line that may still fit into one chunk. Null in the rest of a longer line. */
  #start: Buffer[] | null = [];

  constructor(response: CallResponse) {
    this.#response = response;
  }

  async write(piece: Buffer): Promise<unknown> {
    const response = this.#response;
    const start = this.#start;
    const endsLine = piece.at(-1) === LINE_FEED;
    if (endsLine) this.#start = [];
    // HTTP/2 has no chunks.
    if (start === null || (endsLine && start.length === 0) || 'stream' in response)
      return writeLine(response, piece);
    start.push(piece);
    const bytes = start.reduce((sum, { length }) => sum + length, 0);
    if (!endsLine && bytes < LARGE_LINE) return;
    if (!endsLine) this.#start = null;
    memoryOf(response)?.holdEvents(bytes);
    return writeLine(response, Buffer.concat(start));
  }

  reset(): void {
    resetCall(this.#response);
  }
}
