/**
 * Serves most gRPC calls of the KV service without the Connect library, whose overhead would dominate. The
 * library still handles other formats and options, and reports invalid messages.
 */
import {
  type DescMessage,
  type DescMethodUnary,
  fromBinary,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { backgroundClock } from '../../../../node/system-clock.ts';
import type { CommonFields } from '../../../http2/request-head.ts';
import type { ServerStream } from '../../../http2/server-stream.ts';
import type { ClientRequest } from '../../etcd/backend-client.ts';
import { etcdError } from '../../etcd/etcd-errors.ts';
import { KvResponse } from '../../etcd/kv-responses/kv-response.ts';
import type { Services } from '../../etcd/services/services.ts';
import type { CallCounters } from '../../pages/metrics/call-counters.ts';
import * as rpc from '../../protocol/rpc_pb.ts';
import { CallDeadlines } from './call-deadlines.ts';
import { MS_PER_UNIT } from './connect-adapter.ts';
import { DirectCall, type DirectCallOptions, type DirectMethod, type PassOn } from './direct-call.ts';
import { hasTooManyFields } from './field-limits.ts';

const CONTENT_TYPES: ReadonlySet<unknown> = new Set(['application/grpc', 'application/grpc+proto']);
const ENCODINGS: ReadonlySet<unknown> = new Set([undefined, 'identity']);

/** gRPC allows eight digits. */
const TIMEOUT = /^\d{1,8}[HMSmun]$/;

export class DirectCalls {
  /** By path. */
  readonly #methods = new Map<string, DirectCallOptions>();

  constructor({ kv, fastReads, fastPuts, clientOf }: Services, counters: CallCounters, scale = 1) {
    const methods: Readonly<Record<string, Pick<DirectCallOptions, 'method' | 'fastMethod'>>> = {
      Range: {
        method: methodOf(rpc.KV.method.range, (...call) => kv.range(...call)),
        fastMethod: (body, start, call) => fastReads.begin(body, start, call),
      },
      Put: {
        method: methodOf(rpc.KV.method.put, (...call) => kv.put(...call)),
        fastMethod: (body, start, call) => fastPuts.begin(body, start, call),
      },
      DeleteRange: { method: methodOf(rpc.KV.method.deleteRange, (...call) => kv.deleteRange(...call)) },
      Txn: { method: methodOf(rpc.KV.method.txn, (...call) => kv.txn(...call), scale) },
      Compact: { method: methodOf(rpc.KV.method.compact, (...call) => kv.compact(...call)) },
    };
    const deadlines = new CallDeadlines(backgroundClock);
    for (const [name, method] of Object.entries(methods)) {
      const path = `/${rpc.KV.typeName}/${name}`;
      this.#methods.set(path, { ...method, deadlines, clientOf, counted: counters.method(path) });
    }
  }

  /** Serves the call or passes it on, possibly after its message has arrived. */
  begin(stream: ServerStream, passOn: PassOn): void {
    const { common, timeout } = stream.head;
    const options = this.#methods.get(common.path);
    const timeoutMs = timeout === undefined ? undefined : timeoutMsOf(timeout);
    if (options === undefined || !isPlain(common) || timeoutMs === 0) return passOn(stream, []);
    const call = new DirectCall(stream, options, passOn);
    if (timeoutMs !== undefined) call.limitTime(timeoutMs);
    stream.receiver = call;
  }
}

function isPlain({ method, headers }: CommonFields): boolean {
  return (
    method === 'POST' &&
    CONTENT_TYPES.has(headers['content-type']) &&
    ENCODINGS.has(headers['grpc-encoding']) &&
    headers.hasleader === undefined
  );
}

function methodOf<Request extends DescMessage, Response extends DescMessage>(
  { input, output }: DescMethodUnary<Request, Response>,
  reply: (
    message: MessageShape<Request>,
    call: ClientRequest,
  ) => Promise<MessageShape<Response> | KvResponse>,
  scale = 1,
): DirectMethod {
  return (bytes) => {
    if (hasTooManyFields(input, bytes, scale)) throw etcdError('tooManyOperations');
    const message = fromBinary(input, bytes);
    return async (call) => {
      const response = await reply(message, call);
      return response instanceof KvResponse ? response : toBinary(output, response);
    };
  };
}

/**
 * Parses a `grpc-timeout` header. Returns 0 if it is malformed or zero; the call is then left to the Connect
 * library.
 */
function timeoutMsOf(header: string): number {
  if (!TIMEOUT.test(header)) return 0;
  return Number.parseInt(header, 10) * (MS_PER_UNIT[header.slice(-1)] as number);
}
