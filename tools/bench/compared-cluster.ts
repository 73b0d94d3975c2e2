/** A cluster of etcd or raftchart server processes, started with the same flags. */

import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Endpoint, urlOf } from '../../runtime/node/endpoint.ts';
import { KV, Maintenance } from '../../runtime/server/api/protocol/rpc_pb.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import {
  memberFlags,
  membersFrom,
  serverNames,
  toArguments,
} from '../../runtime/server/command-line/start/members.ts';
import { issueCertificates } from '../check/torture/certificates.ts';
import { metricsIn, numberIn } from '../lib/members/metrics-text.ts';
import { Subprocess } from '../lib/subprocess.ts';
import type { ComparedProgram } from './compared-program.ts';
import { type ClientTls, GrpcCaller } from './grpc-caller.ts';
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

export class ComparedCluster {
  readonly program: ComparedProgram;
  readonly tls: ClientTls | undefined;
  readonly #folder: string;
  readonly #size: number;
  readonly #tlsFlags: Readonly<Record<string, string>>;
  /** The last known leader is the first. */
  #servers: readonly Server[] = [];

  /** `folder` is for the data of the servers. With `hasTls`, they and their clients use mutual TLS. */
  constructor(program: ComparedProgram, folder: string, size = 3, hasTls = true) {
    this.program = program;
    this.#folder = folder;
    this.#size = size;
    mkdirSync(folder, { recursive: true });
    const { flags, tls } = hasTls ? issueCertificates(folder) : { flags: {}, tls: undefined };
    this.tls = tls;
    this.#tlsFlags = flags;
  }

  get name(): string {
    return this.program.name;
  }

  /** Resolves when the cluster has a leader. */
  async start(): Promise<void> {
    const plain = membersFrom(await freePortRun(2 * this.#size), serverNames(this.#size));
    const secured = (endpoint: Endpoint) => (this.tls ? { ...endpoint, isTls: true as const } : endpoint);
    const members = plain.map(({ name, client, peer }) => ({
      name,
      client: secured(client),
      peer: secured(peer),
    }));
    // etcd accepts the value of a switch only after an equals sign.
    const tlsWords = Object.entries(this.#tlsFlags).map(
      ([flag, value]) => `--${flag}=${value === 'yes' ? 'true' : value}`,
    );
    this.#servers = members.map((member) => {
      const flags = toArguments({ ...memberFlags(member, members, this.#folder), 'log-level': 'error' });
      const command = [...this.program.command, ...flags, ...tlsWords];
      return { process: startServer(command), endpoint: urlOf(member.client) };
    });
    await this.leader();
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
  size?: number,
): Promise<Result> {
  return withServers(
    (folder) => programs.map((program, at) => new ComparedCluster(program, join(folder, String(at)), size)),
    use,
  );
}
