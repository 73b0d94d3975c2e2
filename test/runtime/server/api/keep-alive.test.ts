/** Dead clients are disconnected, and idle ones stay connected. */
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { IdleConnections } from '../../../../runtime/server/api/http/connections/client-limit.ts';
import { createHttp1Server } from '../../../../runtime/server/api/http/connections/shared-port.ts';
import { serve } from './served.ts';

const HOUR_MS = 3_600_000;
const http2Start = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0', 'latin1');

function connectTo(url: string): Socket {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  return socket;
}

/** A server that closes the connection before it has read everything causes a reset. */
async function expectDisconnection(socket: Socket): Promise<void> {
  socket.resume().on('error', () => {});
  await expect.poll(() => socket.closed).toBe(true);
}

it('an HTTP/2 client that does not answer a PING is disconnected, and its calls end', async () => {
  const { url } = await serve({ keepAlive: { intervalMs: 10, timeoutMs: 10 } });
  const socket = connectTo(url);

  // Simulates a client whose machine is gone: the kernel still accepts data, but nothing answers.
  socket.write(http2Start);

  await expectDisconnection(socket);
});

it('an idle HTTP/2 client gets PINGs repeatedly, and stays connected', async () => {
  const { url } = await serve({ keepAlive: { intervalMs: 10, timeoutMs: HOUR_MS } });
  const session = connectHttp2(url);
  onTestFinished(() => session.destroy());

  for (let pings = 0; pings < 5; pings++) await once(session, 'ping');

  expect(session.closed).toBe(false);
});

it.each([
  ['in the middle of its first request', 'GET / HT'],
  ['in the middle of a body', 'POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 9\r\n\r\nabc'],
])('an HTTP/1.1 client that stops %s is disconnected', async (_, text) => {
  const { client } = await http1Connection(30);

  client.write(text);

  await expectDisconnection(client);
});

it('an HTTP/1.1 client that stops in the middle of its second request is disconnected', async () => {
  const { client, accepted } = await http1Connection();
  client.write('GET / HTTP/1.1\r\nhost: a\r\n\r\n');
  await once(client, 'data');

  client.write('GET / HT');
  (await accepted).setTimeout(30);

  await expectDisconnection(client);
});

it('an idle HTTP/1.1 client stays connected for its next request', async () => {
  const { client, accepted } = await http1Connection();
  const request = 'GET / HTTP/1.1\r\nhost: a\r\n\r\n';
  client.write(request);
  await once(client, 'data');

  (await accepted).emit('timeout');

  expect((await accepted).destroyed).toBe(false);
  client.write(request);
  expect(String(await once(client, 'data'))).toMatch(/^HTTP\/1.1 200/);
});

it('an HTTP/1.1 client may pause in the middle of a request once the response has begun', async () => {
  const { client, accepted } = await http1Connection();
  client.write('POST /stream HTTP/1.1\r\nhost: a\r\ncontent-length: 9\r\n\r\nabc');
  await once(client, 'data');

  (await accepted).emit('timeout');

  expect((await accepted).destroyed).toBe(false);
  client.write('defghi');
  expect(String(await once(client, 'data'))).toContain('x');
});

it('an HTTP/1.1 client that does not read its response is disconnected', async () => {
  const { client, accepted } = await http1Connection();
  client.write('GET /large HTTP/1.1\r\nhost: a\r\n\r\n');
  await once(client, 'readable');

  (await accepted).setTimeout(30);

  await expect.poll(async () => (await accepted).closed).toBe(true);
});

/**
 * Both ends of a connection to a server that responds to `/stream` before the request is complete. By default
 * the server has no timeout, because on a busy machine it could expire before the first request is read.
 */
async function http1Connection(silenceMs = 0): Promise<{ client: Socket; accepted: Promise<Socket> }> {
  const handle: Parameters<typeof createHttp1Server>[0] = (request, response) => {
    request.resume();
    if (request.url === '/stream') response.write('begun');
    if (request.url === '/large') response.write(Buffer.alloc(32 * 1024 * 1024));
    request.once('end', () => response.end('x'));
  };
  const server = createHttp1Server(handle, new IdleConnections(), silenceMs);
  server.listen(0, '127.0.0.1');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await once(server, 'listening');
  const accepted = new Promise<Socket>((resolve) => server.once('connection', resolve));
  return { client: connectTo(`http://127.0.0.1:${(server.address() as { port: number }).port}`), accepted };
}
