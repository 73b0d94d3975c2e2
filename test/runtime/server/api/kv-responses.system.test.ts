/**
 * KV responses are byte-identical to those of the generic encoders, whole or in chunks, over every protocol.
 * Large responses respect backpressure.
 */
import { request as httpRequest } from 'node:http';
import { connect as http2Connect } from 'node:http2';
import { isDeepStrictEqual } from 'node:util';
import { toBinary, toJson } from '@bufbuild/protobuf';
import { type Client, createClient } from '@connectrpc/connect';
import {
  createConnectTransport,
  createGrpcTransport,
  createGrpcWebTransport,
} from '@connectrpc/connect-node';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { KvResponse } from '../../../../runtime/server/api/etcd/kv-responses/kv-response.ts';
import { HeaderWriter } from '../../../../runtime/server/api/etcd/kv-responses/protobuf-fields.ts';
import {
  DeleteRangeResponseSchema,
  KV,
  PutResponseSchema,
  RangeResponseSchema,
  TxnResponseSchema,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { encodeResult } from '../../../../runtime/store/result-encoding.ts';
import type { KeyValue, OperationResult } from '../../../../runtime/store/results.ts';
import { key, put } from '../../store/kv-driver.ts';
import { deleteRangeResponse, putResponse, rangeResponse, txnResponse } from './general-responses.ts';
import { beginCall } from './raw-grpc.ts';
import { post, type Served, serve } from './served.ts';

const count = fc.oneof(fc.constant(0), fc.nat(300), fc.maxSafeNat());
const keyValue: fc.Arbitrary<KeyValue> = fc.record({
  key: fc.string({ unit: 'binary', maxLength: 200 }).map((text) => key(text.replace(/[^\0-\xff]/gu, 'x'))),
  createRevision: count,
  modRevision: count,
  version: count,
  lease: fc.oneof(fc.constant(0n), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })),
  value: fc.uint8Array({ maxLength: 200 }),
});
const keyValues = fc.array(keyValue, { maxLength: 4 });

const { answer: anyAnswer } = fc.letrec<{ answer: OperationResult }>((tie) => ({
  answer: fc.oneof(
    { depthSize: 'small' },
    fc.record({ kind: fc.constant('range'), revision: count, kvs: keyValues, more: fc.boolean(), count }),
    fc.record({ kind: fc.constant('put'), revision: count, prevKv: fc.option(keyValue, { nil: undefined }) }),
    fc.record({ kind: fc.constant('deleteRange'), revision: count, deleted: count, prevKvs: keyValues }),
    fc.record({
      kind: fc.constant('txn'),
      revision: count,
      succeeded: fc.boolean(),
      answers: fc.array(tie('answer'), { maxLength: 3 }),
    }),
  ) as fc.Arbitrary<OperationResult>,
}));

const header = new HeaderWriter({ clusterId: 2n ** 64n - 1n, memberId: 7n, raftTerm: 2n });

/** The output of the generic encoders. */
function written(answer: OperationResult): { binary: Uint8Array; gateway: unknown; connect: unknown } {
  const message = header.message(answer.revision);
  const both = (schema: Parameters<typeof toJson>[0], message: Parameters<typeof toJson>[1]) => ({
    binary: toBinary(schema, message),
    gateway: toJson(schema, message, { useProtoFieldName: true }),
    connect: toJson(schema, message),
  });
  if (answer.kind === 'range') return both(RangeResponseSchema, rangeResponse(answer, message));
  if (answer.kind === 'put') return both(PutResponseSchema, putResponse(answer, message));
  if (answer.kind === 'deleteRange')
    return both(DeleteRangeResponseSchema, deleteRangeResponse(answer, message));
  return both(TxnResponseSchema, txnResponse(answer, message));
}

async function joined(pieces: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const all: Uint8Array[] = [];
  for await (const piece of pieces) all.push(Buffer.from(piece));
  return Buffer.concat(all);
}

it('a response is byte-identical to that of the generic encoders, whole or in chunks', async () => {
  await fc.assert(
    fc.asyncProperty(anyAnswer, async (answer) => {
      const expected = written(answer);
      const response = new KvResponse(encodeResult(answer), header);

      const { length, chunks } = await response.protobufChunks();
      const binary = await joined(chunks);

      expect(binary.equals(expected.binary)).toBe(true);
      expect(length).toBe(binary.length);
      expect(binary.equals(response.protobuf().subarray(5))).toBe(true);
      for (const [names, json] of [
        ['protobuf', expected.gateway],
        ['camelCase', expected.connect],
      ] as const) {
        expect((await joined(response.jsonChunks(names))).toString()).toBe(JSON.stringify(json));
        expect(Buffer.from(response.json(names)).toString()).toBe(JSON.stringify(json));
      }
    }),
    { numRuns: 500 },
  );
});

