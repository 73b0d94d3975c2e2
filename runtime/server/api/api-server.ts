/** Serves etcd's API (gRPC, gRPC-web, Connect and JSON) and the HTTP status endpoints on one port. */

import { Code } from '@connectrpc/connect';
import {
  atLeast,
  invalidArgument,
  type TypesOf,
  validateOptions,
  withDefaults,
} from '../../base/option-checks.ts';
import type { ServedFaults } from '../../node/base/faults.ts';
import { systemClock } from '../../node/system/system-clock.ts';
import { TlsCredentials } from '../../node/tls/credentials.ts';
import { hasAuthority, type TlsOptions, tlsOptions } from '../../node/tls/tls-options.ts';
import { isThisMachine } from '../../node/transport/endpoint.ts';
import { settledWithin } from '../../raft/clock/clock.ts';
import { type Rule, root } from './etcd/auth/gate.ts';
import { ADMINISTRATION } from './etcd/auth/method-rules.ts';
import type { TokenExpiry } from './etcd/auth/tokens.ts';
import type { EtcdBackend } from './etcd/etcd-backend.ts';
import { type Services, servicesOn } from './etcd/services/services.ts';
import type { CallRequest, CallResponse } from './http/call.ts';
import { certificateOf } from './http/certificate-user.ts';
import { DEFAULT_KEEP_ALIVE, type KeepAlive, keepAliveOptions } from './http/connections/keep-alive.ts';
import { SharedPort } from './http/connections/shared-port.ts';
import { allowOrigin, originRefusal } from './http/cross-origin.ts';
import {
  errorBody,
  JsonGateway,
  respondMethodNotAllowed,
  sendError,
  sendJson,
} from './http/gateway/json-gateway.ts';
import { abortedOnLoss } from './http/rpc/connect-adapter.ts';
import { DirectCalls } from './http/rpc/direct-calls.ts';
import { parserScaleFor } from './http/rpc/field-limits.ts';
import { type RpcHandler, rpcHandlers } from './http/rpc/rpc-handler.ts';
import { isGrpc, respondUnimplemented } from './http/unimplemented.ts';
import { serveFaults } from './pages/fault-page.ts';
import { gatedTrace, knowsAuth, ruleOfTrace } from './pages/gated-trace.ts';
import { countersOf, type ServerCounters } from './pages/metrics/server-counters.ts';
import { serveMetrics } from './pages/metrics-page.ts';
import { probeAt, serveProbe } from './pages/probe-pages.ts';
import { serveHealth, serveVersion } from './pages/status-pages.ts';
import { type ServedTrace, serveTrace } from './pages/trace-page.ts';
import { serveUpgrade } from './pages/upgrade-page.ts';

/** As in etcd. */
const DEFAULT_MAX_REQUEST_BYTES = 1.5 * 1024 * 1024;
/** An idle connection takes about 10 kB of memory. */
const DEFAULT_MAX_CONNECTIONS = 10_000;
/** As in etcd. */
export const DEFAULT_MAX_LEARNERS = 1;
const DEFAULT_GRACE_MS = 5000;
/** Endpoints that may require the root role. They never send CORS headers. */
const ROOT_PAGES: ReadonlySet<string> = new Set(['/upgrade', '/faults', '/trace']);

export interface ApiServerOptions {
  readonly node: EtcdBackend;
  readonly host: string;
  /** Port 0 picks a free port. */
  readonly port: number;
  /** Maximum size of a command. Default: 1.5 MiB, as in etcd. */
  readonly maxRequestBytes?: number;
  /**
   * Maximum number of operations in each list of a transaction. Default: 128, as in etcd. More need store
   * version 4, which allows 16,384.
   */
  readonly maxTxnOps?: number;
  /**
   * Maximum number of client connections. A low limit on open files reduces it, because some descriptors are
   * reserved for the log and for peers. Default: 10,000.
   */
  readonly maxConnections?: number;
  /** Maximum number of open streams on one HTTP/2 connection. Default, or 0: only memory limits them. */
  readonly maxConcurrentStreams?: number;
  /** When to disconnect unresponsive clients. Default: PING after 30 s of silence, then wait 20 s. */
  readonly keepAlive?: Partial<KeepAlive>;
  /** Maximum number of learners. Default: 1, as in etcd. */
  readonly maxLearners?: number;
  /** Interval of progress notifications for idle watchers that request them. Default: 10 min. */
  readonly watchProgressMs?: number;
  /**
   * The cluster's election timeout. Streams that require a leader are closed after three election timeouts
   * without a leader. Default: 400 ms.
   */
  readonly electionTimeoutMs?: number;
  /** Lifetime of auth tokens. Default: 5 minutes since the last use, as in etcd. */
  readonly tokenLife?: TokenExpiry;
  /** Authenticate clients without a token by their certificate's common name. Default: false. */
  readonly trustsCommonNames?: boolean;
  /** The origins of the web pages that may call this server; `*` means all. Default: none. */
  readonly corsOrigins?: readonly string[];
  /** TLS settings of this port. Outside loopback, it needs a `trustedCaFile`. Default: no TLS. */
  readonly tls?: TlsOptions | undefined;
  /**
   * Opens the port outside loopback without `tls.trustedCaFile`. Whoever reaches it may then read and change
   * all data, unless etcd's authentication is enabled. Default: false.
   */
  readonly trustNetwork?: boolean;
  /** The trace to serve at `/trace`. Default: the endpoint is disabled. */
  readonly trace?: ServedTrace;
  /** Enables fault injection at `/faults`. Use it only on a loopback port. Default: disabled. */
  readonly faults?: ServedFaults;
  /** Called with server-side errors, which clients see as 'internal error'. Default: ignore them. */
  readonly onFailure?: (error: unknown) => void;
  /** Called with warnings for the operator, at most once per cause and hour. Default: `onFailure`. */
  readonly onWarning?: (warning: string) => void;
}

