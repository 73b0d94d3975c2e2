/**
 * Three processes compete for two recurring jobs: one is guarded by `whileLeading`, the other by a lock. Each
 * round injects a fault into the process that runs a job, and measures how soon another one takes over.
 */

import { rmSync, writeFileSync } from 'node:fs';
import { defaultTimers } from '../../../../runtime/raft/raft-node-options.ts';
import { LEADER_JOB_WORKER } from '../../../build/built-program.ts';
import { drive, type Run, type RunOptions, type TortureTest } from '../driver.ts';
import { type Fault, workerFaults } from '../worker-process.ts';
import { type Holder, JobCheck, type JobWorker } from './job-check.ts';
import { type Holding, holdings, TICK_MS, type WorkerReport } from './job-messages.ts';

export interface LeaderJobsOptions extends RunOptions {
  /** The number of rounds with each fault, for each job. It replaces `forMs`. */
  readonly rounds: number;
  /** The time in which another process must take over. Default: 20 s. */
  readonly takeOverMs?: number;
}

/** For each fault, the milliseconds until another process took over, in the order of the rounds. */
type DelaysMs = Record<string, readonly number[]>;
type Figures = ReturnType<LeaderJobsTest['conclude']>;

/** The workers' clock rates. 5% is the maximum drift that leadership and locks tolerate. */
const CLOCK_RATES = { n1: 1.05, n2: 0.95, n3: 1 } as const;
/** The time between two jobs. Short, so that most faults begin while a job is being done. */
const JOB_MS = 100;
/**
 * The timeout for a takeover. It counts only time in which the workers got CPU time, so that a busy machine
 * does not fail the run.
 */
const TAKE_OVER_MS = 20_000;

const holderFaults: Readonly<Record<string, Fault<JobWorker>>> = {
  stop: workerFaults.pause,
  kill: workerFaults.kill,
  async block(worker, wait) {
    const file = `${worker.program.options.dataDir}.block`;
    writeFileSync(file, '');
    void worker.call('block', file);
    await wait();
    rmSync(file);
  },
  partition: workerFaults.cut,
};

export const tortureLeaderJobs = (options: LeaderJobsOptions) =>
  drive(
    options,
    async (run) => new LeaderJobsTest(run, options, await run.openNetwork(Object.keys(CLOCK_RATES))),
  );

class LeaderJobsTest implements TortureTest<unknown> {
  readonly #run: Run;
  readonly #options: LeaderJobsOptions;
  readonly #workers: readonly JobWorker[];
  readonly #checks: Readonly<Record<Holding, JobCheck>>;
  readonly #delaysMs: Record<Holding, DelaysMs> = { leadership: {}, lock: {} };
  readonly #leaders = new Map<string, string | null>();
  /** How long each worker has been able to run since the current wait began. */
  readonly #ranMs = new Map<JobWorker, number>();

