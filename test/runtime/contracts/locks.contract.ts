/** What docs/library/locks.md promises, and clients.md for named jobs. The tests share a deployment. */

import { describe, expect, it } from 'vitest';
import { NoLeaderError } from '../../../runtime/base/errors.ts';
import type { Lock } from '../../../runtime/calls/locks/locks.ts';
import type { Leadership } from '../../../runtime/raft/leadership/job-run.ts';
import { eventually } from '../../product/server/eventually.ts';
import { type Deployment, endOf, heldJob, invalid, MIN_TTL_MS, untilPending } from './access-paths.ts';

const never = () => expect.unreachable('The job must not run.');

export function describeLocks(deployment: () => Deployment): void {
  describe('a lock request', () => {
    it('settles like its job, which holds the lock until it ends', async () => {
      const { locks } = deployment().process;
      const error = new RangeError('no paper');

      const [lock, isHeld] = await locks.request('settles', (given) => [given, given.isHeld()] as const);
      const failure = await endOf(() =>
        locks.request('settles', { ttlMs: 86_400_000 }, () => Promise.reject(error)),
      );

      expect(lock).toMatchObject({ name: 'settles', mode: 'exclusive', signal: { aborted: false } });
      expect([isHeld, lock.isHeld()]).toEqual([true, false]);
      expect(failure).toBe(error);
      await eventually('the lock is free', async () => (await locks.query('settles')).held.length === 0);
    });

    it('is granted and listed in the order of the requests, with rising fencing tokens', async () => {
      const { process, other } = deployment();
      const { job, run, runs } = heldJob<Lock>();
      const requests = [other.locks.request('order', job)];
      await run();
      for (const [at, { locks }] of [process, other].entries()) {
        requests.push(locks.request('order', job));
        await untilPending(process, 'order', at + 1);
      }

      const { held, pending } = await process.locks.query('order');
      for (const count of [1, 2, 3]) (await run(count)).end(`run ${count}`);

      const tokens = runs.map(({ token }) => token);
      expect(await Promise.all(requests)).toEqual(['run 1', 'run 2', 'run 3']);
      expect([...held, ...pending].map(({ clientId }) => clientId)).toEqual(['n2', 'n1', 'n2']);
      expect([...held, ...pending].map(({ token }) => token)).toEqual(tokens);
      expect([...new Set(tokens)].sort((one, next) => one - next)).toEqual(tokens);
    });

    it('shares a shared lock, and gets null for a conflicting one if it does not want to wait', async () => {
      const { process, other } = deployment();
      const modeOf = (mode: Lock['mode']) =>
        process.locks.request('shared', { mode, ifAvailable: true }, (lock) => lock?.mode ?? lock);

      const modes = await other.locks.request('shared', { mode: 'shared' }, async () => [
        await modeOf('shared'),
        await modeOf('exclusive'),
      ]);

      expect(modes).toEqual(['shared', null]);
    });

    it('rejects with the reason of a signal that is aborted before its job starts', async () => {
      const { process, other } = deployment();
      const request = (signal: AbortSignal) => endOf(() => process.locks.request('abort', { signal }, never));
      const [atOnce, waiting] = [new AbortController(), new AbortController()];

      const reasons = await other.locks.request('abort', async () => {
        const ends = [request(AbortSignal.abort('before')), request(atOnce.signal), request(waiting.signal)];
        atOnce.abort('at once');
        await untilPending(process, 'abort', 1);
        waiting.abort('waiting');
        await untilPending(process, 'abort', 0);
        return await Promise.all(ends);
      });

      expect(reasons).toEqual(['before', 'at once', 'waiting']);
    });

    it('ignores its signal once the job has started', async () => {
      const stop = new AbortController();

      const result = await deployment().process.locks.request('started', { signal: stop.signal }, (lock) => {
        stop.abort();
        return lock.isHeld();
      });

      expect(result).toBe(true);
    });

    it.each<[string, unknown[], RegExp]>([
      ['an empty name', ['', never], /a name must be/],
      ['a long name', ['x'.repeat(1025), never], /a name must be/],
      ['a function as its name', [never, never], /a name must be/],
      ['a wrong name, even if it is aborted', [7, { signal: AbortSignal.abort() }, never], /a name must be/],
      ['no job', ['a', {}], /the job is undefined/],
      ['a number as its job', ['a', {}, 7], /the job is 7/],
      ['an unknown option', ['a', { ttl: 5000 }, never], /ttlMs/],
      ['an unknown mode', ['a', { mode: 'read' }, never], /as mode/],
      ['a short TTL', ['a', { ttlMs: MIN_TTL_MS - 1 }, never], /ttlMs.* 1,?200/],
      ['a long TTL', ['a', { ttlMs: 86_400_001 }, never], /ttlMs/],
      ['a string as a flag', ['a', { ifAvailable: 'yes' }, never], /ifAvailable/],
      ['a controller as its signal', ['a', { signal: new AbortController() }, never], /its signal is/],
    ])('is invalid with %s', async (_, given, message) => {
      const request = deployment().process.locks.request(...(given as [never, never]));

      await expect(request).rejects.toMatchObject({ ...invalid, message: expect.stringMatching(message) });
    });
  });

  describe('a named job', () => {
    it('settles like its job, even with an error that would be retried for the lock', async () => {
      const { process } = deployment();
      const error = new NoLeaderError('Its own command has failed.');

      expect(await process.whileLeading(({ isHeld }) => isHeld(), { name: 'job' })).toBe(true);
      await expect(process.whileLeading(() => Promise.reject(error), { name: 'job' })).rejects.toBe(error);
    });

    it('runs in one process at a time, and rejects with AbortError when it no longer runs', async () => {
      const { process, other } = deployment();
      const { job, run, runs } = heldJob<Leadership>();
      const [running, waiting] = [new AbortController(), new AbortController()];
      const start = (at: typeof process, { signal }: AbortController) =>
        endOf(() => at.whileLeading(job, { name: 'single', signal }));
      const ends = [start(process, running)];
      const first = await run();
      ends.push(start(process, waiting), start(other, new AbortController()));
      await untilPending(process, 'single', 2);

      waiting.abort('waiting');
      await ends[1];
      running.abort('running');
      await eventually('the job is told', () => first.signal.aborted);
      const whileEnding = [first.signal.reason, first.isHeld(), runs.length];
      first.end();
      (await run(2)).end('next');

      expect(whileEnding).toEqual(['running', true, 1]);
      expect(await Promise.all(ends)).toMatchObject([
        { name: 'AbortError', outcome: 'unknown', cause: 'running' },
        { name: 'AbortError', outcome: 'refused', cause: 'waiting' },
        'next',
      ]);
      expect(runs[1]?.token).toBeGreaterThan(first.token);
    });

    it.each<[string, unknown, object]>([
      ['no job', undefined, { name: 'job' }],
      ['an empty name', never, { name: '' }],
      ['a TTL but no name', never, { ttlMs: 5000 }],
      ['a short TTL', never, { name: 'job', ttlMs: MIN_TTL_MS - 1 }],
      ['an option of unnamed jobs', never, { name: 'job', maxBlockedMs: 200 }],
      ['a string as its signal', never, { name: 'job', signal: 'stop' }],
    ])('is invalid with %s', async (_, job, options) => {
      const call = deployment().process.whileLeading(job as never, options as never);

      await expect(call).rejects.toMatchObject(invalid);
    });
  });
}

