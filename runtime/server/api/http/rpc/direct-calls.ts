/**
 * Answers most gRPC calls of the service KV without the Connect library, which would take most of their
 * time. The library handles calls with other formats or options, and reports the errors of invalid messages.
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
import { hasTooManyParts } from './message-parts.ts';

const CONTENT_TYPES: ReadonlySet<unknown> = new Set(['application/grpc', 'application/grpc+proto']);
const ENCODINGS: ReadonlySet<unknown> = new Set([undefined, 'identity']);

/** gRPC allows eight digits. */
const TIMEOUT = /^\d{1,8}[HMSmun]$/;

export class DirectCalls {
  /** By path. */
  readonly #methods = new Map<string, DirectCallOptions>();

  constructor({ kv, shortReads, shortPuts, clientOf }: Services, counters: CallCounters) {
    const methods: Readonly<Record<string, Pick<DirectCallOptions, 'method' | 'shortMethod'>>> = {
      Range: {
        method: methodOf(rpc.KV.method.range, (...call) => kv.range(...call)),
        shortMethod: (body, start, call) => shortReads.begin(body, start, call),
      },
      Put: {
        method: methodOf(rpc.KV.method.put, (...call) => kv.put(...call)),
        shortMethod: (body, start, call) => shortPuts.begin(body, start, call),
      },
      DeleteRange: { method: methodOf(rpc.KV.method.deleteRange, (...call) => kv.deleteRange(...call)) },
      Txn: { method: methodOf(rpc.KV.method.txn, (...call) => kv.txn(...call)) },
      Compact: { method: methodOf(rpc.KV.method.compact, (...call) => kv.compact(...call)) },
    };
    const deadlines = new CallDeadlines(backgroundClock);
    for (const [name, method] of Object.entries(methods)) {
      const path = `/${rpc.KV.typeName}/${name}`;
      this.#methods.set(path, { ...method, deadlines, clientOf, counted: counters.method(path) });
    }
  }

  /** Answers the call, or calls `passOn`, perhaps when the message has arrived. */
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
  answer: (
    message: MessageShape<Request>,
    call: ClientRequest,
  ) => Promise<MessageShape<Response> | KvResponse>,
): DirectMethod {
  return (bytes) => {
    if (hasTooManyParts(input, bytes)) throw etcdError('tooManyOperations');
    const message = fromBinary(input, bytes);
    return async (call) => {
      const response = await answer(message, call);
      return response instanceof KvResponse ? response : toBinary(output, response);
    };
  };
}

/** Returns 0 if the library should handle the header. */
function timeoutMsOf(header: string): number {
  if (!TIMEOUT.test(header)) return 0;
  return Number.parseInt(header, 10) * (MS_PER_UNIT[header.slice(-1)] as number);
}
