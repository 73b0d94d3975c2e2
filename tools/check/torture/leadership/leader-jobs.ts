/**
 * Three processes compete for two recurring jobs: one is guarded by `whileLeading`, the other by a lock. Each
 * round injects a fault into the process that runs a job, and measures how soon another one takes over.
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LEADER_JOB_WORKER } from '../../../build/built-program.ts';
import { Network } from '../network.ts';
import { ReportingProcess } from '../proxied-process.ts';
import { JobCheck, type WorkerProcess } from './job-check.ts';
import { type Holding, holdings, TICK_MS, type WorkerOptions, type WorkerReport } from './job-messages.ts';

export const holderFaults = ['stop', 'kill', 'block', 'partition'] as const;
export type HolderFault = (typeof holderFaults)[number];

export interface LeaderJobsOptions {
  /** For the data of the workers. It is created if necessary. */
  readonly directory: string;
  /** The number of rounds with each fault, for each job. */
  readonly rounds: number;
  readonly jobMs: number;
  /** The time in which another process must take over. Default: 20 s. */
  readonly takeOverMs?: number;
  readonly printProgress: (line: string) => void;
}

export type LeaderJobsResult = Awaited<ReturnType<typeof tortureLeaderJobs>>;

/** For each fault, the milliseconds until another process took over, in the order of the rounds. */
export type DelaysMs = Readonly<Record<HolderFault, readonly number[]>>;

const NAMES = ['n1', 'n2', 'n3'] as const;
/** The workers' clock rates. 5% is the maximum drift that leadership and locks tolerate. */
const CLOCK_RATES = { n1: 1.05, n2: 0.95, n3: 1 } as const;
/**
 * The timeout for a takeover. It counts only time in which the workers got CPU time, so that a busy machine
 * does not fail the run.
 */
const TAKE_OVER_MS = 20_000;

export async function tortureLeaderJobs(options: LeaderJobsOptions) {
  mkdirSync(options.directory, { recursive: true });
  const { network, peers } = await Network.between(NAMES);
  const run = new LeaderJobsRun(options, network, peers);
  try {
    return await run.run();
  } finally {
    await run.end();
    await network.close();
  }
}

class LeaderJobsRun {
  readonly #options: LeaderJobsOptions;
  readonly #network: Network;
  readonly #workers: readonly WorkerProcess[];
  readonly #checks: Readonly<Record<Holding, JobCheck>>;
  readonly #leaders = new Map<string, string | null>();
  /** The target of the current fault. Null if there is none. */
  #target: WorkerProcess | null = null;
  /** How long each worker has been able to run since the current wait began. */
  readonly #ranMs = new Map<WorkerProcess, number>();
  /** Called after each report of a worker. */
  #onReport: () => void = () => {};
  #onFailure: (reason: string) => void = () => {};
  #crashed: string | null = null;

