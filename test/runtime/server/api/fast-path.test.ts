/** The fast path serves small calls without creating message objects, and sends the same bytes. */

import { once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import fc from 'fast-check';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { NodeStoppedError } from '../../../../runtime/base/errors.ts';
import { SingleKeyMessage } from '../../../../runtime/server/api/etcd/fast-path.ts';
import { HeaderWriter } from '../../../../runtime/server/api/etcd/kv-responses/protobuf-fields.ts';
import {
  PutRequestSchema,
  PutResponseSchema,
  RangeRequestSchema,
  RangeResponseSchema,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import type { ShortMessage } from '../../../../runtime/server/http2/server-stream.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { grant, key as keyOf, put } from '../../store/kv-driver.ts';
import { beginCall, enveloped } from './raw-grpc.ts';
import { type Served, serve } from './served.ts';

let served: Served;
let session: ClientHttp2Session;
beforeEach(async () => {
  served = await serve();
  session = connect(served.url);
  onTestFinished(() => session.destroy());
});

async function call(method: string, message: Uint8Array): Promise<Buffer> {
  const stream = beginCall(session, method);
  stream.end(enveloped(message));
  return (await buffer(stream)).subarray(5);
}

async function rangeOf(name: string) {
  const message = toBinary(RangeRequestSchema, create(RangeRequestSchema, { key: Buffer.from(name) }));
  return fromBinary(RangeResponseSchema, await call('Range', message));
}

function written(message: ShortMessage): Buffer {
  const target = Buffer.alloc(message.mostBytes + 3);
  return target.subarray(3, message.write(target, 3));
}

const revision = fc.oneof(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: 2 ** 53 - 1 }));
const id = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const header = fc.record({ clusterId: id, memberId: id, revision, raftTerm: id });
const pair = fc.record({
  key: fc.uint8Array({ minLength: 1, maxLength: 300 }),
  createRevision: revision,
  modRevision: revision,
  version: revision,
  lease: fc.oneof(fc.constant(0n), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })),
  value: fc.uint8Array({ maxLength: 300 }),
});

it('the encoded messages match those of the protobuf library', () => {
  const property = fc.property(
    header,
    fc.option(pair, { nil: undefined }),
    ({ revision, ...rest }, found) => {
      const writer = new HeaderWriter(rest);
      const fields = { header: { ...rest, revision: BigInt(revision) } };
      const kvs = [found]
        .flatMap((known) => known ?? [])
        .map(({ key, value, lease, ...numbers }) => ({
          key,
          lease,
          value,
          createRevision: BigInt(numbers.createRevision),
          modRevision: BigInt(numbers.modRevision),
          version: BigInt(numbers.version),
        }));
      const response = create(RangeResponseSchema, { ...fields, kvs, count: BigInt(kvs.length) });
      const record = found && { ...found, key: keyOf(Buffer.from(found.key).toString('latin1')) };
      const message = new SingleKeyMessage(writer, revision, record);

      expect(written(message)).toEqual(enveloped(toBinary(RangeResponseSchema, response)));
      expect(written(new SingleKeyMessage(writer, revision))).toEqual(
        enveloped(toBinary(PutResponseSchema, create(PutResponseSchema, fields))),
      );
    },
  );
  fc.assert(property);
});

it.each(['', 'x', 'x'.repeat(200), 'x'.repeat(20_000)])(
  'a read returns the value that was put',
  async (text) => {
    const value = Buffer.from(text);
    const message = toBinary(PutRequestSchema, create(PutRequestSchema, { key: Buffer.from('a'), value }));

    const answer = fromBinary(PutResponseSchema, await call('Put', message));

    expect(answer.header?.revision).toBe(2n);
    const { kvs } = await rangeOf('a');
    expect(kvs.map((pair) => Buffer.from(pair.value).toString())).toEqual([text]);
  },
);

it('a read returns the lease of a key', async () => {
  await served.node.propose(encodeRequest(grant(7n)));
  await served.node.propose(encodeRequest(put('a', 'value', { lease: 7n })));

  expect((await rangeOf('a')).kvs).toMatchObject([{ lease: 7n }]);
});

it('reads that arrive together share one ReadIndex request', async () => {
  await served.node.propose(encodeRequest(put('a', 'value')));

  const answers = await Promise.all(Array.from({ length: 20 }, () => rangeOf('a')));

  expect(answers.map(({ count }) => count)).toEqual(Array(20).fill(1n));
  const reads = served.node.asked.filter((kind) => kind === 'read').length;
  expect(reads).toBeGreaterThan(0);
  expect(reads).toBeLessThan(10);
});

it('a read that is confirmed while a command is half applied sees the preceding state', async () => {
  await served.node.propose(encodeRequest(put('a', 'value')));
  let confirm = () => {};
  served.node.gate = new Promise((resolve) => {
    confirm = resolve;
  });
  const answer = rangeOf('a');
  await expect.poll(() => served.node.asked.length).toBe(2);

  served.node.isMidCommand = true;
  confirm();

  expect((await answer).kvs).toHaveLength(1);
  expect(served.node.asked).toEqual(['propose', 'read', 'read']);
});

it('a read that the cluster cannot confirm fails', async () => {
  served.node.failure = new Error('no majority');

  expect((await call('Range', Buffer.from([10, 1, 97]))).length).toBe(0);
  expect(served.failures).toHaveLength(1);
});

it('a read fails, and the process survives, if the node stops after it has confirmed the read', async () => {
  const { node } = served;
  const read = node.read.bind(node);
  node.read = (query) => {
    node.status = () => {
      throw new NodeStoppedError('Stopped.');
    };
    return read(query);
  };
  const stream = beginCall(session, 'Range');

  stream.end(enveloped(Buffer.from([10, 1, 97])));
  const [trailers] = await once(stream.resume(), 'trailers');

  expect(decodeURI(trailers['grpc-message'])).toBe('etcdserver: server stopped');
});

// V8 keeps the prototype of a generator function, and all that it captures, until a full collection.
it('a large response creates no generator function, which would keep the response alive', async () => {
  const RESPONSES = 30;
  await served.node.propose(encodeRequest(put('a', 'x'.repeat(100_000))));
  const next = vi.spyOn(Object.getPrototypeOf(async function* () {}).prototype, 'next');
  onTestFinished(() => next.mockRestore());

  for (let count = 0; count < RESPONSES; count += 1) expect((await rangeOf('a')).kvs).toHaveLength(1);

  const prototypes = new Set(next.mock.contexts.map((generator) => Object.getPrototypeOf(generator)));
  expect(next.mock.contexts.length).toBeGreaterThan(RESPONSES);
  expect(prototypes.size).toBeLessThan(RESPONSES);
});
