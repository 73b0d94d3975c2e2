import { expect, it } from 'vitest';
import { LockQueues, lockPrefix, writeValue } from '../../runtime/shared/locks/lock-queues.ts';
import type { ByteString } from '../../runtime/store/byte-string.ts';
import type { KeyValue } from '../../runtime/store/results.ts';

const lock = lockPrefix('a');

function request(name: string, token: number): KeyValue {
  const value = writeValue({ ttlMs: 2000, server: 'n1' });
  const key = `${lock}${name}` as ByteString;
  return { key, value, createRevision: token, modRevision: token, version: 1, lease: 0n };
}

it('a request does not hold the lock while earlier requests may still be unread', () => {
  const queues = new LockQueues({ clock: { nowMs: () => 0 }, onChange: () => {} });

  // Requests are read in key order, not in the order of their fencing tokens.
  queues.begin();
  queues.pairs([request('1.1', 9)]);
  const whileReading = queues.first(lock);
  queues.pairs([request('2.1', 5)]);
  queues.end();

  expect(whileReading).toBeUndefined();
  expect(queues.first(lock)?.token).toBe(5);
});