/** What docs/library/leader-election.md promises, for the access paths that are nodes. */
export function describeLeaderJobs(deployment: () => Deployment): void {
  describe('a job without a name', () => {
    it('runs while its node leads, and again with a higher fencing token if it has lost that', async () => {
      const { job, run } = heldJob<Leadership>();
      const result = deployment().node('n1').whileLeading(job);
      await deployment().lead('n1');
      const first = await run();
      const wasHeld = first.isHeld();

      await deployment().lead('n2');
      const isHeld = first.isHeld();
      first.end('lost');
      await deployment().lead('n1');
      const second = await run(2);
      second.end('done');

      expect([wasHeld, isHeld, await result]).toEqual([true, false, 'done']);
      expect(first.signal.reason).toMatchObject({ name: 'LeadershipLostError' });
      expect(second.token).toBeGreaterThan(first.token);
    });

    it('leaves a lower fencing token than the job gets when it is given a name', async () => {
      const node = deployment().node('n1');
      await deployment().lead('n1');
      const unnamed = await node.whileLeading(({ token }) => token);

      const named = await node.whileLeading(({ token }) => token, { name: 'renamed' });

      expect(named).toBeGreaterThan(unnamed as number);
    });

    it('rejects with the error of the job, which then runs on another node', async () => {
      const error = new RangeError('no paper');
      await deployment().lead('n1');
      const elsewhere = heldJob<Leadership>();
      const ends = ['n2', 'n3'].map((id) => deployment().node(id).whileLeading(elsewhere.job));

      const failure = await endOf(() =>
        deployment()
          .node('n1')
          .whileLeading(() => Promise.reject(error)),
      );

      (await elsewhere.run()).end('done');
      expect(failure).toBe(error);
      expect(await Promise.race(ends)).toBe('done');
    });

    it.each<[string, unknown, unknown]>([
      ['no job', undefined, {}],
      ['an unknown option', never, { maxBlocked: 200 }],
      ['a limit below three heartbeats', never, { maxBlockedMs: 100 }],
      ['a signal', never, { signal: new AbortController().signal }],
      ['a string as its options', never, 'billing'],
    ])('is invalid with %s', async (_, job, options) => {
      const node = deployment().node('n1');

      expect(await endOf(() => node.whileLeading(job as never, options as never))).toMatchObject(invalid);
    });
  });
}
