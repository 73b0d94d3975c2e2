/** Runs tasks on several worker processes. A worker that has finished a task gets the next one. */

import type { ChildProcess } from 'node:child_process';

export interface PoolOptions<Result> {
  readonly workers: number;
  /** Forks a program that calls `serveTasks`. */
  readonly startWorker: () => ChildProcess;
  /** Called in the order of completion. `done` is the number of results so far. */
  readonly onResult?: (done: number, result: Result, taskIndex: number) => void;
}

/**
 * Returns the results in the order of the tasks. Both must be JSON values. If a worker exits early, the
 * promise rejects, and the other workers stop after their current task.
 */
export async function runTasks<Result>(
  tasks: readonly object[],
  { workers, startWorker, onResult }: PoolOptions<Result>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  let started = 0;
  let done = 0;
  let hasFailed = false;
  const hasTasksLeft = () => started < tasks.length && !hasFailed;

  async function runWorker(): Promise<void> {
    const worker = startWorker();
    try {
      while (hasTasksLeft()) {
        const index = started++;
        const result = await send<Result>(worker, tasks[index] as object);
        results[index] = result;
        done += 1;
        onResult?.(done, result, index);
      }
    } catch (error) {
      hasFailed = true;
      throw error;
    } finally {
      if (worker.connected) worker.disconnect();
    }
  }

  await Promise.all(Array.from({ length: Math.min(workers, tasks.length) }, runWorker));
  return results;
}

function send<Result>(worker: ChildProcess, task: object): Promise<Result> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null) =>
      reject(new Error(`The worker ${worker.pid} exited with ${code ?? 'a signal'}.`));
    worker.once('exit', onExit);
    worker.once('message', (result) => {
      worker.off('exit', onExit);
      resolve(result as Result);
    });
    worker.send(task);
  });
}

/** Runs in a worker: sends back the result of each task, and exits when the pool disconnects. */
export function serveTasks<Task>(run: (task: Task) => Promise<object>, close?: () => void): void {
  process.on('message', async (task: Task) => {
    process.send?.(await run(task));
  });
  process.on('disconnect', () => {
    close?.();
    process.exit();
  });
}
