/**
 * Both ends of a job's lease, in one thread. The test plays the node, so it decides when the node's thread
 * runs: on a busy machine that can be long after the job's thread has noticed the loss.
 */

import { expect, it, onTestFinished, vi } from 'vitest';
import { LeadershipLostError } from '../../../../runtime/base/errors.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { MainJobs } from '../../../../runtime/node/thread/main-jobs.ts';
import type { ApplicationThread, JobStart } from '../../../../runtime/node/thread/thread-calls.ts';
import type { ThreadChannel } from '../../../../runtime/node/thread/thread-channel.ts';
import { WorkerJobs } from '../../../../runtime/node/thread/worker-jobs.ts';
import type { Leadership } from '../../../../runtime/raft/leadership/job-run.ts';
import type { LeaderJob, RemoteJobOptions } from '../../../../runtime/raft/leadership/leader-jobs.ts';

const FOR_EVER = Number.POSITIVE_INFINITY;
const REVOKED = Number.NEGATIVE_INFINITY;
const MAX_BLOCKED_MS = 400;

/** Starts a job that ignores its signal. `limitEnd` is what the node calls after each step. */
function startJob(maxBlockedMs: number) {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'setTimeout', 'clearTimeout'] });
  let elapsedSeconds = 0;
  const hrtime = vi.spyOn(process, 'hrtime').mockImplementation(() => [1000 + elapsedSeconds, 0]);
  onTestFinished(() => {
    hrtime.mockRestore();
    vi.useRealTimers();
  });
  const mainJobs = new MainJobs();
  const application = { call: (_: 'runJob', start: JobStart) => mainJobs.start(start) };
  const remote = new WorkerJobs(application as unknown as ThreadChannel<ApplicationThread>);
  let leadership!: Leadership;
  let limitEnd!: (endMs: number) => number;
  const whileLeading = (job: LeaderJob<unknown>, options: Required<RemoteJobOptions>) => {
    ({ limitEnd } = options);
    limitEnd(FOR_EVER);
    return job({ token: 1, signal: new AbortController().signal, isHeld: () => true });
  };
  const run = (given: Leadership) => {
    leadership = given;
    return new Promise(() => {});
  };
  void mainJobs.perform({ run, maxBlockedMs, lostError: () => new LeadershipLostError() }, (id) =>
    remote.lead({ whileLeading } as unknown as RaftNode, { id, options: { maxBlockedMs } }),
  );
  const blockForOneSecond = () => {
    elapsedSeconds += 1;
  };
  return { leadership, limitEnd, blockForOneSecond, runTimers: () => vi.advanceTimersByTime(1000) };
}

it('a job that was blocked for too long loses its lease although the node did not run meanwhile', () => {
  const { leadership, limitEnd, blockForOneSecond, runTimers } = startJob(MAX_BLOCKED_MS);
  expect(leadership.isHeld()).toBe(true);

  blockForOneSecond();
  runTimers();

  expect([leadership.isHeld(), leadership.signal.aborted]).toEqual([false, true]);
  expect(limitEnd(FOR_EVER)).toBe(REVOKED);
});

it('a renewal does not revive a lease whose expiry the job has seen', () => {
  const { leadership, limitEnd, runTimers } = startJob(FOR_EVER);

  limitEnd(0);
  runTimers();

  expect(leadership.signal.aborted).toBe(true);
  expect(limitEnd(FOR_EVER)).toBe(REVOKED);
});

it('the node sees a revoked lease each time that it looks', () => {
  const { limitEnd, blockForOneSecond } = startJob(MAX_BLOCKED_MS);

  blockForOneSecond();

  expect([limitEnd(FOR_EVER), limitEnd(FOR_EVER)]).toEqual([REVOKED, REVOKED]);
});
