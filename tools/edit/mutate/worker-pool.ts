/** A pool of worker processes. A worker that has finished a mutant gets the next one. */

import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import type { Overlay } from '../../cluster/bugs/bundle.ts';
import type { LayerVerdict } from './layer.ts';
import { LayerRunner } from './layer-runner.ts';

/** The argument that makes the program a worker. */
export const workerFlag = '--worker';

/** A worker is replaced after this many tasks, because the charts that it imports are never unloaded. */
const MAX_TASKS_PER_WORKER = 200;

export class WorkerPool {
  readonly #program: string;
  readonly #idle: ChildProcess[];
  /** The number of tasks that each running worker has had. */
  readonly #taskCounts = new Map<ChildProcess, number>();
  readonly #waiting: ((worker: ChildProcess) => void)[] = [];

  constructor(program: string, count: number) {
    this.#program = program;
    this.#idle = Array.from({ length: count }, () => this.#startWorker());
  }

  /** Runs a mutant on the next free worker. Mutants start in the order of the calls. */
  async judge(texts: Overlay): Promise<readonly LayerVerdict[]> {
    const worker =
      this.#idle.shift() ?? (await new Promise<ChildProcess>((take) => this.#waiting.push(take)));
    try {
      return await send(worker, texts);
    } finally {
      const free = this.#retireIfOld(worker) ? this.#startWorker() : worker;
      const next = this.#waiting.shift();
      if (next === undefined) this.#idle.push(free);
      else next(free);
    }
  }

  close(): void {
    for (const worker of this.#taskCounts.keys()) if (worker.connected) worker.disconnect();
  }

  #startWorker(): ChildProcess {
    const worker = fork(this.#program, [workerFlag]);
    this.#taskCounts.set(worker, 0);
    return worker;
  }

  /** Counts a finished task. If the worker has reached its task limit, stops it and returns true. */
  #retireIfOld(worker: ChildProcess): boolean {
    const count = (this.#taskCounts.get(worker) ?? 0) + 1;
    this.#taskCounts.set(worker, count);
    if (count < MAX_TASKS_PER_WORKER) return false;
    this.#taskCounts.delete(worker);
    if (worker.connected) worker.disconnect();
    return true;
  }
}

function send(worker: ChildProcess, texts: Overlay): Promise<readonly LayerVerdict[]> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null) =>
      reject(new Error(`The worker ${worker.pid} exited with ${code ?? 'a signal'}.`));
    worker.once('exit', onExit);
    worker.once('message', (verdicts) => {
      worker.off('exit', onExit);
      resolve(verdicts as readonly LayerVerdict[]);
    });
    worker.send(texts);
  });
}

/** Runs in a worker: judges the mutants that the pool sends. */
export function serveTasks(root: string): void {
  const runner = new LayerRunner(root, join(root, '.cache', 'mutate', `worker-${process.pid}`));
  process.on('message', async (texts: Overlay) => {
    process.send?.(await runner.judge(texts));
  });
  process.on('disconnect', () => {
    runner.close();
    process.exit();
  });
}
