/**
 * `npm run patroni`: three PostgreSQL servers that Patroni manages with a raftchart cluster. It kills the
 * raftchart leader, and then the PostgreSQL primary. There must never be two primaries.
 */

import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { reportFailure, scriptCommand } from '../../lib/script-command.ts';
import { TortureCluster } from '../torture/torture-cluster.ts';
import { PatroniServer, type Role } from './patroni-server.ts';

const SERVERS = 3;
const SAMPLE_MS = 250;
/** The timeout for reaching one primary and two replicas. Patroni alone waits 20 s before a failover. */
const READY_MS = 120_000;
/** How long the primary must keep its role after the raftchart leader is killed. Exceeds Patroni's TTL. */
const STABLE_MS = 25_000;

const command = scriptCommand('patroni').option('--rounds <N>', 'how often both leaders are killed', '1');

class Experiment {
  readonly #cluster: TortureCluster;
  readonly #databases: readonly PatroniServer[];
  readonly #began = performance.now();
  #shown = '';

  constructor(cluster: TortureCluster, databases: readonly PatroniServer[]) {
    this.#cluster = cluster;
    this.#databases = databases;
  }

  async run(rounds: number): Promise<void> {
    for (const server of this.#cluster.servers) server.start();
    for (const database of this.#databases) database.start();
    await this.#untilReady();
    for (let round = 1; round <= rounds; round += 1) {
      await this.#killLeader();
      await this.#killPrimary();
    }
  }

  /**
   * Kills the raftchart leader. The PostgreSQL primary must not change, because only Patroni's configuration
   * store fails over.
   */
  async #killLeader(): Promise<void> {
    const before = await this.#primary();
    const leader = this.#cluster.servers.find(({ name }) => name === this.#cluster.leader);
    if (leader === undefined) throw new Error('The raftchart cluster has no leader.');
    this.#print(`kill ${leader.name}, the leader of raftchart`);
    await leader.kill();
    for (const end = performance.now() + STABLE_MS; performance.now() < end; await pause(SAMPLE_MS))
      if ((await this.#primary()) !== before) throw new Error(`${before} is no longer the primary.`);
    leader.start();
    await this.#untilReady();
  }

  async #killPrimary(): Promise<void> {
    const before = await this.#primary();
    const database = this.#databases.find(({ name }) => name === before) as PatroniServer;
    this.#print(`kill ${before}, the primary`);
    const killedMs = performance.now();
    await database.kill();
    while ((await this.#primary()) === null) await this.#wait(killedMs, 'no server has become the primary');
    const seconds = (performance.now() - killedMs) / 1000;
    this.#print(`a new primary after ${seconds.toFixed(1)} s`);
    database.start();
    await this.#untilReady();
  }

  async #untilReady(): Promise<void> {
    const beganMs = performance.now();
    const isReady = (roles: readonly Role[]) =>
      roles.includes('primary') && roles.filter((role) => role === 'replica').length === SERVERS - 1;
    while (!isReady(await this.#roles())) await this.#wait(beganMs, 'the three databases are not ready');
  }

  async #wait(beganMs: number, problem: string): Promise<void> {
    for (const { failure } of this.#databases) if (failure !== null) throw new Error(failure);
    if (performance.now() - beganMs > READY_MS) throw new Error(`After ${READY_MS / 1000} s, ${problem}.`);
    await pause(SAMPLE_MS);
  }

  async #primary(): Promise<string | null> {
    const index = (await this.#roles()).indexOf('primary');
    return this.#databases[index]?.name ?? null;
  }

  /** Returns the role of each database. Rejects if there are two primaries. */
  async #roles(): Promise<readonly Role[]> {
    const roles = await Promise.all(this.#databases.map((database) => database.role()));
    const text = this.#databases.map(({ name }, index) => `${name} ${roles[index] ?? 'down'}`).join(', ');
    if (text !== this.#shown) this.#print(text);
    this.#shown = text;
    if (roles.filter((role) => role === 'primary').length > 1) throw new Error('There are two primaries.');
    return roles;
  }

  #print(text: string): void {
    console.log(`${((performance.now() - this.#began) / 1000).toFixed(1).padStart(6)} s  ${text}`);
  }
}

async function main(): Promise<void> {
  const { rounds } = command.parse().opts<{ readonly rounds: string }>();
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-patroni-'));
  // PostgreSQL may run as another user, who must reach its own folder.
  chmodSync(directory, 0o711);
  const unexpected: string[] = [];
  const onUnexpectedExit = (message: string) => unexpected.push(message);
  const cluster = await TortureCluster.prepare({
    directory,
    serverCount: SERVERS,
    traces: false,
    onUnexpectedExit,
  });
  const port = await freePortRun(2 * SERVERS);
  const endpoints = cluster.endpoints.map((endpoint) => new URL(endpoint).host);
  const databases = Array.from({ length: SERVERS }, (_, index) => {
    const ports = { apiPort: port + 2 * index, databasePort: port + 2 * index + 1 };
    return new PatroniServer({ name: `pg${index + 1}`, directory, ...ports, endpoints });
  });
  try {
    await new Experiment(cluster, databases).run(Number(rounds));
    if (unexpected.length > 0) throw new Error(unexpected.join('\n'));
    console.log('There was exactly one primary all the time, except for the failovers.');
  } catch (cause) {
    console.error(`FAILED: ${cause instanceof Error ? cause.message : cause}\nThe logs are in ${directory}.`);
    process.exitCode = 1;
  } finally {
    await Promise.all(databases.map((database) => database.kill()));
    await cluster.destroy();
  }
  if (process.exitCode === undefined) rmSync(directory, { recursive: true });
}

main().catch((cause: unknown) => reportFailure(command, cause));
