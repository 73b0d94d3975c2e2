import { once } from 'node:events';
import { createServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { FrameReader } from '../../../runtime/server/http2/frame-reader.ts';
import { FrameType, frame, numberFrame } from '../../../runtime/server/http2/frames.ts';
import { GrpcConnection } from '../../../tools/bench/grpc-connection.ts';

const PATH = '/etcdserverpb.KV/Put';

/**
 * Starts a server with Node's HTTP/2, which compresses headers as etcd does. Returns a connection to the
 * server.
 */
async function connectTo(response: (stream: ServerHttp2Stream, headers: object) => void) {
  const server = createServer().on('stream', response).listen(0, '127.0.0.1');
  const sessions: ServerHttp2Session[] = [];
  server.on('session', (session) => sessions.push(session));
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const connection = new GrpcConnection(`http://127.0.0.1:${port}`, PATH);
  onTestFinished(() => {
    connection.close();
    for (const session of sessions) session.destroy();
    server.close();
  });
  return { connection, port };
}

function finish(stream: ServerHttp2Stream, status: string): void {
  stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status }));
  stream.end(Buffer.alloc(300));
}

/** Rejects if the status of the response is not OK. */
function call(connection: GrpcConnection, message: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    connection.send(message, (failure) => (failure === null ? resolve() : reject(failure)));
  });
}

test('all calls reach the server, also if the responses exceed the window of the client', async () => {
  const received: { headers: object; message: string }[] = [];
  const { connection, port } = await connectTo(async (stream, headers) => {
    received.push({
      headers: Object.fromEntries(Object.entries(headers)),
      message: (await buffer(stream)).toString(),
    });
    finish(stream, '0');
  });
  const messages = Array.from({ length: 5000 }, (_, at) => String(at).padEnd(300));

  for (let at = 0; at < messages.length; at += 500)
    await Promise.all(messages.slice(at, at + 500).map((message) => call(connection, Buffer.from(message))));

  expect(received.map(({ message }) => message).sort()).toEqual(messages.sort());
  const headers = { ':method': 'POST', ':path': PATH, ':scheme': 'http', ':authority': `127.0.0.1:${port}` };
  for (const call of received)
    expect(call.headers).toEqual({ ...headers, 'content-type': 'application/grpc', te: 'trailers' });
});

test('a connection sends no more than the server accepts (RFC 9113 §5.2)', async () => {
  const dataBytes: number[] = [];
  const server = createTcpServer((socket) => {
    const reader = new FrameReader();
    let bytes = 0;
    // The client acknowledges PING after everything that it can send without a larger window.
    socket.write(frame({ type: FrameType.ping }, Buffer.alloc(8)));
    socket.on('data', (chunk) => {
      for (reader.add(chunk); reader.next(); reader.skip()) {
        if (reader.type === FrameType.data) bytes += reader.payload.length;
        if (reader.type !== FrameType.ping) continue;
        dataBytes.push(bytes);
        if (dataBytes.length === 2) socket.destroy();
        else {
          socket.write(numberFrame({ type: FrameType.windowUpdate }, 1000));
          socket.write(frame({ type: FrameType.ping }, Buffer.alloc(8)));
        }
      }
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const connection = new GrpcConnection(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, PATH);

  await Promise.allSettled(Array.from({ length: 300 }, () => call(connection, Buffer.alloc(300))));

  expect(dataBytes).toEqual([218 * 300, 221 * 300]);
});

test.each<[string, (stream: ServerHttp2Stream) => void, RegExp]>([
  ['has another status than OK', (stream) => finish(stream, '14'), /grpc-status 14/],
  ['is reset', (stream) => stream.close(8), /HTTP\/2 error 8/],
  ['is cut off with the connection', (stream) => stream.session?.destroy(), /closed the connection|ends the/],
])('a call fails if it %s', async (_, response, reason) => {
  const { connection } = await connectTo(response);

  await expect(call(connection, Buffer.from('request'))).rejects.toThrow(reason);
});

test('a call on a closed connection fails', async () => {
  const { connection } = await connectTo((stream) => stream.session?.destroy());
  await expect(call(connection, Buffer.from('first'))).rejects.toThrow();

  await expect(call(connection, Buffer.from('second'))).rejects.toThrow();
});
