/** The default kind of run: servers with the etcd API, their clients, and a schedule of faults. */

import { writeFileSync } from 'node:fs';
import { defaultTimers } from '../../../runtime/raft/raft-node-options.ts';
import { progressPrinter } from '../../lib/terminal/verdict-output.ts';
import { EXIT_ILLEGAL, validateTraces } from '../../trace/validate-traces.ts';
import { AuthClients } from './auth/auth-clients.ts';
import { pauseUnless } from './client-loops.ts';
import { Clients } from './clients.ts';
import { DataClients } from './data-clients.ts';
import { drive, type Run, type RunOptions, type TortureTest } from './driver.ts';
import { etcdLimits, etcdStore } from './etcd-store.ts';
import { poll, reportedTo } from './eventually.ts';
import { awaitProgress, differences, PROGRESS_MS } from './final-check.ts';
import { Gateway } from './gateway.ts';
import { LeaderGap } from './leader-gap.ts';
import { checkMemory, type MemoryCheck, memoryViolations, RssSamples, restart } from './memory.ts';
import { Nemesis } from './nemesis.ts';
import { runRounds } from './paced-faults.ts';
import { buildReleasedProgram } from './released-program.ts';
import type { ScheduledFault } from './schedule.ts';
import { type ClusterOptions, TortureCluster } from './torture-cluster.ts';
import type { TortureServer } from './torture-server.ts';
import { WatchRun } from './watches/watch-run.ts';

/** A known bug, to test that the checks find it. */
export type InjectedBug = 'lying-disk' | 'stale-reads' | 'lost-events';
export const injectedBugs: readonly InjectedBug[] = ['lying-disk', 'stale-reads', 'lost-events'];

