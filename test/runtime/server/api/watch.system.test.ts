/** The Watch service over gRPC, gRPC-web and the JSON gateway. */
import { connect } from 'node:net';
import { createClient } from '@connectrpc/connect';
import {
  createConnectTransport,
  createGrpcTransport,
  createGrpcWebTransport,
} from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it } from 'vitest';
import { NoLeaderError } from '../../../../runtime/base/errors.ts';
import { Election } from '../../../../runtime/server/api/protocol/election_pb.ts';
import { KV, Watch, type WatchResponse } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { WITH_LISTED_REVISIONS } from '../../../../runtime/store/command-version.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { compact, del, key, put, txn } from '../../store/kv-driver.ts';
import { n1 } from './fake-node.ts';
import { base64, type Served, serve } from './served.ts';
import { type Create, openWatch, shownResponse as shown, shownEvent } from './watch-client.ts';

let served: Served;
const apply = async (...commands: KvCommand[]) => {
  for (const command of commands) await served.node.propose(encodeRequest(command));
};
beforeEach(async () => {
  served = await serve();
});
const manyKeys = Array.from({ length: 2000 }, (_, at) => `k${1000 + at}`);
const watch = (...creates: Create[]) => openWatch(served.url, creates);

/** The first results of a gateway stream. */
async function gatewayLines(path: string, request: unknown, count: number) {
  const abort = new AbortController();
  const { signal } = abort;
  const { body } = await fetch(served.url + path, { method: 'POST', body: JSON.stringify(request), signal });
  const reader = (body as ReadableStream<Uint8Array>).pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  while (text.split('\n').length <= count) {
    const { value, done } = await reader.read();
    if (done) throw new Error(`The stream has ended: ${text}`);
    text += value;
  }
  abort.abort();
  return text
    .split('\n')
    .slice(0, count)
    .map((line) => JSON.parse(line).result);
}

