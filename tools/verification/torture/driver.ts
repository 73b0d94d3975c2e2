/** The driver of all kinds of runs: their phases, processes, faults, violations and cleanup. */

import type { Serializable } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { SeededRandom } from '../../lib/seeded-random.ts';
import { RETRY_TIMEOUT_MS, reportedTo, Violation } from './eventually.ts';
import { Network } from './network.ts';
import { type Fault, WorkerProcess, type WorkerProgram } from './worker-process.ts';

export interface RunOptions {
  /** For data, logs and the files that explain a failure. It is created if necessary. */
  readonly directory: string;
  readonly seed: number;
  /** For how long new faults are started. */
  readonly forMs: number;
  readonly printProgress: (line: string) => void;
}

/** One kind of run. `drive` calls the methods in this order. A Violation skips to `conclude`. */
export interface TortureTest<Figures> {
  /** Starts the processes and the workload. */
  start(): Promise<unknown>;
  /** Resolves when the last fault is healed. */
  injectFaults(): Promise<unknown>;
  /** Ends the workload, and checks the cluster while it has no fault. */
  checkCluster?(): Promise<unknown>;
  /** Called when all processes have ended. Checks what was recorded, and returns the figures to report. */
  conclude(): Figures | Promise<Figures>;
}

export interface RunResult {
  /** How often each kind of fault was injected. */
  readonly faults: Readonly<Record<string, number>>;
  readonly violations: readonly string[];
  /** The number of keys for which the judge reached a limit. */
  readonly undecided?: number;
}

export async function drive<Figures>(
  options: RunOptions,
  prepare: (run: Run) => Promise<TortureTest<Figures>>,
): Promise<Figures & RunResult> {
  mkdirSync(options.directory, { recursive: true });
  const run = new Run(options);
  let test: TortureTest<Figures>;
  try {
    test = await prepare(run);
    await runPhases(test).catch(reportedTo(run.violate));
  } finally {
    await run.cleanUp();
  }
  const figures = await test.conclude();
  writeFileSync(run.path('violations.txt'), `${run.violations.join('\n')}\n`);
  return { ...figures, faults: run.faults, violations: run.violations };
}

async function runPhases(test: TortureTest<unknown>): Promise<void> {
  await test.start();
  await test.injectFaults();
  await test.checkCluster?.();
}

/** Faults that follow each other, each at one target. The faults of several series overlap. */
export interface FaultSeries<Target> {
  readonly random: SeededRandom;
  readonly faults: Readonly<Record<string, Fault<Target>>>;
  /** The longest time between two faults, and the longest duration of one. */
  readonly maxPauseMs: number;
  readonly maxFaultMs: number;
  pickTarget(): Target;
  /** What the workload has done so far, such as "12 calls". */
  describeProgress(): string;
  /** Resolves when the workload has recovered from a fault. */
  awaitRecovery?(): Promise<void>;
}

/** The timeout of a step. It exceeds RETRY_TIMEOUT_MS, so that a failing call reports its own error first. */
const STEP_MS = 3 * RETRY_TIMEOUT_MS;

/**
 * What the driver offers to a test. `step`, `pause` and `until` reject once there is a violation, because the
 * later checks would only time out. A test that goes on after a violation does not use them.
 */
export class Run {
  readonly violations: string[] = [];
  readonly faults: Record<string, number> = {};
  readonly random: SeededRandom;
  readonly #options: RunOptions;
  readonly #workers: { close(): Promise<void> }[] = [];
  readonly #cleanups: (() => unknown)[] = [];
  /** Aborted at the first violation, or at the end. */
  readonly #end = new AbortController();
  /** Called after each report of a worker, and when `#end` is aborted. */
  readonly #waiters = new Set<() => void>();
  #network: Network | null = null;

  constructor(options: RunOptions) {
    this.#options = options;
    this.random = new SeededRandom(options.seed, 'run');
    this.#end.signal.addEventListener('abort', () => this.#wake());
  }

