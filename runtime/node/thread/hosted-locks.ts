/** Application thread: the locks of a node that runs in a worker thread. */

import { LockLostError } from '../../raft/errors.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import type { Leadership } from '../../raft/leadership/job-run.ts';
import { validateOptions } from '../../raft/option-checks.ts';
import { abortable, type CallOptions } from '../../shared/abort.ts';
import type { LockSnapshot } from '../../shared/locks/lock-queues.ts';
import { type LockOptions, type Locks, lockOptions, validateMode } from '../../shared/locks/locks.ts';
import { type HostedJobs, resultOf } from './hosted-jobs.ts';
import type { CallNode } from './thread-calls.ts';

type AnyJob = (lock: unknown) => unknown;

type Call = CallNode<'requestLock' | 'withdrawLock' | 'queryLocks'>;

export class HostedLocks implements Pick<Locks, 'request' | 'query'> {
  readonly #jobs: HostedJobs;
  readonly #call: Call;

  /**
   * See `Locks.request`. The job runs in the calling thread, and keeps its lock while that thread is blocked.
   */
  readonly request = ((name: string, second?: LockOptions | AnyJob | null, third?: AnyJob) =>
    typeof second === 'function'
      ? this.#request(name, {}, second)
      : this.#request(name, second ?? {}, third)) as Locks['request'];

  constructor(jobs: HostedJobs, call: Call) {
    this.#jobs = jobs;
    this.#call = call;
  }

  /** See `Locks.query`. */
  async query(name?: string, options?: CallOptions): Promise<LockSnapshot> {
    return await abortable('locks.query', options, () => this.#call('queryLocks', name));
  }

  async #request(name: string, given: LockOptions, job?: AnyJob): Promise<unknown> {
    // If the job is not a function, that error takes precedence over invalid options. The node's thread
    // reports it.
    if (typeof job === 'function') validateOptions('locks.request', given, lockOptions(0));
    const { mode = 'exclusive', signal, ttlMs, ifAvailable } = given;
    validateMode(mode);
    const options = {
      mode,
      ...(ttlMs === undefined ? {} : { ttlMs }),
      ...(ifAvailable === undefined ? {} : { ifAvailable }),
    };
    validateSignal('locks.request', signal);
    if (signal?.aborted) throw signal.reason;
    const lostError = (cause?: unknown) => new LockLostError(name, cause);
    const run = (leadership: Leadership) => job?.({ name, mode, ...leadership });
    let withdraw = () => {};
    const request = (id: number) => {
      // This fails after stop(), when there is nothing left to withdraw.
      withdraw = () => void this.#call('withdrawLock', id).catch(() => undefined);
      signal?.addEventListener('abort', withdraw);
      return this.#call('requestLock', { id, name, options, hasJob: typeof job === 'function' });
    };
    const hosted = { run, lostError, maxBlockedMs: Number.POSITIVE_INFINITY };
    try {
      const [end, outcome] = await this.#jobs.perform(hosted, request);
      if (end === 'taken') return await job?.(null);
      if (end === 'withdrawn') throw signal?.reason;
      if (end === 'lost') throw lostError('error' in outcome ? outcome.error : undefined);
      return resultOf(outcome);
    } finally {
      signal?.removeEventListener('abort', withdraw);
    }
  }
}
