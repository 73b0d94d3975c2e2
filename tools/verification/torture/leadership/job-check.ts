/** Checks the jobs that run under one kind of exclusive right: leadership, or a lock. */

import { readFileSync, writeFileSync } from 'node:fs';
import type { WorkerProcess } from '../worker-process.ts';
import type { Holding, WorkerOptions } from './job-messages.ts';
import type { JobCalls } from './job-worker.ts';

export type JobWorker = WorkerProcess<WorkerOptions, JobCalls>;

export interface Holder {
  readonly worker: JobWorker;
  readonly token: number;
}

export class JobCheck {
  /** Receives every job, and rejects those with a stale fencing token. */
  readonly resource = new FencedResource();
  /** The worker that most recently became the holder. */
  holder: Holder | null = null;
  readonly #holding: Holding;
  readonly #logPath: string;

  /** The workers write to the file at `logPath`. */
  constructor(holding: Holding, logPath: string) {
    this.#holding = holding;
    this.#logPath = logPath;
    writeFileSync(logPath, '');
  }

  /** Called when a worker has become the holder. */
  begin(worker: JobWorker, token: number): void {
    const after = this.resource.begin(token);
    void worker.call('continue', this.#holding, token, after);
    this.holder = { worker, token };
  }

  get violations(): readonly string[] {
    const held = heldJobViolations(readFileSync(this.#logPath, 'utf8'));
    return [...this.resource.violations, ...held].map((message) => `${this.#holding}: ${message}`);
  }
}

/** A resource that checks fencing tokens: it rejects jobs from holders that have been superseded. */
export class FencedResource {
  /** The highest fencing token seen so far. */
  #token = 0;
  #lastJob = 0;
  readonly #done = new Set<number>();
  readonly violations: string[] = [];
  /** The number of jobs that were rejected for a stale fencing token. */
  refusedCount = 0;

  get doneCount(): number {
    return this.#done.size;
  }

  /**
   * Registers a new holder, and returns the last completed job. From now on, jobs with a lower fencing token
   * are rejected.
   */
  begin(token: number): number {
    if (token <= this.#token)
      this.violations.push(`A run has begun with token ${token}, after one with token ${this.#token}.`);
    this.#token = Math.max(this.#token, token);
    return this.#lastJob;
  }

  take(token: number, job: number): void {
    if (token < this.#token) {
      this.refusedCount += 1;
      return;
    }
    if (this.#done.has(job))
      this.violations.push(`Job ${job} was done twice; token ${token} is the last one.`);
    this.#done.add(job);
    this.#lastJob = Math.max(this.#lastJob, job);
  }
}

/**
 * Checks the jobs that were guarded only by `isHeld()`, at a resource without fencing. `log` has one line per
 * job: worker, fencing token, job, and the machine's monotonic time just before `isHeld()`.
 */
export function heldJobViolations(log: string): string[] {
  const violations: string[] = [];
  const doneBy = new Map<string, string>();
  let latest = 0;
  const jobs = log.split('\n').flatMap((line) => (line === '' ? [] : [line.split(' ')]));
  jobs.sort((one, other) => Number(one[3]) - Number(other[3]));
  for (const [worker = '', token, job = ''] of jobs) {
    const other = doneBy.get(job);
    if (other !== undefined) violations.push(`Job ${job} was done by ${other}, and again by ${worker}.`);
    if (Number(token) < latest)
      violations.push(
        `${worker} held the leadership with token ${token}, after the holder of token ${latest}.`,
      );
    doneBy.set(job, worker);
    latest = Math.max(latest, Number(token));
  }
  return violations;
}