  path(...names: readonly string[]): string {
    return join(this.#options.directory, ...names);
  }

  readonly violate = (message: string): void => {
    // A server that cannot start is restarted repeatedly, and reports the same error each time.
    if (this.violations.includes(message)) return;
    this.violations.push(message);
    this.#options.printProgress(`VIOLATION: ${message}`);
    this.#end.abort(new Violation(message));
  };

  /** The cleanups run in the order of these calls, after all workers have ended. */
  defer(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  async cleanUp(): Promise<void> {
    this.#end.abort();
    await Promise.all(this.#workers.map((worker) => worker.close()));
    for (const cleanup of this.#cleanups) await cleanup();
  }

  /** Connects the workers with these names through proxies. Returns the value for their `peers` option. */
  async openNetwork(names: readonly string[]): Promise<Readonly<Record<string, string>>> {
    const { network, peers } = await Network.between(names);
    this.#network = network;
    this.defer(() => network.close());
    return peers;
  }

  /** The worker does not run until it is started. */
  addWorker<Options extends object, Calls, Report extends Serializable = never>(
    name: string,
    program: WorkerProgram<Options>,
    onReport: (report: Report) => void = () => {},
  ): WorkerProcess<Options, Calls> {
    this.#end.signal.throwIfAborted();
    const worker = new WorkerProcess<Options, Calls>(name, program, {
      network: this.#network,
      onViolation: this.violate,
      onReport: (report) => {
        onReport(report as Report);
        this.#wake();
      },
    });
    this.#workers.push(worker);
    return worker;
  }

  /** Prints the title and does the work. Calls to workers have no timeout, so a hang is a violation. */
  async step<Result>(title: string, work: () => Promise<Result>): Promise<Result> {
    this.#end.signal.throwIfAborted();
    this.#options.printProgress(`${title}.`);
    const timer = setTimeout(() => this.violate(`${title} took more than ${STEP_MS} ms.`), STEP_MS);
    let isDone = false;
    const working = work().finally(() => {
      isDone = true;
      this.#wake();
    });
    const [result] = await Promise.all([working, this.until(() => isDone)]).finally(() =>
      clearTimeout(timer),
    );
    return result;
  }

  pause(ms: number): Promise<void> {
    const { signal } = this.#end;
    return pause(Math.max(0, ms), undefined, { signal }).catch(() => signal.throwIfAborted());
  }

  /** Resolves as soon as the reports of the workers make `isTrue` return true. */
  async until(isTrue: () => boolean): Promise<void> {
    for (;;) {
      this.#end.signal.throwIfAborted();
      if (isTrue()) return;
      await new Promise<void>((resolve) => this.#waiters.add(resolve));
    }
  }

  countFault(kind: string): void {
    this.faults[kind] = (this.faults[kind] ?? 0) + 1;
  }

  /** Injects each kind of fault once, and then random ones until `forMs` has passed. */
  async injectFaults<Target extends { readonly name: string }>(series: FaultSeries<Target>) {
    const endMs = performance.now() + this.#options.forMs;
    const kinds = Object.keys(series.faults);
    while (kinds.length > 0 || performance.now() < endMs) {
      await this.pause(series.maxPauseMs * series.random.fraction());
      await this.injectFault(series, kinds.shift());
    }
  }

  injectFault<Target extends { readonly name: string }>(
    series: FaultSeries<Target>,
    kind = series.random.pick(Object.keys(series.faults)),
  ): Promise<void> {
    const target = series.pickTarget();
    const forMs = Math.round(series.maxFaultMs * series.random.fraction());
    return this.step(
      `After ${series.describeProgress()}: ${kind} (${target.name}) for ${forMs} ms`,
      async () => {
        this.countFault(kind);
        await series.faults[kind]?.(target, () => this.pause(forMs));
        await series.awaitRecovery?.();
      },
    );
  }

  #wake(): void {
    for (const waiter of this.#waiters) waiter();
    this.#waiters.clear();
  }
}
