/** A cluster of etcd or raftchart server processes, started with the same flags. */

import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Endpoint, urlOf } from '../../runtime/node/transport/endpoint.ts';
import { Cluster, KV, Maintenance } from '../../runtime/server/api/protocol/rpc_pb.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { type Member, memberFlags, toArguments } from '../../runtime/server/command-line/start/members.ts';
import { metricsIn, numberIn } from '../lib/members/metrics-text.ts';
import { Subprocess } from '../lib/subprocess.ts';
import { issueCertificates } from '../verification/torture/certificates.ts';
import type { ComparedProgram } from './compared-program.ts';
import { type ClientTls, GrpcCaller } from './grpc-caller.ts';
import type { Relay, StartRelay } from './peer-relays.ts';
import { withServers } from './with-servers.ts';

const POLL_INTERVAL_MS = 50;
const START_TIMEOUT_MS = 60_000;

/** Compacts the store at its current revision, and waits until the compaction has finished. */
export async function compactStore(endpoint: string, tls?: ClientTls): Promise<void> {
  const caller = new GrpcCaller(endpoint, tls);
  const { header } = await caller.request(Maintenance.method.status, {});
  await caller.request(KV.method.compact, { revision: header?.revision ?? 0n, physical: true });
  caller.close();
}

/** A server's stderr is shown, because it says why the server has exited. */
export const startServer = (command: readonly string[]) =>
  new Subprocess(command, { stdio: ['ignore', 'ignore', 'inherit'] });

interface Server {
  readonly process: Subprocess;
  readonly endpoint: string;
  /** For status requests. It stays open, because a TLS handshake would add to the measured CPU time. */
  caller?: GrpcCaller | undefined;
}

/** `peer` is the advertised address. It differs from `listener` if a relay is in between. */
type RelayedMember = Member & { readonly listener: Endpoint; readonly relay: Relay | undefined };

export interface ClusterOptions {
  /** Default: 3. */
  readonly size?: number;
  readonly flags?: Readonly<Record<string, string>>;
  /** Default: the members connect to each other directly. */
  readonly startRelay?: StartRelay;
}

export class ComparedCluster {
  readonly program: ComparedProgram;
  readonly tls: ClientTls;
  readonly #folder: string;
  readonly #options: ClusterOptions;
  readonly #members: RelayedMember[] = [];
  readonly #tlsFlags: Readonly<Record<string, string>>;
  /** The last known leader is the first. */
  #servers: readonly Server[] = [];

  /** `folder` is for the data of the servers. */
  constructor(program: ComparedProgram, folder: string, options: ClusterOptions = {}) {
    this.program = program;
    this.#folder = folder;
    this.#options = options;
    mkdirSync(folder, { recursive: true });
    const { flags, tls } = issueCertificates(folder);
    this.tls = tls;
    this.#tlsFlags = flags;
  }

  get name(): string {
    return this.program.name;
  }

  /** One for each server, the last known leader first. */
  get callers(): GrpcCaller[] {
    return this.#servers.map((server) => this.#callerOf(server));
  }

