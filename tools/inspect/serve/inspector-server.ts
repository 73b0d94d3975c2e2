/**
 * The inspector's server. Programs send it messages about their machines over a WebSocket
 * (`createWebSocketInspector` of @statelyai/inspect), and it forwards them to browsers. It accepts only local
 * connections.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { isLocalRequest } from '../../../runtime/server/api/pages/local-request.ts';
import type { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import type { ProcessFaults } from '../../../runtime/server/command-line/start/local-cluster.ts';
import type { InspectorView } from '../../../runtime/server/command-line/start/start-settings.ts';
import { LiveControls } from '../controls/live-controls.ts';
import { HealthWatch } from '../health/health-watch.ts';
import { HostPoller } from '../health/hosts/host-poller.ts';
import { ServerPoller } from '../health/server-poller.ts';
import type { SpecWatch } from '../watch/spec-watch.ts';
import { BatchingSocket, REORDER_MS } from './batching-socket.ts';
import { InspectionHub } from './inspection-hub.ts';
import { LiveServer } from './live-server.ts';
import type { PageSocket } from './page-connection.ts';
import { builtPage, sendFile } from './page-files.ts';
import { ProgramIds } from './program-ids.ts';
import { MAX_WAIT_MS, ProgramSteps, readMessage } from './program-steps.ts';
import { handleCommand, streamEdits, streamHealth, TraceRoutes } from './routes.ts';
import { STATELY_PAGE, withoutValues } from './stately.ts';
import type { WatchedServer } from './trace-connection.ts';

export interface InspectorOptions {
  /** 0 picks a free port. */
  readonly port: number;
  readonly servers: readonly WatchedServer[];
  /** The URLs of `hostHealth`. The Health view then shows these hosts instead of the servers. */
  readonly hosts?: readonly string[];
  /** The client for the hosts. Default: one without certificates. */
  readonly client?: ClusterClient;
  /** Streams the servers' traces even while no browser is connected, so that a new one sees the past. */
  readonly isAlwaysOn: boolean;
  /** Serves Stately's inspector at /stately. It is loaded from the web. */
  readonly stately: boolean;
  /** Also sends actor contexts and event payloads to Stately's inspector. */
  readonly statelyValues?: boolean;
  /** The folder of the built web app. Default: dist/inspect. Null if the app is not built. */
  readonly page?: string | null;
  /**
   * Lets the browser control the servers, which need --allow-faults. `processes` is null if another process
   * started them.
   */
  readonly controls?: { readonly processes: ProcessFaults | null };
  /** The view in which a live cluster opens, unless the URL selects one. Default: 'health'. */
  readonly view?: InspectorView | undefined;
  /** The source of edits for --watch. */
  readonly spec?: SpecWatch;
  /** The trace files to open initially. */
  readonly traces?: readonly string[];
}

const PAGE_NOT_BUILT = 'The inspector is not built yet. Run `npm run build`, and reload this page.\n';
/** These tags tell the web app which features the server has, and their routes. */
const WATCH_META = '<meta name="watch" content="inspect?watch=batches" />';
const HEALTH_META = '<meta name="health" content="health" />';
const COMMANDS_META = '<meta name="commands" content="commands" />';
const EDITS_META = '<meta name="edits" content="edits" />';
/** A larger message closes the connection. */
const MAX_MESSAGE_BYTES = 16 * 1_048_576;

export class InspectorServer {
  readonly #options: InspectorOptions;
  readonly #http: Server;
  readonly #sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_MESSAGE_BYTES });
  readonly #hub: InspectionHub;
  readonly #nowMs = () => performance.timeOrigin + performance.now();
  #liveServers: readonly LiveServer[] = [];
  readonly #takenIds = new Map<string, ProgramIds>();
  readonly #controls: LiveControls | null;
  readonly #traces: TraceRoutes;
  /** Polls the cluster for the Health view. Null if there are neither servers nor hosts to poll. */
  readonly #health: HealthWatch | null;