  constructor(options: LeaderJobsOptions, network: Network, peers: Readonly<Record<string, string>>) {
    const { directory, jobMs } = options;
    this.#options = options;
    this.#network = network;
    const logPaths = {
      leadership: join(directory, 'jobs-of-leaders.txt'),
      lock: join(directory, 'jobs-with-lock.txt'),
    };
    this.#checks = {
      leadership: new JobCheck('leadership', logPaths.leadership),
      lock: new JobCheck('lock', logPaths.lock),
    };
    this.#workers = NAMES.map((id) => {
      const dataDir = join(directory, id);
      const own: WorkerOptions = { id, dataDir, peers, clockRate: CLOCK_RATES[id], jobMs, logPaths };
      const program = { path: LEADER_JOB_WORKER, options: own, proxyPorts: network.proxyPortsFor(id) };
      const worker: WorkerProcess = new ReportingProcess(id, program, {
        onReport: (report) => this.#receive(worker, report),
        onCrash: (message) => {
          this.#crashed = message;
          this.#onFailure(message);
        },
      });
      return worker;
    });
  }

  async run() {
    const delaysMs = { leadership: noDelays(), lock: noDelays() };
    for (const worker of this.#workers) worker.start();
    await this.#until('all workers have a leader, and it works', () => this.#isSettled());
    for (let round = 1; round <= this.#options.rounds; round += 1) {
      for (const holding of holdings) {
        for (const fault of holderFaults) {
          const delayMs = await this.#measureTakeover(fault, holding);
          delaysMs[holding][fault].push(delayMs);
          this.#options.printProgress(
            `${round} ${holding} ${fault}: the next process took over after ${Math.round(delayMs)} ms`,
          );
        }
      }
    }
    const checks = holdings.map((holding) => this.#checks[holding]);
    return {
      delaysMs,
      doneCount: checks.reduce((sum, { resource }) => sum + resource.doneCount, 0),
      /** Jobs that a resource rejected because of a stale fencing token. */
      refusedCount: checks.reduce((sum, { resource }) => sum + resource.refusedCount, 0),
      violations: checks.flatMap(({ violations }) => violations),
    };
  }

  async end(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.kill()));
  }

  /** Returns the milliseconds until another worker has taken over. */
  async #measureTakeover(fault: HolderFault, holding: Holding): Promise<number> {
    const check = this.#checks[holding];
    const { worker, token } = check.holder as NonNullable<JobCheck['holder']>;
    // Forget which leader the worker knows only if it is killed, because it then reports one after its
    // restart. After other faults, it may have reported the new leader already and would not do so again.
    if (fault === 'kill') this.#leaders.delete(worker.name);
    const beganMs = performance.now();
    this.#target = worker;
    const heal = await this.#inject(fault, worker);
    await this.#until(`another process continues after ${fault} of ${worker.name}`, () => {
      return check.holder !== null && check.holder.token > token && check.holder.worker !== worker;
    });
    const delayMs = performance.now() - beganMs;
    await this.#untilWorkIsDone([check]);
    heal();
    this.#target = null;
    await this.#until('all workers have a leader, and it works', () => this.#isSettled());
    await this.#untilWorkIsDone(Object.values(this.#checks));
    return delayMs;
  }

  #untilWorkIsDone(checks: readonly JobCheck[]): Promise<void> {
    const goals = checks.map(({ resource }) => ({ resource, count: resource.doneCount + 2 }));
    return this.#until('the next process works', () =>
      goals.every(({ resource, count }) => resource.doneCount >= count),
    );
  }

  /** Returns the function that ends the fault. */
  async #inject(fault: HolderFault, worker: WorkerProcess): Promise<() => void> {
    switch (fault) {
      case 'stop':
        worker.signal('SIGSTOP');
        return () => worker.signal('SIGCONT');
      case 'kill':
        await worker.kill();
        return () => worker.start();
      case 'block': {
        const file = join(this.#options.directory, 'block');
        writeFileSync(file, '');
        worker.send({ kind: 'block', file });
        return () => rmSync(file);
      }
      case 'partition':
        this.#network.isolate(worker.name);
        return () => this.#network.restore();
    }
  }

  #receive(worker: WorkerProcess, report: WorkerReport): void {
    if (report.kind === 'tick') return this.#countTick(worker);
    if (report.kind === 'leader') this.#leaders.set(worker.name, report.leaderId);
    else if (report.kind === 'job') this.#checks[report.holding].resource.take(report.token, report.job);
    else this.#checks[report.holding].begin(worker, report.token);
    this.#onReport();
  }

  #isSettled(): boolean {
    const known = new Set(this.#leaders.values());
    const { leadership, lock } = this.#checks;
    const leader = leadership.holder?.worker.name ?? '';
    return (
      this.#leaders.size === NAMES.length && known.size === 1 && known.has(leader) && lock.holder !== null
    );
  }

  #countTick(worker: WorkerProcess): void {
    this.#ranMs.set(worker, (this.#ranMs.get(worker) ?? 0) + TICK_MS);
    const { takeOverMs = TAKE_OVER_MS } = this.#options;
    const others = this.#workers.filter((each) => each !== this.#target);
    if (others.every((each) => (this.#ranMs.get(each) ?? 0) >= takeOverMs))
      this.#onFailure(`the processes could run for ${takeOverMs} ms`);
  }

  /** Resolves when `isTrue` returns true. Rejects after the takeover timeout, or if a worker crashes. */
  #until(what: string, isTrue: () => boolean): Promise<void> {
    this.#ranMs.clear();
    return new Promise((resolve, reject) => {
      this.#onFailure = (reason) => reject(new Error(`Gave up waiting until ${what}: ${reason}.`));
      if (this.#crashed !== null) this.#onFailure(this.#crashed);
      this.#onReport = () => {
        if (!isTrue()) return;
        this.#onReport = () => {};
        resolve();
      };
      this.#onReport();
    });
  }
}

function noDelays(): Record<HolderFault, number[]> {
  return { stop: [], kill: [], block: [], partition: [] };
}
