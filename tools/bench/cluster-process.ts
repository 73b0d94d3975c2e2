/** Starts the benchmark's servers in their own processes, as one cluster. */

import { join } from 'node:path';
import { serverNames } from '../../runtime/server/command-line/start/members.ts';
import { BENCH_SERVER } from '../build/built-program.ts';
import { repository } from '../build/repository.ts';
import { ForkedProgram } from '../lib/subprocess.ts';
import type { ServerReport, ServerRequest } from './cluster-messages.ts';
import { compactStore } from './compared-cluster.ts';
import { programIn } from './compared-program.ts';
import { type LoadOptions, type MeasuredLoad, measureLoad } from './load.ts';
import { freePeers, withServers } from './with-servers.ts';

export class ClusterProcess extends ForkedProgram<ServerRequest, ServerReport> {
  leaderId: string | null = null;

  constructor(checkout: string, onLeader: () => void) {
    super({ path: programIn(checkout, BENCH_SERVER), options: {} });
    this.fork().on('message', (report: ServerReport) => {
      if (report.kind !== 'leader') return;
      this.leaderId = report.leaderId;
      onLeader();
    });
  }
}

interface ClusterOptions {
  readonly servers?: number;
  /** The directory of the raftchart checkout that the servers run. */
  readonly checkout?: string;
}

/** Starts a cluster, and removes it afterwards. */
export function withCluster<Result>(
  options: ClusterOptions,
  use: (cluster: BenchCluster) => Promise<Result>,
): Promise<Result> {
  return withServers(
    (folder) => [new BenchCluster(folder, options)],
    ([cluster]) => use(cluster),
  );
}

export class BenchCluster {
  readonly processes: ClusterProcess[] = [];
  /** The client URLs of the servers. */
  readonly endpoints: string[] = [];
  readonly #folder: string;
  readonly #options: ClusterOptions;
  readonly #names: readonly string[];
  #peers: Readonly<Record<string, string>> = {};
  /** Called when a server reports a leader. */
  #onLeader = () => {};

  /** `folder` is for the data of the servers. */
  constructor(folder: string, options: ClusterOptions) {
    this.#folder = folder;
    this.#options = options;
    this.#names = serverNames(options.servers ?? 3);
  }

  async start(): Promise<void> {
    this.#peers = await freePeers(this.#names);
    await Promise.all(this.#names.map((_, position) => this.#startServer(position)));
  }

  async #startServer(position: number): Promise<void> {
    const { checkout = repository } = this.#options;
    const id = this.#names[position] as string;
    const server = new ClusterProcess(checkout, () => this.#onLeader());
    this.processes[position] = server;
    const settings = { id, dataDir: join(this.#folder, id), peers: this.#peers };
    this.endpoints[position] = (await server.request({ kind: 'open', ...settings }, 'opened')).endpoint;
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

  kill(): Promise<unknown> {
    return Promise.all(this.processes.map((server) => server.kill()));
  }
}