const apiServerOptions: TypesOf<ApiServerOptions> = {
  node: 'object',
  host: 'text',
  port: atLeast(0),
  maxRequestBytes: atLeast(0),
  maxTxnOps: atLeast(0),
  maxConnections: atLeast(0),
  maxConcurrentStreams: atLeast(0),
  keepAlive: { options: keepAliveOptions },
  maxLearners: atLeast(0),
  watchProgressMs: atLeast(0),
  electionTimeoutMs: atLeast(0),
  tokenLife: { options: { lifeMs: atLeast(0), isRenewedByUse: 'flag' } satisfies TypesOf<TokenExpiry> },
  trustsCommonNames: 'flag',
  corsOrigins: 'list',
  tls: { options: tlsOptions },
  trustNetwork: 'flag',
  trace: 'object',
  faults: 'object',
  onFailure: 'function',
  onWarning: 'function',
};

function checkAuthentication({ host, tls, trustNetwork }: ApiServerOptions): void {
  if (hasAuthority(tls) || trustNetwork === true || isThisMachine(host)) return;
  throw invalidArgument(
    `Cannot serve etcd's API on ${host} without authentication: any machine that reaches it could read and ` +
      'change all data. Set tls.trustedCaFile, or listen on 127.0.0.1. If the network is private, or ' +
      "etcd's authentication is enabled, set trustNetwork: true. See docs/operations/security.md.",
  );
}

export class ApiServer {
  readonly #node: EtcdBackend;
  readonly #gateway: JsonGateway;
  readonly #rpcs: ReadonlyMap<string, RpcHandler>;
  readonly #port: SharedPort;
  readonly #counters: ServerCounters;
  readonly #corsOrigins: readonly string[];
  readonly #trace: ServedTrace | null;
  readonly #services: Services;
  readonly #faults: ServedFaults | null;
  readonly #onFailure: (error: unknown) => void;
  #address = '';
  #isClosed = false;

