/** A watch stream with a deadline is served by the Connect library, and one without bypasses it. */

import { once } from 'node:events';
import { connect, constants } from 'node:http2';
import { create, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { expect, it, onTestFinished } from 'vitest';
import {
  type WatchCreateRequestSchema,
  WatchRequestSchema,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { beginCall, enveloped } from './raw-grpc.ts';
import { serve } from './served.ts';

const CREATE = enveloped(Buffer.from('\x0a\x03\x0a\x01k'));
const CANCEL = enveloped(Buffer.from('\x12\x00'));
const BOTH = Buffer.concat([CREATE, CANCEL]);
/** A request with an unknown field, which has this size without its prefix. */
function ofSize(bytes: number): Buffer {
  const length = bytes - 4;
  const field = Buffer.of(0x7a, 0x80 | (length & 127), 0x80 | ((length >> 7) & 127), length >> 14);
  return enveloped(Buffer.concat([field, Buffer.alloc(length)]));
}

function creating(value: MessageInitShape<typeof WatchCreateRequestSchema>): Buffer {
  const request = create(WatchRequestSchema, { requestUnion: { case: 'createRequest', value } });
  return enveloped(Buffer.from(toBinary(WatchRequestSchema, request)));
}

async function connected() {
  const { url, node } = await serve();
  const session = connect(url);
  onTestFinished(() => session.destroy());
  const begin = (headers = {}) =>
    beginCall(session, '', { ':path': '/etcdserverpb.Watch/Watch', ...headers });
  return { url, node, begin };
}

it.each<[string, string, Buffer[]]>([
  ['no request', '0', []],
  ['two requests in one frame', '0', [BOTH]],
  ['a frame for each byte', '0', Array.from(BOTH, (byte) => Buffer.of(byte))],
  ['an empty request', '0', [enveloped(Buffer.alloc(0)), BOTH]],
  ['more requests than its window holds', '0', [...Array(20).fill(ofSize(64 * 1024)), BOTH]],
  ['a key of 66,000 bytes', '0', [creating({ key: Buffer.alloc(66_000, 'k') }), CANCEL]],
  ['a key at the request limit', '0', [creating({ key: Buffer.alloc(1.5 * 2 ** 20, 'k') }), CANCEL]],
  ['too large a request', '8', [ofSize(2 * 2 ** 20 + 1)]],
  ['a request of 100,000 fields', '3', [enveloped(Buffer.alloc(200_000, '\x12\x00'))]],
  ['a request of 100,000 filters', '3', [creating({ filters: Array(100_000).fill(0) })]],
  ['a truncated prefix', '3', [CREATE.subarray(0, 3)]],
  ['a truncated request', '3', [CREATE.subarray(0, -1)]],
  ['a request that cannot be decoded', '13', [enveloped(Buffer.of(0x0a, 9))]],
  ['an undeclared compression', '13', [enveloped(Buffer.of(0x12, 0), 1)]],
  ['an unknown flag', '13', [enveloped(Buffer.of(0x12, 0), 2)]],
])('a stream with %s gets the same responses both ways, and the status %s', async (_, status, frames) => {
  const { begin } = await connected();
  const outcome = async (headers: object) => {
    const stream = begin(headers);
    const chunks: Buffer[] = [];
    const ended = once(
      stream.on('data', (chunk) => chunks.push(chunk)),
      'end',
    );
    const trailers = once(stream, 'trailers');
    for (const frame of frames) await new Promise((resolve) => stream.write(frame, resolve));
    stream.end();
    await ended;
    return { status: (await trailers)[0]['grpc-status'], responses: Buffer.concat(chunks) };
  };

  const direct = await outcome({});

  expect(direct).toEqual(await outcome({ 'grpc-timeout': '1H' }));
  expect(direct.status).toBe(status);
});

it('a stream that its client cancels closes its watch, and counts as canceled', async () => {
  const { url, node, begin } = await connected();
  const stream = begin();
  stream.write(CREATE);
  await once(stream, 'data');
  const open = node.watchers.count;

  stream.close(constants.NGHTTP2_CANCEL);

  await expect.poll(() => [open, node.watchers.count]).toEqual([1, 0]);
  expect(await (await fetch(`${url}/metrics`)).text()).toMatch(
    /grpc_code="Canceled",grpc_method="Watch".* 1\n/,
  );
});
