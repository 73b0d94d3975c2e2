/**
 * The rows of "Client connections" in docs/limits.md that need a port, just below and just past each limit.
 * The others are in test/runtime/server/http2/default-limits.test.ts.
 */
import { once } from 'node:events';
import { connect, Socket } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ErrorCode, Flag, FrameType, frame } from '../../../../runtime/server/http2/frames.ts';
import { data, endsStream, headers, RawClient, requestFields } from '../http2/raw-client.ts';
import { base64, type Served, serve } from './served.ts';

const VERSION = 'GET /version HTTP/1.1\r\nhost: a\r\n\r\n';
const BODY = JSON.stringify({ key: base64('a') });
const RANGE = `POST /v3/kv/range HTTP/1.1\r\nhost: a\r\ncontent-length: ${BODY.length}\r\n\r\n${BODY}`;

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const portOf = ({ url }: Served) => Number(new URL(url).port);

function http1Client(served: Served) {
  const socket = connect(portOf(served), '127.0.0.1').on('error', () => {});
  onTestFinished(() => void socket.destroy());
  const closed = new Promise((resolve) => socket.once('close', resolve));
  let received = '';
  socket.on('data', (chunk) => {
    received += chunk;
  });
  const statuses = () => Array.from(received.matchAll(/HTTP\/1\.1 (\d+)/g), ([, status]) => Number(status));
  /** Resolves with the statuses of the next responses; with fewer if the connection closes. */
  const send = async (text: string, count = 1) => {
    received = '';
    socket.write(text);
    while (statuses().length < count && !socket.destroyed)
      await Promise.race([once(socket, 'data').catch(() => undefined), closed]);
    return statuses();
  };
  return { socket, send, closed };
}

const isServed = async (client: RawClient) => (await client.untilAnswered()).length > 0;

describe('connections', () => {
  it('HTTP/2 clients are admitted up to the limit, and never replaced', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    const served = await serve({ maxConnections: 2 });
    const admitted: boolean[] = [];

    for (let count = 0; count < 3; count++) {
      admitted.push(await isServed(await RawClient.connect(portOf(served))));
      vi.advanceTimersByTime(5000);
    }

    expect(admitted).toEqual([true, true, false]);
  });

  it.each([
    [999, [], [200]],
    [1000, [200], []],
  ])('at the limit, with an HTTP/1.1 client idle for %i ms, a new one gets %j', async (ms, ofNew, ofOld) => {
    vi.useFakeTimers({ toFake: ['performance'] });
    const served = await serve({ maxConnections: 1 });
    const old = http1Client(served);
    await old.send(VERSION);

    vi.advanceTimersByTime(ms);

    expect([await http1Client(served).send(VERSION), await old.send(VERSION)]).toEqual([ofNew, ofOld]);
  });
});

it('an HTTP/1.1 connection gets TCP keepalive after 30 s, and a timeout of a minute', async () => {
  const keepAlive = vi.spyOn(Socket.prototype, 'setKeepAlive');

  await http1Client(await serve()).send(VERSION);

  const at = keepAlive.mock.calls.findIndex(([isOn, delayMs]) => isOn === true && delayMs === 30_000);
  expect(keepAlive.mock.contexts[at]).toMatchObject({ timeout: 60_000 });
});

describe('a stalled HTTP/2 request', () => {
  async function stalled(fields: Record<string, string>, seconds: number) {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const client = await RawClient.connect(portOf(await serve()));
    client.send(headers(1, { ...requestFields, ...fields }));
    await client.untilAnswered();
    vi.advanceTimersByTime(seconds * 1000);
    return client;
  }
  const grpc = (path: string) => ({ ':path': `/etcdserverpb.${path}`, 'content-type': 'application/grpc' });

  it('is served after a minute', async () => {
    const client = await stalled({ ':path': '/v3/kv/range' }, 60);

    client.send(data(1, BODY, Flag.endStream));

    expect((await client.until(endsStream(1))).some(endsStream(1))).toBe(true);
  });

  it.each([{ ':path': '/v3/kv/range' }, grpc('KV/Range'), grpc('Lease/LeaseGrant')])(
    'is cancelled a second later, and its client is disconnected: %j',
    async (fields) => {
      const client = await stalled(fields, 61);

      expect(await client.untilAnswered()).toEqual([
        expect.objectContaining({
          type: FrameType.resetStream,
          payload: Buffer.of(0, 0, 0, ErrorCode.cancel),
        }),
        expect.objectContaining({ type: FrameType.goAway }),
      ]);
    },
  );

  it.each([{ ':path': '/v3/watch' }, grpc('Watch/Watch'), grpc('Lease/LeaseKeepAlive')])(
    'stays open if it is a stream, even before its first message: %j',
    async (fields) => {
      const client = await stalled(fields, 120);

      const types = (await client.untilAnswered()).map(({ type }) => type);

      expect(types).toEqual([FrameType.ping, FrameType.ping]);
    },
  );

  it.each([
    ['a frame', data(1, 'abc').subarray(0, 10)],
    ['a header block', frame({ type: FrameType.headers, streamId: 3 }, Buffer.of(0x83))],
  ])('within %s ends the connection, whatever its other calls are', async (_, start) => {
    const client = await stalled(grpc('Watch/Watch'), 0);
    client.send(frame({ type: FrameType.ping }, Buffer.alloc(8)), start);
    await client.next();

    vi.advanceTimersByTime(61_000);

    expect(await client.next()).toBeUndefined();
  });
});

describe('pipelined HTTP/1.1 requests', () => {
  it('are served one at a time, so that a connection holds one response and takes one turn', async () => {
    const served = await serve();
    const read = served.node.read.bind(served.node);
    let [open, maxOpen] = [0, 0];
    vi.spyOn(served.node, 'read').mockImplementation(async (query) => {
      maxOpen = Math.max(maxOpen, ++open);
      await new Promise(setImmediate);
      open -= 1;
      return read(query);
    });

    const statuses = await http1Client(served).send(RANGE.repeat(3), 3);

    expect([statuses, maxOpen]).toEqual([[200, 200, 200], 1]);
  });

  it('are refused beyond 1,000', async () => {
    const client = http1Client(await serve());

    // The requests must fit into one read, so that the first is still open when the last one arrives.
    const statuses = await client.send(VERSION.repeat(1001), 1001);

    expect(statuses.slice(999)).toEqual([200, 503]);
  });
});

it.each([
  [64 * 1024 - 1, 200],
  [64 * 1024, 431],
])('an HTTP/1.1 request with %i bytes of path, header names and values gets %i', async (bytes, status) => {
  const cookie = 'a'.repeat(bytes - '/version'.length - 'hosta'.length - 'cookie'.length);
  const client = http1Client(await serve());

  expect(await client.send(`${VERSION.slice(0, -2)}cookie: ${cookie}\r\n\r\n`)).toEqual([status]);
});
