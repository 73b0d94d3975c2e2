/** Workflows of durable actors side by side with those of Restate, and the cost of actors that sleep. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { ACTORS_PROCESS } from '../build/built-program.ts';
import { repository } from '../build/repository.ts';
import { ForkedProgram, Subprocess } from '../lib/subprocess.ts';
import { poll } from '../verification/torture/eventually.ts';
import type { ActorsReport, ActorsRequest, ActorsRole } from './actors-process.ts';
import type { BenchSettings } from './command-line.ts';
import { scheduledMicroseconds } from './compared-cluster.ts';
import type { Report } from './comparison-reports.ts';
import { median } from './load.ts';
import { progress } from './progress.ts';
import { withServers } from './with-servers.ts';

const RESTATE_FOLDER = join(repository, '.cache/restate');
const RESTATE_PACKAGES = ['@restatedev/restate-server@1.8.1', '@restatedev/restate-sdk@1.17.2'];
const RESTATE_SERVER = join(
  RESTATE_FOLDER,
  `node_modules/@restatedev/restate-server-linux-${process.arch}/bin/restate-server`,
);
const START_TIMEOUT_MS = 120_000;

class BenchProcess extends ForkedProgram<ActorsRequest, ActorsReport> {
  constructor(options: ActorsRole) {
    super({ path: ACTORS_PROCESS, options });
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  start(): Promise<unknown> {
    // Restate's SDK would log each invocation.
    this.fork(['--expose-gc'], { ...process.env, RESTATE_LOGGING: 'ERROR' });
    return this.next('ready');
  }
}

/** Servers, and one application that is both the worker and the caller. */
abstract class System {
  application: BenchProcess | undefined;
  protected readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  protected abstract get serverPids(): readonly (number | undefined)[];

  /** Runs `work`, and returns how long it took, and the CPU time of the servers and the application. */
  async measure(work: () => Promise<unknown>) {
    const cpuMsOf = (pids: readonly (number | undefined)[]) =>
      pids.reduce((sum: number, pid) => sum + (scheduledMicroseconds(pid) ?? Number.NaN) / 1000, 0);
    const sample = () => [performance.now(), cpuMsOf(this.serverPids), cpuMsOf([this.application?.pid])];
    const before = sample();
    await work();
    const [ms = 0, serversMs = 0, applicationMs = 0] = sample().map((after, at) => after - (before[at] ?? 0));
    return { ms, serversMs, applicationMs };
  }

  run(workload: string, count: number) {
    return this.measure(async () => this.application?.request({ kind: 'run', workload, count }, 'done'));
  }
}

class Actors extends System {
  members: readonly BenchProcess[] = [];

  protected get serverPids() {
    return this.members.map(({ pid }) => pid);
  }

  async start(): Promise<void> {
    const firstPort = await freePortRun(6);
    const addresses = (offset: number) => [0, 1, 2].map((at) => `127.0.0.1:${firstPort + offset + at}`);
    const peers = Object.fromEntries(addresses(0).map((address, at) => [`n${at}`, address]));
    this.members = addresses(3).map((listen, at) => {
      const node = { id: `n${at}`, peers, dataDir: join(this.folder, `n${at}`), clients: { listen } };
      return new BenchProcess({ role: 'member', node });
    });
    await Promise.all(this.members.map((member) => member.start()));
    this.application = new BenchProcess({ role: 'actors', endpoints: addresses(3) });
    await this.application.start();
  }

  kill(): Promise<unknown> {
    return Promise.all([this.application, ...this.members].map((each) => each?.kill()));
  }
}

class Restate extends System {
  #server: Subprocess | undefined;

