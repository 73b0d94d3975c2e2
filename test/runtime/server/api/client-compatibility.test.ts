/** etcd clients authenticate, require a leader, or check health before their first request. */
import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it } from 'vitest';
import {
  Health,
  HealthCheckResponse_ServingStatus,
} from '../../../../runtime/server/api/protocol/health_pb.ts';
import { Auth, KV } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { post, type Served, serve } from './served.ts';

let served: Served;
let transport: ReturnType<typeof createGrpcTransport>;
beforeEach(async () => {
  served = await serve();
  transport = createGrpcTransport({ baseUrl: served.url });
});

describe('a client with a user name', () => {
  it('gets etcd’s "not enabled" error, so that it continues without authentication', async () => {
    const rawMessage = 'etcdserver: authentication is not enabled';
    const call = createClient(Auth, transport).authenticate({ name: 'root', password: 'x' });

    await expect(call).rejects.toMatchObject({ code: 9, rawMessage });
  });

  it('finds no users and no roles', async () => {
    const auth = createClient(Auth, transport);

    expect(await auth.authStatus({})).toMatchObject({ enabled: false, authRevision: 1n });
    expect(await auth.userList({})).toMatchObject({ header: { revision: 1n }, users: [] });
    expect(await auth.roleList({})).toMatchObject({ header: { revision: 1n }, roles: [] });
  });

  it.each([
    ['authenticate', 400],
    ['status', 200],
    ['user/list', 200],
    ['role/list', 200],
    ['enable', 400],
  ])('can call auth/%s through the gateway, and gets %i', async (path, status) => {
    expect((await post(`${served.url}/v3/auth/${path}`, {}))[0]).toBe(status);
  });
});

describe('a client that requires a leader', () => {
  const request = { key: Buffer.from('a'), serializable: true };
  const headers = { hasleader: 'true' };

  it('is rejected without one, even for a serializable read', async () => {
    const kv = createClient(KV, transport);
    await kv.range(request, { headers });
    served.node.leaderId = null;

    await kv.range(request);
    const rawMessage = 'etcdserver: no leader';
    await expect(kv.range(request, { headers })).rejects.toMatchObject({ code: 14, rawMessage });
  });

  it('is not rejected at once when it logs in, as it does to resume a watch during a handover', async () => {
    served.node.leaderId = null;

    const call = createClient(Auth, transport).authenticate({ name: 'root', password: 'x' }, { headers });

    await expect(call).rejects.toMatchObject({ rawMessage: 'etcdserver: authentication is not enabled' });
  });

  it('can also require it through the gateway, with a header', async () => {
    const ask = () =>
      fetch(`${served.url}/v3/kv/range`, {
        method: 'POST',
        headers: { 'grpc-metadata-hasleader': 'true' },
        body: '{"key":"YQ==","serializable":true}',
      });
    expect((await ask()).status).toBe(200);
    served.node.leaderId = null;

    expect((await ask()).status).toBe(503);
  });
});

it('the gRPC health service reports on the whole server', async () => {
  const health = createClient(Health, transport);

  expect((await health.check({})).status).toBe(HealthCheckResponse_ServingStatus.SERVING);
  await expect(health.check({ service: 'x' })).rejects.toMatchObject({
    code: 5,
    rawMessage: 'unknown service',
  });
});
