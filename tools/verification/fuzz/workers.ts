/** Runs jobs in worker threads. A job that hangs or runs out of memory is terminated and reported. */

import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { codeOf, messageOf } from '../../../runtime/base/value-kinds.ts';
import { carryOut, type Job, type JobResult } from './job.ts';

/** A job is terminated if one of its steps takes longer. */
const TIMEOUT_MS = 15_000;
const POLL_MS = 500;
const HEAP_MIB = 1024;

/** The worker gave no result. `step` is the number of the step in which it hung or died, from 0. */
export interface Lost {
  readonly step: number;
  readonly kind: 'hang' | 'memory';
  readonly reason: string;
}

export type Outcome<Given extends Job> =
  | { readonly result: JobResult<Given>; readonly lost: null }
  | { readonly result: null; readonly lost: Lost };

interface Given {
  readonly job: Job;
  /** The number of steps that were begun. */
  readonly steps: Int32Array;
}

/** Runs all jobs, a few at a time. `onSteps` gets the number of steps of all jobs so far. */
export async function runJobs<Each extends Job>(
  jobs: readonly Each[],
  workers: number,
  onSteps: (count: number) => void,
): Promise<readonly Outcome<Each>[]> {
  const outcomes: Outcome<Each>[] = [];
  let next = 0;
  let total = 0;
  const addSteps = (count: number) => {
    total += count;
    onSteps(total);
  };
  const lane = async () => {
    for (let index = next++; index < jobs.length; index = next++)
      outcomes[index] = await supervise(jobs[index] as Each, addSteps);
  };
  await Promise.all(Array.from({ length: workers }, lane));
  return outcomes;
}

/** Checks the progress of a worker twice per second, and terminates it if it makes none. */
async function supervise<Each extends Job>(job: Each, addSteps: (count: number) => void) {
  const steps = new Int32Array(new SharedArrayBuffer(4));
  const given: Given = { job, steps };
  const worker = new Worker(process.argv[1] as string, {
    workerData: given,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
  });
  const lost = (kind: Lost['kind'], reason: string): Outcome<Each> => {
    void worker.terminate();
    return { result: null, lost: { kind, reason, step: Atomics.load(steps, 0) - 1 } };
  };
  const ended = once(worker, 'message').then(
    ([result]): Outcome<Each> => ({ result, lost: null }),
    (cause: unknown) => {
      if (codeOf(cause) !== 'ERR_WORKER_OUT_OF_MEMORY') throw cause;
      return lost('memory', messageOf(cause));
    },
  );
  let [seen, sinceMs] = [0, performance.now()];
  for (;;) {
    const outcome = await Promise.race([ended, pause(POLL_MS, null, { ref: false })]);
    if (outcome !== null) return outcome;
    const count = Atomics.load(steps, 0);
    if (count !== seen) {
      addSteps(count - seen);
      [seen, sinceMs] = [count, performance.now()];
    } else if (count > 0 && performance.now() - sinceMs > TIMEOUT_MS)
      return lost('hang', `No progress in ${TIMEOUT_MS} ms.`);
  }
}

/** The entry point of a worker thread: runs its job, and posts the result. */
export async function serve(): Promise<void> {
  const { job, steps } = workerData as Given;
  const result = await carryOut(job, () => void Atomics.add(steps, 0, 1));
  parentPort?.postMessage(result);
}
