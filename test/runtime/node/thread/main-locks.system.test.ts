/** Locks of nodes that run in other threads. Their jobs run in this thread. */

import { beforeEach, expect, it } from 'vitest';
import { LockLostError, NoLeaderError } from '../../../../runtime/base/errors.ts';
import type { Lock } from '../../../../runtime/calls/locks/locks.ts';
import type { HostedNode } from '../../../../runtime/node/thread/main-node.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { ThreadNodes } from './thread-nodes.ts';

/** The shortest TTL that three election timeouts allow. */
const TTL_MS = 1200;

let first: HostedNode;
let second: HostedNode;

beforeEach(async () => {
  const cluster = await ThreadNodes.prepare('n1', 'n2');
  [first, second] = await Promise.all([cluster.open('n1'), cluster.open('n2')]);
});

/** Acquires the lock, and holds it until `end` or `fail` is called. */
async function hold(node: HostedNode) {
  let held: Lock | undefined;
  let end = (_result: string) => {};
  let fail = (_error: Error) => {};
  const job = (lock: Lock) => {
    held = lock;
    return new Promise<string>((resolve, reject) => {
      [end, fail] = [resolve, reject];
    });
  };
  const result = node.locks.request('invoice/42', { ttlMs: TTL_MS }, job);
  const lock = await eventually('the lock is held', () => held);
  return { lock, result, end: (text: string) => end(text), fail: (error: Error) => fail(error) };
}

it('keeps a lock while its job blocks this thread for longer than the TTL', async () => {
  const { lock, result, end } = await hold(first);
  const next = second.locks.request('invoice/42', ({ token }) => [token, lock.isHeld()]);

  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * TTL_MS);
  const isHeld = lock.isHeld();
  end('paid');

  expect(isHeld).toBe(true);
  expect(await result).toBe('paid');
  const [token, isHeldByBoth] = await next;
  expect(token).toBeGreaterThan(lock.token);
  expect(isHeldByBoth).toBe(false);
});

it('rejects a waiting request if the majority is lost', async () => {
  const cluster = await ThreadNodes.prepare('n1', 'n2');
  const requestLimits = { requestTimeoutMs: 3000 };
  const open = (id: string) => cluster.open(id, { requestLimits });
  const [holder, other] = (await Promise.all([open('n1'), open('n2')])) as [HostedNode, HostedNode];
  const { end, result } = await hold(holder);
  const waiting = other.locks.request('invoice/42', () => 'never');

  // Once a later request has found the lock taken, the waiting request is in the queue.
  await other.locks.request('invoice/42', { ifAvailable: true }, () => undefined);
  await holder.stop();

  await expect(waiting).rejects.toThrow(NoLeaderError);
  end('too late');
  await expect(result).rejects.toThrow(LockLostError);
});
