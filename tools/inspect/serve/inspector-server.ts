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
import type { ClusterNote } from '../protocol/inspection.ts';
import type { SpecWatch } from '../watch/spec-watch.ts';
import { BatchingSocket, REORDER_MS } from './batching-socket.ts';
import { InspectionHub } from './inspection-hub.ts';
import type { InspectionSource } from './inspection-source.ts';
import { LiveServer } from './live-server.ts';
import type { PageSocket } from './page-connection.ts';
import { builtPage, sendFile } from './page-files.ts';
import { MAX_MESSAGE_BYTES, readProgram } from './program-connection.ts';
import { ProgramIds } from './program-ids.ts';
import { handleCommand, streamEdits, streamHealth, TraceRoutes } from './routes.ts';
import { newSecretPath, urlBelow } from './secret-path.ts';
import { STATELY_PAGE, statelySocket } from './stately.ts';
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
const NEEDS_TOKEN =
  'This inspector has credentials for a cluster, so its address has a token, which changes at each start. ' +
  'Open the address that it has printed.\n';
/** These tags tell the web app which features the server has, and their routes. */
const WATCH_META = '<meta name="watch" content="inspect?watch=batches" />';
const HEALTH_META = '<meta name="health" content="health" />';
const COMMANDS_META = '<meta name="commands" content="commands" />';
const EDITS_META = '<meta name="edits" content="edits" />';
/** Each program has its own buffer in the hub. */
const MAX_PROGRAMS = 32;
const TOO_MANY_PROGRAMS = `A program was disconnected: the limit is ${MAX_PROGRAMS} at once. End another one.`;
/** A close code of WebSockets. */
const TRY_AGAIN_LATER = 1013;

export class InspectorServer {
  readonly #options: InspectorOptions;
  readonly #http: Server;
  /** Keeps other local users from reading with the inspector's credentials. Empty if it has none. */
  readonly #secretPath: string;
  readonly #sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_MESSAGE_BYTES });
  readonly #hub: InspectionHub;
  readonly #nowMs = () => performance.timeOrigin + performance.now();
  #liveServers: readonly LiveServer[] = [];
  readonly #takenIds = new Map<string, ProgramIds>();
  #programCount = 0;
  /** The notes that belong to no server or program. */
  readonly #notes: InspectionSource;
  readonly #controls: LiveControls | null;
  readonly #cutsTimer = setInterval(() => void this.#controls?.refreshCuts(), 1000).unref();
  readonly #traces: TraceRoutes;
  /** Polls the cluster for the Health view. Null if there are neither servers nor hosts to poll. */
  readonly #health: HealthWatch | null;

  private constructor(options: InspectorOptions) {
    this.#options = options;
    this.#secretPath = hasCredentials(options) ? newSecretPath() : '';
    this.#traces = new TraceRoutes(options.traces ?? []);
    this.#health = watchHealth(options);
    this.#hub = new InspectionHub({ nowMs: this.#nowMs });
    this.#notes = this.#hub.open();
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

  /** 'http://127.0.0.1:2390', followed by the secret path if there is one. */
  get url(): string {
    return `http://127.0.0.1:${(this.#http.address() as AddressInfo).port}${this.#secretPath}`;
  }

  async close(): Promise<void> {
    clearInterval(this.#cutsTimer);
    this.#health?.close();
    this.#unfollowServers();
    for (const socket of this.#sockets.clients) socket.terminate();
    const closed = new Promise((resolve) => this.#http.close(resolve));
    this.#http.closeAllConnections();
    await closed;
  }

  #handle(request: IncomingMessage, response: ServerResponse): void {
    const text = { 'content-type': 'text/plain; charset=utf-8' };
    const path = urlBelow(this.#secretPath, request.url ?? '/')?.split('?')[0];
    const { page = builtPage(), stately, spec } = this.#options;
    if (!isLocalRequest(request))
      response.writeHead(403, text).end('The inspector only accepts requests from this machine.\n');
    else if (path === undefined) response.writeHead(403, text).end(NEEDS_TOKEN);
    else if (path === '') response.writeHead(302, { location: `${this.#secretPath}/` }).end();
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
    return new LiveControls({
      processes,
      onKill: (name) => this.#liveServers.find((server) => server.name === name)?.noticeKill(),
      servers: () => this.#liveServers,
      notify: (note) => this.#notify(note),
    });
  }

  #notify(note: ClusterNote['note']): void {
    this.#notes.publish({ type: '@raftchart.note', timeMs: this.#nowMs(), note });
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    const url = urlBelow(this.#secretPath, request.url ?? '/');
    const [path, query] = (url ?? request.url ?? '/').split('?');
    const watches = path === '/inspect' ? new URLSearchParams(query).get('watch') : null;
    // A program only sends, so it needs no token.
    if (!isLocalRequest(request) || (url === null && watches !== null))
      return void socket.end('HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n');
    this.#sockets.handleUpgrade(request, socket, head, (connection) => {
      connection.on('error', () => connection.terminate());
      if (watches === null) this.#addProgram(connection);
      else if (watches === 'batches') this.#addWebApp(connection);
      else if (watches !== 'essentials') this.#addPage(connection, 'everything', connection);
      else
        this.#addPage(connection, watches, statelySocket(connection, this.#options.statelyValues === true));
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

  #addPage(connection: WebSocket, wants: 'everything' | 'essentials', socket: PageSocket): void {
    const page = this.#hub.addPage(socket, wants);
    if (this.#liveServers.length === 0) this.#followServers();
    connection.on('close', () => {
      this.#hub.removePage(page);
      // A paused server could not send its state to the next page.
      const isNeeded = this.#options.isAlwaysOn || this.#controls?.isAnyPaused === true;
      if (this.#hub.pageCount === 0 && !isNeeded) this.#unfollowServers();
    });
  }

  #followServers(): void {
    const names = { members: null };
    this.#liveServers = this.#options.servers.map(
      (server) =>
        new LiveServer({
          hub: this.#hub,
          server: { ...server, names },
          nowMs: this.#nowMs,
        }),
    );
  }

  #unfollowServers(): void {
    for (const server of this.#liveServers) server.close();
    this.#liveServers = [];
  }

  #addProgram(connection: WebSocket): void {
    if (this.#programCount >= MAX_PROGRAMS) {
      this.#notify({ kind: 'rejected', text: TOO_MANY_PROGRAMS });
      return connection.close(TRY_AGAIN_LATER, TOO_MANY_PROGRAMS);
    }
    const ids = new ProgramIds(this.#takenIds);
    const source = this.#hub.open();
    this.#programCount += 1;
    readProgram(connection, source, ids, this.#nowMs);
    connection.on('close', () => {
      this.#programCount -= 1;
      ids.release();
      this.#hub.close(source);
    });
  }
}

function hasCredentials({ servers, hosts = [], client }: InspectorOptions): boolean {
  const clients = hosts.length > 0 ? [client] : [];
  return [...clients, ...servers.map((server) => server.client)].some((each) => each?.hasCredentials);
}

function watchHealth({ servers, hosts = [], client }: InspectorOptions): HealthWatch | null {
  if (hosts.length > 0) return new HealthWatch(new HostPoller(hosts, client));
  const endpoints = servers.map(({ endpoint }) => endpoint);
  return endpoints.length === 0 ? null : new HealthWatch(new ServerPoller(endpoints, servers[0]?.client));
}
