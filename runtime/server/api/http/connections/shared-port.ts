/**
 * Accepts HTTP/1.1 and HTTP/2 on one port, with or without TLS. The protocol is detected from the first
 * bytes.
 */

import { once } from 'node:events';
import {
  createServer as createHttpServer,
  type Server as Http1Server,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { systemClock } from '../../../../node/system/system-clock.ts';
import type { TlsCredentials } from '../../../../node/tls/credentials.ts';
import { isTlsStart, peekStart, TlsAcceptor } from '../../../../node/tls/tls-acceptor.ts';
import type { TlsFailure } from '../../../../node/tls/tls-failure.ts';
import { canonicalHost } from '../../../../node/transport/endpoint.ts';
import type { SocketTraffic } from '../../../../node/transport/socket-traffic.ts';
import { settledWithin } from '../../../../raft/clock/clock.ts';
import { CALL_BYTES, ConnectionMemory } from '../../../http2/call-memory.ts';
import { CallPacer } from '../../../http2/call-pacer.ts';
import { DEFAULT_LIMITS, LIMIT_WARNINGS, type ReachedLimit } from '../../../http2/connection-limits.ts';
import { HANDLER_BYTES, serveStream } from '../../../http2/serve-stream.ts';
import { ServerConnection } from '../../../http2/server-connection.ts';
import type { ServerStream } from '../../../http2/server-stream.ts';
import { type CallRequest, type CallResponse, Http1Memory } from '../call.ts';
import type { DirectCalls, PassOn } from '../rpc/direct-calls.ts';
import { ClientLimit, IdleConnections } from './client-limit.ts';
import { DEFAULT_KEEP_ALIVE, type KeepAlive, keepAlive } from './keep-alive.ts';

/** The KV service, in every protocol. */
const KV_PATH = /^\/(?:etcdserverpb\.KV|v3\w*\/kv)\//;

/** The calls that may stay open indefinitely, in every protocol. */
const STREAM_PATH = /(?:watch|keepalive|observe|\/lock|campaign|trace)(?:$|\?)/i;
const isStream = (path: string) => STREAM_PATH.test(path);

/** How long a client may pause in the middle of a request or a response. */
const SILENCE_MS = 60_000;
/** HTTP/2 calls are checked periodically, because a timer per call would cost more than a small call. */
const STALL_CHECK_MS = 1000;
const MAX_PIPELINED_REQUESTS = 1000;

type CallHandler = (request: CallRequest, response: CallResponse) => void;

interface SharedPortOptions {
  readonly handle: CallHandler;
  /** Serves HTTP/2 calls without request and response objects. Default: `handle` serves all calls. */
  readonly direct?: DirectCalls;
  /** Counts the bytes of HTTP/2 connections. */
  readonly traffic?: SocketTraffic;
  /** Maximum number of connections. A low limit on open files reduces it. */
  readonly maxConnections: number;
  readonly maxConcurrentStreams?: number | undefined;
  readonly keepAlive: KeepAlive;
  /**
   * Called when the system cannot accept a connection, for example because of too many open files. The port
   * stays open.
   */
  readonly onFailure: (error: unknown) => void;
  /**
   * Called with a warning that connections are refused or closed, and what to do. It is called at most once
   * an hour for each reason: too many clients, each limit of a connection, and each kind of TLS failure.
   */
  readonly onRefused: (warning: string) => void;
  /** Called for each new client that is refused, or replaces an idle one, because there are too many. */
  readonly onClientAtLimit?: () => void;
  /** Null: clients connect without TLS. */
  readonly tls: TlsCredentials | null;
}

/**
 * A response that explains a TLS mismatch. HTTP/1.1 clients show its text; other clients see only a closed
 * connection or an unexpected HTTP response.
 */
const badRequest = (text: string) =>
  `HTTP/1.1 400 Bad Request\r\nconnection: close\r\ncontent-type: text/plain\r\n\r\n${text}\n`;
const TLS_NEEDED = badRequest('This port requires TLS. Use https:// instead of http://.');
const NO_TLS = badRequest('This port does not use TLS. Use http:// instead of https://.');

const NO_MEMORY = 'The server has no memory for further calls. Close unused watches, or try again later.\n';

export class SharedPort {
  readonly #tcp: Server;
  readonly #tls: TlsAcceptor | null;
  readonly #http1: Http1Server;
  readonly #onRequest: (stream: ServerStream) => void;
  readonly #options: SharedPortOptions;
  readonly #warnedAtMs = new Map<ReachedLimit, number>();
  readonly #pacer = new CallPacer();
  readonly #idle = new IdleConnections();
  readonly #onTlsFailure: ReturnType<typeof logRejectedClients>;
  readonly #limit: ClientLimit;
  readonly #sockets = new Set<Socket>();
  readonly #http2 = new Set<ServerConnection>();
  /** The open calls of HTTP/1.1. */
  readonly #openCalls = new Set<CallResponse>();
  #stallChecks: NodeJS.Timeout | undefined;
  #isClosing = false;
  #onIdle: (() => void) | undefined;

  constructor(options: SharedPortOptions) {
    const { handle, direct, maxConnections, onFailure, onRefused } = options;
    const { onClientAtLimit = () => {} } = options;
    const track: Handler = (request, response) => {
      if (!this.#admits(request, response))
        return void response.writeHead(503, { connection: 'close' }).end(NO_MEMORY);
      this.#openCalls.add(response);
      response.once('close', () => this.#finish(response));
      if (this.#isClosing) response.setHeader('connection', 'close');
      handle(request, response);
    };
    const passOn: PassOn = (stream, received) => serveStream(stream, handle, received);
    this.#onRequest = (stream) => {
      stream.takesTurns = KV_PATH.test(stream.head.common.path);
      if (direct === undefined) passOn(stream, []);
      else direct.begin(stream, passOn);
    };
    this.#options = options;
    this.#limit = new ClientLimit({ maxConnections, idle: this.#idle, onFull: onRefused, onClientAtLimit });
    this.#http1 = createHttp1Server(track, this.#idle, SILENCE_MS);
    this.#onTlsFailure = logRejectedClients(onRefused);
    this.#tls = options.tls === null ? null : this.#acceptorFor(options.tls);
    this.#tcp = createServer((socket) => this.#accept(socket));
    this.#tcp.on('error', (error) => {
      if (this.#tcp.listening) onFailure(error);
    });
  }

  /**
   * Resolves when connections are accepted. Rejects if the port cannot be opened. Port 0 takes any free port.
   */
  async listen(host: string, port: number): Promise<AddressInfo> {
    await once(this.#tcp.listen({ host, port, exclusive: true }), 'listening');
    this.#stallChecks = setInterval(() => {
      for (const connection of this.#http2) connection.endStalled(SILENCE_MS / STALL_CHECK_MS);
    }, STALL_CHECK_MS).unref();
    return this.#tcp.address() as AddressInfo;
  }

  /** Stops accepting connections and waits for open calls. Aborts those that remain after `graceMs`. */
  async close(graceMs: number): Promise<void> {
    this.#isClosing = true;
    clearInterval(this.#stallChecks);
    const stopped = new Promise<void>((resolve) => this.#tcp.close(() => resolve()));
    const http2Closed = Array.from(this.#http2, (connection) => connection.close());
    await this.#untilIdle(graceMs, http2Closed);
    for (const connection of this.#http2) if (!connection.closed) connection.destroy();
    for (const socket of this.#sockets) socket.destroySoon();
    for (const response of this.#openCalls) response.destroy();
    await stopped;
  }

  #accept(socket: Socket): void {
    socket.on('error', ignoreLostConnection);
    if (!this.#limit.admits(socket)) return void socket.destroy();
    this.#track(socket);
    socket.setNoDelay(true);
    // Also enable TCP keepalive. The kernel rejects delays of more than a few hours.
    socket.setKeepAlive(true, Math.min(this.#options.keepAlive.intervalMs, DEFAULT_KEEP_ALIVE.intervalMs));
    if (this.#tls === null) this.#serve(socket);
    else this.#tls.accept(socket);
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    this.#idle.add(socket);
    socket.once('close', () => this.#forget(socket));
  }

  #forget(socket: Socket): void {
    this.#sockets.delete(socket);
    this.#idle.remove(socket);
  }

  #acceptorFor(credentials: TlsCredentials): TlsAcceptor {
    return new TlsAcceptor({
      credentials,
      protocols: ['h2', 'http/1.1'],
      handshakeMs: SILENCE_MS,
      onSecure: (socket, accepted) => {
        socket.on('error', ignoreLostConnection);
        this.#forget(accepted);
        this.#track(socket);
        this.#serve(socket);
      },
      onPlain: (socket) => this.#reject(socket, WITHOUT_TLS, TLS_NEEDED),
      onFailure: this.#onTlsFailure,
    });
  }

  #reject(socket: Socket, failure: TlsFailure, response: string): void {
    this.#onTlsFailure(failure, socket.remoteAddress);
    socket.end(response, () => socket.destroySoon());
  }

  #serve(socket: Socket): void {
    peekStart(socket, SILENCE_MS, (start) => {
      if (isTlsStart(start)) this.#reject(socket, WITH_TLS, NO_TLS);
      else if (start.toString('latin1') === HTTP2_START) this.#serveHttp2(socket);
      else this.#http1.emit('connection', socket);
    });
  }

  /** Charges an HTTP/1.1 call to the budget, if that has room. */
  #admits(request: IncomingMessage, response: ServerResponse): boolean {
    const { socket, method, url = '' } = request;
    // A probe that fails would get an overloaded server restarted.
    if (method === 'GET' && !isStream(url)) return true;
    const connection = new ConnectionMemory(DEFAULT_LIMITS, (limit) => this.#warnOf(limit, socket));
    const memory = new Http1Memory(request, response, connection, isStream(url));
    if (!memory.hasRoom) return false;
    memory.charge(CALL_BYTES + HANDLER_BYTES);
    return true;
  }

  #serveHttp2(socket: Socket): void {
    this.#idle.remove(socket);
    this.#options.traffic?.add(socket);
    // etcd's default would be negative for a client that reads the setting as a signed integer.
    const { openStreams } = DEFAULT_LIMITS;
    const connection = new ServerConnection(socket, {
      pacer: this.#pacer,
      onRequest: this.#onRequest,
      isStream,
      limits: { openStreams: Math.min(this.#options.maxConcurrentStreams || openStreams, openStreams) },
      onLimit: (limit) => this.#warnOf(limit, socket),
    });
    const stopKeepAlive = keepAlive(connection, this.#options.keepAlive);
    this.#http2.add(connection);
    socket.once('close', () => {
      this.#http2.delete(connection);
      stopKeepAlive();
    });
  }

  #warnOf(limit: ReachedLimit, { remoteAddress = 'a client' }: Socket): void {
    if (performance.now() - (this.#warnedAtMs.get(limit) ?? -WARN_AGAIN_MS) < WARN_AGAIN_MS) return;
    this.#warnedAtMs.set(limit, performance.now());
    this.#options.onRefused(
      `A connection from ${canonicalHost(remoteAddress)} has reached its limit of ${LIMIT_WARNINGS[limit]}.`,
    );
  }

  #finish(response: CallResponse): void {
    this.#openCalls.delete(response);
    if (this.#openCalls.size === 0) this.#onIdle?.();
  }

  /** Waits for all calls to finish, for at most `graceMs`. */
  async #untilIdle(graceMs: number, http2Closed: readonly Promise<void>[]): Promise<void> {
    const http1Idle = new Promise<void>((resolve) => {
      this.#onIdle = resolve;
      if (this.#openCalls.size === 0) resolve();
    });
    await settledWithin(systemClock, graceMs, Promise.all([http1Idle, ...http2Closed]));
  }
}

/**
 * Ignores socket errors, because each call detects a lost connection itself. Without a listener, the error
 * would crash the process.
 */
function ignoreLostConnection(): void {}

/**
 * The HTTP/2 preface begins with `PRI * HTTP/2.0`. No HTTP/1.1 method begins with these three letters, and
 * three bytes are also enough to detect TLS.
 */
const HTTP2_START = 'PRI';

interface Connection {
  openCalls: number;
  /** The latest request, and its response. */
  request: IncomingMessage;
  response: ServerResponse;
  /** `bytesRead` of the socket when it was last idle. A larger value means that a request has begun. */
  bytesReadWhenIdle: number;
}

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

/**
 * Serves HTTP/1.1 as etcd does: idle connections stay open indefinitely. Only a client that stalls in the
 * middle of a request or response is disconnected. `silenceMs` is how long a client may pause in the middle
 * of a request or a response.
 */
export function createHttp1Server(handle: Handler, idle: IdleConnections, silenceMs: number): Http1Server {
  const connections = new WeakMap<Socket, Connection>();
  const server = createHttpServer({ maxHeaderSize: DEFAULT_LIMITS.headerListBytes }, (request, response) => {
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
    // A pipelined request waits for its turn, as in etcd. Otherwise one connection could hold any number of
    // responses in memory, and Node would not tell their calls when the client disconnects.
    if (connection.openCalls > MAX_PIPELINED_REQUESTS) response.writeHead(503).end();
    else if (response.socket === null) response.once('socket', () => handle(request, response));
    else handle(request, response);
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

/** At most one warning per hour for each cause, because clients keep retrying. */
const WARN_AGAIN_MS = 3_600_000;
/** Limits the distinct causes, so that a client cannot flood the log by varying them. */
const MAX_CAUSES = 50;

const WITHOUT_TLS: TlsFailure = {
  cause: 'withoutTls',
  reason: 'it does not use TLS',
  next: 'Use https:// in its endpoints',
};

export const WITH_TLS: TlsFailure = {
  cause: 'withTls',
  reason: 'it uses TLS, but this port serves plaintext',
  next: 'Use http:// in its endpoints, or give this server a certificate',
};

interface Warned {
  readonly atMs: number;
  /** Refusals since then. */
  others: number;
}

/**
 * Warns the operator about clients whose TLS handshake fails. Returns a handler for failed handshakes that
 * calls `warn` at most once an hour for each cause.
 */
export function logRejectedClients(
  warn: (warning: string) => void,
): (failure: TlsFailure, address: string | undefined) => void {
  const warned = new Map<string, Warned>();
  return ({ cause, reason, next }, address) => {
    const nowMs = performance.now();
    const last = warned.get(cause);
    if (last !== undefined && nowMs - last.atMs < WARN_AGAIN_MS) {
      last.others += 1;
      return;
    }
    if (last === undefined && warned.size >= MAX_CAUSES) return;
    warned.set(cause, { atMs: nowMs, others: 0 });
    const origin = address === undefined ? '' : ` It connected from ${canonicalHost(address)}.`;
    const others = last?.others ?? 0;
    const count =
      others === 0 ? '' : ` ${others} others were refused for this reason since the last warning.`;
    warn(`A client was refused, because the TLS handshake failed: ${reason}. ${next}.${origin}${count}`);
  };
}
