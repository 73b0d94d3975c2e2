/** One run: starts a cluster and clients, injects faults, and checks the results. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { defaultTimers } from '../../../runtime/raft/raft-node-options.ts';
import type { Verdict } from '../../judge/verdict.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import { progressPrinter } from '../../lib/terminal/verdict-output.ts';
import { EXIT_ILLEGAL, validateTraces } from '../../trace/validate-traces.ts';
import { AuthClients } from './auth/auth-clients.ts';
import { Clients } from './clients.ts';
import { reportedTo } from './eventually.ts';
import { awaitProgress, differences, PROGRESS_MS } from './final-check.ts';
import { Gateway } from './gateway.ts';
import { LeaderGap } from './leader-gap.ts';
import { checkMemory, type MemoryCheck, memoryViolations, RssSamples, restart } from './memory.ts';
import { Nemesis } from './nemesis.ts';
import { runRounds } from './paced-faults.ts';
import { buildReleasedProgram } from './released-program.ts';
import type { ScheduledFault } from './schedule.ts';
import { TortureCluster } from './torture-cluster.ts';
import type { TortureServer } from './torture-server.ts';
import { WatchRun } from './watches/watch-run.ts';
import { DataClients } from './workload/data-clients.ts';
import { etcdGuarantees, etcdStore } from './workload/etcd-store.ts';

/** A known bug, to test that the checks find it. */
export type InjectedBug = 'lying-disk' | 'stale-reads' | 'lost-events';
export const injectedBugs: readonly InjectedBug[] = ['lying-disk', 'stale-reads', 'lost-events'];

export interface TortureOptions {
  readonly seed: number;
  readonly serverCount: number;
  readonly clientCount: number;
  readonly schedule: readonly ScheduledFault[];
  /**
   * For how long new faults are started; 0 runs the whole schedule. The clients run until the last fault has
   * ended.
   */
  readonly forMs: number;
  /**
   * If true, faults are injected one at a time (see rounds.ts). Cannot be combined with `largeBytesPerSecond`
   * or `usesAuth`.
   */
  readonly inRounds?: boolean;
  /**
   * A longer timeout, for machines that may be slow. Overrides the deadlines for recovering from a fault and
   * for electing a leader during an upgrade, and the timeout of expensive calls, which would otherwise be
   * aborted and retried forever.
   */
  readonly longTimeoutMs?: number;
  /** The number of successful calls before the first fault, and again after the last one. */
  readonly minCalls: number;
  /** The duration of the memory check, or 0 for none. */
  readonly memoryCheckMs: number;
  readonly injectedBug: InjectedBug | null;
  /** If true, every server writes a trace, and the chart replays it. */
  readonly traces: boolean;
  /** If true, servers and clients use mutual TLS. */
  readonly usesTls?: boolean;
  /** If true, authentication is enabled, and clients change users and permissions. */
  readonly usesAuth?: boolean;
  /**
   * The write rate of large values (see DataClientsOptions). If absent, the clients in workload/ do not run.
   */
  readonly largeBytesPerSecond?: number;
  /** The `raftchart` binary. Default: the one in dist/. */
  readonly program?: string;
  /** The commit of an earlier version, with which all servers start. Null: only the current version runs. */
  readonly from?: string | null;
  /** For data, server logs and the files that explain a failure. It is created if necessary. */
  readonly directory: string;
  readonly printProgress: (line: string) => void;
  /** Ends the faults early. The results until then are still checked. */
  readonly signal: AbortSignal;
}

export type TortureResult = Awaited<ReturnType<typeof torture>>;

const CALL_TIMEOUT_MS = 1500;
/** The timeout of calls with large values, and of scans. */
const LONG_TIMEOUT_MS = 10_000;
/** Hashing a password takes 80 ms of CPU time, and a server hashes one at a time. */
const AUTH_TIMEOUT_MS = 4000;
const DATA_CLIENTS = 2;
const MAX_THINK_MS = 30;
const POLL_MS = 20;
const SAMPLE_MS = 500;
const SAMPLES_PER_PROGRESS_LINE = 10;
const JUDGE_MS = 120_000;
/** An election starts after at most two election timeouts. One more timeout allows for the voting. */
const LONGEST_ELECTION_MS = 3 * defaultTimers.electionTimeoutMs;

