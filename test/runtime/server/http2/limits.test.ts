/** The limits that protect our server from clients. Each attack is known from other HTTP/2 servers. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { type CallRequest, hold } from '../../../../runtime/server/api/http/call.ts';
import { CallPacer, type PacedConnection } from '../../../../runtime/server/http2/call-pacer.ts';
import { type ConnectionLimits, DEFAULT_LIMITS } from '../../../../runtime/server/http2/connection-limits.ts';
import {
  ErrorCode,
  Flag,
  FrameType,
  frame,
  numberFrame,
  PREFACE,
} from '../../../../runtime/server/http2/frames.ts';
import { encodeHeaders } from '../../../../runtime/server/http2/hpack/header-encoder.ts';
import { MemoryBudget } from '../../../../runtime/server/http2/memory-budget.ts';
import { serveStream } from '../../../../runtime/server/http2/serve-stream.ts';
import { ServerConnection } from '../../../../runtime/server/http2/server-connection.ts';
import type { ServerStream } from '../../../../runtime/server/http2/server-stream.ts';
import { MemorySocket } from '../../../../tools/verification/fuzz/memory-socket.ts';
import {
  data,
  dataOf,
  endsStream,
  headers,
  ping,
  RawClient,
  request,
  requestFields,
  settings,
} from './raw-client.ts';
import { ourServer, type TestHandler } from './servers.ts';

const { endHeaders, endStream } = Flag;
const echo: TestHandler = (received, response) => void received.pipe(response);

async function clientOf(handle: TestHandler, limits: Partial<ConnectionLimits>): Promise<RawClient> {
  return RawClient.connect(await ourServer(handle, limits));
}

/** Returns the code with which the server has closed the stream. */
async function resetOf(client: RawClient, streamId: number): Promise<number | undefined> {
  const isReset = ({ type, streamId: id }: { type: number; streamId: number }) =>
    type === FrameType.resetStream && id === streamId;
  return (await client.until(isReset)).at(-1)?.payload.readUInt32BE(0);
}

it('a call is refused while the other calls of its connection hold too many bytes', async () => {
  const client = await clientOf(
    (received, response) => {
      if (hold(received as CallRequest, 100_000)) echo(received, response);
    },
    { budget: new MemoryBudget(3 * 100_000) },
  );

  client.send(headers(1, requestFields), request(3));
  expect(await resetOf(client, 3)).toBe(ErrorCode.refusedStream);
  client.send(data(1, 'first', endStream));
  await client.until(endsStream(1));
  client.send(request(5));

  expect(dataOf(await client.until(endsStream(5)), 5)).toBe('hello');
});

it('the smaller of two table sizes in one SETTINGS frame is acknowledged (RFC 7541 §4.2)', async () => {
  const client = await clientOf(echo, {});
  const sizes = Buffer.from('000100000000000100001000', 'hex');

  client.send(frame({ type: FrameType.settings }, sizes), request(1));

  expect((await client.until(({ type }) => type === FrameType.headers)).at(-1)?.payload[0]).toBe(0x20);
});

