import { expect, it } from 'vitest';
import { OutcomeUnknownError } from '../../../../runtime/base/errors.ts';
import type { LockQueueEntry } from '../../../../runtime/calls/locks/lock-queues.ts';
import { LockExpiry } from '../../../../runtime/member/member-locks.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';
import type { KvResult } from '../../../../runtime/store/results.ts';

/** Rejects all commands of a turn if there are several, as an overloaded leader does. */
class StrictStore {
  readonly entries = new Map<ByteString, LockQueueEntry>();
  #waiting = 0;

  async attempt(command: KvCommand): Promise<KvResult> {
    this.#waiting += 1;
    await new Promise((resolve) => setImmediate(resolve));
    const isAlone = this.#waiting === 1;
    await new Promise((resolve) => setImmediate(resolve));
    this.#waiting = 0;
    if (!isAlone) throw new OutcomeUnknownError('The leader has too many uncommitted bytes.');
    const text = JSON.stringify(command);
    for (const key of this.entries.keys()) if (text.includes(key)) this.entries.delete(key);
    return { kind: 'txn', revision: 1, succeeded: true, answers: [] } as unknown as KvResult;
  }
}

it('removes expired requests one by one if the leader rejects removing them together', async () => {
  const clock = new VirtualClock();
  const store = new StrictStore();
  for (let token = 10; token < 30; token += 1) {
    const key = `lock/a/${token}` as ByteString;
    store.entries.set(key, { key, token, renewal: token, ttlMs: 100, renewalSeenMs: 0 });
  }
  const { entries } = store;
  const expiry = new LockExpiry({
    clock,
    store,
    entries: () => entries,
    leads: () => true,
    exemptKeys: () => new Set(),
    isStopped: () => false,
  });

  expiry.begin();
  clock.advance(300);
  for (let turn = 0; turn < 100; turn += 1) await new Promise((resolve) => setImmediate(resolve));

  expect([...entries.keys()]).toEqual([]);
});

it('does not remove a request that was renewed before the removal is retried', async () => {
  const clock = new VirtualClock();
  const key = 'lock/a/10' as ByteString;
  const entry: LockQueueEntry = { key, token: 10, renewal: 10, ttlMs: 100, renewalSeenMs: 0 };
  const removals: string[] = [];
  const attempt = (command: KvCommand): Promise<KvResult> => {
    removals.push(JSON.stringify(command));
    entry.renewal += 1;
    return Promise.reject(new OutcomeUnknownError('The leader was paused, and another one leads.'));
  };
  const entries = () => new Map([[key, entry]]);
  const expiry = new LockExpiry({
    clock,
    store: { attempt },
    entries,
    leads: () => true,
    exemptKeys: () => new Set(),
    isStopped: () => false,
  });

  expiry.begin();
  clock.advance(250);
  for (let turn = 0; turn < 10; turn += 1) await new Promise((resolve) => setImmediate(resolve));

  // Both are rejected, because they refer to the renewal that expired.
  expect(removals).toEqual([removals[0], removals[0]]);
});
