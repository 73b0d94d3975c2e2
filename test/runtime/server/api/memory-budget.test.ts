/** The memory that all connections share, which these tests lower. */

import { once } from 'node:events';
import { request } from 'node:http';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { DEFAULT_LIMITS } from '../../../../runtime/server/http2/connection-limits.ts';
import { MemoryBudget } from '../../../../runtime/server/http2/memory-budget.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { put } from '../../store/kv-driver.ts';
import { beginCall, enveloped } from './raw-grpc.ts';
import { post, serve } from './served.ts';

const MIB = 1024 * 1024;
const CREATE_WATCH = enveloped(Buffer.from('\x0a\x03\x0a\x01k'));
const CANCEL_WATCH = enveloped(Buffer.from('\x12\x00'));
const READ = enveloped(Buffer.from('\x0a\x01k'));

/** A server whose open calls may take `callBytes`. Each other part of the budget is 3/4 of that. */
async function served(callBytes: number) {
  const defaults = { ...DEFAULT_LIMITS };
  const budget = new MemoryBudget(3 * callBytes);
  Object.assign(DEFAULT_LIMITS, { budget });
  onTestFinished(() => void Object.assign(DEFAULT_LIMITS, defaults));
  const warnings: string[] = [];
  const { url, node } = await serve({ onWarning: (warning) => warnings.push(warning) });
  const client = (at = url) => {
    const session = connect(at);
    onTestFinished(() => session.destroy());
    return session;
  };
  const write = (bytes: number) => node.propose(encodeRequest(put('k', 'x'.repeat(bytes))));
  return { url, node, budget, warnings, client, write };
}

const beginWatch = (session: ClientHttp2Session) =>
  beginCall(session, '', { ':path': '/etcdserverpb.Watch/Watch' }).on('error', () => {});

/** Resolves with the next chunk of the response, or with null if the stream closes first. */
const nextOf = (stream: ClientHttp2Stream) =>
  new Promise<Buffer | null>((resolve) => {
    const onClose = () => resolve(null);
    stream.once('close', onClose).once('data', (chunk: Buffer) => {
      stream.off('close', onClose);
      resolve(chunk);
    });
  });

const opensWatch = async (session: ClientHttp2Session) =>
  (await nextOf(beginWatch(session).end(CREATE_WATCH))) !== null;

const reads = async (session: ClientHttp2Session) =>
  (await nextOf(
    beginCall(session, 'Range')
      .on('error', () => {})
      .end(READ),
  )) !== null;

/** Returns how often `open` has succeeded before it failed, or the limit if it never did. */
async function countUntilRefused(open: () => Promise<boolean>, limit = 1000): Promise<number> {
  let count = 0;
  while (count < limit && (await open())) count += 1;
  return count;
}

it('clients that leak streams are refused, which is logged, and every client is still served', async () => {
  const { client, warnings } = await served(4 * MIB);
  const [first, second, modest] = [client(), client((await serve()).url), client()];

  const ofFirst = await countUntilRefused(() => opensWatch(first));
  const ofSecond = await countUntilRefused(() => opensWatch(second));

  // Three quarters of 13/16 of the budget, and then of the rest, at 9 KiB for each stream.
  expect([ofFirst, ofSecond].map((count) => Math.round(count / 10) * 10)).toEqual([270, 70]);
  expect(warnings).toEqual([expect.stringMatching(/127\.0\.0\.1 has reached .* all connections share/)]);
  expect([await opensWatch(modest), await reads(modest), await reads(first)]).toEqual([true, true, true]);
});

it('a refused stream is safe to retry, and the memory of a closed connection is free again', async () => {
  const { client, budget } = await served(MIB);
  const leaking = client();
  await countUntilRefused(() => opensWatch(leaking));

  const [error] = await once(beginWatch(leaking).end(CREATE_WATCH), 'error');
  leaking.destroy();

  expect(error.message).toContain('REFUSED_STREAM');
  await expect.poll(() => budget.freeBytes).toBe(MIB);
});

it('watches on one stream count too, and a canceled one makes room', async () => {
  const { client } = await served(MIB / 2);
  const stream = beginWatch(client());
  const send = async (message: Buffer) => {
    stream.write(message);
    return String(await nextOf(stream));
  };
  const creates = async () => !(await send(CREATE_WATCH)).includes('no memory for further watches');

  const count = await countUntilRefused(creates);
  await send(CANCEL_WATCH);

  expect(Math.round(count / 100)).toBe(3);
  expect([await creates(), await creates()]).toEqual([true, false]);
});

it('watches over HTTP/1.1, each on its own connection, leave room for reads and probes', async () => {
  const { url, client, budget, warnings } = await served(MIB);
  const sent: ReturnType<typeof request>[] = [];
  let status: number | undefined;
  const opens = async () => {
    const watch = request(`${url}/v3/watch`, { method: 'POST', agent: false }).on('error', () => {});
    sent.push(watch.end('{"create_request":{"key":"aw=="}}'));
    status = (await once(watch, 'response'))[0].statusCode;
    return status === 200;
  };

  const count = await countUntilRefused(opens, 100);

  expect([count, status, warnings.length]).toEqual([19, 503, 1]);
  expect([await reads(client()), (await post(`${url}/v3/kv/range`, { key: 'aw==' }))[0]]).toEqual([
    true,
    200,
  ]);
  expect((await fetch(`${url}/health`)).status).toBe(200);
  for (const watch of sent) watch.destroy();
  await expect.poll(() => budget.freeBytes).toBe(MIB);
});

