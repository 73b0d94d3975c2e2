/** Maps the paths of the JSON gateway that return a stream to methods, as etcd 3.6 does. */

import { create, type DescMessage, type DescMethod, type MessageShape } from '@bufbuild/protobuf';
import type { Call } from '../../etcd/backend-client.ts';
import type { Services } from '../../etcd/services/services.ts';
import { Election } from '../../protocol/election_pb.ts';
import { Lease } from '../../protocol/lease_pb.ts';
import { Maintenance, WatchRequestSchema } from '../../protocol/rpc_pb.ts';
import { jsonWriter } from './gateway-calls.ts';
import { requestsIn } from './json-sequence.ts';
import { watchResponseJson } from './watch-json.ts';

/** Takes the JSON objects of a request body. Yields ASCII JSON lines, each in one or more chunks. */
export type JsonStream = (objects: AsyncIterable<string>, call: Call) => AsyncIterable<string>;

/**
 * Shorter lines are sent as one chunk, because clients such as python3-etcd3gw parse each chunk on its own.
 */
const LARGE_LINE = 1024 * 1024;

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
    ['watch', (objects, call) => watchLines(watch.watch(requestsIn(WatchRequestSchema, objects), call))],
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
  return async function* (objects, call) {
    for await (const response of method(requestsIn(input, objects), call))
      yield `{"result":${write(response)}}\n`;
  };
}

async function firstOf<Request extends DescMessage>(
  schema: Request,
  requests: AsyncIterable<MessageShape<Request>>,
): Promise<MessageShape<Request>> {
  for await (const request of requests) return request;
  return create(schema);
}

async function* watchLines(responses: ReturnType<Services['watch']['watch']>): AsyncGenerator<string> {
  for await (const headed of responses) {
    let chunk = '{"result":';
    for await (const fragment of watchResponseJson(headed)) {
      chunk += fragment;
      if (chunk.length < LARGE_LINE) continue;
      yield chunk;
      chunk = '';
    }
    yield `${chunk}}\n`;
  }
}
