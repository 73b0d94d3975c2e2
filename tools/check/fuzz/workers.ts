/** Runs jobs in worker threads. A job that hangs or runs out of memory is terminated and reported. */

import { parentPort, Worker, workerData } from 'node:worker_threads';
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

/** Runs all jobs, a few at a time. `onSteps` gets the number of steps since its last call. */
export async function runJobs<Each extends Job>(
  jobs: readonly Each[],
  workers: number,
  onSteps: (count: number) => void = () => undefined,
): Promise<readonly Outcome<Each>[]> {
  const outcomes: Outcome<Each>[] = [];
  let next = 0;
  const lane = async () => {
    for (let index = next++; index < jobs.length; index = next++)
      outcomes[index] = await supervise(jobs[index] as Each, onSteps);
  };
  await Promise.all(Array.from({ length: workers }, lane));
  return outcomes;
}

function supervise<Each extends Job>(job: Each, onSteps: (count: number) => void): Promise<Outcome<Each>> {
  const steps = new Int32Array(new SharedArrayBuffer(4));
  const given: Given = { job, steps };
  const worker = new Worker(process.argv[1] as string, {
    workerData: given,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
  });
  return new Promise((resolve, reject) => {
    const watch = watching(steps, onSteps, () =>
      end({ kind: 'hang', reason: `No progress in ${TIMEOUT_MS} ms.` }),
    );
    const end = (lost: Omit<Lost, 'step'>) => {
      clearInterval(watch);
      void worker.terminate();
      resolve({ result: null, lost: { ...lost, step: Atomics.load(steps, 0) - 1 } });
    };
    worker.once('message', (result: JobResult<Each>) => {
      clearInterval(watch);
      resolve({ result, lost: null });
    });
    worker.once('error', (cause: Error & { readonly code?: string }) => {
      if (cause.code === 'ERR_WORKER_OUT_OF_MEMORY') return end({ kind: 'memory', reason: cause.message });
      clearInterval(watch);
      reject(cause);
    });
  });
}

/** Checks the progress of a worker twice per second, and terminates it if it makes none. */
function watching(
  steps: Int32Array,
  onSteps: (count: number) => void,
  onHang: () => void,
): ReturnType<typeof setInterval> {
  let [seen, since] = [0, performance.now()];
  return setInterval(() => {
    const count = Atomics.load(steps, 0);
    if (count !== seen) {
      onSteps(count - seen);
      [seen, since] = [count, performance.now()];
    } else if (count > 0 && performance.now() - since > TIMEOUT_MS) onHang();
  }, POLL_MS);
}

/** The entry point of a worker thread: runs its job, and posts the result. */
export async function serve(): Promise<void> {
  const { job, steps } = workerData as Given;
  const result = await carryOut(job, () => void Atomics.add(steps, 0, 1));
  parentPort?.postMessage(result);
}
