/** Shared locks, and `locks.query`. */

import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { joinCommand, requestKey } from '../../../../runtime/calls/locks/lock-commands.ts';
import type { Lock, LockOptions } from '../../../../runtime/calls/locks/locks.ts';
import { deletion, put } from '../../../../runtime/store/build-requests.ts';
import { bytesOf } from '../../raft/node-cluster.ts';
import { electedCluster } from '../../raft/started-cluster.ts';
import { anyScript, checkScript } from './lock-scripts.ts';

const TTL_MS = 2000;

async function started(size = 3) {
  const cluster = await electedCluster(size);
  const pass = async (milliseconds = 200) => {
    for (let passed = 0; passed < milliseconds; passed += 10) await cluster.advance(10);
  };
  /** Passes time until the promise settles. */
  const settled = async <Value>(promise: Promise<Value>) => {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    while (!isSettled) await pass(10);
    return await promise;
  };
  /** The jobs never end. */
  const locks: Record<string, Lock> = {};
  const request = async (id: string, options: LockOptions, name = 'a') => {
    const job = (lock: Lock) =>
      new Promise(() => {
        locks[id] = lock;
      });
    const requesting = cluster.node(id).locks.request(name, { ttlMs: TTL_MS, ...options }, job);
    requesting.catch(() => {});
    await pass();
  };
  const holders = () => Object.keys(locks).filter((id) => locks[id]?.isHeld());
  return { cluster, pass, settled, locks, request, holders };
}

describe('a shared lock', () => {
  it('is granted and listed as by the Web Locks API, in any sequence of requests', async () => {
    const property = fc.asyncProperty(anyScript, async (script) => {
      const { cluster } = await started();
      await checkScript(cluster, script);
    });

    await fc.assert(property, { numRuns: 25 });
  });

  it('goes to an exclusive request only when every holder has lost it, with a greater token', async () => {
    const { cluster, pass, locks, request, holders } = await started();
    await request('n2', { mode: 'shared' });
    await request('n3', { mode: 'shared', ttlMs: 2 * TTL_MS });
    await request('n1', {});

    const seen = new Set([holders().join()]);
    // Only the renewals are lost, so that the cluster keeps its majority.
    for (const id of ['n2', 'n3'])
      vi.spyOn(cluster.node(id).sharedStore, 'attempt').mockRejectedValue(new Error('The renewal is lost.'));
    for (let passed = 0; passed < 3 * TTL_MS; passed += 10) {
      await pass(10);
      seen.add(holders().join());
    }

    expect([...seen]).toEqual(['n2,n3', 'n3', '', 'n1']);
    expect(Object.values(locks).map(({ mode }) => mode)).toEqual(['shared', 'shared', 'exclusive']);
    expect(locks.n1?.token).toBeGreaterThan(locks.n3?.token as number);
  });
});

describe('a query of locks', () => {
  it('lists only the lock that it names', async () => {
    const { cluster, settled, locks, request } = await started();
    await request('n1', {}, 'a');
    await request('n2', { mode: 'shared' }, 'a/b');
    const { locks: queried } = cluster.node('n3');

    expect(await settled(queried.query('a/b'))).toEqual({
      held: [{ name: 'a/b', mode: 'shared', clientId: 'n2', token: locks.n2?.token }],
      pending: [],
    });
    expect(await settled(queried.query('b'))).toEqual({ held: [], pending: [] });
    await expect(queried.query('')).rejects.toThrow('Cannot query the lock ""');
  });

  it.each([
    { event: 'a handover', compacts: false, left: 2100 },
    { event: 'a handover and a compaction', compacts: true, left: 2098 },
  ])('lists one revision despite $event between its pages', async ({ compacts, left }) => {
    const { cluster, settled } = await started(1);
    const { locks, sharedStore } = cluster.node('n1');
    const keys = Array.from({ length: 2100 }, (_, index) =>
      requestKey('a', 'exclusive', `1.${1000 + index}`),
    );
    const value = { ttlMs: 60_000, server: 'worker' };
    await settled(Promise.all(keys.map((key) => sharedStore.attempt(joinCommand(key, value, false)))));
    const readPage = sharedStore.readPage.bind(sharedStore);
    vi.spyOn(sharedStore, 'readPage').mockImplementationOnce(async (...parameters) => {
      const page = await readPage(...parameters);
      for (const key of keys.filter((_, index) => index % 2099 === 0))
        await sharedStore.attempt(deletion(key));
      if (compacts) await sharedStore.attempt({ kind: 'compact', revision: sharedStore.revision });
      return page;
    });

    const { held, pending } = await settled(locks.query());

    expect([held.length, pending.length]).toEqual([1, left - 1]);
  });
});

it.each(['not JSON', 'null', '{}', '{"ttlMs":"never","server":"x"}', '{"ttlMs":1e99,"server":"x"}'])(
  'a request with the invalid value %s stops no member, and expires',
  async (value) => {
    const { cluster, pass, settled, request, holders } = await started();
    const key = requestKey('a', 'exclusive', '9.9');

    await settled(cluster.node('n1').sharedStore.attempt(put(key, bytesOf(value))));
    await request('n2', {});
    await pass(500);

    expect([cluster.failures, holders()]).toEqual([[], ['n2']]);
  },
);
