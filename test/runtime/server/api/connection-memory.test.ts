/** Calls that reach the limits of one HTTP/2 connection, which these tests lower. */
import { once } from 'node:events';
import { type ClientHttp2Stream, connect, constants } from 'node:http2';
import { create, toBinary } from '@bufbuild/protobuf';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ApiServerOptions } from '../../../../runtime/server/api/api-server.ts';
import * as rpc from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { type ConnectionLimits, DEFAULT_LIMITS } from '../../../../runtime/server/http2/connection-limits.ts';
import { ReceiveWindow } from '../../../../runtime/server/http2/receive-window.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { put } from '../../store/kv-driver.ts';
import { beginCall, enveloped } from './raw-grpc.ts';
import { serve } from './served.ts';

const key = Buffer.from('k');
const value = Buffer.alloc(200_000);
const PUT = enveloped(
  toBinary(rpc.PutRequestSchema, create(rpc.PutRequestSchema, { key, value, prevKv: true })),
);
const rangeTo = (end: string) =>
  enveloped(
    toBinary(rpc.RangeRequestSchema, create(rpc.RangeRequestSchema, { key, rangeEnd: Buffer.from(end) })),
  );
const CREATE_WATCH = enveloped(Buffer.from('\x0a\x03\x0a\x01k'));
const CANCEL_WATCH = enveloped(Buffer.from('\x12\x00'));

async function connected(limits: Partial<ConnectionLimits>, options: Partial<ApiServerOptions> = {}) {
  const defaults = { ...DEFAULT_LIMITS };
  Object.assign(DEFAULT_LIMITS, limits);
  onTestFinished(() => void Object.assign(DEFAULT_LIMITS, defaults));
  const warnings: string[] = [];
  const { url, node } = await serve({ ...options, onWarning: (warning) => warnings.push(warning) });
  const session = connect(url);
  onTestFinished(() => session.destroy());
  const call = (method: string, headers = {}) => beginCall(session, method, headers).on('error', () => {});
  const watch = () => call('', { ':path': '/etcdserverpb.Watch/Watch' });
  await hasValue(call('Put').end(PUT));
  node.asked.length = 0;
  return { node, warnings, call, watch };
}

/** Reads the stream. Returns false if it closes before a whole value has arrived. */
function hasValue(stream: ClientHttp2Stream): Promise<boolean> {
  let bytes = 0;
  return new Promise((resolve) => {
    stream.on('close', () => resolve(false));
    stream.on('data', (chunk) => {
      bytes += chunk.length;
      if (bytes > value.length) resolve(true);
    });
  });
}

const times = <Item>(count: number, make: () => Item) => Array.from({ length: count }, make);

it.each([
  ['a key', {}, rangeTo('')],
  ['a range', {}, rangeTo('z')],
  ['a key with metadata', { hasleader: 'true' }, rangeTo('')],
  ['a key at the gateway', { ':path': '/v3/kv/range', 'content-type': 'application/json' }, '{"key":"aw=="}'],
])('reads of %s wait for memory, and the limit is logged once', async (_, headers, body) => {
  const { call, warnings } = await connected({ resultBytes: 300_000, waitingResponseBytes: 1_000_000 });

  const results = await Promise.all(times(20, () => hasValue(call('Range', headers).end(body))));

  expect(results).not.toContain(false);
  expect(warnings).toEqual([expect.stringMatching(/from 127\.0\.0\.1 .* further reads wait/)]);
});

it('a list does not run while the client does not read, nor after it is canceled', async () => {
  const { call, node } = await connected({ resultBytes: 100_000 });
  const unread = call('Range').end(rangeTo('z'));
  await once(unread, 'response');
  const waiting = times(5, () => call('Range').end(rangeTo('z')));
  await hasValue(call('Put').end(PUT));

  for (const stream of [...waiting, unread]) {
    stream.close(constants.NGHTTP2_CANCEL);
    await once(stream.resume(), 'close');
  }

  expect(await hasValue(call('Range').end(rangeTo('z')))).toBe(true);
  expect(node.asked).toEqual(['read', 'propose', 'read']);
});

