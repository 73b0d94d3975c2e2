/**
 * A job runs only if no older request in the queue conflicts with its own, and only until its deadline. No
 * server removes its request before the deadline, so no conflicting request gets its turn while the job runs.
 */

import type { LockMode } from '../locks.ts';
import type { ModelGuarantee } from './model-lemma.ts';

/** A request after a step. Times are real times, which no process knows, unless a clock is named. */
export interface LockView {
  readonly nowMs: number;
  readonly ttlMs: number;
  readonly clockDrift: number;
  /** The type of the event that the request has handled in this step; null if it has handled none. */
  readonly event: string | null;
  /** The request in the committed log; null until the process has learned that it is there. */
  readonly queued: { readonly token: number; readonly renewedMs: number } | null;
  readonly mode: LockMode;
  /** The older requests in the committed queue. Null without a job, or if its request is not there. */
  readonly older: readonly { readonly token: number; readonly mode: LockMode }[] | null;
  /** The job, if it has been started and not been told to end. */
  readonly job: { readonly token: number; readonly isNew: boolean; readonly holdsLock: boolean } | null;
  /** The time until `lockEndMs`, on the clock of the process. Negative once it has passed. */
  readonly leftMs: number;
  readonly isRenewing: boolean;
  readonly hasEnded: boolean;
  /** Whether a server would remove the request if this much time had passed on its clock since a renewal. */
  expiresAfter(elapsedMs: number): boolean;
  /** Whether the process would stop renewing if it got no response for this much longer. */
  stopsRenewingAfter(silentMs: number): boolean;
}

/** The relative error of floating-point times. */
const ROUNDING = 1e-9;
/** Stands for "eventually". */
const MANY_TTLS = 20;

export const lockSafety: ModelGuarantee<LockView> = {
  name: 'mutual exclusion of locks',
  meaning:
    'A lock has one exclusive holder, or only shared ones. Each job has a greater fencing token than those ' +
    'before it, unless both are shared.',
  lemmas: [
    {
      id: 'I60',
      name: 'the deadline comes before the expiry',
      meaning:
        'The deadline of a request passes before a server can remove it, even if the clock of its process ' +
        'is as slow, and that of the server as fast, as allowed.',
      paper: 'thesis §6.4.1',
      checkModel: deadlinePrecedesExpiry,
    },
    {
      id: 'I61',
      name: 'a job runs only until the deadline',
      meaning: 'A job starts only before the deadline of its request, and is told to end when that passes.',
      paper: 'thesis §6.4.1',
      checkModel: ({ job, leftMs, event }) => {
        if (job === null || leftMs > 0) return null;
        if (job.isNew) return `Its job starts ${Math.ceil(-leftMs)} ms after the deadline.`;
        return event === 'LockTimeEnded' ? 'The deadline has passed, but its job is not told to end.' : null;
      },
    },
    {
      id: 'I62',
      name: 'no older request conflicts with a holder',
      meaning:
        'While a job holds the lock, its request is in the queue and is being renewed. It is the oldest ' +
        'one, or it and all older ones are shared.',
      paper: 'thesis §6.4.1',
      checkModel: holderHasNoConflict,
    },
    {
      id: 'I63',
      name: 'fencing tokens follow the queue',
      meaning: 'A job gets the fencing token that the cluster gave its request when it joined the queue.',
      paper: 'thesis §6.4.1',
      checkModel: ({ job, queued }) =>
        job?.isNew && job.token !== queued?.token
          ? `Its job gets the fencing token ${job.token}, but its request has ${queued?.token ?? 'none'}.`
          : null,
    },
    {
      id: 'I64',
      name: 'an abandoned request leaves the queue',
      meaning: 'A request that has ended, or whose process gets no responses, is not renewed, and expires.',
      paper: 'thesis §6.3, §6.4.1',
      checkModel: abandonedRequestLeaves,
    },
  ],
};

/** A server may have applied the last renewal as soon as it was committed. */
function deadlinePrecedesExpiry(view: LockView): string | null {
  const { nowMs, clockDrift, queued, leftMs, isRenewing, job } = view;
  if (queued === null || leftMs <= 0 || !(isRenewing || job !== null)) return null;
  const latestEndMs = nowMs + leftMs / (1 - clockDrift);
  const elapsedMs = (latestEndMs - queued.renewedMs) * (1 + clockDrift);
  if (!view.expiresAfter(elapsedMs * (1 - ROUNDING)) && Number.isFinite(elapsedMs)) return null;
  return (
    `With a slow clock, it trusts request ${queued.token} until ${Math.round(latestEndMs)} ms. ` +
    `A server with a fast clock has then counted ${Math.round(elapsedMs)} ms since the last renewal, ` +
    'and may have removed it.'
  );
}

/** Does not use `modesConflict`, because that rule is being checked. */
function holderHasNoConflict({ job, mode, older, isRenewing }: LockView): string | null {
  if (job === null || !job.holdsLock) return null;
  if (older === null) return 'Its job holds the lock, but its request is not in the queue.';
  const other = older.find((request) => request.mode === 'exclusive' || mode === 'exclusive');
  if (other !== undefined)
    return `Its ${mode} job holds the lock, behind the ${other.mode} request ${other.token}.`;
  return isRenewing ? null : 'Its job holds the lock, but it has given up its place in the queue.';
}

function abandonedRequestLeaves(view: LockView): string | null {
  const { ttlMs, hasEnded, isRenewing } = view;
  if (!isRenewing) return null;
  if (hasEnded) return 'Its request has ended, but is still being renewed.';
  if (!view.stopsRenewingAfter(MANY_TTLS * ttlMs))
    return `It would still renew its request after ${MANY_TTLS} TTLs without a response.`;
  return view.expiresAfter(MANY_TTLS * ttlMs)
    ? null
    : `A server would still keep its request after ${MANY_TTLS} TTLs without a renewal.`;
}
