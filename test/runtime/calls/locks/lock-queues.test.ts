import { expect, it } from 'vitest';
import { lockPrefix, writeValue } from '../../../../runtime/calls/locks/lock-commands.ts';
import { LockQueues } from '../../../../runtime/calls/locks/lock-queues.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import type { KeyValue } from '../../../../runtime/store/results.ts';

const lock = lockPrefix('a');

function request(name: string, token: number): KeyValue {
  const value = writeValue({ ttlMs: 2000, server: 'n1' });
  const key = `${lock}${name}` as ByteString;
  return { key, value, createRevision: token, modRevision: token, version: 1, lease: 0n };
}

it('a request does not hold the lock while earlier requests may still be unread', () => {
  const turns: string[] = [];
  const queues = new LockQueues({ clock: { nowMs: () => 0 }, onTurn: (key) => turns.push(key) });

  // Requests are read in key order, not in the order of their fencing tokens.
  queues.begin();
  queues.pairs([request('1.1', 9)]);
  const whileReading = [...turns];
  queues.pairs([request('2.1', 5)]);
  queues.end();

  expect(whileReading).toEqual([]);
  expect(turns).toEqual([`${lock}2.1`]);
});