it('large reads of all connections wait for those that are unread, and small ones do not', async () => {
  const { url, client, write, warnings, budget } = await served(MIB);
  await write(600_000);
  const unread = [client(), client(), client(), client()].map((session) =>
    beginCall(session, 'Range').end(READ),
  );
  await Promise.all(unread.map((stream) => once(stream, 'response')));
  const ended: string[] = [];

  const waiting = [
    reads(client()).then(() => ended.push('gRPC')),
    post(`${url}/v3/kv/range`, { key: 'aw==' }).then(() => ended.push('HTTP/1.1')),
  ];
  await expect.poll(() => warnings).toEqual([expect.stringContaining('further reads wait')]);
  await post(`${url}/v3/kv/range`, { key: 'eA==' });
  ended.push('small');
  for (const stream of unread) stream.resume();
  await Promise.all(waiting);

  expect([ended[0], ended.length]).toEqual(['small', 3]);
  await expect.poll(() => budget.resultsOf(600_000).isSpent).toBe(false);
});

it('events wait on a connection that does not read once the budget is spent, and not on others', async () => {
  const { client, write, warnings } = await served(MIB);
  const [frozen, reading] = [client(), client()];
  const streams = [...Array(40).fill(frozen), reading].map((session) =>
    beginWatch(session).end(CREATE_WATCH),
  );
  await Promise.all(streams.map((stream) => once(stream, 'readable')));
  const receivesEvent = async (stream: ClientHttp2Stream) => {
    let bytes = 0;
    for await (const chunk of stream) {
      bytes += chunk.length;
      if (bytes > 400_000) return true;
    }
    return false;
  };

  await write(400_000);

  expect(await receivesEvent(streams.pop() as ClientHttp2Stream)).toBe(true);
  expect(warnings).toEqual([expect.stringContaining('further events wait')]);
  expect(await Promise.all(streams.map(receivesEvent))).not.toContain(false);
});

it('a list goes on beside slow readers, and beside one whose response exceeds the budget', async () => {
  const { budget, client, write } = await served(MIB);
  await write(1_400_000);
  const beginUnread = () => once(beginCall(client(), 'Range').end(READ), 'response');

  await beginUnread();
  const longResults = budget.resultsOf(1_400_000);
  const isSpentByOne = longResults.isSpent;
  for (let count = 0; count < 3; count++) await beginUnread();
  await write(60_000);

  expect([isSpentByOne, longResults.isSpent, await reads(client())]).toEqual([false, true, true]);
});

it('streams that catch up count the events that they have read, and stop no other client', async () => {
  const { client, node, budget } = await served(MIB);
  for (let count = 0; count < 2000; count++) await node.propose(encodeRequest(put('k', 'x'.repeat(50))));
  await node.propose(encodeRequest(put('k', 'x'.repeat(60_000))));
  const fromRevision2 = enveloped(Buffer.from('\x0a\x05\x0a\x01k\x18\x02'));
  const sessions = Array.from({ length: 5 }, () => client());

  for (const session of sessions) beginWatch(session).end(fromRevision2);
  await expect.poll(() => budget.events.isSpent).toBe(true);

  expect([await opensWatch(client()), await reads(client())]).toEqual([true, true]);
  for (const session of sessions) session.destroy();
  await expect.poll(() => budget.events.isSpent).toBe(false);
});

it('probes are answered when no memory is left', async () => {
  const { url, budget } = await served(MIB);
  budget.freeBytes = 0;

  expect([(await fetch(`${url}/livez`)).status, (await post(`${url}/v3/kv/range`, {}))[0]]).toEqual([
    200, 503,
  ]);
});

it.each([
  ['gRPC', {}],
  ['gRPC with a deadline', { 'grpc-timeout': '1H' }],
  ['the gateway', { ':path': '/v3/watch', 'content-type': 'application/json' }],
])(
  'large watch requests that arrive through %s count, and are refused without room',
  async (way, headers) => {
    const { client, budget } = await served(4 * MIB);
    const session = client();
    const incomplete =
      way === 'the gateway'
        ? Buffer.from(`{"create_request":{"key":"${'a'.repeat(MIB)}`)
        : enveloped(Buffer.alloc(MIB)).subarray(0, -1);

    const refusals = Array.from({ length: 8 }, () => {
      const stream = beginCall(session, '', { ':path': '/etcdserverpb.Watch/Watch', ...headers });
      stream.on('error', () => {}).write(incomplete);
      return new Promise((resolve) =>
        stream.once('trailers', (all) => resolve(all['grpc-message'])).once('data', resolve),
      );
    });

    expect(decodeURI(`${await Promise.race(refusals)}`)).toContain('too many requests');
    // Node 20 corrupts its heap if a session with pending writes is destroyed within one of its callbacks.
    await nextTurn();
    session.destroy();
    await expect.poll(() => budget.freeBytes).toBe(4 * MIB);
  },
);
