/** etcd's Lease service over gRPC and JSON, with etcd's messages, codes and limits. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { type Client, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it } from 'vitest';
import { Lease } from '../../../../runtime/server/api/protocol/lease_pb.ts';
import { KV } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { base64, post, type Served, serve } from './served.ts';

let served: Served;
let lease: Client<typeof Lease>;
let kv: Client<typeof KV>;
beforeEach(async () => {
  served = await serve();
  const transport = createGrpcTransport({ baseUrl: served.url });
  [lease, kv] = [createClient(Lease, transport), createClient(KV, transport)];
});

const bytes = (text: string) => Buffer.from(text);

/** Sends one keepalive for each id on a single stream, and returns the responses. */
async function keepAlive(...ids: bigint[]): Promise<[bigint, bigint][]> {
  const requests = (async function* () {
    for (const ID of ids) yield { ID };
  })();
  const answers: [bigint, bigint][] = [];
  for await (const { ID, TTL } of lease.leaseKeepAlive(requests)) answers.push([ID, TTL]);
  return answers;
}

describe('a lease over gRPC', () => {
  it('is granted with the given id, or with a positive one that the server chooses', async () => {
    const given = await lease.leaseGrant({ ID: 7n, TTL: 60n });
    const chosen = await lease.leaseGrant({ TTL: 60n });

    expect(given).toMatchObject({ ID: 7n, TTL: 60n, error: '', header: { revision: 1n } });
    expect(chosen.ID > 0n).toBe(true);
    const { leases } = await lease.leaseLeases({});
    expect(new Set(leases.map(({ ID }) => ID))).toEqual(new Set([7n, chosen.ID]));
  });

  it('is listed in the order in which it was granted', async () => {
    const ids: bigint[] = [];
    for (let count = 0; count < 10; count += 1) ids.push((await lease.leaseGrant({ TTL: 60n })).ID);

    expect((await lease.leaseLeases({})).leases.map(({ ID }) => ID)).toEqual(ids);
  });

  it.each([0n, 1n, -5n])('with TTL %s gets the minimum TTL that survives an election', async (TTL) => {
    expect((await lease.leaseGrant({ TTL })).TTL).toBe(2n);
  });

  it('reports its remaining and granted TTL, and its keys on request', async () => {
    await lease.leaseGrant({ ID: 7n, TTL: 60n });
    await kv.put({ key: bytes('a'), lease: 7n });
    await keepAlive(7n);
    served.node.clock.advance(10_500);

    expect(await lease.leaseTimeToLive({ ID: 7n })).toMatchObject({ TTL: 49n, grantedTTL: 60n, keys: [] });
    const { keys } = await lease.leaseTimeToLive({ ID: 7n, keys: true });
    expect(keys.map(String)).toEqual([String(Uint8Array.from(bytes('a')))]);
  });

  it('is renewed until there is no leader, if the client requires one', async () => {
    const { ID } = await lease.leaseGrant({ TTL: 60n });
    const requests = (async function* () {
      yield { ID };
      await new Promise(() => {});
    })();
    const answers = lease.leaseKeepAlive(requests, { headers: { hasleader: 'true' } });
    const stream = answers[Symbol.asyncIterator]();
    expect((await stream.next()).value).toMatchObject({ ID, TTL: 60n });

    served.node.leaderId = null;

    await expect(stream.next()).rejects.toMatchObject({ code: 14, rawMessage: 'etcdserver: no leader' });
  });

  it('is renewed over a stream; an unknown lease has TTL 0', async () => {
    await lease.leaseGrant({ ID: 7n, TTL: 60n });
    served.node.clock.advance(10_500);

    expect(await keepAlive(7n, 8n, 7n)).toEqual([
      [7n, 60n],
      [8n, 0n],
      [7n, 60n],
    ]);
    expect(await lease.leaseTimeToLive({ ID: 7n })).toMatchObject({ TTL: 60n });
  });

  it('is still found by a keepalive that arrived before the revocation', async () => {
    await lease.leaseGrant({ ID: 7n, TTL: 60n });
    let open = () => {};
    served.node.gate = new Promise((resolve) => {
      open = resolve;
    });

    const isAsked = served.node.nextRequests(1);
    const renewed = keepAlive(7n);
    await isAsked;
    const revoked = lease.leaseRevoke({ ID: 7n });
    // This response shows that the revocation has arrived.
    await kv.range({ key: bytes('') }).catch(() => undefined);
    open();

    expect(await renewed).toEqual([[7n, 60n]]);
    await revoked;
    expect(await keepAlive(7n)).toEqual([[7n, 0n]]);
  });

  it('deletes its keys when it is revoked, and is then reported with TTL -1', async () => {
    await lease.leaseGrant({ ID: 7n, TTL: 60n });
    await kv.put({ key: bytes('a'), lease: 7n });

    expect(await lease.leaseRevoke({ ID: 7n })).toMatchObject({ header: { revision: 3n } });

    expect((await kv.range({ key: bytes('a') })).count).toBe(0n);
    expect(await lease.leaseTimeToLive({ ID: 7n })).toMatchObject({ TTL: -1n, grantedTTL: 0n });
  });

  it.each([
    ['a revocation', () => lease.leaseRevoke({ ID: 8n }), 5, 'etcdserver: requested lease not found'],
    ['a put', () => kv.put({ key: bytes('a'), lease: 8n }), 5, 'etcdserver: requested lease not found'],
    ['a second grant', () => lease.leaseGrant({ ID: 7n, TTL: 9n }), 9, 'etcdserver: lease already exists'],
    ['a long grant', () => lease.leaseGrant({ TTL: 9_000_000_001n }), 11, 'etcdserver: too large lease TTL'],
  ])('%s fails with etcd’s error', async (_, call, code, rawMessage) => {
    await lease.leaseGrant({ ID: 7n, TTL: 60n });

    await expect(call()).rejects.toMatchObject({ code, rawMessage });
  });
});

