import { once } from 'node:events';
import { connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { QueueFullError } from '../../../../runtime/base/errors.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { etcdIdOf } from '../../../../runtime/server/backend/etcd-id.ts';
import { certificateDirectory, makeAuthority } from '../../node/tls/test-certificates.ts';
import { base64, post, type Served, serve } from './served.ts';

let served: Served;
beforeEach(async () => {
  served = await serve();
});

async function page(path: string): Promise<[number, unknown]> {
  const response = await fetch(served.url + path);
  return [response.status, await response.json()];
}

describe('the HTTP endpoints', () => {
  it('/version reports the emulated etcd version as major.minor.patch', async () => {
    expect(await page('/version')).toEqual([200, { etcdserver: '3.5.30', etcdcluster: '3.5.0' }]);
  });

  it('/health is true when a linearizable read succeeds', async () => {
    expect(await page('/health')).toEqual([200, { health: 'true', reason: '' }]);
    // The alarms NOSPACE and CORRUPT, and then the linearizable read.
    expect(served.node.asked).toEqual(['readLocal', 'readLocal', 'read']);
  });

  it('/health is false without a leader, but not for a local check', async () => {
    served.node.leaderId = null;

    expect(await page('/health')).toEqual([503, { health: 'false', reason: 'RAFT NO LEADER' }]);
    expect(await page('/health?serializable=true')).toEqual([200, { health: 'true', reason: '' }]);
  });

  it('/health is false when reads fail, but not for a local check', async () => {
    served.node.failure = new QueueFullError('full');

    expect(await page('/health')).toEqual([503, { health: 'false', reason: 'RANGE ERROR:full' }]);
    expect(await page('/health?serializable=true')).toEqual([200, { health: 'true', reason: '' }]);
  });

  it('any other path is not found', async () => {
    expect(await page('/nope')).toEqual([404, { error: 'Not Found', code: 5, message: 'Not Found' }]);
  });
});

describe('the port', () => {
  it('serves HTTP/2 beside HTTP/1.1, and answers unknown gRPC methods with status 12', async () => {
    const session = connectHttp2(served.url);
    onTestFinished(() => session.destroy());

    const call = session.request({
      ':method': 'POST',
      ':path': '/etcdserverpb.Maintenance/Downgrade',
      'content-type': 'application/grpc',
    });
    call.end();
    call.resume();
    const [trailers] = (await once(call, 'trailers')) as [IncomingHttpHeaders];

    expect(trailers['grpc-status']).toBe('12');
    expect(decodeURIComponent(String(trailers['grpc-message']))).toContain(
      'does not implement etcdserverpb.Maintenance/Downgrade',
    );
  });

  it('recognizes a protocol whose first bytes arrive one by one', async () => {
    const socket = connect(Number(new URL(served.url).port), '127.0.0.1').setNoDelay(true);
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');

    for (const byte of 'POST /v3/kv/range HTTP/1.1\r\nhost: x\r\ncontent-length: 0\r\n\r\n') {
      await new Promise((resolve) => socket.write(byte, resolve));
    }
    const [answer] = await once(socket, 'data');

    expect(String(answer)).toMatch(/^HTTP\/1\.1 400 Bad Request/);
  });

  it.each(['host: [', 'host: a b', 'x: y'])('survives a request with the header "%s"', async (header) => {
    const socket = connect(Number(new URL(served.url).port), '127.0.0.1');
    onTestFinished(() => void socket.destroy());

    socket.write(`POST /etcdserverpb.KV/Put HTTP/1.0\r\n${header}\r\ncontent-type: application/json\r\n\r\n`);
    const [answer] = await once(socket, 'data');

    expect(String(answer)).toMatch(/^HTTP\/1\.1 400/);
    expect(served.failures).toEqual([]);
    expect((await page('/version'))[0]).toBe(200);
  });

  it.each(['/etcdserverpb.KV/Put', '/v3/kv/put'])(
    'a client that disconnects before the response to %s does not affect the server',
    async (path) => {
      const { open, isOpen } = gate();
      served.node.gate = isOpen;
      const session = connectHttp2(served.url);
      onTestFinished(() => session.destroy());
      const call = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/json' });
      call.end(JSON.stringify({ key: base64('a') }));
      await expect.poll(() => served.node.asked.length).toBe(1);

      call.close();
      await once(call, 'close');
      open();

      expect((await page('/health'))[0]).toBe(200);
      expect(served.failures).toEqual([]);
    },
  );

  it('closes connections beyond maxConnections, and accepts a new one after another closes', async () => {
    const { server, url } = await serve({ maxConnections: 2 });
    const idle = connectHttp2(url);
    await once(idle, 'remoteSettings');
    const silent = connect(Number(new URL(url).port), '127.0.0.1');
    await once(silent, 'connect');
    const answered = () =>
      fetch(`${url}/version`, { headers: { connection: 'close' } }).then(
        ({ status }) => status,
        () => 'closed',
      );

    expect(await answered()).toBe('closed');
    idle.close();

    await expect.poll(answered).toBe(200);
    silent.destroy();
    await server.close(0);
  });

  it.each([
    [{}, 2 ** 31 - 1],
    [{ maxConcurrentStreams: 0 }, 2 ** 31 - 1],
    [{ maxConcurrentStreams: 2 ** 32 - 1 }, 2 ** 31 - 1],
    [{ maxConcurrentStreams: 7 }, 7],
  ])('with %j, advertises %i concurrent streams', async (options, maxConcurrentStreams) => {
    const session = connectHttp2((await serve(options)).url);
    onTestFinished(() => session.destroy());

    const [settings] = await once(session, 'remoteSettings');

    expect(settings).toMatchObject({ maxConcurrentStreams });
  });

  it.each([
    ['grpc-timeout', '99999999H', 'application/grpc'],
    ['grpc-timeout', '99999999M', 'application/grpc-web+proto'],
    ['connect-timeout-ms', '9999999999', 'application/proto'],
  ])('a call with %s: %s does not time out early', async (name, timeout, type) => {
    const { open, isOpen } = gate();
    const session = connectHttp2(served.url);
    onTestFinished(() => session.destroy());
    const headers = { ':method': 'POST', ':path': '/etcdserverpb.KV/Range', 'content-type': type };
    const key = Buffer.from([10, 1, 97]);
    const body = type === 'application/proto' ? key : Buffer.concat([Buffer.from([0, 0, 0, 0, 3]), key]);
    const answerWith = (more: Record<string, string>) => {
      const call = session.request({ ...headers, ...more });
      call.end(body);
      return buffer(call);
    };
    const untimed = await answerWith({});
    served.node.gate = isOpen;

    const timed = answerWith({ [name]: timeout });
    await expect.poll(() => served.node.asked.length).toBe(2);
    for (let round = 0; round < 5; round++) await page('/version');
    open();

    expect(await timed).toEqual(untimed);
  });

  it('fails to start if the address is in use', async () => {
    const port = Number(new URL(served.url).port);

    const second = ApiServer.start({ node: served.node, host: '127.0.0.1', port });

    await expect(second).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });
});

describe('outside loopback', () => {
  // This is 127.0.0.1, in a form that does not count as loopback.
  const host = '127.1';

  it.each([{}, { tls: { selfSigned: true } } as const])('a port with %j is refused', async (security) => {
    await expect(serve({ host, ...security })).rejects.toThrow(/without authentication.*trustNetwork/);
  });

  it('a port opens with a CA, or with trustNetwork', async () => {
    await expect(serve({ host, tls: certificateDirectory(makeAuthority()) })).resolves.toBeDefined();
    await expect(serve({ host, trustNetwork: true })).resolves.toBeDefined();
  });
});

describe('shutdown', () => {
  it('lets an open call finish and accepts no new one', async () => {
    const { open, isOpen } = gate();
    served.node.gate = isOpen;
    const call = post(`${served.url}/v3/kv/put`, { key: base64('a') });
    await expect.poll(() => served.node.asked.length).toBe(1);

    const closed = served.server.close(60_000);
    await expect(fetch(served.url)).rejects.toThrow();
    open();

    expect((await call)[0]).toBe(200);
    await closed;
  });

  it('aborts calls that have not finished in time', async () => {
    served.node.gate = gate().isOpen;
    const call = post(`${served.url}/v3/kv/put`, { key: base64('a') });
    call.catch(() => undefined);
    await expect.poll(() => served.node.asked.length).toBe(1);

    await served.server.close(1);

    await expect(call).rejects.toThrow();
  });

  it('closes idle connections of both protocols immediately', async () => {
    const session = connectHttp2(served.url);
    await once(session, 'connect');
    await page('/version');

    await served.server.close(60_000);

    await expect.poll(() => session.destroyed).toBe(true);
  });
});

it('an id consists of the first 8 bytes of the SHA-1 of a name', () => {
  expect(etcdIdOf('abc')).toBe(0xa9993e364706816an);
});

function gate(): { isOpen: Promise<void>; open: () => void } {
  let open = () => {};
  const isOpen = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { isOpen, open };
}
