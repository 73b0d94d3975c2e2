/** Supervises the servers of a local cluster, and restarts those that exit. */

import { join } from 'node:path';
import { hostAndPort, urlOf } from '../../../node/transport/endpoint.ts';
import { EXIT_REFUSED, EXIT_REMOVED } from '../command-errors.ts';
import type { ServerReport } from '../serve/parent-reports.ts';
import type { ClusterEvent } from './cluster-events.ts';
import { LocalServer } from './local-server.ts';
import { type Member, toArguments } from './members.ts';
import { type ServerExit, ServerProcess } from './server-process.ts';
import { type StartSettings, serverFlags } from './start-settings.ts';

/** The delay before a restart: long enough for the user to watch the other servers elect a leader. */
const RESTART_MS = 3000;
/** How long to wait before SIGKILL at shutdown. It is longer than a server's own shutdown timeout. */
const STOP_MS = 6000;

/**
 * Injects faults into the processes, by server name. Impossible actions, such as killing a dead server, do
 * nothing.
 */
export interface ProcessFaults {
  /** Sends SIGKILL. The server is not restarted automatically. */
  kill(name: string): void;
  start(name: string): void;
  /** Sends SIGSTOP. */
  pause(name: string): void;
  resume(name: string): void;
}

export interface LocalClusterOptions {
  readonly settings: StartSettings;
  readonly members: readonly Member[];
  readonly entryPoint: string;
  readonly onEvent: (event: ClusterEvent) => void;
  readonly onWarning: (name: string, text: string) => void;
  /** Called with the server's output if it will not be restarted. */
  readonly onServerFailed: (name: string, reason: string) => void;
  /** Called when the cluster cannot continue. */
  readonly onEnd: () => void;
}

export class LocalCluster {
  readonly #options: LocalClusterOptions;
  readonly #servers: ReadonlyMap<string, LocalServer>;
  readonly #haveListened = new Set<string>();
  /** Servers that would fail again if restarted. */
  readonly #failed = new Set<string>();
  /** The last server that reported itself as leader, unless it has exited since. */
  #leaderId: string | null = null;
  #hasHadLeader = false;
  #isReady = false;
  #isStopping = false;

  constructor(options: LocalClusterOptions) {
    this.#options = options;
    this.#servers = new Map(options.members.map((member) => [member.name, this.#serverOf(member)]));
  }

  start(): void {
    for (const server of this.#servers.values()) server.start();
  }

  /** Waits until every server has exited. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    const servers = [...this.#servers.values()];
    const timer = setTimeout(() => servers.map((server) => server.kill()), STOP_MS);
    await Promise.all(servers.map((server) => server.stop()));
    clearTimeout(timer);
  }

  /** The faults that the inspector can inject. */
  get faults(): ProcessFaults {
    const running = (name: string) => {
      const server = this.#servers.get(name);
      return server?.process === null ? undefined : server;
    };
    return {
      kill: (name) => void running(name)?.kill(),
      pause: (name) => running(name)?.pause(),
      resume: (name) => running(name)?.resume(),
      start: (name) => {
        if (this.#isStopping) return;
        this.#failed.delete(name);
        this.#servers.get(name)?.start();
      },
    };
  }

  #serverOf(member: Member): LocalServer {
    const { settings, members, entryPoint } = this.#options;
    const launch = () =>
      new ServerProcess({
        entryPoint,
        flags: toArguments(serverFlags(settings, members, member)),
        logPath: join(settings.dataDir, `${member.name}.log`),
        onReport: (report) => this.#receive(member, report),
      });
    const noticeExit = (exit: ServerExit) => this.#handleExit(member, exit);
    return new (class extends LocalServer {
      protected override launch = launch;
      protected override noticeExit = noticeExit;
    })();
  }

  /**
   * Handles a server's report. A new leader is announced only when it reports itself, because other servers
   * may have outdated information.
   */
  #receive({ name, client, library }: Member, report: ServerReport): void {
    if (report.kind === 'listening') {
      const pid = this.#servers.get(name)?.process?.pid ?? 0;
      const forLibrary = library === undefined ? {} : { libraryEndpoint: hostAndPort(library) };
      this.#options.onEvent({ event: 'node', name, pid, endpoint: urlOf(client), ...forLibrary });
      this.#haveListened.add(name);
    } else if (report.kind === 'warning') {
      this.#options.onWarning(name, report.text);
    } else if (report.leaderId === name && this.#leaderId !== name) {
      this.#options.onEvent({ event: 'leader', leaderId: name, isFirst: !this.#hasHadLeader });
      this.#leaderId = name;
      this.#hasHadLeader = true;
    }
    this.#noticeReadiness();
  }

  #noticeReadiness(): void {
    const { members, onEvent, settings } = this.#options;
    if (this.#isReady || this.#leaderId === null || this.#haveListened.size < members.length) return;
    this.#isReady = true;
    onEvent({ event: 'ready', members, dataDir: settings.dataDir });
  }

  /** Returns the time until the server is restarted, or null. */
  #handleExit(
    { name }: Member,
    { pid, code, signal, hadListened, startupOutput }: ServerExit,
  ): number | null {
    if (this.#leaderId === name) this.#leaderId = null;
    if (this.#isStopping && (code === 0 || signal === 'SIGTERM')) return null;
    this.#options.onEvent({ event: 'exit', name, pid, code, signal });
    if (this.#isStopping) return null;
    // The server refuses to start, has stopped itself, or was removed. A restart would end in the same way.
    if (code === EXIT_REFUSED || code === EXIT_REMOVED || (code !== null && !hadListened))
      this.#giveUp(name, startupOutput);
    // A server that was killed from the inspector stays down until it is started there.
    else if (this.#servers.get(name)?.shouldRun === true) {
      this.#options.onEvent({ event: 'restarting', name, afterMs: RESTART_MS });
      return RESTART_MS;
    }
    return null;
  }

  #giveUp(name: string, reason: string): void {
    this.#options.onServerFailed(name, reason);
    this.#failed.add(name);
    if (!this.#haveListened.has(name) || this.#failed.size === this.#servers.size) this.#options.onEnd();
  }
}
