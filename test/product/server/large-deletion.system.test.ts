/** Many clients watch the deletion of a prefix, whose events together are many times the server's heap. */

import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { type ClientHttp2Stream, connect, constants } from 'node:http2';
import type { Readable } from 'node:stream';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { expect, it, onTestFinished } from 'vitest';
import { WatchRequestSchema, WatchResponseSchema } from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { beginCall, enveloped } from '../../runtime/server/api/raw-grpc.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { byTier } from '../../setup/tier.ts';
import { whenAvailable } from './eventually.ts';
import { putForSure } from './gateway-client.ts';
import { PROGRAM } from './server-process.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const PREFIX = { key: base64('/services/'), range_end: base64('/services0') };
const PUTS_PER_TXN = 125;

async function serverWith(keyCount: number, heapMib: number) {
  const port = await freePortRun(2);
  const url = `http://127.0.0.1:${port}`;
  new TestProcess([
    process.execPath,
    `--max-old-space-size=${heapMib}`,
    PROGRAM,
    'serve',
    '--name=n1',
    `--data-dir=${newDirectory()}`,
    `--listen-client-urls=${url}`,
    `--initial-cluster=n1=http://127.0.0.1:${port + 1}`,
  ]);
  await putForSure(url, 'ready', 'yes');
  const call = (method: string, body: object) =>
    whenAvailable(async () => {
      const response = await fetch(`${url}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(body) });
      if (!response.ok) throw new Error(await response.text());
      return ((await response.json()) as { header: { revision: string } }).header.revision;
    });
  const put = (at: number) => ({
    request_put: { key: base64(`/services/${at}`), value: base64('10.0.0.1') },
  });
  for (let first = 0; first < keyCount; first += PUTS_PER_TXN)
    await call('txn', { success: Array.from({ length: PUTS_PER_TXN }, (_, at) => put(first + at)) });
  return { url, call };
}

async function grpcWatch(url: string): Promise<Readable> {
  const session = connect(url).on('error', () => {});
  onTestFinished(() => session.destroy());
  const value = { key: Buffer.from('/services/'), rangeEnd: Buffer.from('/services0'), prevKv: true };
  const message = create(WatchRequestSchema, { requestUnion: { case: 'createRequest', value } });
  const stream = beginCall(session, '', { ':path': '/etcdserverpb.Watch/Watch' }).on('error', () => {});
  stream.write(enveloped(toBinary(WatchRequestSchema, message)));
  await once(stream, 'data');
  return stream.pause();
}

async function gatewayWatch(url: string): Promise<Readable> {
  const call = request(`${url}/v3/watch`, { method: 'POST', agent: false }).on('error', () => {});
  onTestFinished(() => void call.destroy());
  call.end(JSON.stringify({ create_request: { ...PREFIX, prev_kv: true } }));
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  await once(
    response.on('error', () => {}),
    'data',
  );
  return response.pause();
}

const transports = {
  gRPC: {
    watch: grpcWatch,
    isComplete: (first: Buffer, _: Buffer, bytes: number) => bytes >= 5 && bytes >= 5 + first.readUInt32BE(1),
    count: (all: Buffer) =>
      fromBinary(WatchResponseSchema, all.subarray(5)).events.filter((each) => each.prevKv).length,
  },
  gateway: {
    watch: gatewayWatch,
    isComplete: (_: Buffer, last: Buffer) => last.includes('\n'),
    count: (all: Buffer) =>
      JSON.parse(`${all}`).result.events.filter((each: object) => 'prev_kv' in each).length,
  },
};

it.each(['gRPC', 'gateway'] as const)('all %s watchers get it, although one does not read', async (name) => {
  const { watch, isComplete, count } = transports[name];
  const { watchers, keys, heapMib } = byTier({
    system: { watchers: 6, keys: 30_000, heapMib: 48 },
    long: { watchers: 20, keys: 300_000, heapMib: 256 },
  });
  const { url, call } = await serverWith(keys, heapMib);
  await watch(url);
  const streams = await Promise.all(Array.from({ length: watchers }, () => watch(url)));
  /** Keeps the response of only the first watcher. Resolves with its size. */
  const kept: Buffer[] = [];
  const read = async (stream: Readable, at: number) => {
    let [first, bytes] = [undefined as Buffer | undefined, 0];
    for await (const chunk of stream) {
      first ??= chunk as Buffer;
      bytes += chunk.length;
      if (at === 0) kept.push(chunk);
      if (isComplete(first, chunk, bytes)) break;
    }
    return bytes;
  };

  const [sizes] = await Promise.all([Promise.all(streams.map(read)), call('deleterange', PREFIX)]);

  expect([count(Buffer.concat(kept)), new Set(sizes).size]).toEqual([keys, 1]);
});

it('defrag does not wait for a client that stops reading, whose stream is reset so that it resumes', async () => {
  const { url, call } = await serverWith(20_000, 256);
  const stream = await grpcWatch(url);
  await call('deleterange', PREFIX);
  await once(stream, 'readable');
  const revision = await call('put', { key: base64('later') });

  await call('compaction', { revision, physical: true });
  const { ok } = await fetch(`${url}/v3/maintenance/defragment`, { method: 'POST', body: '{}' });

  await new Promise((resolve) => stream.on('close', resolve).resume());
  expect([ok, (stream as ClientHttp2Stream).rstCode]).toEqual([true, constants.NGHTTP2_INTERNAL_ERROR]);
});
