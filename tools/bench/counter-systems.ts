/** The systems that `--machines` compares. Each has three servers that sync before they respond. */

import { join } from 'node:path';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import type { Subprocess } from '../lib/subprocess.ts';
import { WorkerProcess } from '../verification/torture/worker-process.ts';
import type { MachinesCalls } from './machines-member.ts';
import { type CallLoad, makeCalls } from './measured-machine.ts';
import { type RedisClass, type RedisClient, startRedis } from './redis.ts';

export interface CounterSystem {
  readonly name: string;
  start(): Promise<unknown>;
  kill(): unknown;
  run(load: CallLoad): Promise<unknown>;
  /** The CPU time of the servers and the client so far. */
  cpuMicroseconds(): Promise<number>;
}

const SERVERS = [0, 1, 2];
const sumOf = (usages: readonly NodeJS.CpuUsage[]) =>
  usages.reduce((sum, { user, system }) => sum + user + system, 0);

/** `path` is a bundle of machines-member.ts. */
export function raftchartCounter(name: string, path: string, folder: string): CounterSystem {
  let workers: WorkerProcess<object, MachinesCalls>[] = [];
  return {
    name,
    async start() {
      const firstPort = await freePortRun(2 * SERVERS.length);
      const peers = Object.fromEntries(SERVERS.map((at) => [`n${at}`, `127.0.0.1:${firstPort + 2 * at}`]));
      const endpoints = SERVERS.map((at) => `127.0.0.1:${firstPort + 2 * at + 1}`);
      const members = endpoints.map((listen, at) => {
        return { id: `n${at}`, peers, dataDir: join(folder, `${at}`), clients: { listen } };
      });
      workers = [{ endpoints }, ...members].map((options) => new WorkerProcess(name, { path, options }));
      await Promise.all(workers.map((worker) => worker.start()));
    },
    kill: () => Promise.all(workers.map((worker) => worker.kill())),
    run: async (load) => await workers[0]?.ask('run', load),
    cpuMicroseconds: async () => sumOf(await Promise.all(workers.map((worker) => worker.ask('cpuUsage')))),
  };
}

const INCREMENT =
  "local n = tonumber(redis.call('get', KEYS[1]) or 0) + 1; redis.call('set', KEYS[1], n); return n";

/** A primary with two replicas. The calls of one turn share a pipeline, which ends with one WAIT. */
export function redisCounter(Redis: RedisClass, folder: string): CounterSystem {
  let [servers, clients]: [Subprocess[], RedisClient[]] = [[], []];
  let script = '';
  let turn: { readonly commands: string[][]; readonly done: Promise<unknown> } | null = null;
  const increment = (key: string) => {
    turn ??= { commands: [], done: new Promise(setImmediate).then(endTurn) };
    turn.commands.push(['evalsha', script, '1', key]);
    return turn.done;
  };
  const endTurn = async () => {
    const commands = [...(turn?.commands ?? []), ['wait', '1', '0']];
    turn = null;
    for (const [error] of (await clients[0]?.pipeline(commands).exec()) ?? []) if (error) throw error;
  };
  return {
    name: 'Redis',
    async start() {
      const port = await freePortRun(SERVERS.length);
      const asReplica = ['--replicaof', '127.0.0.1', `${port}`];
      servers = SERVERS.map((at) => startRedis(join(folder, `redis${at}`), port + at, at ? asReplica : []));
      clients = SERVERS.map((at) => new Redis(port + at, '127.0.0.1'));
      // A client connects again until its server listens.
      for (const client of clients) client.on('error', () => {});
      script = String(await clients[0]?.call('script', 'load', INCREMENT));
      await increment('first');
      await clients[0]?.call('wait', '2', '0');
    },
    kill() {
      for (const client of clients) client.disconnect();
      for (const server of servers) server.signal('SIGKILL');
    },
    run: (load) => makeCalls(load, increment),
    async cpuMicroseconds() {
      const info = (await Promise.all(clients.map((client) => client.call('info', 'cpu')))).join();
      const seconds = [...info.matchAll(/used_cpu_(?:sys|user):([\d.]+)/g)].map((match) => Number(match[1]));
      return seconds.reduce((sum, each) => sum + each * 1e6, sumOf([process.cpuUsage()]));
    },
  };
}
