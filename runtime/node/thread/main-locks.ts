/** Application thread: the locks of a node that runs in a worker thread. */

import { LockLostError } from '../../base/errors.ts';
import { abortable, type CallOptions, onAbort } from '../../calls/abort.ts';
import type { CallWindows } from '../../calls/call-window.ts';
import type { LockSnapshot } from '../../calls/locks/lock-queues.ts';
import { checkedRequest, type Lock, type LockOptions, type Locks } from '../../calls/locks/locks.ts';
import type { Leadership } from '../../raft/leadership/job-run.ts';
import { systemClock } from '../system/system-clock.ts';
import { type MainJobs, resultOf } from './main-jobs.ts';
import type { CallNode } from './thread-calls.ts';

type Call = CallNode<'requestLock' | 'withdrawLock' | 'queryLocks'>;

export class MainLocks implements Pick<Locks, 'request' | 'query'> {
  readonly #jobs: MainJobs;
  readonly #call: Call;
  readonly #windows: CallWindows;

  /**
   * See `Locks.request`. The job runs in the calling thread, and keeps its lock while that thread is blocked.
   */
  readonly request = ((name: string, ...rest: unknown[]) => this.#request(name, rest)) as Locks['request'];

  constructor(jobs: MainJobs, call: Call, windows: CallWindows) {
    this.#windows = windows;
    this.#jobs = jobs;
    this.#call = call;
  }

  /** See `Locks.query`. */
  async query(name?: string, options?: CallOptions): Promise<LockSnapshot> {
    return await abortable('locks.query', options, () => this.#call('queryLocks', name));
  }

  async #request(name: string, rest: readonly unknown[]): Promise<unknown> {
    // Only the node's thread knows the shortest TTL.
    const { options, job } = checkedRequest([name, ...rest]);
    return await this.#windows.writes.underLock(job, systemClock, (longer) =>
      this.#run(name, options, longer),
    );
  }

  async #run(name: string, given: LockOptions, job: (lock: Lock | null) => unknown): Promise<unknown> {
    const { mode = 'exclusive', signal, ttlMs, ifAvailable = false } = given;
    const options = { mode, ifAvailable, ...(ttlMs === undefined ? {} : { ttlMs }) };
    const lostError = (cause?: unknown) => new LockLostError(name, cause);
    const start = (lock: Lock | null) => {
      // The abort may have reached the node's thread only after that had responded.
      if (signal?.aborted) throw signal.reason;
      return job(lock);
    };
    const run = (leadership: Leadership) => start({ name, mode, ...leadership });
    let stopListening = () => {};
    const request = (id: number) => {
      // This fails after stop(), when there is nothing left to withdraw.
      stopListening = onAbort(signal, () => void this.#call('withdrawLock', id).catch(() => undefined));
      return this.#call('requestLock', { id, name, options });
    };
    const mainJob = { run, lostError, maxBlockedMs: Number.POSITIVE_INFINITY };
    try {
      const [end, outcome] = await this.#jobs.perform(mainJob, request);
      if (end === 'taken') return await start(null);
      if (end === 'withdrawn') throw signal?.reason;
      if (end === 'lost') throw lostError('error' in outcome ? outcome.error : undefined);
      return resultOf(outcome);
    } finally {
      stopListening();
    }
  }
}