describe('a header block', () => {
  it('that is too large is rejected, and the next request is served', async () => {
    const client = await clientOf(echo, { headerListBytes: 1000 });

    client.send(headers(1, { ...requestFields, name: 'x'.repeat(1000) }), request(3));

    expect(await resetOf(client, 1)).toBe(ErrorCode.enhanceYourCalm);
    expect(dataOf(await client.until(endsStream(3)), 3)).toBe('hello');
  });

  it('that expands from a few bytes to many large fields is rejected', async () => {
    const client = await clientOf(echo, {});
    const field = Buffer.concat([encodeHeaders(requestFields), Buffer.from([0x40, 1, 97, 0x7f, 0x81, 0x1d])]);
    const bomb = Buffer.concat([field, Buffer.alloc(3840, 'x'), Buffer.alloc(12_000, 0xbe)]);

    client.send(frame({ type: FrameType.headers, flags: endHeaders, streamId: 1 }, bomb), request(3));

    expect(await resetOf(client, 1)).toBe(ErrorCode.enhanceYourCalm);
  });

  it.each([
    ['frames', Array<Buffer>(9).fill(Buffer.alloc(0))],
    ['bytes', Array<Buffer>(5).fill(Buffer.alloc(16_000, 0x82))],
  ])('with too many CONTINUATION %s ends the connection before it is complete', async (_, parts) => {
    const client = await clientOf(echo, {});

    client.send(frame({ type: FrameType.headers, streamId: 1 }, encodeHeaders(requestFields)));
    client.send(...parts.map((part) => frame({ type: FrameType.continuation, streamId: 1 }, part)));

    const last = (await client.until(({ type }) => type === FrameType.goAway)).at(-1);
    expect(last?.payload.readUInt32BE(4)).toBe(ErrorCode.enhanceYourCalm);
  });
});

it('a client cannot exceed the advertised stream limit, and its open streams continue', async () => {
  const client = await clientOf(echo, { openStreams: 2 });

  client.send(headers(1), headers(3), headers(5));

  expect(await resetOf(client, 5)).toBe(ErrorCode.refusedStream);
  client.send(data(1, 'hello', endStream));
  expect(dataOf(await client.until(endsStream(1)))).toBe('hello');
  client.send(request(7));
  expect(dataOf(await client.until(endsStream(7)), 7)).toBe('hello');
});

it('a call is cancelled if too many bytes are buffered because the client does not read', async () => {
  const answer = Buffer.alloc(100_000);
  const client = await clientOf((_, response) => response.end(answer), { waitingResponseBytes: 200_000 });

  client.send(...[1, 3, 5].map((id) => headers(id, requestFields, endStream)));

  expect(await resetOf(client, 5)).toBe(ErrorCode.enhanceYourCalm);
  client.send(numberFrame({ type: FrameType.windowUpdate }, 100_000));
  client.send(numberFrame({ type: FrameType.windowUpdate, streamId: 1 }, 100_000));
  expect(dataOf(await client.until(endsStream(1)))).toHaveLength(100_000 - 65_535);
});

