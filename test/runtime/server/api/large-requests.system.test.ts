/** Requests that would be slow to parse are parsed in slices, or rejected before parsing. */
import { gzipSync } from 'node:zlib';
import { create, toBinary } from '@bufbuild/protobuf';
import { createClient, type Transport } from '@connectrpc/connect';
import {
  compressionGzip,
  createConnectTransport,
  createGrpcTransport,
  createGrpcWebTransport,
} from '@connectrpc/connect-node';
import { describe, expect, it } from 'vitest';
import { readRequest } from '../../../../runtime/server/api/http/json-request.ts';
import { hasTooManyFields } from '../../../../runtime/server/api/http/rpc/field-limits.ts';
import {
  AuthenticateRequestSchema,
  KV,
  RangeRequestSchema,
  TxnRequestSchema,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { base64, post, serve } from './served.ts';

const mebibyte = 1024 * 1024;
const value = Buffer.from(Array.from({ length: mebibyte }, (_, at) => (at * 7 + (at >> 8)) & 255));
const key = Buffer.from('key');

async function put(body: string, path = 'put') {
  const { url } = await serve();
  const answer = await post(`${url}/v3/kv/${path}`, body);
  const kv = createClient(KV, createGrpcTransport({ baseUrl: url }));
  const { kvs } = await kv.range({ key });
  return { answer, stored: Buffer.from(kvs[0]?.value ?? []) };
}

describe('a gzip-compressed request', () => {
  const valid = gzipSync(toBinary(RangeRequestSchema, create(RangeRequestSchema, { key })));

  it.each([
    ['is served', valid, 'grpc-status: 0'],
    ['may be empty', Buffer.alloc(0), 'key%20is%20not%20provided'],
    ['is rejected if it expands beyond the limit', gzipSync(Buffer.alloc(3 * mebibyte)), 'grpc-status: 8'],
    ['is rejected if it is not gzip', Buffer.from('not gzip'), 'grpc-status: 3'],
    ['is rejected if it is truncated', valid.subarray(0, 12), 'grpc-status: 13'],
  ])('%s', async (_, message, expected) => {
    const { url } = await serve();
    const head = Buffer.alloc(5, 1);
    head.writeUInt32BE(message.length, 1);

    const response = await fetch(`${url}/etcdserverpb.KV/Range`, {
      method: 'POST',
      headers: { 'content-type': 'application/grpc-web+proto', 'grpc-encoding': 'gzip' },
      body: Buffer.concat([head, message]),
    });

    expect(await response.text()).toContain(`${expected}\r\n`);
  });
});

describe('a large value in JSON', () => {
  const encoded = value.toString('base64');

  it.each([
    ['as it is', encoded],
    ['with slashes escaped', encoded.replaceAll('/', '\\/')],
    ['in lines', encoded.replace(/.{76}/g, '$&\\r\\n')],
    ['in the alphabet of URLs', value.toString('base64url')],
  ])('is stored, written %s', async (_, text) => {
    const { stored } = await put(`{"key":"${base64('key')}","value":"${text}"}`);

    expect(stored.equals(value)).toBe(true);
  });

  it('is stored by a transaction, together with small ones', async () => {
    const puts = [`{"request_put":{"key":"${base64('a')}","value":"${base64('small')}"}}`];
    puts.push(`{"requestPut":{"key":"${base64('key')}","value":"${encoded}"}}`);

    const { answer, stored } = await put(`{"success":[${puts}]}`, 'txn');

    expect(answer[0]).toBe(200);
    expect(stored.equals(value)).toBe(true);
  });

  it.each([
    ['{"value":"?"}', 'put', 'PutRequest.value'],
    ['{"compare":[{"target":"VALUE","value":"?"}]}', 'txn', 'Compare.value'],
    ['{"success":[{"request_range":{"range_end":"?"}}]}', 'txn', 'RangeRequest.range_end'],
  ])('that is not base64 in %s is rejected, and the error names its field', async (body, path, field) => {
    for (const wrong of ['!', '=', 'Ä']) {
      const text = `${encoded.slice(0, mebibyte)}${wrong}${encoded.slice(mebibyte)}`;

      const { answer } = await put(body.replace('?', text), path);

      expect(answer[0]).toBe(400);
      expect(JSON.parse(answer[1]).message).toContain(
        `cannot decode field etcdserverpb.${field} from JSON: invalid base64 string. Keys and`,
      );
    }
  });
});

describe.each([
  ['gRPC with JSON', (baseUrl: string) => createGrpcTransport({ baseUrl, useBinaryFormat: false })],
  [
    'gRPC, compressed',
    (baseUrl: string) => createGrpcTransport({ baseUrl, sendCompression: compressionGzip }),
  ],
  [
    'gRPC-web with JSON',
    (baseUrl: string) => createGrpcWebTransport({ baseUrl, httpVersion: '1.1', useBinaryFormat: false }),
  ],
  ['Connect with JSON', (baseUrl: string) => createConnectTransport({ baseUrl, httpVersion: '1.1' })],
  [
    'Connect with JSON, compressed',
    (baseUrl: string) =>
      createConnectTransport({ baseUrl, httpVersion: '1.1', sendCompression: compressionGzip }),
  ],
] as [string, (baseUrl: string) => Transport][])('over %s', (_, transport) => {
  it('a large value is stored, and invalid requests are still rejected', async () => {
    const kv = createClient(KV, transport((await serve()).url));

    await kv.put({ key, value });

    const { kvs } = await kv.range({ key });
    expect(value.equals(kvs[0]?.value ?? Buffer.alloc(0))).toBe(true);
    await expect(kv.put({ value })).rejects.toMatchObject({ rawMessage: 'etcdserver: key is not provided' });
  });
});

describe('a long text field in JSON', () => {
  const password = 'pässword "1"\n'.repeat(10_000);
  const body = JSON.stringify({ name: 'root', password });

  it('keeps its value', async () => {
    expect((await readRequest(AuthenticateRequestSchema, body)).password).toBe(password);
  });

  it('is rejected if it has an invalid escape sequence', async () => {
    const reading = readRequest(AuthenticateRequestSchema, body.replace('\\n', '\\x'));

    await expect(reading).rejects.toThrow('[invalid_argument]');
  });
});

describe('a request with too many elements is rejected before it is parsed', () => {
  const empties = (count: number) => Buffer.from('1200'.repeat(count), 'hex');
  const tooMany = 'etcdserver: too many operations in txn request';

  it('in JSON', async () => {
    const { answer } = await put(`{"success":[${Array(100_000).fill('{}')}]}`, 'txn');

    expect(JSON.parse(answer[1])).toMatchObject({ code: 3, message: tooMany });
  });

  it.each([
    ['as it is', 0, empties(100_000)],
    ['compressed', 1, gzipSync(empties(100_000))],
  ])('over gRPC, %s', async (_, flags, message) => {
    const { url } = await serve();
    const head = Buffer.alloc(5, flags);
    head.writeUInt32BE(message.length, 1);

    const response = await fetch(`${url}/etcdserverpb.KV/Txn`, {
      method: 'POST',
      headers: { 'content-type': 'application/grpc-web+proto', 'grpc-encoding': 'gzip' },
      body: Buffer.concat([head, message]),
    });

    expect(await response.text()).toContain('too%20many%20operations%20in%20txn%20request');
  });

  it('a transaction with the maximum number of operations is accepted', () => {
    const operation = { request: { case: 'requestPut', value: { key, value: key, prevKv: true } } } as const;
    const inner = {
      request: { case: 'requestTxn', value: { success: Array(127).fill(operation) } },
    } as const;
    const most = create(TxnRequestSchema, { success: Array(32).fill(inner) });

    expect(hasTooManyFields(TxnRequestSchema, toBinary(TxnRequestSchema, most))).toBe(false);
    expect(hasTooManyFields(TxnRequestSchema, empties(20_000))).toBe(true);
    expect(hasTooManyFields(RangeRequestSchema, Buffer.from('0800'.repeat(70_000), 'hex'))).toBe(true);
  });
});