/** If `forMs` is 0, the whole schedule runs. The clients run until the last fault has ended. */
export interface TortureOptions
  extends RunOptions,
    Omit<ClusterOptions, 'onUnexpectedExit' | 'onViolation' | 'releasedProgram'> {
  readonly clientCount: number;
  readonly schedule: readonly ScheduledFault[];
  /**
   * If true, faults are injected one at a time (see paced-faults.ts). Cannot be combined with
   * `largeBytesPerSecond` or `usesAuth`.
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
  /**
   * The write rate of large values (see DataClientsOptions). If absent, those clients do not run.
   */
  readonly largeBytesPerSecond?: number;
  /** The commit of an earlier version, with which all servers start. Null: only the current version runs. */
  readonly from?: string | null;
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
const SAMPLE_MS = 500;
const SAMPLES_PER_PROGRESS_LINE = 10;
const JUDGE_MS = 120_000;
/** An election starts after at most two election timeouts. One more timeout allows for the voting. */
const LONGEST_ELECTION_MS = 3 * defaultTimers.electionTimeoutMs;

export const torture = (options: TortureOptions) =>
  drive(options, async (run) => {
    const { from = null } = options;
    const cluster = await TortureCluster.prepare({
      ...options,
      releasedProgram: from && (await buildReleasedProgram(from, run.path('released'))),
      onUnexpectedExit: run.violate,
      onViolation: run.violate,
    });
    run.defer(() => cluster.destroy());
    return new ServersTest(run, options, cluster);
  });

/** Goes on after a violation, so that the report has the results of all checks. */
class ServersTest implements TortureTest<unknown> {
  readonly #run: Run;
  readonly #options: TortureOptions;
  readonly #cluster: TortureCluster;
  readonly #clients: Clients;
  readonly #nemesis: Nemesis;
  readonly #watches: WatchRun;
  readonly #rss = new RssSamples();
  readonly #longGateway: Gateway;
  readonly #data: DataClients | null;
  readonly #auth: AuthClients | null;
  readonly #progressMs: number;
  readonly #figures = {
    /** The rate of successful calls while faults were injected. */
    callsPerSecond: 0,
    /** The time from the end of the faults until a put had succeeded through every server, or null. */
    progressMs: null as number | null,
    /** The longest time without a leader while servers were replaced. Null without an upgrade. */
    leaderGapMs: null as number | null,
    memory: [] as readonly MemoryCheck[],
  };
  #beganMs = performance.now();
  #samples = 0;

  constructor(run: Run, options: TortureOptions, cluster: TortureCluster) {
    const { servers, access } = cluster;
    const { usesAuth, largeBytesPerSecond } = options;
    const { random, violate: onViolation } = run;
    this.#options = options;
    this.#cluster = cluster;
    this.#run = run;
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
    const stores = () => servers.map((server) => etcdStore(this.#longGateway, server));
    const data = { stores, limits: etcdLimits, count: DATA_CLIENTS, onViolation };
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

  async start(): Promise<void> {
    const sampling = setInterval(() => this.#sample(), SAMPLE_MS);
    this.#run.defer(async () => {
      clearInterval(sampling);
      await Promise.all([this.#stopClients(), this.#watches.stop()]);
      for (const each of [this.#clients.gateway, this.#longGateway, this.#auth]) each?.close();
    });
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

  async injectFaults(): Promise<void> {
    const { schedule, forMs, signal, printProgress } = this.#options;
    if (this.#options.inRounds) await this.#runRounds().catch(reportedTo(this.#run.violate));
    else await this.#nemesis.run(schedule, forMs || Number.POSITIVE_INFINITY);
    await pauseUnless(signal, this.#beganMs + forMs - performance.now());
    this.#figures.callsPerSecond = Math.round(
      (1000 * this.#clients.counts.ok) / (performance.now() - this.#beganMs),
    );
    printProgress('Ending all faults.');
    this.#cluster.heal();
  }

  async checkCluster(): Promise<void> {
    const { violate } = this.#run;
    this.#figures.progressMs = await this.#expectProgress();
    const isAvailable = this.#figures.progressMs !== null;
    await this.#awaitMinCalls();
    await this.#stopClients();
    if (isAvailable) await this.#data?.checkLimits().catch(reportedTo(violate));
    for (const message of await this.#watches.finish()) violate(message);
    await this.#compareServers();
    if (this.#options.from) this.#figures.leaderGapMs = await this.#upgrade();
    if (!isAvailable) return;
    if (!this.#options.signal.aborted) this.#figures.memory = await this.#checkMemory();
    await this.#checkAfterRestart(this.#figures.memory.length > 0);
  }

  async conclude() {
    const { servers, backups } = this.#cluster;
    const { injected } = this.#nemesis;
    for (const { kind } of injected) this.#run.countFault(kind);
    writeFileSync(
      this.#run.path('schedule.ndjson'),
      injected.map((fault) => `${JSON.stringify(fault)}\n`).join(''),
    );
    this.#clients.history.write(this.#run.path('history.ndjson'));
    const { undecided, ...history } = this.#judge();
    const [data, auth] = [this.#data?.counts ?? null, this.#auth?.counts ?? null];
    return {
      ...this.#figures,
      servers: servers.length,
      clients: this.#options.clientCount,
      calls: this.#clients.counts,
      putBytes: this.#clients.putBytes,
      watches: this.#watches.counts,
      data,
      auth,
      backups,
      /** How often a server stopped itself because of its disk, as expected. */
      diskStops: servers.reduce((sum, { stops }) => sum + stops, 0),
      /** How often a server with an empty disk or an older copy was rejected, as expected. */
      refusedDisks: servers.reduce((sum, { rejections }) => sum + rejections, 0),
      rss: this.#rss.ranges,
      history,
      undecided: undecided + (data?.undecided ?? 0) + (auth?.undecided ?? 0),
      traces: await this.#checkTraces(),
    };
  }

  #stopClients(): Promise<unknown> {
    return Promise.all([this.#clients.stop(), this.#data?.stop(), this.#auth?.stop()]);
  }

  /** Returns the milliseconds until a put has succeeded through every server, or null after a violation. */
  async #expectProgress(): Promise<number | null> {
    const progress = await awaitProgress(this.#cluster, this.#clients, this.#progressMs);
    if (typeof progress === 'number') return Math.round(progress);
    this.#run.violate(progress);
    return null;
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
    await poll(
      Number.POSITIVE_INFINITY,
      () => this.#clients.counts.ok >= goal || this.#options.signal.aborted,
    );
  }

  async #compareServers(): Promise<void> {
    this.#options.printProgress('Comparing the data of all servers.');
    for (const message of await differences(this.#cluster, this.#clients, this.#progressMs))
      this.#run.violate(message);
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
      longestMs = Math.round(gap.end());
      await this.#clients.stop();
    }
    if (longestMs > (this.#options.longTimeoutMs ?? LONGEST_ELECTION_MS))
      this.#run.violate(`There was no leader for ${longestMs} ms while servers were replaced.`);
    await this.#compareServers();
    return longestMs;
  }

  async #replace(server: TortureServer): Promise<void> {
    const version = server.isReleased ? 'current' : 'earlier';
    this.#options.printProgress(`Starting the ${version} version of ${server.name}.`);
    await server.changeVersion();
    await this.#expectProgress();
  }

  /** Raises the store version and the cluster version, after which older servers are rejected. */
  async #raiseVersion(): Promise<void> {
    this.#options.printProgress('Raising the version of the cluster.');
    const [first = ''] = this.#cluster.endpoints;
    const outcome = await this.#longGateway.call(first, '/upgrade', { order: 'raise' });
    if (outcome.kind !== 'ok') this.#run.violate(`The version cannot be raised: ${outcome.reason}`);
    await this.#expectProgress();
  }

  async #checkMemory(): Promise<readonly MemoryCheck[]> {
    const { memoryCheckMs, largeBytesPerSecond = 0, printProgress } = this.#options;
    if (memoryCheckMs === 0) return [];
    printProgress(`Measuring memory for ${Math.round(memoryCheckMs / 1000)} s.`);
    const memory = await checkMemory(this.#cluster, this.#clients, memoryCheckMs);
    for (const message of memoryViolations(memory, largeBytesPerSecond > 0)) this.#run.violate(message);
    return memory;
  }

  #judge() {
    const { history } = this.#clients;
    const { printProgress } = this.#options;
    printProgress(`Judging the history of ${history.calls.length} calls.`);
    const print = progressPrinter({ printProgress });
    const verdict = history.judge(JUDGE_MS, ({ keysDone, keys }) =>
      print(() => `${keysDone} of ${keys} keys checked.`),
    );
    if (verdict.verdict === 'illegal')
      this.#run.violate(`The history of key ${verdict.key} is not linearizable.`);
    const undecided = verdict.verdict === 'undecided' ? verdict.undecidedKeys.length : 0;
    return { verdict: verdict.verdict, operations: verdict.operations, keys: verdict.keys, undecided };
  }

  /** Returns a line for each server with a trace, which says whether the chart takes the same steps. */
  async #checkTraces(): Promise<readonly string[]> {
    const { tracePaths } = this.#cluster;
    const { printProgress } = this.#options;
    if (tracePaths.length === 0) return [];
    printProgress('Replaying the steps of every server on the chart.');
    const lines: string[] = [];
    const code = await validateTraces(tracePaths, {
      printVerdict: (line) => lines.push(line),
      printProgress,
    });
    if (code === EXIT_ILLEGAL)
      this.#run.violate(`A server took a step that the chart does not take:\n${lines.join('\n')}`);
    return lines;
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