  constructor(run: Run, options: LeaderJobsOptions, peers: Readonly<Record<string, string>>) {
    this.#run = run;
    this.#options = options;
    const logPaths = { leadership: run.path('jobs-of-leaders.txt'), lock: run.path('jobs-with-lock.txt') };
    this.#checks = {
      leadership: new JobCheck('leadership', logPaths.leadership),
      lock: new JobCheck('lock', logPaths.lock),
    };
    this.#workers = Object.entries(CLOCK_RATES).map(([id, clockRate]) => {
      const own = { id, dataDir: run.path(id), peers, clockRate, jobMs: JOB_MS, logPaths };
      const onReport = (report: WorkerReport) => this.#receive(worker, report);
      const worker: JobWorker = run.addWorker(id, { path: LEADER_JOB_WORKER, options: own }, onReport);
      return worker;
    });
  }

  async start(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.start()));
    await this.#untilSettled();
  }

  async injectFaults(): Promise<void> {
    for (let round = 1; round <= this.#options.rounds; round += 1)
      for (const holding of holdings)
        for (const [kind, fault] of Object.entries(holderFaults)) {
          const delayMs = await this.#measureTakeover(kind, fault, this.#checks[holding]);
          this.#delaysMs[holding][kind] = [...(this.#delaysMs[holding][kind] ?? []), delayMs];
          this.#options.printProgress(
            `${round} ${holding} ${kind}: the next process took over after ${Math.round(delayMs)} ms`,
          );
        }
  }

  conclude() {
    const checks = Object.values(this.#checks);
    for (const message of checks.flatMap(({ violations }) => violations)) this.#run.violate(message);
    return {
      delaysMs: this.#delaysMs,
      doneCount: checks.reduce((sum, { resource }) => sum + resource.doneCount, 0),
      /** Jobs that a resource rejected because of a stale fencing token. */
      refusedCount: checks.reduce((sum, { resource }) => sum + resource.refusedCount, 0),
    };
  }

  /** Returns the milliseconds until another worker has taken over. */
  async #measureTakeover(kind: string, fault: Fault<JobWorker>, check: JobCheck): Promise<number> {
    const { worker, token } = check.holder as Holder;
    // Forget which leader the worker knows only if it is killed, because it then reports one after its
    // restart. After other faults, it may have reported the new leader already and would not do so again.
    if (kind === 'kill') this.#leaders.delete(worker.name);
    const isReplaced = () =>
      check.holder !== null && check.holder.token > token && check.holder.worker !== worker;
    const beganMs = performance.now();
    let delayMs = 0;
    this.#run.countFault(kind);
    await fault(worker, async () => {
      await this.#until(`another process continues after ${kind} of ${worker.name}`, isReplaced, worker);
      delayMs = performance.now() - beganMs;
      await this.#untilWorkIsDone([check], worker);
    });
    await this.#untilSettled();
    await this.#untilWorkIsDone(Object.values(this.#checks));
    return delayMs;
  }

  #untilWorkIsDone(checks: readonly JobCheck[], faulty?: JobWorker): Promise<void> {
    const goals = checks.map(({ resource }) => ({ resource, count: resource.doneCount + 2 }));
    const isDone = () => goals.every(({ resource, count }) => resource.doneCount >= count);
    return this.#until('the next process works', isDone, faulty);
  }

  #untilSettled(): Promise<void> {
    const { leadership, lock } = this.#checks;
    const knowsLeader = ({ name }: JobWorker) =>
      this.#leaders.get(name) === (leadership.holder?.worker.name ?? '');
    const isSettled = () => this.#workers.every(knowsLeader) && lock.holder !== null;
    return this.#until('all workers have a leader, and it works', isSettled);
  }

  /** Rejects after the takeover timeout, for which the time of the `faulty` worker does not count. */
  async #until(what: string, isTrue: () => boolean, faulty?: JobWorker): Promise<void> {
    const { takeOverMs = TAKE_OVER_MS } = this.#options;
    const isLate = (worker: JobWorker) => worker === faulty || (this.#ranMs.get(worker) ?? 0) >= takeOverMs;
    this.#ranMs.clear();
    await this.#run.until(() => isTrue() || this.#workers.every(isLate));
    if (!isTrue())
      throw new Error(`Gave up waiting until ${what}: the processes could run for ${takeOverMs} ms.`);
  }

  #receive(worker: JobWorker, report: WorkerReport): void {
    if (report.kind === 'tick') this.#ranMs.set(worker, (this.#ranMs.get(worker) ?? 0) + TICK_MS);
    else if (report.kind === 'leader') this.#leaders.set(worker.name, report.leaderId);
    else if (report.kind === 'job') this.#checks[report.holding].resource.take(report.token, report.job);
    else this.#checks[report.holding].begin(worker, report.token);
  }
}

export function describeLeaderJobs({ delaysMs, doneCount, refusedCount }: Figures): readonly string[] {
  return [
    'Leadership failover time, in election timeouts:',
    ...delayLines(delaysMs.leadership),
    'Lock failover time, in election timeouts:',
    ...delayLines(delaysMs.lock),
    `${doneCount} jobs were done; the resources rejected ${refusedCount} others because of stale fencing tokens.`,
  ];
}

function delayLines(byFault: DelaysMs): readonly string[] {
  const inTimeouts = (ms = 0) => (ms / defaultTimers.electionTimeoutMs).toFixed(2);
  return Object.entries({ ...byFault, all: Object.values(byFault).flat() }).map(([name, delaysMs]) => {
    const sorted = delaysMs.toSorted((one, other) => one - other);
    const [median, most] = [sorted[Math.floor(sorted.length / 2)], sorted.at(-1)].map(inTimeouts);
    return `${name.padEnd(9)} ${sorted.length} rounds, median ${median}, at most ${most}`;
  });
}