  /** Resolves when the cluster has a leader. */
  async start(): Promise<void> {
    while (this.#members.length < (this.#options.size ?? 3)) await this.#planMember();
    this.#servers = this.#members.map((member) => this.#startMember(member, 'new'));
    await this.leader();
  }

  /** Resolves when the process of the learner is spawned. It is the last of the servers. */
  async addLearner(): Promise<void> {
    const member = await this.#planMember();
    const fields = { peerURLs: [urlOf(member.peer)], isLearner: true };
    await this.callers[0]?.request(Cluster.method.memberAdd, fields);
    this.#servers = [...this.#servers, this.#startMember(member, 'existing')];
  }

  /** Kills the last known leader. `leader` cannot be called afterwards. */
  async killLeader(): Promise<void> {
    await this.#servers[0]?.process.end('SIGKILL');
  }

  /** The status of each server, or undefined if it does not listen. */
  statuses() {
    return Promise.all(this.#servers.map((server) => this.#statusOf(server)));
  }

  /** Returns the leader with its term and revision, and waits until there is one. */
  async leader(): Promise<{ endpoint: string; term: number; revision: bigint }> {
    for (const start = performance.now(); performance.now() - start < START_TIMEOUT_MS; ) {
      if (this.#servers.some((server) => !server.process.isRunning))
        throw new Error(`A server of ${this.name} has exited. Its output above says why.`);
      for (const server of this.#servers) {
        const { header, leader, raftTerm } = (await this.#statusOf(server)) ?? {};
        if (header === undefined || leader !== header.memberId) continue;
        this.#servers = [server, ...this.#servers.filter((other) => other !== server)];
        return { endpoint: server.endpoint, term: Number(raftTerm), revision: header.revision };
      }
      await pause(POLL_INTERVAL_MS);
    }
    throw new Error(`${this.name} has had no leader for ${START_TIMEOUT_MS / 1000} s.`);
  }

  async compact(): Promise<void> {
    await compactStore((await this.leader()).endpoint, this.tls);
  }

  /** The resident memory of the leader. */
  async leaderMemoryBytes(): Promise<number> {
    await this.leader();
    return await this.#metricOf(this.#servers[0] as Server, 'process_resident_memory_bytes');
  }

  /** The CPU time of each server since its start, the leader first. */
  cpuMicroseconds(): Promise<number[]> {
    // The metric has a resolution of 10 ms, and requesting it costs CPU time, so it is only the fallback.
    const times = this.#servers.map(
      async (server) =>
        scheduledMicroseconds(server.process.child.pid) ??
        1e6 * (await this.#metricOf(server, 'process_cpu_seconds_total')),
    );
    return Promise.all(times);
  }

  kill(): void {
    for (const server of this.#servers) {
      server.caller?.close();
      server.process.signal('SIGKILL');
    }
    for (const { relay } of this.#members) relay?.close();
  }

  /** Chooses the ports of the next member, and starts its relay. */
  async #planMember() {
    const first = await freePortRun(3);
    const at = (port: number) => ({ host: '127.0.0.1', port, isTls: true as const });
    const pids = () => this.#servers.flatMap(({ process }) => (process.isRunning && process.child.pid) || []);
    const relay = await this.#options.startRelay?.(first + 2, first + 1, pids);
    const [name, peer] = [`n${this.#members.length + 1}`, at(relay ? first + 2 : first + 1)];
    const member = { name, client: at(first), peer, listener: at(first + 1), relay };
    this.#members.push(member);
    return member;
  }

  #startMember(member: RelayedMember, state: 'new' | 'existing'): Server {
    const flags = toArguments({
      ...memberFlags(member, this.#members, this.#folder),
      'listen-peer-urls': urlOf(member.listener),
      'initial-cluster-state': state,
      'log-level': 'error',
      ...this.#options.flags,
    });
    // etcd accepts the value of a switch only after an equals sign.
    const tlsWords = Object.entries(this.#tlsFlags).map(
      ([flag, value]) => `--${flag}=${value === 'yes' ? 'true' : value}`,
    );
    const command = [...this.program.command, ...flags, ...tlsWords];
    return { process: startServer(command), endpoint: urlOf(member.client) };
  }

  #callerOf(server: Server): GrpcCaller {
    server.caller ??= new GrpcCaller(server.endpoint, this.tls);
    return server.caller;
  }

  /** Returns undefined if the server is not listening yet. */
  async #statusOf(server: Server) {
    try {
      return await this.#callerOf(server).request(Maintenance.method.status, {});
    } catch {
      server.caller?.close();
      server.caller = undefined;
      return undefined;
    }
  }

  async #metricOf(server: Server, name: string): Promise<number> {
    return numberIn(metricsIn(await this.#callerOf(server).get('/metrics')), name) ?? Number.NaN;
  }
}

/** The time for which the threads of a process have run. Undefined on systems other than Linux. */
export function scheduledMicroseconds(pid: number | undefined): number | undefined {
  if (!existsSync(`/proc/${pid}/schedstat`)) return undefined;
  let nanoseconds = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`))
    nanoseconds += Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10);
  return nanoseconds / 1000;
}

/** Starts a cluster of each program, and removes them afterwards. */
export function withClusters<Result>(
  programs: readonly ComparedProgram[],
  use: (clusters: readonly ComparedCluster[]) => Promise<Result>,
  options?: ClusterOptions,
): Promise<Result> {
  return withServers(
    (folder) => programs.map((program, at) => new ComparedCluster(program, join(folder, `${at}`), options)),
    use,
  );
}
