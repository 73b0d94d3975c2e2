/**
 * Checks a request before the Connect library parses it synchronously. Messages with too many fields are
 * rejected, and large JSON messages are parsed here in time slices.
 */

import { gzipSync } from 'node:zlib';
import type { DescMessage, Message, MessageShape } from '@bufbuild/protobuf';
import {
  Code,
  ConnectError,
  type ContextValues,
  createContextKey,
  type Interceptor,
} from '@connectrpc/connect';
import { defined } from '../../../../base/assert.ts';
import { etcdError } from '../../etcd/etcd-errors.ts';
import { WatchRequestSchema } from '../../protocol/rpc_pb.ts';
import { type CallRequest, hold, memoryOf } from '../call.ts';
import { readRequest } from '../json-request.ts';
import { turnAfterCopy } from '../turn-after-copy.ts';
import { hasTooManyFields } from './field-limits.ts';
import { isGrpcType } from './grpc-format.ts';
import { gzipCompression } from './gzip-compression.ts';
import { MessageReader } from './message-reader.ts';

/** Smaller messages are passed on unchecked. */
const SMALL_BYTES = 16 * 1024;
const ENVELOPE_BYTES = 5;
const COMPRESSED = 1;

/**
 * Holds a large JSON message that this module has already parsed. The Connect library is given an empty
 * message to parse instead.
 */
const readMessage = createContextKey<Message | undefined>(undefined);

export interface MessageOptions {
  readonly schema: DescMessage;
  readonly values: ContextValues;
  /** Longer messages are passed on to the library, which refuses them. */
  readonly maxBytes: number;
  /** See `parserScaleFor`. */
  readonly scale: number;
}

/** Replaces the empty message with the one in `readMessage` before the service method is called. */
export const useReadMessage: Interceptor = (next) => (request) => {
  const message = request.contextValues.get(readMessage);
  return next(message === undefined || request.stream ? request : { ...request, message });
};

/** Passes `received` on to the library. Throws etcd's error if the message has too many fields. */
export async function* checkedBody(
  request: CallRequest,
  received: AsyncIterable<Uint8Array>,
  options: MessageOptions,
): AsyncGenerator<Uint8Array> {
  const isEnveloped = isGrpcType(request.headers['content-type']);
  const held: Uint8Array[] = [];
  let bytes = 0;
  let isLeftToLibrary = false;
  for await (const chunk of received) {
    if (!hold(request, chunk.length)) throw etcdError('tooManyRequests');
    held.push(chunk);
    bytes += chunk.length;
    isLeftToLibrary ||= isTooLong(held, bytes, isEnveloped, options.maxBytes);
    if (isLeftToLibrary) yield* held.splice(0);
  }
  // The body of a cancelled HTTP/2 call ends like a complete one. Connect's messages have no length prefix,
  // so a truncated one may be valid: a put without its value, or half a transaction.
  if ('stream' in request && !request.stream.hasRequest)
    throw new ConnectError('the request is incomplete', Code.Canceled);
  if (held.length === 0) return;
  const body = held.length === 1 ? defined(held[0]) : Buffer.concat(held);
  await turnAfterCopy(bytes);
  const isCompressed = isEnveloped
    ? ((body[0] as number) & COMPRESSED) !== 0
    : request.headers['content-encoding'] !== undefined;
  if (bytes <= SMALL_BYTES && !isCompressed) yield body;
  else yield* checked({ request, body, isEnveloped, isCompressed }, options);
}

/** Like `checkedBody`, for each message of a watch stream. */
export async function* checkedWatchBody(
  request: CallRequest,
  received: AsyncIterable<Uint8Array>,
  maxBytes: number,
): AsyncGenerator<Uint8Array> {
  const reader = new MessageReader(memoryOf(request), maxBytes);
  for await (const chunk of received)
    for (const body of reader.add(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length))) {
      const message = await messageIn(body.subarray(ENVELOPE_BYTES), body[0] === COMPRESSED, maxBytes);
      if (message !== undefined && message.length > SMALL_BYTES) {
        if (isJson(request)) await readRequest(WatchRequestSchema, Buffer.from(message).toString());
        else if (hasTooManyFields(WatchRequestSchema, message)) throw etcdError('tooManyOperations');
      }
      yield body;
    }
  reader.end();
}

const isJson = (request: CallRequest) => request.headers['content-type']?.includes('json') ?? false;

interface HeldBody {
  readonly request: CallRequest;
  readonly body: Uint8Array;
  readonly isEnveloped: boolean;
  readonly isCompressed: boolean;
}

async function* checked(
  { request, body, isEnveloped, isCompressed }: HeldBody,
  { schema, values, maxBytes, scale }: MessageOptions,
): AsyncGenerator<Uint8Array> {
  const message = await messageIn(isEnveloped ? body.subarray(ENVELOPE_BYTES) : body, isCompressed, maxBytes);
  if (message === undefined || (isJson(request) && message.length <= SMALL_BYTES)) return yield body;
  if (!isJson(request)) {
    if (hasTooManyFields(schema, message, scale)) throw etcdError('tooManyOperations');
    return yield body;
  }
  const text = Buffer.from(message.buffer, message.byteOffset, message.length).toString();
  values.set(readMessage, (await readRequest(schema, text, scale)) as MessageShape<DescMessage>);
  const empty = Buffer.from('{}');
  if (isEnveloped) yield Buffer.concat([Uint8Array.of(0, 0, 0, 0, empty.length), empty]);
  else yield isCompressed ? gzipSync(empty) : empty;
}

/** Returns undefined if the message cannot be decompressed. The library then reports the error. */
async function messageIn(
  message: Uint8Array,
  isCompressed: boolean,
  maxBytes: number,
): Promise<Uint8Array | undefined> {
  if (!isCompressed) return message;
  try {
    return await gzipCompression.decompress(message, maxBytes);
  } catch {
    return undefined;
  }
}

/** Checks the number of bytes received, and the gRPC length prefix once it has arrived. */
function isTooLong(
  held: readonly Uint8Array[],
  bytes: number,
  isEnveloped: boolean,
  maxBytes: number,
): boolean {
  if (bytes > maxBytes + ENVELOPE_BYTES) return true;
  const [first] = held;
  if (!isEnveloped || first === undefined || first.length < ENVELOPE_BYTES) return false;
  return new DataView(first.buffer, first.byteOffset).getUint32(1) > maxBytes;
}