it('a response that the store did not encode is rejected', () => {
  const answer = encodeResult({ kind: 'range', revision: 3, kvs: [], more: false, count: 0 });
  const nested = Buffer.from(encodeResult({ kind: 'txn', revision: 3, succeeded: true, answers: [] }));
  nested.writeUInt32LE(1, nested.length - 4);
  const others = [
    answer.subarray(0, -1),
    Buffer.concat([answer, Buffer.of(0)]),
    nested,
    Buffer.of(9, ...answer.slice(1)),
  ];

  for (const bytes of others) {
    const response = new KvResponse(bytes, header);
    expect(() => response.protobuf()).toThrow('do all servers run the same version?');
    expect(() => response.json('protobuf')).toThrow('do all servers run the same version?');
  }
});

it('a chunk is about 64 KiB, whatever the response contains', async () => {
  const pair = { createRevision: 2, modRevision: 3, version: 2, lease: 0n, value: new Uint8Array(1000) };
  const kvs = Array.from({ length: 5000 }, (_, at) => ({ key: key(`k${at}`), ...pair }));
  const answer = encodeResult({ kind: 'range', revision: 3, kvs, more: false, count: 5000 });
  const large = new KvResponse(answer, header);

  for (const pieces of [(await large.protobufChunks()).chunks, large.jsonChunks('protobuf')]) {
    const lengths: number[] = [];
    for await (const piece of pieces) lengths.push(piece.length);
    expect(Math.max(...lengths)).toBeLessThan(70_000);
    expect(Math.min(...lengths.slice(0, -1))).toBeGreaterThanOrEqual(64 * 1024);
  }
});

const pairs = 3000;
const value = Buffer.alloc(100, 7);

async function serveMany(): Promise<Served> {
  const served = await serve();
  for (let at = 0; at < pairs; at++) {
    await served.node.propose(encodeRequest(put(`k${10_000 + at}`, value.toString())));
  }
  return served;
}

describe('a range of many keys is served', () => {
  const all = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };

  it.each([
    ['gRPC', (baseUrl: string) => createGrpcTransport({ baseUrl })],
    ['gRPC with JSON', (baseUrl: string) => createGrpcTransport({ baseUrl, useBinaryFormat: false })],
    ['gRPC-web', (baseUrl: string) => createGrpcWebTransport({ baseUrl, httpVersion: '1.1' })],
    [
      'Connect',
      (baseUrl: string) => createConnectTransport({ baseUrl, httpVersion: '1.1', useBinaryFormat: true }),
    ],
    ['Connect with JSON', (baseUrl: string) => createConnectTransport({ baseUrl, httpVersion: '2' })],
  ])('over %s', async (_, transport) => {
    const { url } = await serveMany();
    const kv: Client<typeof KV> = createClient(KV, transport(url));

    const answer = await kv.range(all);
    const { responses } = await kv.txn({ success: [{ request: { case: 'requestRange', value: all } }] });

    expect(answer).toMatchObject({ count: BigInt(pairs), header: { revision: BigInt(pairs + 1) } });
    expect(answer.kvs.map((pair) => Buffer.from(pair.key).toString()).at(-1)).toBe('k12999');
    expect(answer.kvs.every((pair) => value.equals(pair.value))).toBe(true);
    const nested = responses[0]?.response;
    // `toEqual` compares byte by byte, which takes seconds.
    expect(nested?.case === 'responseRange' && isDeepStrictEqual(nested.value.kvs, answer.kvs)).toBe(true);
  });

  it('over the gateway', async () => {
    const { url } = await serveMany();

    const [status, text] = await post(`${url}/v3/kv/range`, { key: 'aw==', range_end: 'bA==' });

    expect(status).toBe(200);
    expect(JSON.parse(text)).toMatchObject({ count: `${pairs}`, kvs: { length: pairs } });
  });
});

describe('a client that does not read its response', () => {
  /** Resolves when the server has abandoned the call. */
  function callAndWait(url: string, headers: Record<string, string>): Promise<string> {
    const session = http2Connect(url, { settings: { initialWindowSize: 1000 } });
    onTestFinished(() => session.destroy());
    const stream = beginCall(session, 'Range', { te: 'trailers', ...headers });
    stream.end(Buffer.from([0, 0, 0, 0, 6, 0x0a, 1, 0x6b, 0x12, 1, 0x6c]));
    return new Promise((resolve) => {
      for (const event of ['response', 'trailers'])
        stream.on(event, ({ 'grpc-status': status }) => status && resolve(`status ${status}`));
      stream.on('close', () => resolve(`reset ${stream.rstCode}`));
      stream.on('error', () => undefined);
    });
  }

  it('is cut off at its deadline, over gRPC', async () => {
    const { url } = await serveMany();

    const ending = await callAndWait(url, { 'grpc-timeout': '300m' });

    // On a busy machine, the deadline can pass before the response has begun.
    expect(['reset 8', 'status 4']).toContain(ending);
  });

  it('leaves nothing open when it disconnects', async () => {
    const { url, server, failures } = await serveMany();
    const body = JSON.stringify({ key: 'aw==', range_end: 'bA==' });

    await new Promise<void>((resolve) => {
      const request = httpRequest(`${url}/v3/kv/range`, { method: 'POST' }, (response) => {
        response.once('readable', () => {
          response.destroy();
          resolve();
        });
      });
      request.on('error', () => undefined);
      request.end(body);
    });

    await server.close(60_000);
    expect(failures).toEqual([]);
  });
});
