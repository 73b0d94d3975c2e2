/**
 * The fixes in etcd's changelog that clients may assume from the version that raftchart reports. Each title
 * names the release of the fix. watch.system.test.ts has those about the compacted revision (3.5.16, 3.5.18).
 */
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, it } from 'vitest';
import { Lease } from '../../../../runtime/server/api/protocol/lease_pb.ts';
import { Auth, Cluster, KV, Maintenance } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { by, bytes, serveUsers } from '../auth/served-users.ts';
import { FakeNode, memberOf, n1 } from './fake-node.ts';
import { post, serve } from './served.ts';
import { openWatch, shownResponse } from './watch-client.ts';

const transportTo = (url: string) => createGrpcTransport({ baseUrl: url });
const putOf = (value: object) => ({ request: { case: 'requestPut', value } }) as const;

it('3.5.17: a transaction with a failing operation applies none of the others', async () => {
  const kv = createClient(KV, transportTo((await serve()).url));
  const future = { request: { case: 'requestRange', value: { key: bytes('a'), revision: 99n } } } as const;

  await expect(kv.txn({ success: [putOf({ key: bytes('a') }), future] })).rejects.toThrow('future revision');

  expect(await kv.range({ key: bytes('a') })).toMatchObject({ count: 0n, header: { revision: 1n } });
});

it('3.5.19: a learner is not ready', async () => {
  const { node, url } = await serve();
  node.members = [memberOf(n1, 'n1', { isLearner: true }), memberOf(2n, 'n2')];

  expect(await (await fetch(`${url}/readyz`)).text()).toContain('[-]non_learner failed');
});

it('3.5.22: a watch from a future revision gets neither earlier events nor earlier progress', async () => {
  const { url } = await serve();
  const kv = createClient(KV, transportTo(url));
  const stream = openWatch(url, [{ key: 'a', startRevision: 4n }]);
  await stream.next();

  stream.send({ case: 'progressRequest', value: {} });
  // The response to this request shows that the server has handled the previous one.
  stream.create({ key: 'b' });
  expect(await stream.next()).toMatchObject({ created: true });
  for (const value of ['2', '3', '4']) await kv.put({ key: bytes('a'), value: bytes(value) });

  expect(shownResponse(await stream.next())).toEqual({ id: 0, revision: 4, events: ['put a=4 @4'] });
});

it('3.5.23: a keepalive does not succeed for a revoked lease', async () => {
  const { url } = await serve();
  const lease = createClient(Lease, transportTo(url));
  await lease.leaseGrant({ ID: 7n, TTL: 100n });
  const keepAlive = async () =>
    JSON.parse((await post(`${url}/v3/lease/keepalive`, { ID: 7 }))[1]).result.TTL;
  expect(await keepAlive()).toBe('100');

  await lease.leaseRevoke({ ID: 7n });

  expect(await keepAlive()).toBeUndefined();
});

it.each([-1n, -2n, -(2n ** 63n)])('3.5.24: a watch from revision %d is rejected', async (startRevision) => {
  const stream = openWatch((await serve()).url, [{ key: 'a', startRevision }]);

  const reason = 'etcdserver: mvcc: required revision has been compacted';
  expect(shownResponse(await stream.next())).toEqual({
    id: -1,
    revision: 1,
    created: true,
    canceled: true,
    reason,
  });
});

it('3.5.28, 3.5.30: a nested put needs the permissions for its key and for the keys of its lease', async () => {
  const { url, kv, tokens } = await serveUsers();
  await createClient(Lease, transportTo(url)).leaseGrant({ ID: 7n, TTL: 100n }, by(tokens.root));
  await kv.put({ key: bytes('x'), lease: 7n }, by(tokens.root));
  const nested = (put: object) =>
    kv.txn(
      { success: [{ request: { case: 'requestTxn', value: { success: [putOf(put)] } } }] },
      by(tokens.ann),
    );

  await nested({ key: bytes('a') });
  await expect(nested({ key: bytes('x') })).rejects.toThrow('permission denied');
  await expect(nested({ key: bytes('a'), lease: 7n })).rejects.toThrow('permission denied');
});

it('3.5.30: a put with prev_kv in a nested transaction needs the permission to read', async () => {
  const { url, kv, tokens } = await serveUsers();
  const auth = createClient(Auth, transportTo(url));
  await auth.roleGrantPermission(
    { name: 'letters', perm: { permType: 1, key: bytes('x') } },
    by(tokens.root),
  );
  const nested = (prevKv: boolean) => {
    const inner = { success: [putOf({ key: bytes('x'), prevKv })] };
    return kv.txn({ success: [{ request: { case: 'requestTxn', value: inner } }] }, by(tokens.ann));
  };

  await nested(false);
  await expect(nested(true)).rejects.toThrow('permission denied');
});

it.each([
  [5, 1, 'added'],
  [4, 1, 'added'],
  [5, 2, 'unhealthy cluster'],
  [3, 1, 'unhealthy cluster'],
])('3.5.30: a new member of %d voters, of which %d are down: %s', async (count, down, outcome) => {
  const { node, url } = await serve();
  node.members = Array.from({ length: count }, (_, at) =>
    memberOf(at === 0 ? n1 : BigInt(at), `n${at + 1}`, { isReachable: at < count - down }),
  );

  const added = createClient(Cluster, transportTo(url)).memberAdd({ peerURLs: ['http://new:2380'] });

  expect(await added.then(() => 'added', String)).toContain(outcome);
});

it('3.6: Status has the quota', async () => {
  const space = { quotaBytes: 12_345, hasSpaceFor: () => true, raise: async () => undefined };
  const { url } = await serve({ node: Object.assign(new FakeNode(), { space }) });

  expect((await createClient(Maintenance, transportTo(url)).status({})).dbSizeQuota).toBe(12_345n);
});

it('3.7: AuthStatus needs no token', async () => {
  const { url } = await serveUsers();

  expect((await createClient(Auth, transportTo(url)).authStatus({})).enabled).toBe(true);
});
