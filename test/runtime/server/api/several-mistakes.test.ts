/** A request that is invalid in several ways gets the same error as from etcd 3.4.23. */
import type { MessageInitShape, UnknownEnum } from '@bufbuild/protobuf';
import { type Client, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, expect, it } from 'vitest';
import { Lease } from '../../../../runtime/server/api/protocol/lease_pb.ts';
import {
  AlarmRequest_AlarmAction,
  AlarmType,
  KV,
  Maintenance,
  type RequestOpSchema,
} from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { type Served, serve } from './served.ts';

const [key, missing, nothing] = [Buffer.from('key'), Buffer.from('missing'), Buffer.alloc(0)];
const unknown = 9 as UnknownEnum;
const large = Buffer.alloc(1_600_000);

type Operation = MessageInitShape<typeof RequestOpSchema>;
const put = (value: object): Operation => ({ request: { case: 'requestPut', value: { key, ...value } } });
const range = (value: object): Operation => ({ request: { case: 'requestRange', value: { key, ...value } } });
const nested = (...success: Operation[]): Operation => ({
  request: { case: 'requestTxn', value: { success } },
});
const noOperation: Operation = { request: { case: undefined } };
const many = Array<Operation>(129).fill(range({}));

const valueProvided = put({ ignoreValue: true, value: key });
const unknownKey = put({ key: missing, ignoreValue: true });
const unknownLease = put({ lease: 99n });
const future = range({ revision: 9n });
const compacted = range({ revision: 1n });
const invalidSort = range({ sortTarget: unknown });

let served: Served;
let kv: Client<typeof KV>;
beforeEach(async () => {
  served = await serve();
  kv = createClient(KV, createGrpcTransport({ baseUrl: served.url }));
  for (let puts = 0; puts < 3; puts++) await kv.put({ key });
  await kv.compact({ revision: 3n });
});

it.each([
  ['key is not provided', { key: nothing, ignoreValue: true, value: key, lease: 99n }],
  ['value is provided', { key: missing, ignoreValue: true, value: key, ignoreLease: true, lease: 99n }],
  ['value is provided', { key, ignoreValue: true, value: large }],
  ['lease is provided', { key: missing, ignoreLease: true, lease: 99n }],
  ['request is too large', { key, value: large, lease: 99n }],
  ['requested lease not found', { key: missing, ignoreValue: true, lease: 99n }],
])('a put: %s', async (text, request) => {
  await expect(kv.put(request)).rejects.toMatchObject({ rawMessage: `etcdserver: ${text}` });
});

it.each([
  ['key is not provided', { key: nothing, sortTarget: unknown, revision: 9n }],
  ['key is not provided', { key: nothing, sortOrder: unknown }],
  ['invalid sort option', { key, sortOrder: unknown, revision: 9n }],
])('a range: %s', async (text, request) => {
  await expect(kv.range(request)).rejects.toMatchObject({ rawMessage: `etcdserver: ${text}` });
});

it.each([
  ['too many operations in txn request', { compare: [{}], success: many, failure: [noOperation] }],
  ['too many operations in txn request', { success: [nested(...many), noOperation] }],
  ['key is not provided', { compare: [{}], success: [valueProvided], failure: [noOperation] }],
  ['key is not provided', { success: [range({ key: nothing, sortTarget: unknown })] }],
  ['key is not provided', { success: [nested(put({ key: nothing })), invalidSort] }],
  ['key is not provided', { compare: [{ key, target: unknown }], success: [put({ key: nothing })] }],
  ['value is provided', { success: [valueProvided, noOperation] }],
  ['value is provided', { success: [put({}), put({}), valueProvided] }],
  ['key not found', { success: [noOperation, valueProvided] }],
  ['duplicate key given in txn request', { success: [future, unknownLease, put({})] }],
  ['request is too large', { success: [future, put({ value: large, lease: 99n })] }],
  ['key not found', { success: [future, unknownKey] }],
  ['key not found', { success: [put({ key: missing, ignoreValue: true, lease: 99n })] }],
  ['requested lease not found', { success: [unknownLease, unknownKey] }],
  ['requested lease not found', { success: [compacted, nested(unknownLease)] }],
  ['mvcc: required revision has been compacted', { success: [nested(compacted), future] }],
])('a transaction: %s', async (text, request) => {
  await expect(kv.txn(request)).rejects.toMatchObject({ rawMessage: `etcdserver: ${text}` });
});

it('when the quota is exceeded, a put and a lease grant fail with that error first', async () => {
  const transport = createGrpcTransport({ baseUrl: served.url });
  const lease = createClient(Lease, transport);
  const tooLong = { TTL: 2n ** 40n };
  await expect(lease.leaseGrant(tooLong)).rejects.toMatchObject({
    rawMessage: 'etcdserver: too large lease TTL',
  });

  const alarm = { action: AlarmRequest_AlarmAction.ACTIVATE, alarm: AlarmType.NOSPACE };
  await createClient(Maintenance, transport).alarm(alarm);

  const mistaken = { key: missing, ignoreValue: true, lease: 99n };
  for (const call of [() => lease.leaseGrant(tooLong), () => kv.put(mistaken)])
    await expect(call()).rejects.toMatchObject({ rawMessage: 'etcdserver: mvcc: database space exceeded' });
});
