/** A cluster of three etcd or raftchart server processes, started with the same flags. */

import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { urlOf } from '../../../runtime/node/endpoint.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import {
  memberFlags,
  membersFrom,
  serverNames,
  toArguments,
} from '../../../runtime/server/command-line/start/members.ts';
import { metricsIn, numberIn } from '../../members/metrics-text.ts';
import type { ComparedProgram } from './compared-program.ts';
import { GrpcLoad, type Operation } from './grpc-load.ts';
import { type LoadOptions, type MeasuredLoad, measureLoad } from './load.ts';
import { withServers } from './with-servers.ts';

const POLL_INTERVAL_MS = 50;
const START_TIMEOUT_MS = 60_000;

interface Status {
  readonly leader?: string;
  readonly header: { readonly member_id: string; readonly revision: string };
}

/** Calls etcd's JSON API. */
async function post(endpoint: string, path: string, body: object): Promise<unknown> {
  const response = await fetch(`${endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${endpoint}/v3/${path}: ${response.status} ${await response.text()}`);
  return response.json();
}

async function metricOf(endpoint: string, name: string): Promise<number> {
  const metrics = metricsIn(await (await fetch(`${endpoint}/metrics`)).text());
  return numberIn(metrics, name) ?? Number.NaN;
}

const statusOf = (endpoint: string) => post(endpoint, 'maintenance/status', {}) as Promise<Status>;

/** Compacts the store at its current revision, and waits until the compaction has finished. */
export async function compactStore(endpoint: string): Promise<void> {
  const { revision } = (await statusOf(endpoint)).header;
  await post(endpoint, 'kv/compaction', { revision, physical: true });
}

export class ComparedCluster {
  readonly name: string;
  readonly #command: ComparedProgram['command'];
  readonly #folder: string;
  #processes: readonly ChildProcess[] = [];
  #endpoints: readonly string[] = [];

  /** `folder` is for the data of the servers. */
  constructor({ name, command }: ComparedProgram, folder: string) {
    this.name = name;
    this.#command = command;
    this.#folder = folder;
  }

  /** Resolves when the cluster has a leader. */
  async start(): Promise<void> {
    const members = membersFrom(await freePortRun(6), serverNames(3));
    const [command, ...words] = this.#command;
    this.#endpoints = members.map(({ client }) => urlOf(client));
    this.#processes = members.map((member) => {
      const flags = { ...memberFlags(member, members, this.#folder), 'log-level': 'error' };
      return spawn(command, [...words, ...toArguments(flags)], { stdio: ['ignore', 'ignore', 'inherit'] });
    });
    await this.leader();
  }

  /** Returns the endpoint of the leader, and waits until there is one. */
  async leader(): Promise<string> {
    for (const start = performance.now(); performance.now() - start < START_TIMEOUT_MS; ) {
      if (this.#processes.some(({ exitCode, signalCode }) => exitCode !== null || signalCode !== null))
        throw new Error(`A server of ${this.name} has exited. Its output above says why.`);
      for (const endpoint of this.#endpoints) {
        const status = await statusOf(endpoint).catch(() => null);
        if (status?.leader !== undefined && status.leader === status.header.member_id) return endpoint;
      }
      await pause(POLL_INTERVAL_MS);
    }
    throw new Error(`${this.name} has had no leader for ${START_TIMEOUT_MS / 1000} s.`);
  }

  async compact(): Promise<void> {
    await compactStore(await this.leader());
  }

  /** Writes every key of the load once, and then runs the load until the servers reach a steady state. */
  async warmUp(clients: number, durationMs: number): Promise<void> {
    const load = new GrpcLoad(await this.leader(), clients);
    await load.send();
    await load.run({ clients, warmupMs: 0, durationMs });
    load.close();
    await this.compact();
  }

  /** The resident memory of the leader. */
  async leaderMemoryBytes(): Promise<number> {
    return metricOf(await this.leader(), 'process_resident_memory_bytes');
  }

  /**
   * Runs the load against the leader. Compacts after puts, so that every measurement starts from the same
   * data.
   */
  async measure(options: LoadOptions, operation: Operation): Promise<MeasuredLoad> {
    const leader = await this.leader();
    const servers = [leader, ...this.#endpoints.filter((endpoint) => endpoint !== leader)];
    const cpuMicroseconds = () =>
      Promise.all(servers.map(async (server) => 1e6 * (await metricOf(server, 'process_cpu_seconds_total'))));
    const load = new GrpcLoad(leader, options.clients, operation);
    const figures = await measureLoad(options, (phase) => load.run(phase), cpuMicroseconds);
    load.close();
    if (operation === 'put') await this.compact();
    return figures;
  }

  kill(): void {
    for (const server of this.#processes) server.kill('SIGKILL');
  }
}

/** Starts a cluster of each program, and removes them afterwards. */
export function withClusters<Result>(
  programs: readonly ComparedProgram[],
  use: (clusters: readonly ComparedCluster[]) => Promise<Result>,
): Promise<Result> {
  return withServers(
    (folder) => programs.map((program, at) => new ComparedCluster(program, join(folder, String(at)))),
    use,
  );
}
