/** `whileLeading` with a name: the job runs while its process holds the lock of that name. */

import {
  LockLostError,
  NodeStoppedError,
  NoLeaderError,
  NoRoomError,
  NotLeaderError,
  QueueFullError,
  RaftError,
  RequestTimeoutError,
} from '../base/errors.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../base/option-checks.ts';
import type { Clock } from '../raft/clock/clock.ts';
import { validateJob } from '../raft/leadership/job-arguments.ts';
import { type JobOutcome, outcomeOf } from '../raft/leadership/job-run.ts';
import type { LeaderJob } from '../raft/leadership/leader-jobs.ts';
import { AbortError, onAbort } from './abort.ts';
import type { Lock, Locks } from './locks/locks.ts';

export interface NamedJobOptions {
  /** The name of the lock that the job holds; 1 to 1,024 bytes of UTF-8. */
  readonly name: string;
  /** How long after its process fails the job moves to another one. See `LockOptions`. Default: 10,000. */
  readonly ttlMs?: number;
  /** Aborts the job's signal. The call rejects with AbortError as soon as the job is not running. */
  readonly signal?: AbortSignal | undefined;
}

const namedJobOptions: TypesOf<NamedJobOptions> = { name: 'any', ttlMs: 'any', signal: 'any' };

export interface NamedJobDependencies {
  readonly locks: Pick<Locks, 'request'>;
  readonly clock: Pick<Clock, 'startTimer'>;
}

/** The pause after a transient error. Some are immediate, so retrying without one would busy-loop. */
export const RETRY_MS = 100;

const transientErrors = [NoLeaderError, NotLeaderError, NoRoomError, QueueFullError, RequestTimeoutError];

/** Whether the error comes from an outage or an overload, which a later request may not meet. */
export function isTransient(error: unknown): boolean {
  if (!(error instanceof RaftError)) return false;
  return error.outcome === 'unknown' || transientErrors.some((transient) => error instanceof transient);
}

/** Whether these options of a member's `whileLeading` ask for a named job. */
export function isNamedJob(options: unknown): options is NamedJobOptions {
  const { name, ttlMs } = Object(options);
  return name !== undefined || ttlMs !== undefined;
}

/** Settles like `RaftServer.whileLeading`, with the lock in the place of leadership. */
export async function runNamedJob<Result>(
  job: LeaderJob<Result>,
  options: NamedJobOptions,
  { locks, clock }: NamedJobDependencies,
): Promise<Result | undefined> {
  validateJob('whileLeading', job);
  if (Object(options).name === undefined)
    throw invalidArgument(
      "Cannot run whileLeading without a name: only a node's leader can. Pass a name, such as { name: 'billing' }.",
    );
  validateOptions('whileLeading', options, namedJobOptions);
  const { name, ttlMs, signal } = options;
  let hasRun = false;
  for (;;) {
    // The job's outcome is wrapped, because its own errors, such as a NoLeaderError from one of its
    // commands, must not be taken for those of the request.
    const run = await locks
      .request(name, ttlMs === undefined ? { signal } : { ttlMs, signal }, async (lock) => {
        hasRun = true;
        return { outcome: await runJob(job, lock, signal), isAborted: lock.signal.aborted };
      })
      .catch((error: unknown) => {
        if (isClosed(error) || signal?.aborted) return 'closed';
        if (error instanceof LockLostError || isTransient(error)) return 'again';
        throw error;
      });
    if (signal?.aborted) throw new AbortError(signal.reason, hasRun ? 'unknown' : 'refused');
    if (run === 'closed') return undefined;
    if (run === 'again') await new Promise<void>((resolve) => clock.startTimer(RETRY_MS, resolve));
    else if ('result' in run.outcome) return run.outcome.result as Result;
    // The lock was not lost, so the process is closing. The error is most likely the reason of the abort.
    else if (run.isAborted) return undefined;
    else throw run.outcome.error;
  }
}

/** Runs the job with a signal that is aborted when the lock's or the caller's is. */
async function runJob(job: LeaderJob<unknown>, lock: Lock, signal?: AbortSignal): Promise<JobOutcome> {
  if (signal == null) return await outcomeOf(() => job(lock));
  const either = new AbortController();
  const abort = () => either.abort((lock.signal.aborted ? lock.signal : signal).reason);
  lock.signal.addEventListener('abort', abort);
  const stopListening = onAbort(signal, abort);
  if (lock.signal.aborted || signal.aborted) abort();
  const outcome = await outcomeOf(() => job({ ...lock, signal: either.signal }));
  stopListening();
  return outcome;
}

/** True if the application has closed the node or client; false if a fatal error has stopped it. */
function isClosed(error: unknown): boolean {
  return error instanceof NodeStoppedError && (error.cause === undefined || isClosed(error.cause));
}