describe('a lease through the gateway', () => {
  it('is found by an id that is written as a number', async () => {
    const id = '7587875620452364810';
    await post(`${served.url}/v3/lease/grant`, `{"ID":${id},"TTL":60}`);

    const key = base64('"a');
    const [status] = await post(`${served.url}/v3/kv/put`, `{"key":"${key}","lease":${id}}`);

    expect(status).toBe(200);
    expect((await kv.range({ key: bytes('"a') })).kvs[0]?.lease).toBe(BigInt(id));
  });

  it.each(['v3/lease', 'v3/kv/lease', 'v3beta/lease', 'v3alpha/lease', 'v3alpha/kv/lease'])(
    'supports all calls under /%s',
    async (prefix) => {
      const call = async (name: string, body: unknown) => {
        const [status, text] = await post(`${served.url}/${prefix}/${name}`, body);
        return [status, JSON.parse(text)];
      };
      const header = expect.anything();

      expect(await call('grant', { ID: 7, TTL: '60' })).toEqual([200, { header, ID: '7', TTL: '60' }]);
      await post(`${served.url}/v3/kv/put`, { key: base64('a'), lease: '7' });
      expect(await call('keepalive', { ID: 7 })).toEqual([200, { result: { header, ID: '7', TTL: '60' } }]);
      const keys = [base64('a')];
      const times = { ID: '7', TTL: '60', grantedTTL: '60', keys };
      expect(await call('timetolive', { ID: 7, keys: true })).toEqual([200, { header, ...times }]);
      expect(await call('leases', {})).toEqual([200, { header, leases: [{ ID: '7' }] }]);
      expect(await call('revoke', { ID: 7 })).toEqual([200, { header }]);
      // Patroni recognizes a lost lease by the missing TTL.
      expect(await call('keepalive', { ID: 7 })).toEqual([200, { result: { header, ID: '7' } }]);
    },
  );
});

it('gateway keepalives end when there is no leader, if the client requires one', async () => {
  await lease.leaseGrant({ ID: 7n, TTL: 60n });
  const headers = { 'grpc-metadata-hasleader': 'true' };
  const call = request(`${served.url}/v3/lease/keepalive`, { method: 'POST', headers });
  call.write('{"ID":7}');
  const [response] = (await once(call, 'response')) as [IncomingMessage];

  served.node.leaderId = null;

  const lines = await text(response);
  call.destroy();
  expect(lines).toMatch(/"TTL":"60".*\n.*etcdserver: no leader/);
});

it('a follower queries the leader on its peer port', async () => {
  await lease.leaseGrant({ ID: 7n, TTL: 60n });
  const { node } = served;
  node.leaderId = 2n;
  node.outcomes.push(undefined, bytes('null'), bytes('[60]'));

  expect(await keepAlive(7n)).toEqual([[7n, 60n]]);

  expect(node.questions.map((each) => Buffer.from(each).toString())).toEqual(
    Array(3).fill('{"ask":"renewLeases","ids":["7"]}'),
  );
});
