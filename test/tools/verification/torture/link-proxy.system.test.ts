import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { LinkProxy } from '../../../../tools/verification/torture/link-proxy.ts';
import { eventually } from '../../../product/server/eventually.ts';

/** One end of a connection, and the text that it has received. */
class Endpoint {
  readonly socket: Socket;
  received = '';

  constructor(socket: Socket) {
    this.socket = socket;
    socket.setEncoding('utf8').on('data', (text: string) => {
      this.received += text;
    });
    socket.on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
  }

  send(text: string): void {
    this.socket.write(text);
  }

  /** Resolves when the endpoint has received exactly this text. */
  async receives(text: string): Promise<void> {
    await expect.poll(() => this.received).toBe(text);
  }

  async isClosed(): Promise<void> {
    await expect.poll(() => this.socket.closed).toBe(true);
  }
}

let proxy: LinkProxy;
let port: number;
const accepted: Endpoint[] = [];

beforeEach(async () => {
  accepted.length = 0;
  port = await freePortRun(2);
  const server = createServer((socket) => void accepted.push(new Endpoint(socket)));
  server.listen(port + 1, '127.0.0.1');
  await once(server, 'listening');
  proxy = new LinkProxy(port + 1);
  await proxy.listen(port);
  onTestFinished(async () => {
    await proxy.close();
    server.close();
  });
});

/** Both ends of a connection through the proxy. */
async function connection(): Promise<readonly [dialer: Endpoint, listener: Endpoint]> {
  const before = accepted.length;
  const dialer = new Endpoint(connect(port, '127.0.0.1'));
  const listener = await eventually('the connection is accepted', () => accepted[before]);
  return [dialer, listener];
}

it('a link forwards the bytes of both ends, and the end of the connection', async () => {
  const [dialer, listener] = await connection();

  dialer.send('question');
  await listener.receives('question');
  listener.send('answer');
  await dialer.receives('answer');
  dialer.socket.end();

  await listener.isClosed();
  await eventually('the proxy forgets the connection', () => proxy.connectionCount === 0);
});

it('a cut holds the bytes of one direction, and delivers them when the link is restored', async () => {
  const [dialer, listener] = await connection();
  proxy.cut('outbound');

  dialer.send('late');
  listener.send('answer');
  await dialer.receives('answer');
  expect(listener.received).toBe('');
  proxy.restore();

  await listener.receives('late');
});

it('a cut also holds the end of a connection, and applies to new connections', async () => {
  const [dialer, listener] = await connection();
  proxy.cut('outbound');
  dialer.socket.end();
  const [newDialer, newListener] = await connection();
  newDialer.send('hello');
  newListener.send('welcome');
  await newDialer.receives('welcome');

  expect(listener.socket.closed).toBe(false);
  expect(newListener.received).toBe('');
  proxy.restore();

  await listener.isClosed();
  await newListener.receives('hello');
});

it('a slow link delivers bytes in order', async () => {
  const [dialer, listener] = await connection();
  proxy.delay(40);
  const beganMs = performance.now();

  dialer.send('first ');
  listener.send('meanwhile');
  await dialer.receives('meanwhile');
  proxy.delay(0);
  dialer.send('second');

  await listener.receives('first second');
  expect(performance.now() - beganMs).toBeGreaterThan(35);
});

it('a reset closes both ends of a connection, and new connections work', async () => {
  const [dialer, listener] = await connection();
  proxy.reset();
  await Promise.all([dialer.isClosed(), listener.isClosed()]);

  const [nextDialer, nextListener] = await connection();
  nextDialer.send('again');

  await nextListener.receives('again');
});

/** Counts the open sockets among those created from now on. Other test files share this process. */
function countNewSockets(): () => number {
  const handles: { hasRef(): boolean }[] = [];
  const hook = createHook({
    init(...[, type, , handle]) {
      if (type === 'TCPWRAP') handles.push(handle as (typeof handles)[number]);
    },
  }).enable();
  onTestFinished(() => void hook.disable());
  return () => handles.filter((handle) => handle.hasRef()).length;
}

it('a reset leaves no open socket, not even of a connection that is ending', async () => {
  const openSockets = countNewSockets();
  const [dialer, listener] = await connection();
  // Both ends, and the two sockets of the proxy.
  expect(openSockets()).toBeGreaterThanOrEqual(4);
  proxy.cut('outbound');
  dialer.socket.end();
  await eventually('the proxy has ended its side, too', () => dialer.socket.readableEnded);

  // `restore` delivers the end, so the socket to the listener is shutting down when the reset comes.
  proxy.restore();
  proxy.reset();

  await Promise.all([dialer.isClosed(), listener.isClosed()]);
  await eventually('every socket is closed', () => openSockets() === 0);
});

it('a connection is closed if the proxy cannot reach the server', async () => {
  const proxyWithoutServer = new LinkProxy(await freePortRun(1));
  const proxyPort = await freePortRun(1);
  await proxyWithoutServer.listen(proxyPort);
  onTestFinished(() => proxyWithoutServer.close());

  await new Endpoint(connect(proxyPort, '127.0.0.1')).isClosed();
});