  private constructor(options: InspectorOptions) {
    this.#options = options;
    this.#traces = new TraceRoutes(options.traces ?? []);
    this.#health = watchHealth(options);
    this.#hub = new InspectionHub({ nowMs: this.#nowMs });
    this.#controls = options.controls === undefined ? null : this.#openControls(options.controls.processes);
    this.#http = createServer((request, response) => this.#handle(request, response));
    this.#http.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) =>
      this.#upgrade(request, socket, head),
    );
  }

  /** Rejects with the error of the operating system if the port is not available. */
  static async start(options: InspectorOptions): Promise<InspectorServer> {
    const server = new InspectorServer(options);
    await new Promise<void>((resolve, reject) => {
      server.#http.once('error', reject).listen({ host: '127.0.0.1', port: options.port }, resolve);
    });
    if (options.isAlwaysOn) server.#followServers();
    return server;
  }

  /** 'http://127.0.0.1:2390'. */
  get url(): string {
    return `http://127.0.0.1:${(this.#http.address() as AddressInfo).port}`;
  }

  async close(): Promise<void> {
    this.#health?.close();
    this.#unfollowServers();
    for (const socket of this.#sockets.clients) socket.terminate();
    const closed = new Promise((resolve) => this.#http.close(resolve));
    this.#http.closeAllConnections();
    await closed;
  }

  #handle(request: IncomingMessage, response: ServerResponse): void {
    const text = { 'content-type': 'text/plain; charset=utf-8' };
    const path = request.url?.split('?')[0] ?? '/';
    const { page = builtPage(), stately, spec } = this.#options;
    if (!isLocalRequest(request))
      response.writeHead(403, text).end('The inspector only accepts requests from this machine.\n');
    else if (path === '/commands') return void handleCommand(this.#controls, request, response);
    else if (path === '/stately' && stately)
      response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(STATELY_PAGE);
    else if (path === '/health' && this.#health !== null) streamHealth(this.#health, response);
    else if (path === '/edits' && spec !== undefined) streamEdits(spec, response);
    else if (this.#traces.handle(path, response)) return;
    else if (page === null) response.writeHead(503, text).end(PAGE_NOT_BUILT);
    else sendFile(page, path, response, this.#head);
    request.resume();
  }

  /** The tags for the head of the page. */
  get #head(): string {
    const commands = this.#controls === null ? '' : COMMANDS_META;
    const edits = this.#options.spec === undefined ? '' : EDITS_META;
    const health = this.#health === null ? '' : HEALTH_META;
    const view = `<meta name="view" content="${this.#options.view ?? 'health'}" />`;
    return WATCH_META + health + commands + edits + view + this.#traces.meta;
  }

  #openControls(processes: ProcessFaults | null): LiveControls {
    const source = this.#hub.open();
    return new LiveControls({
      processes,
      servers: () => this.#liveServers,
      notify: (note) => source.publish({ type: '@raftchart.note', timeMs: this.#nowMs(), note }),
    });
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    if (!isLocalRequest(request))
      return void socket.end('HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n');
    const { pathname, searchParams } = new URL(request.url ?? '/', 'http://127.0.0.1');
    const watches = pathname === '/inspect' ? searchParams.get('watch') : null;
    this.#sockets.handleUpgrade(request, socket, head, (connection) => {
      connection.on('error', () => connection.terminate());
      if (watches === null) this.#addProgram(connection);
      else if (watches === 'batches') this.#addWebApp(connection);
      else this.#addPage(connection, watches === 'essentials' ? 'essentials' : 'everything');
    });
  }

  #addWebApp(connection: WebSocket): void {
    const batching = new BatchingSocket(connection);
    this.#addPage(connection, 'everything', batching);
    // The backlog does not wait.
    batching.sendDue(Number.POSITIVE_INFINITY);
    const timer = setInterval(() => batching.sendDue(), REORDER_MS);
    connection.on('close', () => clearInterval(timer));
  }

  #addPage(connection: WebSocket, wants: 'everything' | 'essentials', socket: PageSocket = connection): void {
    const isStately = wants === 'essentials' && this.#options.statelyValues !== true;
    const page = this.#hub.addPage(isStately ? withoutValues(socket) : socket, wants);
    if (this.#liveServers.length === 0) this.#followServers();
    connection.on('close', () => {
      this.#hub.removePage(page);
      if (this.#hub.pageCount === 0 && !this.#options.isAlwaysOn) this.#unfollowServers();
    });
  }

  #followServers(): void {
    this.#liveServers = this.#options.servers.map(
      (server) =>
        new LiveServer({
          hub: this.#hub,
          server,
          nowMs: this.#nowMs,
          onUp: (restarted) => this.#controls?.noticeUp(restarted),
        }),
    );
  }

  #unfollowServers(): void {
    for (const server of this.#liveServers) server.close();
    this.#liveServers = [];
  }

  #addProgram(connection: WebSocket): void {
    const ids = new ProgramIds(this.#takenIds);
    const source = this.#hub.open();
    const steps = new ProgramSteps((message) => source.publish(message), this.#nowMs);
    let timer: NodeJS.Timeout | undefined;
    // A timer may fire slightly early, so steps can still be pending when it does.
    const release = () => {
      steps.release();
      clearTimeout(timer);
      if (steps.isWaiting) timer = setTimeout(release, MAX_WAIT_MS);
    };
    connection.on('message', (data) => {
      const message = readMessage(String(data));
      if (message === null) return;
      steps.take(ids.renamed(message));
      release();
    });
    connection.on('close', () => {
      ids.release();
      this.#hub.close(source);
    });
  }
}

function watchHealth({ servers, hosts = [], client }: InspectorOptions): HealthWatch | null {
  if (hosts.length > 0) return new HealthWatch(new HostPoller(hosts, client));
  const endpoints = servers.map(({ endpoint }) => endpoint);
  return endpoints.length === 0 ? null : new HealthWatch(new ServerPoller(endpoints, servers[0]?.client));
}
