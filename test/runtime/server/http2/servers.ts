/** The servers that must conform to HTTP/2: ours and Node's. Both use the same request handler. */
import { createServer as createHttp2Server } from 'node:http2';
import { type AddressInfo, createServer, type Server } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import { onTestFinished } from 'vitest';
import { CallPacer } from '../../../../runtime/server/http2/call-pacer.ts';
import type { ConnectionLimits } from '../../../../runtime/server/http2/connection-limits.ts';
import { serveStream } from '../../../../runtime/server/http2/serve-stream.ts';
import { ServerConnection } from '../../../../runtime/server/http2/server-connection.ts';

interface TestRequest extends Readable {
  readonly method?: string;
  readonly url?: string;
  readonly headers: object;
}

interface TestResponse extends Writable {
  writeHead(status: number, headers?: Record<string, string>): unknown;
  addTrailers(trailers: Record<string, string>): void;
}

export type TestHandler = (request: TestRequest, response: TestResponse) => void;

/** Listens on a free port until the test ends. */
async function listen(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Starts our server, and returns its port. */
export function ourServer(handle: TestHandler, limits: Partial<ConnectionLimits> = {}): Promise<number> {
  const pacer = new CallPacer();
  const server = createServer((socket) => {
    const connection = new ServerConnection(socket, {
      pacer,
      limits,
      onRequest: (stream) => serveStream(stream, handle as Parameters<typeof serveStream>[1]),
    });
    onTestFinished(() => connection.destroy());
  });
  return listen(server);
}

function nodeServer(handle: TestHandler): Promise<number> {
  const server = createHttp2Server({ settings: { initialWindowSize: 1024 * 1024 } }, handle as never);
  server.on('session', (session) => {
    session.on('error', () => {});
    onTestFinished(() => session.destroy());
  });
  server.on('stream', (stream) => stream.on('error', () => {}));
  return listen(server);
}

/**
 * Node ends many invalid connections with INTERNAL_ERROR. Since version 24, it also ends the connection of an
 * invalid request.
 */
export const servers = [
  {
    name: 'our server',
    serve: (handle: TestHandler) => ourServer(handle),
    vagueErrors: [],
    invalidRequest: /^stream: protocolError$/,
  },
  {
    name: 'the server of Node',
    serve: nodeServer,
    vagueErrors: ['connection: internalError'],
    invalidRequest: /^(stream|connection): protocolError$/,
  },
];
