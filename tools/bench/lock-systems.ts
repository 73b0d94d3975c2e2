/** The lock services that `--locks` compares. Each has three servers that sync before they respond. */

import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import type { Etcd3 } from 'etcd3';
import { messageOf } from '../../runtime/base/value-kinds.ts';
import { connect } from '../../runtime/node/clients/connect.ts';
import type { RaftClient } from '../../runtime/node/clients/raft-client.ts';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { CONNECT_MEMBER } from '../build/built-program.ts';
import type { Subprocess } from '../lib/subprocess.ts';
import type { MemberCalls, MemberOptions } from '../verification/torture/connect/member.ts';
import { WorkerProcess } from '../verification/torture/worker-process.ts';
import { ComparedCluster, startServer } from './compared-cluster.ts';
import { type ComparedProgram, installedEtcd } from './compared-program.ts';

export interface LockSystem {
  readonly name: string;
  start(): Promise<unknown>;
  kill(): unknown;
  lockAndUnlock(name: string): Promise<unknown>;
}

const SERVERS = [0, 1, 2];
/** The default of raftchart, given to the others too. */
const TTL_MS = 10_000;

export class RaftchartLocks implements LockSystem {
  readonly name = 'raftchart/client';
  client!: RaftClient;
  readonly #folder: string;
  #members: readonly WorkerProcess<MemberOptions, MemberCalls>[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  async start(): Promise<void> {
    const firstPort = await freePortRun(2 * SERVERS.length);
    const peers = Object.fromEntries(SERVERS.map((at) => [`n${at}`, `127.0.0.1:${firstPort + 2 * at}`]));
    const endpoints = SERVERS.map((at) => `127.0.0.1:${firstPort + 2 * at + 1}`);
    this.#members = endpoints.map((listen, at) => {
      const id = `n${at}`;
      const options: MemberOptions = { id, peers, dataDir: join(this.#folder, id), clients: { listen } };
      return new WorkerProcess(id, { path: CONNECT_MEMBER, options });
    });
    await Promise.all(this.#members.map((member) => member.start()));
    this.client = connect({ endpoints });
  }

  kill(): Promise<unknown> {
    return Promise.all([
      ...this.#members.map((member) => member.kill()),
      this.client?.close({ timeoutMs: 0 }),
    ]);
  }

  lockAndUnlock(name: string): Promise<void> {
    return this.client.locks.request(name, () => {});
  }

  /** The CPU time of this process and the members so far. */
  async cpuMs(): Promise<number> {
    const usages = await Promise.all(this.#members.map((member) => member.ask('cpuUsage')));
    return [process.cpuUsage(), ...usages].reduce((sum, { user, system }) => sum + user + system, 0) / 1000;
  }
}

class EtcdLocks implements LockSystem {
  readonly name: string;
  readonly #cluster: ComparedCluster;
  #client: Etcd3 | undefined;

  constructor(program: ComparedProgram, folder: string) {
    this.name = `etcd3 on ${program.name}`;
    // Without TLS, like the other systems here.
    this.#cluster = new ComparedCluster(program, join(folder, 'etcd'), { hasTls: false });
  }

  /** Connects to the leader, as `connect` does. */
  async start(): Promise<void> {
    await this.#cluster.start();
    const { Etcd3 } = await import('etcd3');
    this.#client = new Etcd3({ hosts: (await this.#cluster.leader()).endpoint });
  }

  kill(): void {
    this.#client?.close();
    this.#cluster.kill();
  }

  lockAndUnlock(name: string): Promise<void> {
    return (this.#client as Etcd3)
      .lock(name)
      .ttl(TTL_MS / 1000)
      .do(() => {});
  }
}

/** What the benchmark uses of the packages `ioredis` and `redlock`, on which this project does not depend. */
export interface RedlockPackages {
  readonly Redis: new (port: number, host: string) => RedisClient;
  readonly Redlock: new (clients: readonly RedisClient[]) => Redlock;
}

export interface RedisClient {
  call(...words: string[]): Promise<unknown>;
  pipeline(commands: string[][]): { exec(): Promise<[error: Error | null][]> };
  on(event: 'error', listener: () => void): unknown;
  ping(): Promise<unknown>;
  disconnect(): void;
}

interface Redlock {
  acquire(names: readonly string[], ttlMs: number): Promise<{ release(): Promise<unknown> }>;
}

export function startRedis(dir: string, port: number, otherWords: readonly string[] = []): Subprocess {
  mkdirSync(dir, { recursive: true });
  const flags = { bind: '127.0.0.1', port, dir, appendonly: 'yes', appendfsync: 'always', save: '' };
  const words = Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, String(value)]);
  return startServer(['redis-server', ...words, ...otherWords]);
}

class RedisLocks implements LockSystem {
  readonly name = 'redlock on three Redis, with fsync';
  readonly #packages: RedlockPackages;
  readonly #folder: string;
  #servers: readonly Subprocess[] = [];
  #clients: readonly RedisClient[] = [];
  #redlock: Redlock | undefined;

  constructor(packages: RedlockPackages, folder: string) {
    this.#packages = packages;
    this.#folder = folder;
  }

  async start(): Promise<void> {
    const { Redis, Redlock } = this.#packages;
    const firstPort = await freePortRun(SERVERS.length);
    this.#servers = SERVERS.map((at) => startRedis(join(this.#folder, `redis${at}`), firstPort + at));
    this.#clients = SERVERS.map((at) => new Redis(firstPort + at, '127.0.0.1'));
    // A client connects again until its server listens.
    for (const client of this.#clients) client.on('error', () => {});
    await Promise.all(this.#clients.map((client) => client.ping()));
    this.#redlock = new Redlock(this.#clients);
  }

  kill(): void {
    for (const client of this.#clients) client.disconnect();
    for (const server of this.#servers) server.signal('SIGKILL');
  }

  async lockAndUnlock(name: string): Promise<void> {
    await (await this.#redlock?.acquire([name], TTL_MS))?.release();
  }
}

/** The other systems that are installed, and for each of the rest a sentence that says how to install it. */
export function rivalsOf(redlockFolder: string | null) {
  const missing: string[] = [];
  const ifInstalled = <Found>(find: () => Found): Found[] => {
    try {
      return [find()];
    } catch (cause) {
      missing.push(messageOf(cause));
      return [];
    }
  };
  const etcd = ifInstalled(installedEtcd);
  const redlock = ifInstalled(() => installedRedlock(redlockFolder));
  const create = (folder: string): readonly LockSystem[] => [
    ...etcd.map((program) => new EtcdLocks(program, folder)),
    ...redlock.map((packages) => new RedisLocks(packages, folder)),
  ];
  return { create, missing };
}

export function installedRedlock(folder: string | null): RedlockPackages {
  const advice =
    'Install Redis, run `npm install --prefix FOLDER ioredis@5 redlock@5.0.0-beta.2`, and pass --redlock FOLDER.';
  if (folder === null) throw new Error(`Not compared with redlock. ${advice}`);
  if (spawnSync('redis-server', ['--version']).error !== undefined)
    throw new Error(`Cannot compare with redlock: the command \`redis-server\` was not found. ${advice}`);
  try {
    const load = createRequire(join(resolve(folder), 'package.json'));
    return { Redis: load('ioredis').default, Redlock: load('redlock').default };
  } catch (cause) {
    throw new Error(`Cannot compare with redlock: ${messageOf(cause).split('\n')[0]}. ${advice}`);
  }
}
