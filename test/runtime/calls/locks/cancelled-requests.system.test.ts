/** Lock requests that are cancelled, or exceed the limit. */

import { expect, it } from 'vitest';
import type { RaftNodeOptions } from '../../../../runtime/raft/raft-node-options.ts';
import { bytesOf } from '../../raft/node-cluster.ts';
import { electedCluster } from '../../raft/started-cluster.ts';

async function started(options: Partial<RaftNodeOptions> = {}) {
  const cluster = await electedCluster(3, options);
  /** Advances time by much less than the TTL of a lock. */
  const pass = async () => {
    for (let passed = 0; passed < 300; passed += 10) await cluster.advance(10);
  };
  const isFree = async () => {
    const found = cluster.node('n1').locks.request('a', { ifAvailable: true }, (lock) => lock !== null);
    await pass();
    return found;
  };
  return { cluster, pass, isFree };
}

it('writes nothing for a request that is aborted before it is sent', async () => {
  const { cluster, pass } = await started();
  const { locks, sharedStore } = cluster.node('n1');
  const before = sharedStore.revision;
  const abort = new AbortController();
  const request = locks.request('a', { signal: abort.signal }, () => {});

  abort.abort(new Error('Gave up.'));

  await expect(request).rejects.toThrow('Gave up.');
  await pass();
  expect(sharedStore.revision).toBe(before);
});

it('releases the lock at whichever step of a request its node is closed', async () => {
  for (let steps = 0; steps < 40; steps += 1) {
    const { cluster, pass, isFree } = await started();
    const node = cluster.node('n2');
    node.locks.request('a', () => {}).catch(() => {});
    for (let step = 0; step < steps; step += 1) {
      cluster.clock.runDeferred();
      await Promise.resolve();
    }

    const closed = node.close();
    await pass();
    await closed;

    expect([steps, await isFree()]).toEqual([steps, true]);
  }
});

it('releases the lock even if a full queue rejected the first removal', async () => {
  const { cluster, pass, isFree } = await started({ requestLimits: { maxOpenRequests: 2 } });
  const node = cluster.node('n2');
  const request = node.locks.request('a', () => {
    cluster.bytesPerMs = 100;
    for (const command of ['one', 'two']) node.propose(bytesOf(command)).catch(() => {});
  });

  await pass();
  await request;

  expect(await isFree()).toBe(true);
});

it('rejects a request beyond the per-process limit', async () => {
  const { cluster } = await started();
  const { locks } = cluster.node('n1');
  for (let count = 0; count < 32_768; count += 1) locks.request('a', () => {}).catch(() => {});

  await expect(locks.request('a', () => {})).rejects.toMatchObject({ name: 'QueueFullError' });
});
