/**
 * Hashes passwords in worker threads. Even the async functions of bcryptjs block for 100 ms at a time, and
 * the async scrypt would share libuv's threads with log writes.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

export type HashJob =
  | { readonly scrypt: readonly [password: string, salt: Uint8Array, length: number, cost: object] }
  /** `library` is the path of bcryptjs. */
  | {
      readonly library: string;
      readonly method: 'compareSync' | 'hashSync';
      readonly given: readonly unknown[];
    };

/** It must be valid both as a script and as a module, because a worker inherits `--input-type`. */
const SOURCE = `
  import('node:worker_threads').then(async ({ parentPort }) => {
    const [{ createRequire }, { scryptSync }] = [await import('node:module'), await import('node:crypto')];
    parentPort.on('message', ({ scrypt, library, method, given }) => {
      const result = scrypt ? scryptSync(...scrypt) : createRequire(library)(library)[method](...given);
      parentPort.postMessage(result);
    });
  });`;

/** Starting a thread and compiling bcryptjs cost twice as much as a login, so one thread always stays. */
const idle: Worker[] = [];
const SPARE_THREAD_MS = 60_000;
let trimming: NodeJS.Timeout | undefined;

/** Starts a thread unless one is idle, so the caller must limit its concurrent jobs. */
export async function hashInThread(job: HashJob, signal?: AbortSignal): Promise<unknown> {
  const thread = idle.pop() ?? new Worker(SOURCE, { eval: true });
  try {
    thread.ref();
    thread.postMessage(job);
    const [result] = await once(thread, 'message', { signal });
    thread.unref();
    idle.push(thread);
    clearTimeout(trimming);
    trimming = setTimeout(trim, SPARE_THREAD_MS).unref();
    return result;
  } catch (cause) {
    await thread.terminate();
    throw cause;
  }
}

function trim(): void {
  for (const thread of idle.splice(1)) void thread.terminate();
}
