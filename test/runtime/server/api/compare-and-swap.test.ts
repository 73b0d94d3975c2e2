/**
 * Kubernetes' transaction has fast paths in the API and in the store. Each is compared with the general one.
 */

import { once } from 'node:events';
import { connect } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import type { ApiServerOptions } from '../../../../runtime/server/api/api-server.ts';
import { compareAndSwapIn } from '../../../../runtime/server/api/etcd/fast-requests.ts';
import { txnRequestOf } from '../../../../runtime/server/api/etcd/request-translation.ts';
import { Compare_CompareTarget, TxnRequestSchema } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../../runtime/store/requests.ts';
import { del, grant, key, put, range, txn } from '../../store/kv-driver.ts';
import type { FakeNode } from './fake-node.ts';
import { beginCall, enveloped } from './raw-grpc.ts';
import { serve } from './served.ts';

function swap(name: string, revision: bigint, hasGet = true, valueBytes = 3): Buffer {
  const key = Buffer.from(name);
  const message = create(TxnRequestSchema, {
    compare: [
      { key, target: Compare_CompareTarget.MOD, targetUnion: { case: 'modRevision', value: revision } },
    ],
    success: [{ request: { case: 'requestPut', value: { key, value: Buffer.alloc(valueBytes, 'v') } } }],
    failure: hasGet ? [{ request: { case: 'requestRange', value: { key } } }] : [],
  });
  return Buffer.from(toBinary(TxnRequestSchema, message));
}

const parsed = (body: Buffer) => txnRequestOf(fromBinary(TxnRequestSchema, body), 128);

it('the fast parser reads the updates and creations of Kubernetes', () => {
  const names = fc.string({ minLength: 1, maxLength: 200, size: 'max' });
  const bodies = fc.tuple(names, fc.bigInt(0n, 2n ** 48n), fc.boolean(), fc.integer({ min: 1, max: 16_000 }));

  fc.assert(
    fc.property(bodies, (fields) => {
      const body = swap(...fields);
      expect(compareAndSwapIn(body, 0)).toEqual(parsed(body));
    }),
    { numRuns: 30 },
  );
});

it('after any change of one byte, the fast parser agrees with the general one or declines', () => {
  const valid = swap('ab', 300n);
  const changed = [...valid.keys()].flatMap((at) => [
    valid.subarray(0, at),
    Buffer.concat([valid, valid.subarray(at)]),
    ...Array.from({ length: 256 }, (_, byte) => Buffer.from(valid).fill(byte, at, at + 1)),
  ]);

  const accepted = [...changed, swap('', 1n), swap('a', -1n), swap('a', 2n ** 54n)].filter((body) =>
    compareAndSwapIn(body, 0),
  );

  expect(accepted.length).toBeGreaterThan(valid.length);
  expect(accepted.map((body) => compareAndSwapIn(body, 0))).toEqual(accepted.map(parsed));
});

const NO_SPACE = { kind: 'alarm', action: 'activate', member: 1n } as const;

it.each<[string, Partial<ApiServerOptions>, (node: FakeNode) => unknown]>([
  ['an empty store', {}, () => {}],
  ['a large value', {}, (node) => node.propose(encodeRequest(put('a', 'x'.repeat(100_000))))],
  ['a NOSPACE alarm', {}, (node) => node.propose(encodeRequest(NO_SPACE))],
  ['a CORRUPT alarm', {}, (node) => Object.assign(node, { isCorrupt: () => true })],
  ['a small request limit', { maxRequestBytes: 60 }, () => {}],
  ['no operations allowed', { maxTxnOps: 0 }, () => {}],
])('both paths of the API send the same responses with %s', async (_, options, prepare) => {
  const responsesWith = async (headers: Record<string, string>) => {
    const { node, url } = await serve(options);
    const session = connect(url);
    onTestFinished(() => session.destroy());
    await prepare(node);
    const responses: unknown[] = [];
    for (const body of [swap('a', 0n, false), swap('a', 0n, false), swap('a', 1n), swap('a', 2n)]) {
      const stream = beginCall(session, 'Txn', headers).end(enveloped(body));
      const [bytes, [trailers]] = await Promise.all([buffer(stream), once(stream, 'trailers')]);
      responses.push(bytes.toString('hex'), trailers['grpc-status'], trailers['grpc-message']);
    }
    return responses;
  };

  // A call with this header takes the general path.
  expect(await responsesWith({})).toEqual(await responsesWith({ hasleader: 'false' }));
});

it('both paths of the store agree on transactions that differ from a swap in one way', () => {
  const states: KvRequest[][] = [
    [],
    [put('a', 'old', { lease: 7n })],
    [put('a'), del('a')],
    [put('aa')],
    [NO_SPACE],
  ];
  const txns = [0, 2, 3].flatMap((value) => {
    const same = { key: key('a'), rangeEnd: key(''), target: 'mod', result: 'equal', value } as const;
    const others = [{ result: 'less' }, { target: 'version' }, { rangeEnd: key('b') }] as const;
    const options = [
      { prevKv: true },
      { ignoreValue: true },
      { ignoreLease: true },
      { lease: 7n },
      { key: key('') },
    ];
    const failures = [
      [],
      [range('a')],
      [range('')],
      [put('a', 'x', { ignoreValue: true })],
      Array(129).fill(range('a')),
    ];
    return [
      ...others.map((other) => txn([{ ...same, ...other }], [put('a')])),
      ...options.map((option) => txn([same], [put('a', '', option)])),
      ...failures.map((failure) => txn([same], [put('a', 'new')], failure)),
      txn([same, { ...same, value: 9 }], [put('a')]),
      txn([same], [put('a'), put('b')]),
      txn([{ ...same, key: key('') }], [put('')]),
    ];
  });
  const outcomes = (method: 'apply' | 'applyInSlices') =>
    states.flatMap((state) =>
      txns.map((request) => {
        const machine = new KeyValueMachine();
        machine.onVersion(STORE_VERSION);
        for (const earlier of [grant(7n), ...state]) machine.apply(encodeRequest(earlier));
        const result = machine[method](encodeRequest(request));
        return [
          result,
          machine.query(encodeRequest(range('a', { rangeEnd: key('z') }))),
          machine.watchers.through,
        ];
      }),
    );

  // Only `applyInSlices`, which a node calls, has the fast path.
  expect(outcomes('applyInSlices')).toEqual(outcomes('apply'));
});