export async function torture(options: TortureOptions) {
  mkdirSync(options.directory, { recursive: true });
  const violations: string[] = [];
  const onViolation = (message: string) => {
    // A server that cannot start is restarted repeatedly, and reports the same error each time.
    if (violations.includes(message)) return;
    violations.push(message);
    options.printProgress(`VIOLATION: ${message}`);
  };
  const { from = null, directory } = options;
  const releasedProgram = from && (await buildReleasedProgram(from, join(directory, 'released')));
  const cluster = await TortureCluster.prepare({
    ...options,
    releasedProgram,
    onUnexpectedExit: onViolation,
    onViolation,
  });
  const result = await new Run(options, cluster, onViolation).run().finally(() => cluster.destroy());
  /** For each server with a trace, one line that says whether the chart takes the same steps. */
  const traces = await checkTraces(cluster.tracePaths, violations, options.printProgress);
  // The run has succeeded if there is no violation, and nothing is undecided.
  return { ...result, traces, violations };
}

class Run {
  readonly #options: TortureOptions;
  readonly #cluster: TortureCluster;
  readonly #clients: Clients;
  readonly #nemesis: Nemesis;
  readonly #watches: WatchRun;
  readonly #rss = new RssSamples();
  readonly #longGateway: Gateway;
  readonly #data: DataClients | null;
  readonly #auth: AuthClients | null;
  readonly #onViolation: (message: string) => void;
  readonly #progressMs: number;
  #beganMs = performance.now();
  #samples = 0;

