/** Compares watch responses, whose JSON and protobuf are written directly, with those of protobuf-es. */

import { toBinary, toJsonString } from '@bufbuild/protobuf';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { HeaderWriter } from '../../../../runtime/server/api/etcd/kv-responses/protobuf-fields.ts';
import { envelopedJsonFormat, gatewayFormat } from '../../../../runtime/server/api/etcd/watch/watch-json.ts';
import { protobufFormat } from '../../../../runtime/server/api/etcd/watch/watch-protobuf.ts';
import {
  type WatchFormat,
  type WatchResult,
  watchResult,
} from '../../../../runtime/server/api/etcd/watch/watch-result.ts';
import { watchResponse } from '../../../../runtime/server/api/etcd/watch/watch-translation.ts';
import { type WatchResponse, WatchResponseSchema } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';

const int64 = fc.oneof(fc.constant(0n), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }));
const uint64 = fc.oneof(fc.constant(0n), fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }));
const count = fc.oneof(fc.constant(0), fc.maxSafeNat());
const bytes = fc.uint8Array({ maxLength: 100 });
const header = fc.record({ clusterId: uint64, memberId: uint64, raftTerm: uint64 });
const key = fc.uint8Array({ minLength: 1 }).map((key) => Buffer.from(key).toString('latin1') as ByteString);
const event = key.chain((key) => {
  const pair = fc.record({
    key: fc.constant(key),
    createRevision: count,
    modRevision: count,
    version: count,
    lease: int64,
    value: bytes,
  });
  const kind = fc.constantFrom('put' as const, 'delete' as const);
  return fc.record({ kind, pair, previous: fc.option(pair, { nil: undefined }) });
});
const answer = fc
  .record({
    watchId: int64,
    revision: count,
    isCreated: fc.boolean(),
    isCanceled: fc.boolean(),
    isFragment: fc.boolean(),
    compactRevision: count,
    cancelReason: fc.constantFrom('', 'etcdserver: "x"', 'ü'.repeat(100)),
    events: fc.array(event, { maxLength: 4 }),
  })
  .map(({ watchId, revision, ...more }) => watchResult(watchId, revision, more));

function enveloped(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

const jsonOf = (response: WatchResponse, useProtoFieldName = false) =>
  toJsonString(WatchResponseSchema, response, { useProtoFieldName });

/** A piece for each event. */
function inPieces(result: WatchResult, { sizeOf }: WatchFormat): WatchResult[] {
  const lists = result.events.map((event) => [event]);
  const restBytes = lists.reduce((bytes, events) => bytes + (sizeOf?.(events) ?? 0), 0);
  const pieces = lists.map((events, at) => {
    const piece = { isFirst: at === 0, isLast: at === lists.length - 1, restBytes };
    return { ...result, events, piece };
  });
  return pieces.length > 0 ? pieces : [result];
}

it.each<[string, WatchFormat, (response: WatchResponse) => Buffer]>([
  ['protobuf', protobufFormat, (response) => enveloped(toBinary(WatchResponseSchema, response))],
  ['JSON', envelopedJsonFormat, (response) => enveloped(Buffer.from(jsonOf(response)))],
  ['gateway', gatewayFormat, (response) => Buffer.from(`{"result":${jsonOf(response, true)}}\n`)],
])(
  '%s responses have the bytes of protobuf-es, also in pieces or with shared events',
  (_, format, encode) => {
    const property = fc.property(fc.array(answer, { maxLength: 4 }), header, (answers, identity) => {
      const writer = new HeaderWriter(identity);
      const results = answers.flatMap((each) => [each, { ...each, watchId: 7n }]);
      const hexOf = (batches: (readonly WatchResult[])[]) =>
        Buffer.concat(batches.flatMap((results) => format.encode({ results, bytes: 0 }, writer))).toString(
          'hex',
        );

      const general = results.map((result) => encode(watchResponse(result, writer.message(result.revision))));

      const expected = Buffer.concat(general).toString('hex');
      expect(hexOf([results])).toBe(expected);
      expect(hexOf(results.flatMap((result) => inPieces(result, format)).map((piece) => [piece]))).toBe(
        expected,
      );
    });
    fc.assert(property, { numRuns: 200 });
  },
);