  protected get serverPids() {
    return [this.#server?.child.pid];
  }

  async start(): Promise<void> {
    const port = await freePortRun(4);
    const [ingressPort, adminPort, nodePort] = [port + 1, port + 2, port + 3];
    const env = {
      RESTATE_DISABLE_TELEMETRY: 'true',
      RESTATE_BASE_DIR: join(this.folder, 'restate'),
      RESTATE_LISTEN_MODE: 'tcp',
      RESTATE_BIND_ADDRESS: `127.0.0.1:${nodePort}`,
      RESTATE_ADVERTISED_HOST: '127.0.0.1',
      RESTATE_INGRESS__BIND_ADDRESS: `127.0.0.1:${ingressPort}`,
      RESTATE_ADMIN__BIND_ADDRESS: `127.0.0.1:${adminPort}`,
      // The default of 24 is meant for more cores, and batches less.
      RESTATE_DEFAULT_NUM_PARTITIONS: '4',
      RESTATE_LOG_FILTER: 'error',
    };
    const server = new Subprocess([RESTATE_SERVER], { env });
    this.#server = server;
    const packageFile = join(RESTATE_FOLDER, 'package.json');
    this.application = new BenchProcess({ role: 'restate', packageFile, port, ingressPort });
    await this.application.start();
    const isReady = async () =>
      (await succeeds(`http://127.0.0.1:${adminPort}/deployments`, { uri: `http://127.0.0.1:${port}` })) &&
      (await succeeds(`http://127.0.0.1:${ingressPort}/service/run`));
    await poll(START_TIMEOUT_MS, async () => server.hasEnded || (await isReady()));
    if (!(await isReady())) throw new Error(`Restate has not started. Its output:\n${server.output}`);
  }

  kill(): Promise<unknown> {
    return Promise.all([this.application?.kill(), this.#server?.end()]);
  }
}

function succeeds(url: string, json?: object): Promise<boolean> {
  const content = json && { body: JSON.stringify(json), headers: { 'content-type': 'application/json' } };
  const response = fetch(url, { method: 'POST', signal: AbortSignal.timeout(10_000), ...content });
  return response.then(({ ok }) => ok).catch(() => false);
}

async function installRestate(): Promise<void> {
  if (process.platform !== 'linux') throw new Error('--actors reads CPU times from /proc. Run it on Linux.');
  if (existsSync(RESTATE_SERVER)) return;
  progress(`installing ${RESTATE_PACKAGES.join(' and ')} into ${RESTATE_FOLDER}`);
  const flags = ['--prefix', RESTATE_FOLDER, '--ignore-scripts', '--no-audit', '--no-fund'];
  await new Subprocess(['npm', 'install', ...flags, ...RESTATE_PACKAGES]).succeeded();
}

/** The systems take turns, so that a slow period affects all of them. Ratios compare within one round. */
async function compareWorkflows(actors: Actors, restate: Restate, isQuick: boolean) {
  const [rounds, count] = isQuick ? [2, 2000] : [5, 10_000];
  const rows = [
    { name: 'raftchart, three members', system: actors, workload: 'workflow' },
    { name: 'Restate, one node: workflow', system: restate, workload: 'workflow' },
    { name: 'Restate, one node: service without an id', system: restate, workload: 'service' },
  ].map((row) => ({ ...row, samples: [] as Awaited<ReturnType<System['run']>>[] }));
  for (let round = 0; round <= rounds; round += 1) {
    progress(round === 0 ? 'warm-up' : `round ${round} of ${rounds}`);
    for (const { system, workload, samples } of rows) {
      const sample = await system.run(workload, count);
      if (round > 0) samples.push(sample);
    }
  }
  const cpuMs = rows.map(({ samples }) => samples.map((one) => (one.serversMs + one.applicationMs) / count));
  return rows.map(({ name, samples }, at) => ({
    name,
    cpuMs: median(cpuMs[at] ?? []),
    serversMs: median(samples.map(({ serversMs }) => serversMs / count)),
    perSecond: median(samples.map(({ ms }) => (1000 * count) / ms)),
    ratio: median((cpuMs[at] ?? []).map((ms, round) => (cpuMs[0]?.[round] ?? 0) / ms)),
  }));
}

async function measureSleep(actors: Actors, count: number, isQuick: boolean) {
  const idleMs = isQuick ? 3000 : 30_000;
  async function sample() {
    // Compactions and garbage collections follow the last write.
    await pause(idleMs);
    const { ms, serversMs, applicationMs } = await actors.measure(() => pause(idleMs));
    const memory = await Promise.all(actors.members.map((one) => one.request({ kind: 'memory' }, 'memory')));
    return { cpuPercent: (100 * (serversMs + applicationMs)) / ms, memory };
  }
  progress('an idle cluster');
  await actors.run('sleep', 1);
  const before = await sample();
  progress(`${count} sleeping actors`);
  await actors.run('sleep', count);
  const after = await sample();
  const each = (field: 'liveBytes' | 'rssBytes') =>
    Math.max(...after.memory.map((one, at) => (one[field] - (before.memory[at]?.[field] ?? 0)) / count));
  const cpuPercent = { idle: before.cpuPercent, sleeping: after.cpuPercent };
  return { count, liveBytes: each('liveBytes'), rssBytes: each('rssBytes'), cpuPercent };
}

export async function reportActors(count: number, { isQuick }: BenchSettings): Promise<Report> {
  await installRestate();
  const workflows = await withServers(
    (folder) => [new Actors(folder), new Restate(folder)] as const,
    ([actors, restate]) => compareWorkflows(actors, restate, isQuick),
  );
  const sleep = await withServers(
    (folder) => [new Actors(folder)] as const,
    ([actors]) => measureSleep(actors, count, isQuick),
  );
  const row = (title: string, ...cells: readonly string[]) =>
    title.padEnd(44) + cells.map((cell) => cell.padStart(13)).join('');
  const lines = [
    row('A workflow of three steps, 64 at once', 'CPU ms', 'in servers', 'per second', 'raftchart ×'),
    ...workflows.map(({ name, cpuMs, serversMs, perSecond, ratio }) =>
      row(name, cpuMs.toFixed(2), serversMs.toFixed(2), perSecond.toFixed(0), ratio.toFixed(2)),
    ),
    '',
    `${count} sleeping actors on three members, with one worker`,
    row('bytes per actor and member: heap and buffers', sleep.liveBytes.toFixed(0)),
    row('bytes per actor and member: resident', sleep.rssBytes.toFixed(0)),
    row('CPU time of all four processes, % of a core', sleep.cpuPercent.sleeping.toFixed(2)),
    row('the same before the actors were started', sleep.cpuPercent.idle.toFixed(2)),
  ];
  return { figures: { workflows, sleep }, lines };
}
