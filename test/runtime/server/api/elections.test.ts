/** etcd's Election service over gRPC and JSON. */
import { type Client, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it } from 'vitest';
import {
  Election,
  type LeaderKey,
  type LeaderResponse,
} from '../../../../runtime/server/api/protocol/election_pb.ts';
import { Lease } from '../../../../runtime/server/api/protocol/lease_pb.ts';
import { base64, post, type Served, serve } from './served.ts';
import { openWatch } from './watch-client.ts';

let served: Served;
let election: Client<typeof Election>;
let lease: Client<typeof Lease>;
beforeEach(async () => {
  served = await serve();
  const transport = createGrpcTransport({ baseUrl: served.url });
  [election, lease] = [createClient(Election, transport), createClient(Lease, transport)];
  for (const ID of [7n, 8n]) await lease.leaseGrant({ ID, TTL: 60n });
});

const name = Buffer.from('boss');
const bytes = (text: string) => Buffer.from(text);

const campaign = async (id: bigint, value: string) =>
  (await election.campaign({ name, lease: id, value: bytes(value) })).leader as LeaderKey;

/** Reads leaders as `key=value @revision of the value`. */
function observe(): { next(): Promise<string> } {
  const leaders = election.observe({ name })[Symbol.asyncIterator]();
  return { next: async () => shown((await leaders.next()).value) };
}

function shown({ kv, header }: LeaderResponse): string {
  expect(header?.revision).toBeGreaterThanOrEqual(kv?.modRevision ?? 0n);
  return `${bytesText(kv?.key)}=${bytesText(kv?.value)} @${kv?.modRevision}`;
}

const bytesText = (value: Uint8Array | undefined) => Buffer.from(value ?? []).toString();

describe('an election', () => {
  it('has one leader at a time, who can resign', async () => {
    const candidates = openWatch(served.url, [{ key: 'boss/', rangeEnd: 'boss0' }]);
    await candidates.next();

    const first = await campaign(7n, 'one');
    const second = campaign(8n, 'two');
    await candidates.events(2);
    const before = shown(await election.leader({ name }));
    await election.resign({ leader: first });

    expect(first).toMatchObject({ rev: 2n, lease: 7n });
    expect(await second).toMatchObject({ rev: 3n, lease: 8n });
    expect([before, shown(await election.leader({ name }))]).toEqual(['boss/7=one @2', 'boss/8=two @3']);
  });

  it('lets the leader change its value, including by a campaign with the same lease', async () => {
    const leader = await campaign(7n, 'one');

    await election.proclaim({ leader, value: bytes('two') });
    expect(shown(await election.leader({ name }))).toBe('boss/7=two @3');
    expect(await campaign(7n, 'three')).toEqual(leader);
    expect(shown(await election.leader({ name }))).toBe('boss/7=three @4');
  });

  it('keeps the lease of the leader if a new value comes without one', async () => {
    const { key, rev } = await campaign(7n, 'one');

    await election.proclaim({ leader: { key, rev }, value: bytes('two') });

    expect((await election.leader({ name })).kv?.lease).toBe(7n);
  });

  it('reports each leader and each value to its observers', async () => {
    const early = observe();
    const first = await campaign(7n, 'one');
    const seen = [await early.next()];
    const late = observe();
    seen.push(await late.next());

    await election.proclaim({ leader: first, value: bytes('two') });
    seen.push(await early.next(), await late.next());
    await lease.leaseRevoke({ ID: 7n });
    await campaign(8n, 'three');
    seen.push(await early.next(), await late.next());

    const [one, two, three] = ['boss/7=one @2', 'boss/7=two @3', 'boss/8=three @5'];
    expect(seen).toEqual([one, one, two, two, three, three]);
  });

  it('reports a successor whose value is older than the last one of the previous leader', async () => {
    const candidates = openWatch(served.url, [{ key: 'boss/', rangeEnd: 'boss0' }]);
    await candidates.next();
    const first = await campaign(7n, 'one');
    const campaigning = campaign(8n, 'two');
    await candidates.events(2);
    await election.proclaim({ leader: first, value: bytes('later') });
    const observer = observe();
    const seen = [await observer.next()];

    await election.resign({ leader: first });
    await campaigning;
    seen.push(await observer.next());

    expect(seen).toEqual(['boss/7=later @4', 'boss/8=two @3']);
  });

  it.each([
    ['leader without one', () => election.leader({ name }), 'election: no leader'],
    [
      'proclaim by a former leader',
      async () => {
        const leader = await campaign(7n, 'one');
        await election.resign({ leader });
        return election.proclaim({ leader });
      },
      'election: not leader',
    ],
    ['proclaim without a leader', () => election.proclaim({}), '"leader" field must be provided'],
    ['resign without a leader', () => election.resign({}), '"leader" field must be provided'],
    ['campaign with an unknown lease', () => campaign(99n, 'one'), 'etcdserver: requested lease not found'],
  ])('rejects %s with etcd’s error', async (_, call, rawMessage) => {
    await expect(call()).rejects.toMatchObject({ code: 2, rawMessage });
  });
});

it.each(['v3', 'v3beta', 'v3alpha'])('the gateway serves the calls under /%s/election', async (version) => {
  const header = expect.anything();
  const call = async (method: string, body: unknown) => {
    const [status, text] = await post(`${served.url}/${version}/election/${method}`, body);
    return [status, JSON.parse(text)];
  };
  const leader = { name: base64('boss'), key: base64('boss/7'), rev: '2', lease: '7' };

  const request = { name: base64('boss'), lease: '7', value: base64('one') };
  expect(await call('campaign', request)).toEqual([200, { header, leader }]);
  expect(await call('proclaim', { leader, value: base64('two') })).toEqual([200, { header }]);
  const kv = { key: leader.key, create_revision: '2', mod_revision: '3', version: '2', lease: '7' };
  const answer = { header, kv: { ...kv, value: base64('two') } };
  expect(await call('leader', { name: leader.name })).toEqual([200, answer]);
  expect(await firstLine(`${served.url}/${version}/election/observe`, { name: leader.name })).toEqual({
    result: answer,
  });
  expect(await call('resign', { leader })).toEqual([200, { header }]);
});

async function firstLine(url: string, body: unknown): Promise<unknown> {
  const { body: answer } = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  if (answer === null) throw new Error('The answer has no body.');
  for await (const chunk of answer) return JSON.parse(Buffer.from(chunk).toString());
  return undefined;
}
