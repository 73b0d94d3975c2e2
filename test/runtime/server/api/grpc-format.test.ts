/** Unusual calls that no client library sends, compared with the responses of etcd 3.4.23. */
import { expect, it } from 'vitest';
import { isGrpcType, plainContentType } from '../../../../runtime/server/api/http/rpc/grpc-format.ts';
import { Flag, FrameType } from '../../../../runtime/server/http2/frames.ts';
import { HeaderDecoder } from '../../../../runtime/server/http2/hpack/header-decoder.ts';
import { data, endsStream, headers, RawClient } from '../http2/raw-client.ts';
import { serve } from './served.ts';

const PUT = '/etcdserverpb.KV/Put';
const STATUS = '/etcdserverpb.Maintenance/Status';
const WATCH = '/etcdserverpb.Watch/Watch';
/** Messages that contain only a key, and a watch request for that key. */
const key = Buffer.from('0a016b', 'hex');
const watch = Buffer.from('0a030a016b', 'hex');

function message(content: Buffer, format = 0): Buffer {
  const prefix = Buffer.alloc(5);
  prefix[0] = format;
  prefix.writeUInt32BE(content.length, 1);
  return Buffer.concat([prefix, content]);
}

interface Call {
  readonly path?: string;
  readonly type?: string;
  readonly encoding?: string;
  readonly messages: readonly Buffer[];
}

/** Returns the final status of the response: the HTTP status, or the gRPC status and its message. */
async function answerTo({
  path = PUT,
  type = 'application/grpc',
  encoding,
  messages,
}: Call): Promise<string> {
  const client = await RawClient.connect(Number(new URL((await serve()).url).port));
  const fields = {
    ':method': 'POST',
    ':scheme': 'http',
    ':path': path,
    ':authority': 'a',
    'content-type': type,
  };
  const received = client.until(endsStream(1));

  client.send(headers(1, encoding === undefined ? fields : { ...fields, 'grpc-encoding': encoding }));
  for (const each of messages) client.send(data(1, each));
  client.send(data(1, '', Flag.endStream));

  const decoder = new HeaderDecoder(65_536);
  const blocks = (await received).filter((each) => each.type === FrameType.headers);
  const answer = Object.fromEntries(
    blocks.flatMap(({ payload }) => decoder.decode(payload) ?? []).map(({ name, value }) => [name, value]),
  );
  if (answer['grpc-status'] === undefined) return answer[':status'] as string;
  return `${answer['grpc-status']} ${decodeURI(answer['grpc-message'] ?? '')}`.trim();
}

it.each([
  'application/grpc;charset=utf-8',
  'application/grpc; charset=utf-8',
  'application/grpc+proto;charset=utf-8',
  'application/grpc+proto; charset=utf-8; x=y',
  'application/grpc;',
  'application/grpc+',
  'application/grpc+other',
  'Application/gRPC',
])('the content type %s is gRPC with protobuf', async (type) => {
  expect(await answerTo({ type, messages: [message(key)] })).toBe('0');
});

it.each(['application/grpcx', 'application/grpc-other', 'text/plain', ''])(
  'the content type "%s" is not supported',
  async (type) => {
    expect(await answerTo({ type, messages: [message(key)] })).toBe('415');
  },
);

// With a pattern that backtracks, these would block the server for hours.
it('a content type may contain any number of spaces', () => {
  const spaces = ' '.repeat(4_000_000);

  expect(isGrpcType(`application/grpc${spaces}x`)).toBe(false);
  expect(plainContentType(`application/grpc+${spaces}x`)).toBe('application/grpc+proto');
  expect(plainContentType(`application/grpc${spaces}+json${spaces};x`)).toBe('application/grpc+json');
});

it.each([
  ['a fast-path call', PUT, [message(key, 2)], 2],
  ['another call', STATUS, [message(Buffer.alloc(0), 3)], 3],
  ['a large message', PUT, cut(message(Buffer.alloc(300_000), 255), 16_000), 255],
  ['a stream', WATCH, [message(watch), message(watch, 128)], 128],
  ['a stream whose messages come in pieces', WATCH, [...cut(message(watch)), ...cut(message(watch, 2))], 2],
])('an unknown format is rejected in %s', async (_, path, messages, format) => {
  expect(await answerTo({ path, messages })).toBe(`13 grpc: received unexpected payload format ${format}`);
});

it('an empty encoding means that messages are not compressed', async () => {
  const answers = [0, 1].map((format) => answerTo({ encoding: '', messages: [message(key, format)] }));

  expect(await Promise.all(answers)).toEqual(['0', expect.stringMatching(/^13 /)]);
});

function cut(bytes: Buffer, size = 1): Buffer[] {
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
}
