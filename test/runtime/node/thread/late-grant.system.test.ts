import { expect, it } from 'vitest';
import { CallWindows } from '../../../../runtime/calls/call-window.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { JobTimes } from '../../../../runtime/node/thread/job-times.ts';
import { MainJobs } from '../../../../runtime/node/thread/main-jobs.ts';
import { MainLocks } from '../../../../runtime/node/thread/main-locks.ts';
import type { SentLock } from '../../../../runtime/node/thread/thread-calls.ts';

it.each(['granted', 'taken'])(
  'a job does not start after an abort that crossed the response "%s"',
  async (response) => {
    const [jobs, stop, times] = [new MainJobs(), new AbortController(), new JobTimes(Infinity)];
    times.leaseEndMs = Infinity;
    const nodeThread = async (name: string, { id }: SentLock) => {
      if (name !== 'requestLock') return;
      stop.abort('why');
      if (response === 'taken') return response;
      return (await jobs.start({ id, token: 1, memory: times.memory })).hasFailed ? 'failed' : 'returned';
    };

    const request = new MainLocks(jobs, nodeThread as never, new CallWindows(systemClock)).request(
      'a',
      { signal: stop.signal },
      () => 'ran',
    );

    await expect(request).rejects.toBe('why');
  },
);
