/** Compares watch responses, whose JSON and protobuf are written directly, with those of protobuf-es. */

import { toBinary, toJson } from '@bufbuild/protobuf';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { HeaderWriter } from '../../../../runtime/server/api/etcd/kv-responses/protobuf-fields.ts';
import { watchResponseChunks } from '../../../../runtime/server/api/etcd/watch/watch-protobuf.ts';
import { type WatchResult, watchResult } from '../../../../runtime/server/api/etcd/watch/watch-result.ts';
import { watchResponse } from '../../../../runtime/server/api/etcd/watch/watch-translation.ts';
import { watchResponseJson } from '../../../../runtime/server/api/http/gateway/watch-json.ts';
import { WatchResponseSchema } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';

const int64 = fc.oneof(fc.constant(0n), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }));
const uint64 = fc.oneof(fc.constant(0n), fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }));
const count = fc.oneof(fc.constant(0), fc.maxSafeNat());
const bytes = fc.uint8Array({ maxLength: 100 });
const header = fc.record({
  $typeName: fc.constant('etcdserverpb.ResponseHeader' as const),
  clusterId: uint64,
  memberId: uint64,
  revision: int64,
  raftTerm: uint64,
});
const pair = fc.record({
  key: bytes.map((key) => Buffer.from(key).toString('latin1') as ByteString),
  createRevision: count,
  modRevision: count,
  version: count,
  lease: int64,
  value: bytes,
});
const event = fc.record({
  kind: fc.constantFrom('put' as const, 'delete' as const),
  pair,
  previous: fc.option(pair, { nil: undefined }),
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

it('a directly written watch response has the same bytes as that of protobuf-es', async () => {
  await fc.assert(
    fc.asyncProperty(answer, header, async (answer, header) => {
      const general = toJson(WatchResponseSchema, watchResponse({ answer, header }), {
        useProtoFieldName: true,
      });

      let text = '';
      for await (const part of watchResponseJson({ answer, header })) text += part;

      expect(text).toBe(JSON.stringify(general));
    }),
    { numRuns: 500 },
  );
});

function expectProtobuf(results: readonly WatchResult[], writer: HeaderWriter): Buffer[] {
  const general = results.flatMap((answer) => {
    const header = writer.message(answer.revision);
    const message = toBinary(WatchResponseSchema, watchResponse({ answer, header }));
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(message.length, 1);
    return [prefix, message];
  });
  const chunks = [...watchResponseChunks({ results, bytes: 0 }, writer)];
  expect(Buffer.concat(chunks).equals(Buffer.concat(general))).toBe(true);
  return chunks;
}

it('a batch of protobuf responses has the same bytes too, also if watchers share their events', () => {
  const property = fc.property(fc.array(answer, { maxLength: 4 }), header, (answers, header) => {
    const results = answers.flatMap((each) => [each, { ...each, watchId: 7n }]);

    expectProtobuf(results, new HeaderWriter(header));
    expectProtobuf(results.toReversed(), new HeaderWriter(header));
  });
  fc.assert(property, { numRuns: 300 });
});

it('a response with many events is written in chunks, for each watcher that shares them', () => {
  const pair = {
    key: 'a' as ByteString,
    createRevision: 2,
    version: 1,
    lease: 0n,
    value: new Uint8Array(1000),
  };
  const events = Array.from({ length: 200 }, (_, modRevision) => {
    return { kind: 'put', pair: { ...pair, modRevision }, previous: undefined } as const;
  });
  const results = [1n, 2n].map((watchId) => watchResult(watchId, 200, { events }));

  const chunks = expectProtobuf(results, new HeaderWriter({ clusterId: 1n, memberId: 2n, raftTerm: 3n }));

  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(70_000);
});