describe('a watcher', () => {
  it('is created with the current revision, and then gets every change of its key', async () => {
    await apply(put('a', '1'));
    const stream = watch({ key: 'a' });
    const created = await stream.next();

    await apply(put('a', '2'), put('b', '3'), del('a'));

    expect(shown(created)).toEqual({ id: 0, revision: 2, created: true });
    expect(await stream.events(2)).toEqual(['put a=2 @3', 'delete a @5']);
  });

  it('with a start revision gets the changes since then, whole revisions at a time', async () => {
    await apply(put('a', '1'), txn([], [put('b', '2'), put('c', '3'), put('x', '4')]), del('b'));
    const stream = watch({ key: 'a', rangeEnd: 'd', startRevision: 3n });
    await stream.next();

    expect(await stream.events(3)).toEqual(['put b=2 @3', 'put c=3 @3', 'delete b @4']);
  });

  it('can request previous key-value pairs, and filter out puts or deletes', async () => {
    await apply(put('a', '1'), put('a', '2'), del('a'));
    const before = watch({ key: 'a', startRevision: 1n, prevKv: true });
    const deletions = watch({ key: 'a', startRevision: 1n, filters: [0] });
    const puts = watch({ key: 'a', startRevision: 1n, filters: [1] });
    for (const stream of [before, deletions, puts]) await stream.next();

    expect(await before.events(3)).toEqual(['put a=1 @2', 'put a=2 @3 after 1', 'delete a @4 after 2']);
    expect(await deletions.events(1)).toEqual(['delete a @4']);
    expect(await puts.events(2)).toEqual(['put a=1 @2', 'put a=2 @3']);
  });

  it('that starts in compacted history is canceled, with the first available revision', async () => {
    await apply(put('a', '1'), put('a', '2'), put('a', '3'), compact(4));
    const stream = watch({ key: 'a', startRevision: 2n });

    expect(shown(await stream.next())).toMatchObject({ created: true });
    expect(shown(await stream.next())).toMatchObject({ id: 0, canceled: true, compactRevision: 4 });
  });

  it('that is up to date gets all events that are applied together with their compaction', async () => {
    await apply(put('a', '0'));
    const stream = watch({ key: 'a' });
    await stream.next();

    await apply(put('a', '1'), compact(3), del('a'), put('a', '2'), compact(5));

    const { canceled, events } = await stream.next();
    expect([canceled, events.map(shownEvent)]).toEqual([false, ['put a=1 @3', 'delete a @4', 'put a=2 @5']]);
  });

  it('can start at the compacted revision', async () => {
    await apply(put('a', '1'), put('a', '2'), del('a'), compact(4), put('a', '3'));
    const stream = watch({ key: 'a', startRevision: 4n });
    await stream.next();

    expect(await stream.events(2)).toEqual(['delete a @4', 'put a=3 @5']);
  });

  it.each([
    ['in the order of the operations', 1, false, 'dabc'],
    ['in that order after a restart, too', WITH_LISTED_REVISIONS, true, 'dabc'],
    ['in key order from a snapshot that older releases must be able to read', 2, true, 'abcd'],
  ])('gets the changes of one revision %s', async (_, version, isRestarted, order) => {
    await served.node.requireVersion(version);
    await apply(put('b', '1'), txn([], [put('d', '2'), put('a', '2'), del('b'), put('c', '2')]));
    if (isRestarted) served.node.restart();
    const stream = watch({ key: 'a', rangeEnd: 'e', startRevision: 3n });
    await stream.next();

    const events = [...order].map((key) => (key === 'b' ? 'delete b @3' : `put ${key}=2 @3`));
    expect(await stream.events(4)).toEqual(events);
  });

  it('gets the deletions of the compacted revision after a restart, from store version 3 on', async () => {
    await served.node.requireVersion(WITH_LISTED_REVISIONS);
    await apply(put('a', '1'), txn([], [del('a'), put('b', '1')]), put('a', '2'), compact(3));
    served.node.restart();
    const stream = watch({ key: 'a', rangeEnd: 'c', startRevision: 3n });
    await stream.next();

    expect(await stream.events(3)).toEqual(['delete a @3', 'put b=1 @3', 'put a=2 @4']);
  });

  it.each([
    ['has the puts of that revision', [put('a', '1'), put('a', '2'), compact(3)], 'put a=2 @3'],
    ['if nothing was changed since', [put('a', '1'), del('a'), compact(3)], undefined],
  ])('can still start at the compacted revision after a restart: it %s', async (_, commands, first) => {
    await apply(...commands);
    served.node.restart();
    const stream = watch({ key: 'a', startRevision: 3n });
    await stream.next();
    await apply(put('a', 'new'));

    const expected = first === undefined ? ['put a=new @4'] : [first, 'put a=new @4'];
    expect(await stream.events(expected.length)).toEqual(expected);
  });

  it('is told if deletions of the compacted revision were lost by a restart', async () => {
    await apply(put('a', '1'), del('a'), put('b', '1'), compact(3));
    served.node.restart();
    const stream = watch({ key: 'a', startRevision: 3n });
    await stream.next();

    expect(shown(await stream.next())).toMatchObject({ canceled: true, compactRevision: 4 });
  });

  it('with an empty range or a duplicate id is rejected with etcd’s messages', async () => {
    const stream = watch({ key: 'b', rangeEnd: 'a' }, { key: 'a', watchId: 7n }, { key: 'a', watchId: 7n });

    expect([await stream.next(), await stream.next(), await stream.next()].map(shown)).toMatchObject([
      { id: -1, created: true, canceled: true, reason: 'mvcc: watcher range is empty' },
      { id: 7, created: true },
      { id: -1, canceled: true, reason: 'mvcc: duplicate watch ID provided on the WatchStream' },
    ]);
  });

  it('gets nothing after it was canceled', async () => {
    const stream = watch({ key: 'a' }, { key: 'a' });
    await stream.next();
    await stream.next();
    stream.send({ case: 'cancelRequest', value: { watchId: 0n } });
    const canceled = await stream.next();

    await apply(put('a', '1'));

    expect(shown(canceled)).toEqual({ id: 0, revision: 1, canceled: true });
    expect(shown(await stream.next())).toMatchObject({ id: 1, events: ['put a=1 @2'] });
  });
});