  constructor(options: TortureOptions, cluster: TortureCluster, onViolation: (message: string) => void) {
    const { servers, access } = cluster;
    const { seed, usesAuth, largeBytesPerSecond } = options;
    this.#options = options;
    this.#cluster = cluster;
    this.#onViolation = onViolation;
    this.#progressMs = options.longTimeoutMs ?? PROGRESS_MS;
    // In rounds, calls to a server that is known to be down or paused would only delay the others.
    const isUp = (endpoint: string) =>
      servers.some((server) => server.endpoint === endpoint && server.isServing);
    this.#clients = new Clients({
      seed: options.seed,
      count: options.clientCount,
      endpoints: cluster.endpoints,
      ...(options.inRounds && { isUp }),
      access,
      timeoutMs: CALL_TIMEOUT_MS,
      maxThinkMs: MAX_THINK_MS,
      staleShare: options.injectedBug === 'stale-reads' ? 0.05 : 0,
    });
    this.#watches = new WatchRun({
      seed: options.seed,
      endpoints: cluster.endpoints,
      gateway: this.#clients.gateway,
      progressMs: this.#progressMs,
      lostShare: options.injectedBug === 'lost-events' ? 0.05 : 0,
    });
    this.#nemesis = new Nemesis(cluster, this.#clients.gateway, options.signal);
    this.#longGateway = new Gateway(options.longTimeoutMs ?? LONG_TIMEOUT_MS, access);
    const stores = servers.map((server) => etcdStore(this.#longGateway, server));
    const data = { stores, guarantees: etcdGuarantees, count: DATA_CLIENTS, onViolation };
    const random = new SeededRandom(seed, 'data');
    this.#data =
      largeBytesPerSecond === undefined ? null : new DataClients({ ...data, largeBytesPerSecond, random });
    this.#auth = usesAuth
      ? new AuthClients({
          servers,
          access,
          timeoutMs: options.longTimeoutMs ?? AUTH_TIMEOUT_MS,
          random: random.fork('auth'),
          onViolation,
        })
      : null;
  }

  async run() {
    const sampling = setInterval(() => this.#sample(), SAMPLE_MS);
    try {
      return await this.#runPhases();
    } finally {
      clearInterval(sampling);
      this.#clients.gateway.close();
      this.#longGateway.close();
      this.#auth?.close();
    }
  }

  async #runPhases() {
    const { schedule, forMs, signal, printProgress } = this.#options;
    await this.#begin();
    if (this.#options.inRounds) await this.#runRounds().catch(reportedTo(this.#onViolation));
    else await this.#nemesis.run(schedule, forMs || Number.POSITIVE_INFINITY);
    await untilMs(this.#beganMs + forMs, signal);
    const faultMs = performance.now() - this.#beganMs;
    const callsWithFaults = this.#clients.counts.ok;
    printProgress('Ending all faults.');
    this.#cluster.heal();
    const progress = await awaitProgress(this.#cluster, this.#clients, this.#progressMs);
    await this.#awaitMinCalls();
    await Promise.all([this.#clients.stop(), this.#data?.stop(), this.#auth?.stop()]);
    const isAvailable = typeof progress === 'number';
    if (isAvailable) await this.#data?.checkLimits().catch(reportedTo(this.#onViolation));
    else this.#onViolation(progress);
    for (const message of await this.#watches.finish()) this.#onViolation(message);
    await this.#compareServers();
    const leaderGapMs = this.#options.from ? await this.#upgrade() : null;
    const memory = isAvailable && !signal.aborted ? await this.#checkMemory() : [];
    if (isAvailable) await this.#checkAfterRestart(memory.length > 0).catch(reportedTo(this.#onViolation));
    return {
      injected: this.#nemesis.injected,
      counts: this.#clients.counts,
      /** The rate of successful calls while faults were injected. */
      callsPerSecond: (1000 * callsWithFaults) / faultMs,
      putBytes: this.#clients.putBytes,
      watches: this.#watches.counts,
      data: this.#data?.counts ?? null,
      auth: this.#auth?.counts ?? null,
      backups: this.#cluster.backups,
      /** How often a server stopped itself because of its disk, as expected. */
      diskStops: this.#cluster.servers.reduce((sum, { stops }) => sum + stops, 0),
      /** How often a server with an empty disk or an older copy was rejected, as expected. */
      refusedDisks: this.#cluster.servers.reduce((sum, { rejections }) => sum + rejections, 0),
      /**
       * The time from the end of the faults until a put had succeeded through every server. Null if that
       * timed out.
       */
      progressMs: typeof progress === 'string' ? null : progress,
      /** The longest time without a leader while servers were replaced. Null without an upgrade. */
      leaderGapMs,
      rss: this.#rss.ranges,
      memory,
      verdict: this.#judge(),
      history: this.#clients.history,
    };
  }

  async #begin(): Promise<void> {
    for (const server of this.#cluster.servers) {
      if (this.#options.injectedBug === 'lying-disk')
        server.setDiskFaults('injectedBug', { losesUnsynced: true, lies: true });
      server.start();
    }
    const progress = await awaitProgress(this.#cluster, this.#clients, this.#progressMs);
    if (typeof progress === 'string') throw new Error(`The cluster did not start. ${progress}`);
    await this.#auth?.enable();
    await this.#watches.start();
    this.#clients.start();
    this.#data?.start();
    this.#auth?.start();
    await this.#awaitMinCalls();
    this.#beganMs = performance.now();
  }

  #runRounds(): Promise<void> {
    return runRounds(this.#options.schedule, {
      cluster: this.#cluster,
      clients: this.#clients,
      nemesis: this.#nemesis,
      longGateway: this.#longGateway,
      progressMs: this.#progressMs,
      compareServers: async () => {
        await this.#clients.stop();
        await this.#watches.withoutWrites(() => this.#compareServers());
        this.#clients.start();
      },
    });
  }

  async #awaitMinCalls(): Promise<void> {
    const goal = this.#clients.counts.ok + this.#options.minCalls;
    while (this.#clients.counts.ok < goal && !this.#options.signal.aborted) await pause(POLL_MS);
  }

  async #compareServers(): Promise<void> {
    this.#options.printProgress('Comparing the data of all servers.');
    for (const message of await differences(this.#cluster, this.#clients, this.#progressMs))
      this.#onViolation(message);
  }

  /**
   * Restarts all servers and checks their data again. `wasRestarted` is true if the memory check, which ends
   * with a restart, has already restarted them.
   */
  async #checkAfterRestart(wasRestarted: boolean): Promise<void> {
    if (!wasRestarted && this.#data === null) return await this.#auth?.finish();
    if (!wasRestarted) await restart(this.#cluster, this.#clients);
    await this.#compareServers();
    await this.#auth?.finish();
    await this.#data?.compareAll();
  }

  /**
   * Performs a rolling downgrade to the older version and then a rolling upgrade to the current one, while
   * clients write. Returns the longest time without a leader.
   */
  async #upgrade(): Promise<number> {
    const { servers } = this.#cluster;
    this.#clients.start();
    const gap = new LeaderGap(servers);
    let longestMs = 0;
    try {
      for (const isReleased of [true, false])
        for (const server of servers) if (server.isReleased !== isReleased) await this.#replace(server);
      await this.#raiseVersion();
    } finally {
      longestMs = gap.end();
      await this.#clients.stop();
    }
    if (longestMs > (this.#options.longTimeoutMs ?? LONGEST_ELECTION_MS))
      this.#onViolation(`There was no leader for ${Math.round(longestMs)} ms while servers were replaced.`);
    await this.#compareServers();
    return longestMs;
  }

  async #replace(server: TortureServer): Promise<void> {
    const version = server.isReleased ? 'current' : 'earlier';
    this.#options.printProgress(`Starting the ${version} version of ${server.name}.`);
    await server.changeVersion();
    const progress = await awaitProgress(this.#cluster, this.#clients, this.#progressMs);
    if (typeof progress === 'string') this.#onViolation(progress);
  }

  /** Raises the cluster version, after which servers of the older version are rejected. */
  async #raiseVersion(): Promise<void> {
    this.#options.printProgress('Raising the version of the cluster.');
    const [first = ''] = this.#cluster.endpoints;
    const outcome = await this.#longGateway.call(first, '/upgrade', { order: 'raise' });
    if (outcome.kind !== 'ok') this.#onViolation(`The version cannot be raised: ${outcome.reason}`);
    const progress = await awaitProgress(this.#cluster, this.#clients, this.#progressMs);
    if (typeof progress === 'string') this.#onViolation(progress);
  }

  async #checkMemory(): Promise<readonly MemoryCheck[]> {
    const { memoryCheckMs, largeBytesPerSecond = 0, printProgress } = this.#options;
    if (memoryCheckMs === 0) return [];
    printProgress(`Measuring memory for ${Math.round(memoryCheckMs / 1000)} s.`);
    const memory = await checkMemory(this.#cluster, this.#clients, memoryCheckMs);
    for (const message of memoryViolations(memory, largeBytesPerSecond > 0)) this.#onViolation(message);
    return memory;
  }

  #judge(): Verdict {
    const { history } = this.#clients;
    const { printProgress } = this.#options;
    printProgress(`Judging the history of ${history.calls.length} calls.`);
    const print = progressPrinter({ printProgress });
    const verdict = history.judge(JUDGE_MS, ({ keysDone, keys }) =>
      print(() => `${keysDone} of ${keys} keys checked.`),
    );
    if (verdict.verdict === 'illegal')
      this.#onViolation(`The history of key ${verdict.key} is not linearizable.`);
    return verdict;
  }

  #sample(): void {
    this.#rss.sample(this.#cluster);
    this.#samples += 1;
    if (this.#samples % SAMPLES_PER_PROGRESS_LINE !== 0) return;
    const seconds = Math.round((performance.now() - this.#beganMs) / 1000);
    const { ok, unknown, refused } = this.#clients.counts;
    this.#options.printProgress(
      `${seconds} s  ${this.#nemesis.active}  ok ${ok} unknown ${unknown} refused ${refused}` +
        `  leader ${this.#cluster.leader ?? 'none'}`,
    );
  }
}

async function untilMs(endMs: number, signal: AbortSignal): Promise<void> {
  const left = endMs - performance.now();
  if (left > 0) await pause(left, undefined, { signal }).catch(() => undefined);
}

/** Writes the files that explain a failure. */
export function writeEvidence({ directory }: TortureOptions, result: TortureResult): void {
  result.history.write(join(directory, 'history.ndjson'));
  const schedule = result.injected.map((fault) => JSON.stringify(fault)).join('\n');
  writeFileSync(join(directory, 'schedule.ndjson'), `${schedule}\n`);
  writeFileSync(join(directory, 'violations.txt'), `${result.violations.join('\n')}\n`);
}

/** Returns a line for each server. Adds a violation if a server took a step that the chart does not take. */
async function checkTraces(
  paths: readonly string[],
  violations: string[],
  printProgress: (line: string) => void,
): Promise<readonly string[]> {
  if (paths.length === 0) return [];
  printProgress('Replaying the steps of every server on the chart.');
  const lines: string[] = [];
  const code = await validateTraces(paths, { printVerdict: (line) => lines.push(line), printProgress });
  if (code === EXIT_ILLEGAL)
    violations.push(`A server took a step that the chart does not take:\n${lines.join('\n')}`);
  return lines;
}
