/** Calls that bypass the Connect library get the same responses as calls that go through it. */
import { once } from 'node:events';
import { type ClientHttp2Session, connect, constants } from 'node:http2';
import { createConnection } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { create, type DescMessage, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { CallDeadlines } from '../../../../runtime/server/api/http/rpc/direct-calls.ts';
import {
  CompactionRequestSchema,
  DeleteRangeRequestSchema,
  PutRequestSchema,
  RangeRequestSchema,
  TxnRequestSchema,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { put } from '../../store/kv-driver.ts';
import { beginCall, enveloped } from './raw-grpc.ts';
import { type Served, serve } from './served.ts';

let served: Served;
let session: ClientHttp2Session;
beforeEach(async () => {
  served = await serve();
  session = connect(served.url);
  onTestFinished(() => session.destroy());
  for (const key of ['a', 'b', 'c']) await served.node.propose(encodeRequest(put(key, 'value')));
});

function messageOf<Request extends DescMessage>(schema: Request, fields: MessageInitShape<Request>): Buffer {
  return enveloped(toBinary(schema, create(schema, fields)));
}

/** A call that requires a leader always goes through the library. */
const throughLibrary = { hasleader: 'true' };

/** Returns everything that a client can observe of the response, except its time. */
async function answerTo(method: string, parts: readonly Buffer[], headers: Record<string, string> = {}) {
  const stream = beginCall(session, method, headers);
  let trailers: object = {};
  stream.once('trailers', (received) => {
    trailers = { ...received };
  });
  for (const part of parts) await new Promise((resolve) => stream.write(part, resolve));
  stream.end();
  const [{ date, ...response }] = await once(stream, 'response');
  const body = await buffer(stream);
  return { response: { ...response }, body: body.toString('hex'), trailers, code: stream.rstCode };
}

const bytes = (text: string) => Buffer.from(text);
const key = bytes('a');
const all = { key, rangeEnd: bytes('d') };
const putA = messageOf(PutRequestSchema, { key, value: bytes('new'), prevKv: true });

describe('a direct KV call gets the same response as one through the library:', () => {
  it.each([
    ['a range', 'Range', [messageOf(RangeRequestSchema, { ...all, limit: 2n })]],
    ['a serializable range', 'Range', [messageOf(RangeRequestSchema, { ...all, serializable: true })]],
    ['a transaction without effect', 'Txn', [messageOf(TxnRequestSchema, { compare: [{ key }] })]],
    ['a deletion of nothing', 'DeleteRange', [messageOf(DeleteRangeRequestSchema, { key: bytes('x') })]],
    [
      'a message in parts',
      'Range',
      [3, 5, 6]
        .map((end, at) => messageOf(RangeRequestSchema, { key }).subarray([0, 3, 5][at], end))
        .concat(messageOf(RangeRequestSchema, { key }).subarray(6)),
    ],
    ['an error of etcd', 'Put', [messageOf(PutRequestSchema, {})]],
    ['an error of the store', 'Compact', [messageOf(CompactionRequestSchema, { revision: 99n })]],
    ['an error in a transaction', 'Txn', [messageOf(TxnRequestSchema, { compare: [{}] })]],
    ['no message', 'Put', []],
    ['two messages', 'Put', [putA, putA]],
    ['an incomplete message', 'Put', [putA.subarray(0, 9)]],
    ['an invalid message', 'Put', [enveloped(Buffer.from('ffff', 'hex'))]],
    ['a message with the flag for compression', 'Put', [enveloped(Buffer.from(''), 1)]],
    ['a transaction with too many parts', 'Txn', [enveloped(Buffer.from('1200'.repeat(20_000), 'hex'))]],
    [
      'a value in many frames',
      'Range',
      [messageOf(RangeRequestSchema, { key, rangeEnd: Buffer.alloc(90_000, 'b') })],
    ],
    [
      'a value of many frames that is too large',
      'Put',
      [messageOf(PutRequestSchema, { key, value: Buffer.alloc(1.6e6) })],
    ],
  ])('%s', async (_, method, parts) => {
    const direct = await answerTo(method, parts);

    expect(direct).toEqual(await answerTo(method, parts, throughLibrary));
    expect(direct.response[':status']).toBe(200);
  });

  it.each([
    ['an invalid timeout', { 'grpc-timeout': '5x' }],
    ['a timeout of zero', { 'grpc-timeout': '0S' }],
    ['an unknown compression', { 'grpc-encoding': 'snappy' }],
    ['another method of HTTP', { ':method': 'PUT' }],
    ['another format', { 'content-type': 'application/grpc+json' }],
    ['an unknown format', { 'content-type': 'text/plain' }],
  ])('%s', async (_, headers) => {
    const range = [messageOf(RangeRequestSchema, { key })];

    expect(await answerTo('Range', range, headers)).toEqual(
      await answerTo('Range', range, { ...headers, ...throughLibrary }),
    );
  });

  it('an exceeded deadline', async () => {
    served.node.gate = new Promise(() => {});
    const late = { 'grpc-timeout': '30m' };

    const answer = await answerTo('Put', [putA], late);

    expect(answer).toEqual(await answerTo('Put', [putA], { ...late, ...throughLibrary }));
    expect(answer.trailers).toMatchObject({ 'grpc-status': '4' });
  });

  it('a large range', async () => {
    await served.node.propose(encodeRequest(put('b', 'long '.repeat(100_000))));
    const range = [messageOf(RangeRequestSchema, all)];

    const answer = await answerTo('Range', range);

    expect(answer).toEqual(await answerTo('Range', range, throughLibrary));
    expect(answer.body.length).toBeGreaterThan(1e6);
  });
});

it('a response that waits for flow control is cancelled at its deadline', async () => {
  const added = vi.spyOn(CallDeadlines.prototype, 'add');
  onTestFinished(() => added.mockRestore());
  const slow = connect(served.url, { settings: { initialWindowSize: 1 } });
  onTestFinished(() => slow.destroy());
  await once(slow, 'localSettings');
  const stream = beginCall(slow, 'Range', { 'grpc-timeout': '1H' });
  const closed = new Promise((resolve) => stream.on('error', resolve).on('close', resolve));
  stream.end(messageOf(RangeRequestSchema, { key }));
  await once(stream, 'response');

  added.mock.lastCall?.[0].endAtDeadline();
  stream.resume();
  await closed;

  expect(stream.rstCode).toBe(constants.NGHTTP2_CANCEL);
});

it('a Connect request is not executed if its connection is lost between two fields', async () => {
  const { hostname: host, port } = new URL(served.url);
  const socket = createConnection({ host, port: Number(port) });
  const lost = connect(served.url, { createConnection: () => socket }).on('error', () => {});
  onTestFinished(() => lost.destroy());
  const range = [messageOf(RangeRequestSchema, { key })];
  const before = await answerTo('Range', range);
  const stream = lost
    .request({ ':method': 'POST', ':path': '/etcdserverpb.KV/Put', 'content-type': 'application/proto' })
    .on('error', () => {});
  const withoutValue = toBinary(PutRequestSchema, create(PutRequestSchema, { key }));
  await new Promise((resolve) => stream.write(withoutValue, resolve));

  // The server closes its side after it has read everything.
  await new Promise((resolve) => socket.end().once('close', resolve));

  expect(await answerTo('Range', range)).toEqual(before);
});

it('each write is applied exactly once', async () => {
  const value = Buffer.alloc(100_000, 'x');
  await answerTo('Put', [putA]);
  await answerTo('Put', [messageOf(PutRequestSchema, { key, value })]);

  expect(served.node.asked.filter((kind) => kind === 'propose')).toHaveLength(5);
});

it('each call is counted once by status, including cancelled calls', async () => {
  await answerTo('Put', [putA]);
  await answerTo('Put', [messageOf(PutRequestSchema, {})]);
  await answerTo('Put', [putA], throughLibrary);
  served.node.gate = new Promise(() => {});
  const asked = served.node.asked.length;
  const stream = beginCall(session, 'Put');
  stream.end(putA);
  await expect.poll(() => served.node.asked.length).toBe(asked + 1);
  stream.close(constants.NGHTTP2_CANCEL);
  await once(stream, 'close');

  const metrics = await (await fetch(`${served.url}/metrics`)).text();

  const counts = [
    ...metrics.matchAll(/grpc_server_handled_total\{grpc_code="(\w+)",grpc_method="Put".*?\} ([1-9]\d*)/g),
  ];
  expect(Object.fromEntries(counts.map(([, code, count]) => [code, count]))).toEqual({
    OK: '2',
    InvalidArgument: '1',
    Canceled: '1',
  });
});