it('a server that is still applying its log sends no old changes as new ones', async () => {
  const { node } = served;
  let finishStart = () => {};
  node.gate = new Promise((resolve) => {
    finishStart = resolve;
  });
  const stream = watch({ key: 'a' });
  await eventually('the server has begun to catch up', () => node.asked.includes('read'));
  node.gate = Promise.resolve();
  await apply(put('a', 'old'));

  finishStart();

  expect(shown(await stream.next())).toMatchObject({ created: true, revision: 2 });
  await apply(put('a', 'new'));
  expect(await stream.events(1)).toEqual(['put a=new @3']);
});

describe('before a server has its first leader', () => {
  const noLeader = new NoLeaderError('Nothing was read.');
  const elect = () => Object.assign(served.node, { leaderId: n1, hasRecovered: true, failure: undefined });
  const hasAsked = () => eventually('a watcher waits', () => served.node.asked.includes('read'));
  const start = (electionTimeoutMs = 60_000) =>
    serve({ electionTimeoutMs }).then((opened) => {
      served = opened;
      Object.assign(served.node, { leaderId: null, hasRecovered: false, failure: noLeader });
    });

  it.each([{}, { hasleader: 'true' }])('a watcher waits for it, with the metadata %j', async (headers) => {
    await start();
    const stream = openWatch(served.url, [{ key: 'a' }], headers);
    stream.send({ case: 'progressRequest', value: {} });
    await hasAsked();

    elect();

    expect(shown(await stream.next())).toEqual({ id: 0, revision: 1, created: true });
    expect(shown(await stream.next())).toEqual({ id: -1, revision: 1 });
    await apply(put('a', '1'));
    expect(await stream.events(1)).toEqual(['put a=1 @2']);
  });

  it('a gateway watcher waits, too', async () => {
    await start();
    const lines = gatewayLines('/v3/watch', { create_request: { key: base64('a') } }, 1);
    await hasAsked();

    elect();

    expect(await lines).toMatchObject([{ created: true }]);
  });

  it('an observer of an election waits', async () => {
    await start();
    const election = createClient(Election, createGrpcTransport({ baseUrl: served.url }));
    const leaders = election.observe({ name: Buffer.from('boss') })[Symbol.asyncIterator]();
    const first = leaders.next();
    await hasAsked();

    elect();
    await apply(put('boss/1', 'one'));

    expect((await first).value?.kv?.value).toEqual(new Uint8Array(Buffer.from('one')));
  });

  it('a call that requires a leader waits like all others', async () => {
    await start();
    served.node.failure = undefined;
    let finish = () => {};
    served.node.gate = new Promise((resolve) => {
      finish = resolve;
    });
    const kv = createClient(KV, createGrpcTransport({ baseUrl: served.url }));
    const answer = kv.range({ key: Buffer.from('a') }, { headers: { hasleader: 'true' } });
    await hasAsked();

    finish();

    expect((await answer).count).toBe(0n);
  });

  it('a watcher that requires one eventually fails with an error on which clients fail over', async () => {
    await start(5);
    const stream = openWatch(served.url, [{ key: 'a' }], { hasleader: 'true' });

    const error = { code: 14, rawMessage: 'etcdserver: request timed out' };
    await expect(stream.next()).rejects.toMatchObject(error);
  });

  it('a watcher ends when its server stops', async () => {
    await start();
    const stream = watch({ key: 'a' });
    const rejected = expect(stream.next()).rejects.toMatchObject({
      rawMessage: 'etcdserver: server stopped',
    });
    await hasAsked();

    await served.server.close();

    await rejected;
  });

  it('a client that disconnects leaves no watcher behind', async () => {
    await start();
    const [gone, stream] = [watch({ key: 'a' }), watch({ key: 'a' })];
    await hasAsked();
    gone.abort();
    await expect(gone.next()).rejects.toBeDefined();

    elect();

    await stream.next();
    await eventually('only one is left', () => served.node.watchers.count === 1);
  });
});

