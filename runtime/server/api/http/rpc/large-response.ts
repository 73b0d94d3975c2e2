/**
 * Sends a large gRPC, gRPC-web or Connect response in chunks. The Connect library can only write whole
 * messages, so it is given an empty one. The library still writes the status, headers, trailers and, for
 * gRPC-web, the last frame.
 */
import { constants } from 'node:http2';
import {
  create,
  type DescMessage,
  type DescMethodUnary,
  fromBinary,
  type MessageShape,
} from '@bufbuild/protobuf';
import { Code, ConnectError, createContextKey, type HandlerContext } from '@connectrpc/connect';
import type { UniversalServerResponse } from '@connectrpc/connect/protocol';
import type { KvResponse, MessageChunks } from '../../etcd/kv-responses/kv-response.ts';
import { PREFIX_BYTES, writePrefix } from '../../etcd/kv-responses/protobuf-fields.ts';
import type { CallResponse } from '../call.ts';
import { sendRouterStream } from './connect-adapter.ts';
import { DEEPEST_MESSAGE } from './field-limits.ts';

export interface PendingResponse {
  readonly answer: KvResponse;
  /** The remaining time of the client's deadline; undefined if it has none. */
  readonly timeoutMs: number | undefined;
}

/** Set by the implementation of a method if the library must not write the response. */
export const pendingResponse = createContextKey<PendingResponse | undefined>(undefined);

/** Returns the response for the library: an empty message if the response is large. */
export function libraryResponse<Response extends DescMessage>(
  { output }: DescMethodUnary<DescMessage, Response>,
  answer: KvResponse,
  context: HandlerContext,
): MessageShape<Response> {
  if (!answer.isLarge)
    return fromBinary(output, answer.protobuf().subarray(PREFIX_BYTES), { recursionLimit: DEEPEST_MESSAGE });
  context.values.set(pendingResponse, { answer, timeoutMs: context.timeoutMs() });
  return create(output);
}

/**
 * Resolves when the response is passed to the connection, the client has disconnected, or the deadline has
 * passed.
 */
export async function sendLargeResponse(
  { answer, timeoutMs }: PendingResponse,
  router: UniversalServerResponse,
  response: CallResponse,
): Promise<void> {
  if (response.destroyed) return;
  const timer = timeoutMs === undefined ? undefined : setTimeout(() => cancel(response), timeoutMs);
  try {
    const header = new Headers(router.header);
    const type = header.get('content-type') ?? '';
    const isEnveloped = type.startsWith('application/grpc');
    const message = await messageOf(answer, type.endsWith('json'), isEnveloped);
    header.delete('content-length');
    await sendRouterStream({ ...router, header, body: bodyOf(message, router, isEnveloped) }, response);
  } catch (thrown) {
    if (!(thrown instanceof ConnectError)) throw thrown;
    // A compaction can overtake a paged range. No status can follow half a message.
    cancel(response);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Replaces the library's empty message. This must not be a closure: V8 gives each generator function a hidden
 * class in the old generation, which would keep every response alive until a full collection.
 */
async function* bodyOf(message: MessageChunks, router: UniversalServerResponse, isEnveloped: boolean) {
  if (isEnveloped) yield envelopeHead(message.length);
  yield* message.chunks;
  let isEmptyMessage = true;
  for await (const frame of router.body ?? []) {
    if (!isEmptyMessage) yield frame;
    isEmptyMessage = false;
  }
}

/**
 * gRPC sends a message's length before the message. For JSON, which few gRPC clients use, the length is
 * computed by generating the message twice.
 */
async function messageOf(
  response: KvResponse,
  isJson: boolean,
  isEnveloped: boolean,
): Promise<MessageChunks> {
  if (!isJson) return response.protobufChunks();
  let length = 0;
  if (isEnveloped) for await (const chunk of response.jsonChunks('camelCase')) length += chunk.length;
  return { length, chunks: response.jsonChunks('camelCase') };
}

/** The header of an uncompressed gRPC message. */
function envelopeHead(length: number): Uint8Array {
  if (length >= 2 ** 32) throw new ConnectError('the message exceeds 4 GiB', Code.ResourceExhausted);
  const head = Buffer.alloc(PREFIX_BYTES);
  writePrefix(head, 0, length);
  return head;
}

/**
 * Aborts the response without a gRPC status. At the deadline none is needed, because the client's own
 * deadline expires at the same time.
 */
function cancel(response: CallResponse): void {
  if ('stream' in response) response.stream.close(constants.NGHTTP2_CANCEL);
  else response.destroy();
}
