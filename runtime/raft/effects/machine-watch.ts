/**
 * Reports a state machine that blocks the event loop or skips a command. The first occurrence is reported
 * immediately, later ones at most once a minute.
 */

import type { Clock, RunningTimer } from '../clock/clock.ts';
import type { ReportProblem } from '../node-problem.ts';
import type { DiskImage } from '../storage/storage.ts';

/** Calls that take this long are reported: they delay heartbeats, which are due every 50 ms by default. */
const SLOW_CALL_MS = 20;
const REPORT_INTERVAL_MS = 60_000;

export interface MachineWatchDependencies {
  readonly clock: Clock;
  readonly onProblem: ReportProblem;
  /** By default, all time is attributed to the application's state machine. */
  readonly stateMachine?: WatchedMachine;
}

/** Extra information for a node that runs built-in state machines beside the application's. */
export interface WatchedMachine {
  /** Default: true. */
  readonly hasMachine?: boolean;
  /** The total time spent in the built-in state machines. Default: 0. */
  readonly storeMs?: number;
  /** Called before the first command. Throws InvalidOptionsError if the data is another state machine's. */
  checkStart?(image: DiskImage, report: ReportProblem): void;
  /**
   * Returns the reason if the result shows that the state machine could not decode the command, otherwise
   * null. Throws if the whole log was written for another state machine.
   */
  misreadingOf?(command: Uint8Array, result: Uint8Array): string | null;
}

export interface Stopwatch {
  /** Calls `run` and measures its duration. */
  time<Result>(call: string, run: () => Result): Result;
}

interface SlowCall {
  /** Describes the call, with its entry index if it has one: "apply() of entry 17". */
  readonly call: string;
  readonly tookMs: number;
}

export class MachineWatch implements Stopwatch {
  readonly #dependencies: MachineWatchDependencies;
  /** Rate-limits the reports of slow calls. Each report starts this timer, and the next one waits for it. */
  #pause: RunningTimer | null = null;
  /** The number of slow calls since the last report. */
  #slowCount = 0;
  #slowest: SlowCall | null = null;
  /** The `storeMs` at the last call of `note`. */
  #storeMs = 0;
  #skippedCount = 0;
  #skipReportedMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: MachineWatchDependencies) {
    this.#dependencies = dependencies;
  }

  time<Result>(call: string, run: () => Result): Result {
    const beganMs = this.#dependencies.clock.nowMs();
    try {
      return run();
    } finally {
      this.note(this.#dependencies.clock.nowMs() - beganMs, () => call);
    }
  }

  /** Records `totalMs` spent in state machines. Time in the built-in store is not counted. */
  note(totalMs: number, callOf: () => string): void {
    const { hasMachine = true, storeMs = 0 } = this.#dependencies.stateMachine ?? {};
    const tookMs = totalMs - (storeMs - this.#storeMs);
    this.#storeMs = storeMs;
    if (tookMs < SLOW_CALL_MS || !hasMachine) return;
    this.#slowCount += 1;
    if (tookMs > (this.#slowest?.tookMs ?? 0)) this.#slowest = { call: callOf(), tookMs };
    if (this.#pause === null) this.#report();
  }

  /**
   * Reports a skipped command. The server keeps running; otherwise one invalid command could stop the whole
   * cluster.
   */
  recordResult(index: number, command: Uint8Array, result: Uint8Array): void {
    const { clock, onProblem, stateMachine } = this.#dependencies;
    const reason = stateMachine?.misreadingOf?.(command, result) ?? null;
    if (reason === null) return;
    this.#skippedCount += 1;
    if (clock.nowMs() - this.#skipReportedMs < REPORT_INTERVAL_MS) return;
    this.#skipReportedMs = clock.nowMs();
    const detail =
      `The command of entry ${index} was skipped or misread: ${reason}. Skipped since the start: ${this.#skippedCount}; ` +
      'more are reported once a minute. Check that every server has the state machine for which the log was written.';
    onProblem({ kind: 'commandSkipped', peer: null, detail });
  }

  /** Reports the slow calls since the last report. */
  stop(): void {
    this.#pause?.cancel();
    this.#pause = null;
    if (this.#slowest !== null) this.#emit(this.#slowest);
  }

  #report(): void {
    this.#pause = null;
    const slowest = this.#slowest;
    if (slowest === null) return;
    this.#pause = this.#dependencies.clock.startTimer(REPORT_INTERVAL_MS, () => this.#report());
    this.#emit(slowest);
  }

  #emit({ call, tookMs }: SlowCall): void {
    const often = this.#slowCount === 1 ? '' : `, the longest of ${this.#slowCount} times`;
    this.#slowest = null;
    this.#slowCount = 0;
    const detail =
      `The state machine blocked the event loop for ${Math.round(tookMs)} ms in ${call}${often}. Votes, heartbeats ` +
      'and clients wait meanwhile, and a leader that is silent for too long is replaced. Let the state machine do ' +
      'less at a time, or give it applyInSlices() and queryInSlices(). If it is already fast, the host is overloaded, and ' +
      'the process had to wait for a CPU.';
    this.#dependencies.onProblem({ kind: 'slowStateMachine', peer: null, detail });
  }
}