it('a watcher that requires a leader can begin during an election', async () => {
  served = await serve({ electionTimeoutMs: 60_000 });
  served.node.leaderId = null;
  const stream = openWatch(served.url, [{ key: 'a' }], { hasleader: 'true' });

  expect(shown(await stream.next())).toMatchObject({ created: true });
  served.node.leaderId = n1;
  await apply(put('a', '1'));
  expect(await stream.events(1)).toEqual(['put a=1 @2']);
});

describe('watch progress', () => {
  it('is reported on request, after every event up to its revision', async () => {
    await apply(put('a', '1'), put('a', '2'));
    const stream = watch({ key: 'a', startRevision: 1n });
    stream.send({ case: 'progressRequest', value: {} });
    const responses: WatchResponse[] = [];
    while (responses.at(-1)?.watchId !== -1n) responses.push(await stream.next());

    const before = responses.flatMap(({ events }) => events.map(({ kv }) => kv?.modRevision));
    expect(before).toEqual([2n, 3n]);
    expect(shown(responses.at(-1))).toEqual({ id: -1, revision: 3 });
  });

  it('is reported regularly to watchers that ask for it', async () => {
    served = await serve({ watchProgressMs: 20 });
    const stream = watch({ key: 'a' }, { key: 'b', progressNotify: true });
    await stream.next();
    await stream.next();

    await apply(put('c', '1'));

    expect(shown(await stream.next())).toMatchObject({ id: 1 });
  });
});

it('large revisions are fragmented if the client requests it', async () => {
  served = await serve({ maxRequestBytes: 1000 });
  await apply(txn([], [put('a', 'x'.repeat(400)), put('b', 'x'.repeat(400)), put('c', 'x'.repeat(400))]));
  const stream = watch({ key: 'a', rangeEnd: 'd', startRevision: 2n, fragment: true });
  await stream.next();

  const [first, last] = [await stream.next(), await stream.next()];

  expect([first.events.length, first.fragment]).toEqual([2, true]);
  expect([last.events.length, last.fragment]).toEqual([1, false]);
});

describe('a stream', () => {
  it('ends without a leader if the client requires one', async () => {
    const stream = openWatch(served.url, [{ key: 'a' }], { hasleader: 'true' });
    await stream.next();
    served.node.leaderId = null;

    await expect(stream.next()).rejects.toMatchObject({ code: 14, rawMessage: 'etcdserver: no leader' });
  });

  it('ends when the server closes, with an error that clients retry', async () => {
    const stream = watch({ key: 'a' });
    await stream.next();
    const rejected = expect(stream.next()).rejects.toMatchObject({
      code: 14,
      rawMessage: 'etcdserver: server stopped',
    });

    await served.server.close();

    await rejected;
  });

  it('leaves no watchers behind when the client disconnects', async () => {
    const stream = watch({ key: 'a' }, { key: 'a', rangeEnd: 'b' });
    await stream.next();
    await stream.next();
    expect(served.node.watchers.count).toBe(2);

    stream.abort();

    await eventually('all watchers are closed', () => served.node.watchers.count === 0);
  });

  it.each([
    ['gRPC-web', createGrpcWebTransport, true],
    ['gRPC with JSON', createGrpcTransport, false],
    ['Connect with JSON', createConnectTransport, false],
  ])('also works over %s, with small and large revisions', async (_, createTransport, useBinaryFormat) => {
    await apply(...manyKeys.map((name) => put(name)), del('k', { rangeEnd: key('l') }));
    const client = createClient(
      Watch,
      createTransport({ baseUrl: served.url, httpVersion: '2', useBinaryFormat }),
    );
    async function* requests() {
      const value = { key: Buffer.from('k'), rangeEnd: Buffer.from('l'), startRevision: 2001n };
      yield { requestUnion: { case: 'createRequest', value } } as never;
    }
    const responses = client.watch(requests())[Symbol.asyncIterator]();

    expect((await responses.next()).value).toMatchObject({ created: true });
    expect((await responses.next()).value).toMatchObject({ events: [{ kv: { modRevision: 2001n } }] });
    expect((await responses.next()).value.events).toHaveLength(2000);
    await responses.return?.();
  });
});

