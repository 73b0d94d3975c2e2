/** Plants edits in several processes, and collects what the searches find. */

import { type ChildProcess, fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { repository } from '../../../build/repository.ts';
import { SEARCH_V8_OPTIONS } from '../safety/search-safety.ts';
import type { EditTask, SearchedEdit } from './edit-worker.ts';

/** The results are in the order of the tasks. `onResult` gets the number of results so far. */
export async function searchEdits(
  tasks: readonly EditTask[],
  onResult: (done: number) => void,
): Promise<readonly SearchedEdit[]> {
  const results = new Map<EditTask, SearchedEdit>();
  const left = tasks.values();
  const serve = async () => {
    const worker = fork(join(repository, 'tools/edit/verify/self-check/edit-worker.ts'), {
      cwd: repository,
      execArgv: [...SEARCH_V8_OPTIONS, '--import', 'tsx'],
    });
    try {
      for (const task of left) {
        results.set(task, await send(worker, task));
        onResult(results.size);
      }
    } finally {
      if (worker.connected) worker.disconnect();
    }
  };
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), tasks.length) }, serve));
  return tasks.map((task) => results.get(task) as SearchedEdit);
}

function send(worker: ChildProcess, task: EditTask): Promise<SearchedEdit> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null) =>
      reject(new Error(`The self-check worker exited with ${code ?? 'a signal'}.`));
    worker.once('exit', onExit);
    worker.once('message', (result) => {
      worker.off('exit', onExit);
      resolve(result as SearchedEdit);
    });
    worker.send(task);
  });
}