it('a write whose response does not fit is answered, and runs once', async () => {
  const { call, node } = await connected({ resultBytes: 1 });

  const results = await Promise.all(times(5, () => hasValue(call('Put').end(PUT))));

  expect([results, node.asked]).toEqual([times(5, () => true), times(5, () => 'propose')]);
});

it.each([
  ['plain gRPC', {}, PUT],
  ['gRPC with metadata', { hasleader: 'true' }, PUT],
  [
    'the gateway',
    { ':path': '/v3/kv/put', 'content-type': 'application/json' },
    '{"key":"aw==","prev_kv":true}',
  ],
])('a request of %s waits for earlier ones, and never runs if it is canceled', async (_, headers, body) => {
  const { call, node, warnings } = await connected({ requestBytes: 1 });
  const release = vi.spyOn(ReceiveWindow.prototype, 'release');
  onTestFinished(() => release.mockRestore());
  const unread = call('Put').end(PUT);
  await once(unread, 'response');

  const canceled = call('Put', headers).end(body);
  await expect.poll(() => warnings.length + node.asked.length).toBe(2);
  canceled.close(constants.NGHTTP2_CANCEL);
  await once(canceled.resume(), 'close');
  const waiting = hasValue(call('Put', headers).end(body));

  expect(release).toHaveBeenCalledWith(-body.length);
  expect([await hasValue(unread), await waiting]).toEqual([true, true]);
  expect(node.asked).toEqual(['propose', 'propose']);
});

it('a small request counts as 16 KiB', async () => {
  const { call, node, warnings } = await connected({ requestBytes: 16 * 1024 });
  await once(call('Range').end(rangeTo('z')), 'response');

  call('Range').end(rangeTo('z'));
  await expect.poll(() => warnings.length + node.asked.length).toBe(2);

  expect(warnings).toEqual([expect.stringContaining('requests in progress')]);
});

it('a short list does not wait for long ones', async () => {
  const { call, node } = await connected({ resultBytes: 12_000_000 });
  await node.propose(encodeRequest(put('k', 'x'.repeat(20_000))));
  for (const name of 'lmnopqrstuvwx') await node.propose(encodeRequest(put(name, 'x'.repeat(1_000_000))));
  await once(call('Range').end(rangeTo('z')), 'response');

  const short = call('Range', { 'grpc-timeout': '60S' }).end(rangeTo('l'));
  const [trailers] = await once(short.resume(), 'trailers');

  expect(trailers['grpc-status']).toBe('0');
});

it('watch events wait for memory, also on streams whose requests have ended', async () => {
  const { call, watch, warnings } = await connected({
    eventBytes: 300_000,
    waitingResponseBytes: 10_000_000,
  });
  const streams = times(100, () => watch().end(CREATE_WATCH));
  const results = Promise.all(streams.map(hasValue));
  await Promise.all(streams.map((stream) => once(stream, 'data')));

  await hasValue(call('Put').end(PUT));

  expect(await results).not.toContain(false);
  expect(warnings).toEqual([expect.stringContaining('further events wait')]);
});

it('a watch stream without watches and requests ends, and makes room for the next', async () => {
  const { watch, warnings } = await connected({}, { maxConcurrentStreams: 1 });

  const streams = times(3, () => watch().end(Buffer.concat([CREATE_WATCH, CANCEL_WATCH])));
  const trailers = await Promise.all(streams.map((stream) => once(stream.resume(), 'trailers')));

  expect(trailers.map(([fields]) => fields['grpc-status'])).toEqual(['0', '0', '0']);
  expect(warnings).toEqual([expect.stringContaining('Raise --max-concurrent-streams')]);
});