describe('through the JSON gateway', () => {
  it('each response arrives in a single HTTP chunk, because some clients parse chunk by chunk', async () => {
    await apply(...manyKeys.map((name) => put(name)), del('k', { rangeEnd: key('l') }));
    const { port } = new URL(served.url);
    const range = { key: base64('k'), range_end: base64('l'), start_revision: '2001' };
    const body = JSON.stringify({ create_request: range });
    const socket = connect(Number(port), '127.0.0.1');
    socket.write(`POST /v3/watch HTTP/1.1\r\nhost: a\r\ncontent-length: ${body.length}\r\n\r\n${body}`);

    let text = '';
    for await (const bytes of socket) {
      text += bytes;
      if (text.split('\n\r\n').length > 4) break;
    }

    // Lines with the size of a chunk alternate with its content.
    const chunks = text.split('\r\n').filter((line) => line.includes('"'));
    expect(chunks.map((chunk) => JSON.parse(chunk).result.events?.length)).toEqual([undefined, 1, 2000]);
  });

  it.each(['v3', 'v3beta', 'v3alpha'])('/%s/watch sends a line for each response', async (prefix) => {
    await apply(put('a', '1'), del('a'));
    const create = { create_request: { key: base64('a'), start_revision: '2', prev_kv: true } };

    const [created, events] = await gatewayLines(`/${prefix}/watch`, create, 2);

    expect(created).toEqual({ header: expect.objectContaining({ revision: '3' }), created: true });
    expect(events.events).toEqual([
      { kv: expect.objectContaining({ key: base64('a'), value: base64('1'), mod_revision: '2' }) },
      {
        type: 'DELETE',
        kv: { key: base64('a'), mod_revision: '3' },
        prev_kv: expect.objectContaining({ mod_revision: '2' }),
      },
    ]);
  });
});

it('a put is acknowledged while a client does not read its events', async () => {
  const stream = watch({ key: 'a' });
  await stream.next();
  const kv = createClient(KV, createGrpcTransport({ baseUrl: served.url }));
  const value = Buffer.alloc(100_000);

  for (let put = 0; put < 30; put++) await kv.put({ key: Buffer.from('a'), value });

  expect(await stream.events(30)).toHaveLength(30);
});

it('a revision with thousands of events arrives in one response, also as JSON', async () => {
  await apply(...manyKeys.map((name) => put(name, name)), del('k', { rangeEnd: key('l'), prevKv: false }));
  const stream = watch({ key: 'k', rangeEnd: 'l', startRevision: 2002n, prevKv: true });
  await stream.next();
  const { events } = await stream.next();

  expect(events.map(shownEvent)).toEqual(manyKeys.map((name) => `delete ${name} @2002 after ${name}`));
  const create = { create_request: { key: base64('k'), range_end: base64('l'), start_revision: '2002' } };
  const lines = await gatewayLines('/v3/watch', create, 2);
  expect(lines[1].events).toHaveLength(2000);
  expect(lines[1].events.at(-1)).toMatchObject({ type: 'DELETE', kv: { key: base64('k2999') } });
});