  private constructor(options: ApiServerOptions) {
    const { node, maxRequestBytes = DEFAULT_MAX_REQUEST_BYTES, onFailure = () => undefined } = options;
    const { maxLearners = DEFAULT_MAX_LEARNERS } = options;
    const counters = countersOf(node);
    const onFailedProposal = () => {
      counters.failedProposals += 1;
    };
    const services = servicesOn({ ...options, maxRequestBytes, onFailure, onFailedProposal, maxLearners });
    this.#counters = counters;
    this.#node = node;
    this.#services = services;
    this.#corsOrigins = options.corsOrigins ?? [];
    this.#trace = options.trace ?? null;
    this.#faults = options.faults ?? null;
    const scale = parserScaleFor(options.maxTxnOps);
    this.#gateway = new JsonGateway(services, maxRequestBytes, counters.calls, scale);
    this.#rpcs = rpcHandlers(services, maxRequestBytes, scale);
    for (const path of this.#rpcs.keys()) counters.calls.method(path);
    this.#onFailure = onFailure;
    const onWarning = options.onWarning ?? ((warning: string) => onFailure(new Error(warning)));
    this.#port = new SharedPort({
      handle: (request, response) => void this.#serve(request, response),
      direct: new DirectCalls(services, maxRequestBytes, counters.calls, scale),
      traffic: counters.clients,
      maxConnections: options.maxConnections ?? DEFAULT_MAX_CONNECTIONS,
      maxConcurrentStreams: options.maxConcurrentStreams,
      keepAlive: withDefaults(DEFAULT_KEEP_ALIVE, options.keepAlive),
      onFailure,
      onRefused: onWarning,
      onClientAtLimit: () => {
        counters.clientsAtLimit += 1;
      },
      tls: options.tls === undefined ? null : new TlsCredentials(options.tls, onWarning),
    });
  }

  /**
   * Starts listening. Rejects with the system error if the port cannot be bound, and with InvalidOptionsError
   * if a certificate is unusable, or other machines could use the port without one.
   */
  static async start(options: ApiServerOptions): Promise<ApiServer> {
    validateOptions('ApiServer.start', options, apiServerOptions);
    checkAuthentication(options);
    const server = new ApiServer(options);
    const { address, family, port } = await server.#port.listen(options.host, options.port);
    server.#counters.opened();
    server.#address = family === 'IPv6' ? `[${address}]:${port}` : `${address}:${port}`;
    return server;
  }

  /** The bound address, as `host:port`. */
  get address(): string {
    return this.#address;
  }

  /**
   * Stops accepting calls, gives open ones up to `graceMs` to finish, then closes all connections. Then waits
   * for up to `graceMs` again until the keys of failed Lock and Campaign calls are removed, so stop the node
   * only afterwards.
   */
  async close(graceMs = DEFAULT_GRACE_MS): Promise<void> {
    if (!this.#isClosed) this.#counters.closed();
    this.#isClosed = true;
    this.#services.watch.close();
    await this.#port.close(graceMs);
    await settledWithin(systemClock, graceMs, this.#services.queue.untilIdle());
  }

  async #serve(request: CallRequest, response: CallResponse): Promise<void> {
    try {
      await this.#dispatch(request, response);
    } catch (thrown) {
      if (!response.destroyed) this.#onFailure(thrown);
      sendJson(response, 500, errorBody(Code.Internal, 'internal error'));
    }
  }

  async #dispatch(request: CallRequest, response: CallResponse): Promise<void> {
    const refusal = originRefusal(this.#corsOrigins, request);
    if (refusal !== null) {
      request.resume();
      return sendJson(response, 403, errorBody(Code.PermissionDenied, refusal));
    }
    const url = request.url ?? '';
    const path = url.split('?', 1)[0] ?? '';
    const rpc = this.#rpcs.get(path);
    if (rpc !== undefined) {
      this.#counters.calls.begin(path, request, response);
      return rpc(request, response);
    }
    const isGateway = this.#gateway.serves(path);
    if (!isGateway && isGrpc(request)) return respondUnimplemented(path, request, response);
    if (ROOT_PAGES.has(path)) return this.#serveRootPage(path, request, response);
    allowOrigin(this.#corsOrigins, request, response);
    if (isGateway && request.method !== 'OPTIONS') return this.#gateway.answer(path, request, response);
    request.resume();
    if (request.method === 'OPTIONS') return void response.writeHead(200).end();
    if (path === '/metrics') return serveMetrics(this.#node, url, response);
    return this.#servePage(path, request, response);
  }

  async #serveRootPage(path: string, request: CallRequest, response: CallResponse): Promise<void> {
    const { gate, clientOf } = this.#services;
    const client = clientOf({ headers: request.headers, ...certificateOf(request) });
    const call = { client, signal: abortedOnLoss(response) };
    try {
      const rule = this.#ruleOfPage(path, request);
      if (rule !== undefined) await gate.admit(call, rule, undefined);
    } catch (thrown) {
      request.resume();
      return sendError(response, thrown);
    }
    if (path === '/upgrade') return serveUpgrade(this.#node, request, response);
    if (path === '/faults') return serveFaults(this.#faults, request, response);
    request.resume();
    serveTrace(this.#trace && gatedTrace(this.#trace, this.#services, call), request, response);
  }

  /**
   * Returns the access rule for one of the `ROOT_PAGES`. Returns undefined (no check) if the request neither
   * changes nor reveals data, or if the endpoint is disabled.
   */
  #ruleOfPage(path: string, { method }: CallRequest): Rule | undefined {
    if (path === '/upgrade') return method === 'POST' ? ADMINISTRATION : undefined;
    const { hasRecovered } = this.#node.status();
    if (path === '/trace') return this.#trace === null ? undefined : ruleOfTrace(this.#trace, hasRecovered);
    if (this.#faults === null) return undefined;
    // A partitioned server has no quorum, but must accept the request that heals the partition.
    return knowsAuth(this.#trace, hasRecovered) ? { needs: root, freshness: 'diagnostic' } : ADMINISTRATION;
  }

  async #servePage(path: string, { method, url = '' }: CallRequest, response: CallResponse): Promise<void> {
    const checks = probeAt(path);
    if (checks === undefined && path !== '/health' && path !== '/version')
      return sendJson(response, 404, errorBody(Code.NotFound, 'Not Found'));
    if (method !== 'GET') return respondMethodNotAllowed(response, 'GET');
    if (checks !== undefined) return serveProbe(this.#node, { url, checks }, response);
    return path === '/health' ? serveHealth(this.#node, url, response) : serveVersion(response);
  }
}