describe('on a connection', () => {
  let socket: MemorySocket;
  let requests: number;
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    socket = new MemorySocket();
    requests = 0;
    return () => {
      socket.destroy();
      vi.useRealTimers();
    };
  });

  function connect(limits: Partial<ConnectionLimits> = {}): void {
    const onRequest = (stream: Parameters<typeof serveStream>[0]) =>
      serveStream(stream, (received, response) => {
        requests += 1;
        received.resume().once('end', () => response.end('answer'));
      });
    new ServerConnection(socket, { pacer: new CallPacer(), limits, onRequest });
  }

  const flood = (count: number, each: Buffer) => Array<Buffer>(count).fill(each);

  it.each([
    ['PING', ping],
    ['PRIORITY', frame({ type: FrameType.priority, streamId: 1 }, Buffer.alloc(5))],
    ['unknown frames', frame({ type: 99 }, Buffer.alloc(0))],
    ['WINDOW_UPDATE', numberFrame({ type: FrameType.windowUpdate }, 1)],
    ['empty DATA', data(1, '')],
  ])('a client that floods the server with %s is throttled', async (_, each) => {
    connect({ otherFrames: { perSecond: 10, atOnce: 100 } });
    await socket.receive(PREFACE, settings, headers(1, { ...requestFields, 'content-length': '1' }));

    await socket.receive(...flood(200, each), request(3));
    const atOnce = requests;
    await vi.advanceTimersByTimeAsync(60_000);
    await socket.receive();

    expect([atOnce, requests]).toEqual([1, 2]);
  });

  it('calls that were opened earlier and complete together are handled in small batches', async () => {
    const offered: PacedConnection[] = [];
    let completed = 0;
    const receiver = { onData: () => {}, onEnd: () => (completed += 1), onClose: () => {} };
    const onRequest = (stream: ServerStream) => {
      stream.receiver = receiver;
    };
    new ServerConnection(socket, { pacer: { offer: (one) => void offered.push(one) }, onRequest });
    const ids = [1, 3, 5, 7, 9];
    await socket.receive(PREFACE, settings, ...ids.map((id) => headers(id)));
    await socket.receive(...ids.map((id) => data(id, 'x', endStream)));

    const steps = [5, 2, 2, 2].map((most) => [offered[0]?.passCalls(most), completed]);

    expect(steps).toEqual([
      [5, 0],
      [2, 2],
      [2, 4],
      [1, 5],
    ]);
  });

  it('a client that keeps changing its settings is throttled sooner', async () => {
    connect({ otherFrames: { perSecond: 10, atOnce: 1000 } });
    await socket.receive(PREFACE, ...flood(30, settings), request(1));
    const atOnce = requests;

    await vi.advanceTimersByTimeAsync(60_000);
    await socket.receive();

    expect([atOnce, requests]).toEqual([0, 1]);
  });

  it.each([
    ['cancels', (id: number) => [headers(id), numberFrame({ type: FrameType.resetStream, streamId: id }, 8)]],
    ['lets the server cancel', (id: number) => [headers(id), numberFrame({ type: 8, streamId: id }, 0)]],
  ])('a client that %s each of its calls is throttled', async (_, callOf) => {
    connect({ resets: { perSecond: 10, atOnce: 20 } });
    const calls = Array.from({ length: 30 }, (__, at) => callOf(2 * at + 1)).flat();

    await socket.receive(PREFACE, settings, ...calls);
    const atOnce = requests;
    await vi.advanceTimersByTimeAsync(60_000);
    await socket.receive();

    expect([atOnce, requests]).toEqual([20, 30]);
  });

  it('the server stops reading from a client that does not read its responses', async () => {
    connect({ otherFrames: { perSecond: 1, atOnce: 1e9 } });
    await socket.receive(PREFACE, settings);
    socket.isRead = false;

    for (let round = 0; round < 100 && !socket.isPaused(); round++)
      await socket.receive(...flood(1000, ping));

    expect(socket.isPaused()).toBe(true);
    expect(socket.writableLength).toBeLessThan(600_000);
  });

  it('the server keeps reading from a client that reads a large response slowly', async () => {
    const answer = Buffer.alloc(1_000_000);
    new ServerConnection(socket, {
      pacer: new CallPacer(),
      onRequest: (stream) => serveStream(stream, (_, response) => response.end(answer)),
    });
    const window = numberFrame({ type: FrameType.windowUpdate }, 1_000_000);
    const streamWindow = numberFrame({ type: FrameType.windowUpdate, streamId: 1 }, 1_000_000);
    socket.isRead = false;

    await socket.receive(PREFACE, settings, window, headers(1, requestFields, endStream), streamWindow);
    await socket.receive(ping);

    expect(socket.writableLength).toBeGreaterThan(250_000);
    expect(socket.isPaused()).toBe(false);
  });

  it('the responses of one event loop turn are written together', async () => {
    connect();
    await socket.receive(PREFACE, settings);
    const before = socket.writes.length;

    await socket.receive(...Array.from({ length: 8 }, (_, at) => request(2 * at + 1)));

    expect([requests, socket.writes.length - before]).toEqual([8, 1]);
  });

  it('a normal client is never throttled', async () => {
    connect();
    await socket.receive(PREFACE, settings);
    const { atOnce } = DEFAULT_LIMITS.otherFrames;

    const update = numberFrame({ type: FrameType.windowUpdate }, 1);
    for (let id = 1; id < 2 * atOnce; id += 2) socket.push(Buffer.concat([ping, request(id), update]));
    while (requests < atOnce) await socket.receive();

    // Another test may have left a timer, but only this connection pauses its socket when throttled.
    expect(socket.isPaused()).toBe(false);
  });
});
