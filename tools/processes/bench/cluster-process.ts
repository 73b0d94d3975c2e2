/** Starts the benchmark's servers in their own processes, as one cluster. */

import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { BENCH_SERVER } from '../../build/built-program.ts';
import { repository } from '../../build/repository.ts';
import type { ServerReport, ServerRequest } from './cluster-messages.ts';
import { compactStore } from './compared-cluster.ts';
import { programIn } from './compared-program.ts';
import { type LoadOptions, type MeasuredLoad, measureLoad } from './load.ts';

const allNames = ['n1', 'n2', 'n3'];

export class ClusterProcess {
  readonly name: string;
  leaderId: string | null = null;
  readonly #child: ChildProcess;
  #onExit = () => {};
  readonly #awaited = new Map<ServerReport['kind'], (report: ServerReport) => void>();

  constructor(name: string, checkout: string, onLeader: () => void) {
    this.name = name;
    this.#child = fork(programIn(checkout, BENCH_SERVER), {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#child.once('exit', () => this.#onExit());
    this.#child.on('message', (report: ServerReport) => {
      if (report.kind === 'leader') {
        this.leaderId = report.leaderId;
        onLeader();
      } else this.#awaited.get(report.kind)?.(report);
    });
  }

  /** Sends a request, and resolves with the next report of this kind. */
  request<Kind extends ServerReport['kind']>(request: ServerRequest, kind: Kind) {
    return new Promise<Extract<ServerReport, { kind: Kind }>>((resolve, reject) => {
      this.#awaited.set(kind, (report) => resolve(report as Extract<ServerReport, { kind: Kind }>));
      this.#onExit = () => reject(new Error(`The process of server ${this.name} has exited.`));
      this.#child.send(request);
    });
  }

  /** Kills the process without a chance to clean up. */
  async kill(): Promise<void> {
    const ended = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.kill('SIGKILL');
    await ended;
  }

  async close(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.send({ kind: 'close' } satisfies ServerRequest);
    await ended;
  }
}

export class BenchCluster {
  readonly processes: ClusterProcess[];
  /** The client URLs of the servers. */
  readonly endpoints: string[] = [];
  readonly #folder = mkdtempSync(join(process.cwd(), '.bench-'));
  readonly #peers: Record<string, string> = {};
  /** Called when a server reports a leader. */
  #onLeader = () => {};
  readonly #isWatchable: boolean;
  readonly #names: readonly string[];
  readonly #checkout: string;
  /**
   * Kills the servers and removes their data. Also runs on process exit, in case the benchmark is
   * interrupted.
   */
  readonly #end = () => {
    for (const server of this.processes) void server.kill();
    // Retry, because a process that is still dying may create another file.
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 10 });
  };

  /** `checkout` is the directory of the raftchart checkout that the servers run. */
  constructor({ isWatchable = false, servers = allNames.length, checkout = repository } = {}) {
    this.#isWatchable = isWatchable;
    this.#checkout = checkout;
    this.#names = allNames.slice(0, servers);
    this.processes = this.#names.map((name) => this.#start(name));
    process.once('exit', this.#end);
  }

  async open(): Promise<void> {
    const first = await freePortRun(this.#names.length);
    for (const [position, name] of this.#names.entries()) this.#peers[name] = `127.0.0.1:${first + position}`;
    await Promise.all(this.#names.map((_, position) => this.#openOne(position)));
  }

  /** Restarts a killed server with its data. */
  async reopen(position: number): Promise<void> {
    this.processes[position] = this.#start(this.#names[position] as string);
    await this.#openOne(position);
  }

  /** The index of the leader. Resolves when all servers agree on it. */
  leader(): Promise<number> {
    return new Promise((resolve) => {
      this.#onLeader = () => {
        const leaderId = this.processes[0]?.leaderId ?? null;
        if (leaderId !== null && this.processes.every((server) => server.leaderId === leaderId))
          resolve(this.#names.indexOf(leaderId));
      };
      this.#onLeader();
    });
  }

  /** Runs clients that call `propose` in the leader's process, and then compacts the store. */
  async measure(options: LoadOptions): Promise<MeasuredLoad> {
    const position = await this.leader();
    const leader = this.processes[position] as ClusterProcess;
    const servers = [leader, ...this.processes.filter((server) => server !== leader)];
    const run = async (load: LoadOptions) =>
      (await leader.request({ kind: 'propose', load }, 'figures')).figures;
    const statuses = () => Promise.all(servers.map((server) => server.request({ kind: 'status' }, 'status')));
    const figures = await measureLoad(options, run, async () =>
      (await statuses()).map(({ processorMicroseconds }) => processorMicroseconds),
    );
    await compactStore(this.endpoints[position] as string);
    return figures;
  }

  async destroy(): Promise<void> {
    await Promise.allSettled(this.processes.map((server) => server.close()));
    process.off('exit', this.#end);
    this.#end();
  }

  #start(name: string): ClusterProcess {
    return new ClusterProcess(name, this.#checkout, () => this.#onLeader());
  }

  async #openOne(position: number): Promise<void> {
    const server = this.processes[position] as ClusterProcess;
    const dataDir = join(this.#folder, server.name);
    const request = {
      kind: 'open',
      id: server.name,
      dataDir,
      peers: this.#peers,
      isWatchable: this.#isWatchable,
    } as const;
    this.endpoints[position] = (await server.request(request, 'opened')).endpoint;
  }
}
