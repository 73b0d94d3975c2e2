/**
 * Serves HTTP/1.1 as etcd does: idle connections stay open indefinitely. Only a client that stalls in the
 * middle of a request or response is disconnected.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { IdleConnections } from './idle-connections.ts';

interface Connection {
  openCalls: number;
  /** The latest request, and its response. */
  request: IncomingMessage;
  response: ServerResponse;
  /** `bytesRead` of the socket when it was last idle. A larger value means that a request has begun. */
  bytesReadWhenIdle: number;
}

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

/** `silenceMs` is how long a client may pause in the middle of a request or a response. */
export function createHttp1Server(handle: Handler, idle: IdleConnections, silenceMs: number): Server {
  const connections = new WeakMap<Socket, Connection>();
  const server = createServer((request, response) => {
    const { socket } = request;
    const connection = connections.get(socket) ?? { openCalls: 0, request, response, bytesReadWhenIdle: 0 };
    connections.set(socket, connection);
    Object.assign(connection, { request, response });
    connection.openCalls += 1;
    idle.remove(socket);
    response.once('close', () => {
      connection.openCalls -= 1;
      if (connection.openCalls > 0 || socket.destroyed) return;
      connection.bytesReadWhenIdle = socket.bytesRead;
      idle.add(socket);
    });
    handle(request, response);
  });
  server.keepAliveTimeout = 0;
  server.timeout = silenceMs;
  server.on('timeout', (socket) => {
    if (isStalled(socket, connections.get(socket))) socket.destroy();
  });
  return server;
}

/**
 * True if the client has stalled in a request or is not reading the response. A streaming call, whose
 * response starts before its request ends, may stay silent without counting as stalled.
 */
function isStalled(socket: Socket, connection: Connection | undefined): boolean {
  if (connection === undefined) return true;
  if (connection.openCalls === 0) return socket.bytesRead > connection.bytesReadWhenIdle;
  const { request, response } = connection;
  return (!request.complete && !response.headersSent) || socket.writableLength > 0;
}
