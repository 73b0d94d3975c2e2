/** Compares the JSON of watch responses, which is written directly, with that of protobuf-es. */

import { toJson } from '@bufbuild/protobuf';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { watchResult } from '../../runtime/server/api/etcd/watch/watch-result.ts';
import { watchResponse } from '../../runtime/server/api/etcd/watch/watch-translation.ts';
import { watchResponseJson } from '../../runtime/server/api/http/gateway/watch-json.ts';
import { WatchResponseSchema } from '../../runtime/server/api/protocol/rpc_pb.ts';
import type { ByteString } from '../../runtime/store/byte-string.ts';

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
    isCreated: fc.boolean(),
    isCanceled: fc.boolean(),
    isFragment: fc.boolean(),
    compactRevision: count,
    cancelReason: fc.constantFrom('', 'etcdserver: "x"'),
    events: fc.array(event, { maxLength: 4 }),
  })
  .map(({ watchId, ...more }) => watchResult(watchId, 1, more));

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
