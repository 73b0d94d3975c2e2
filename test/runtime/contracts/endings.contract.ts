/** What the manual promises for an outage and for `close`. Each test needs a deployment of its own. */

import { expect, it, onTestFinished } from 'vitest';
import { LockLostError } from '../../../runtime/base/errors.ts';
import type { Lock } from '../../../runtime/calls/locks/locks.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { Leadership } from '../../../runtime/raft/leadership/job-run.ts';
import { eventually } from '../../product/server/eventually.ts';
import {
  type AccessPath,
  Deployment,
  endOf,
  heldJob,
  invalid,
  MIN_TTL_MS,
  untilPending,
} from './access-paths.ts';
import { callsOf, expectAll } from './data.contract.ts';

const stopped = { name: 'NodeStoppedError', outcome: 'refused' };

/** The process holds the lock 'lock', runs the job 'job', and watches a map. */
async function busy(accessPath: AccessPath, options: { readonly ttlMs?: number } = {}) {
  const deployment = await Deployment.open(accessPath, onTestFinished);
  const { process } = deployment;
  const [locks, jobs] = [heldJob<Lock>(), heldJob<Leadership>()];
  onTestFinished(() => {
    for (const { end } of [...locks.runs, ...jobs.runs]) end();
  });
  const map = openMap<number>(process, 'watched');
  // A write waits for the first election, however long that takes.
  await eventually('the cluster works', async () => (await endOf(() => map.delete('a'))) === false);
  const ends = {
    lock: endOf(() => process.locks.request('lock', options, locks.job)),
    job: endOf(() => process.whileLeading(jobs.job, { name: 'job', ...options })),
    watch: map.watch().next(),
  };
  return { deployment, process, map, ends, jobs, lock: await locks.run(), job: await jobs.run() };
}

export function describeEndings(accessPath: AccessPath): void {
  it('without a majority, a lock is lost, while a job and a watch resume afterwards', async () => {
    const { deployment, map, ends, jobs, lock, job } = await busy(accessPath, { ttlMs: MIN_TTL_MS });
    const cause = new RangeError('no paper');

    await deployment.loseMajority();
    await eventually('both leases have expired', () => !lock.isHeld() && !job.isHeld());
    lock.fail(cause);
    job.end('lost');
    await deployment.regainMajority();
    const next = await jobs.run(2);
    next.end('done');
    await map.set('a', 1);

    for (const { signal } of [lock, job]) expect(signal.reason).toBeInstanceOf(LockLostError);
    expect(await ends.lock).toMatchObject({ name: 'LockLostError', cause });
    expect([await ends.job, (await ends.watch).value]).toEqual(['done', { key: 'a', value: 1 }]);
    expect(next.token).toBeGreaterThan(job.token);
  });

  it('without a majority, an abort or close ends each call, and says if it may take effect', async () => {
    const { deployment, process, ends, lock, job } = await busy(accessPath);
    const stop = new AbortController();
    await deployment.loseMajority();
    const { writes, reads } = callsOf(process, { signal: stop.signal });
    const [abortedWrites, abortedReads] = [writes.map(endOf), reads.map(endOf)];
    const closed = callsOf(process).all.map(endOf);
    await new Promise(setImmediate);

    stop.abort('why');
    await expectAll(abortedReads, { name: 'AbortError', outcome: 'refused', cause: 'why' });
    await process.close({ timeoutMs: 0 });
    const areHeld = [lock.isHeld(), job.isHeld()];
    for (const { end } of [lock, job]) end('too late');

    // Whether a write has left the process depends on when that has noticed the outage.
    const outcome = expect.stringMatching(/^(refused|unknown)$/);
    await expectAll(abortedWrites, { name: 'AbortError', outcome, cause: 'why' });
    await expectAll(closed, { outcome });
    expect(areHeld).toEqual([false, false]);
    expect([await ends.lock, await ends.job]).toMatchObject([{ name: 'LockLostError' }, undefined]);
  });

  it('close lets the jobs finish their work, releases their locks, and refuses all else', async () => {
    const { deployment, process, map, ends, jobs, lock, job } = await busy(accessPath);
    const request = () => endOf(() => process.locks.request('lock', () => 'never'));
    const named = () => endOf(() => process.whileLeading(jobs.job, { name: 'lock' }));
    const [waitingRequest, waitingJob] = [request(), named()];
    await untilPending(process, 'lock', 2);
    await expect(process.close({ timeoutMs: -1 })).rejects.toMatchObject(invalid);

    const closing = process.close();
    await eventually('the jobs are told', () => lock.signal.aborted && job.signal.aborted);
    await expectAll([waitingRequest, request()], stopped);
    expect([await waitingJob, await named()]).toEqual([undefined, undefined]);
    await openMap(process, 'results').set('last', 1);
    expect([lock.isHeld(), job.isHeld()]).toEqual([true, true]);
    for (const { end } of [lock, job]) end('finished');
    await Promise.all([closing, process.close()]);

    expect([await ends.lock, await ends.job]).toEqual(['finished', 'finished']);
    expect(lock.signal.reason).toMatchObject({ name: 'NodeStoppedError' });
    await expectAll([ends.watch, map.watch().next()], { done: true });
    await expectAll([request(), ...callsOf(process).all.map(endOf)], stopped);
    expect(await named()).toEqual(
      accessPath === 'host' || accessPath === 'client' ? undefined : expect.objectContaining(stopped),
    );
    expect(await deployment.other.locks.query()).toEqual({ held: [], pending: [] });
  });
}
