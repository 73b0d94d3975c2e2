/** The validation of lock commands from untrusted clients. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  isLockKey,
  joinCommand,
  modeOf,
  nameOf,
  requestKey,
} from '../../../../runtime/calls/locks/lock-commands.ts';
import { keysWith } from '../../../../runtime/calls/store-keys.ts';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { checkSharedRequest } from '../../../../runtime/member/untrusted-requests.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { deletion, ifAbsent, put, touch } from '../../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand, PutRequest, TxnRequest } from '../../../../runtime/store/requests.ts';
import { bytesOf } from '../../raft/node-cluster.ts';

const OWNER = 'mH2x0qGk-7Zd';
const INVALID = 'no lock, map, typed machine or table sends it';
const check = (command: KvCommand) =>
  checkSharedRequest(
    'command',
    forStore(encodeCommand({ kind: 'plain', payload: encodeRequest(command) })),
    OWNER,
  );

const key = requestKey('a', 'exclusive', `4.23.${OWNER}`);
const value = { ttlMs: 2000, server: 'worker' };
const join = joinCommand(key, value, false) as PutRequest;
const joinIfAvailable = joinCommand(key, value, true) as TxnRequest;

it('accepts every command that a request sends, whatever the name of its lock', () => {
  const names = fc.string({ unit: fc.constantFrom('/', '1', 'shared-', 'ä', '😀', '\0'), minLength: 1 });
  const modes = fc.constantFrom('shared', 'exclusive');

  fc.assert(
    fc.property(names, modes, fc.boolean(), (name, mode, ifAvailable) => {
      const own = requestKey(name, mode, `4.23.${OWNER}`);
      const commands = [joinCommand(own, value, ifAvailable), touch(own), deletion(own)];

      expect([nameOf(own), modeOf(own)]).toEqual([name, mode]);
      expect(commands.map(check)).toMatchObject(
        ['join', 'renew', 'leave'].map((action) => ({ action, key: own })),
      );
    }),
  );
});

it.each<[string, KvCommand]>([
  ['a value that is not JSON', put(key, bytesOf('{'))],
  ['a value with another field', put(key, bytesOf('{"ttlMs":2000,"server":"worker","more":1}'))],
  ['a TTL of 0', joinCommand(key, { ...value, ttlMs: 0 }, false)],
  ['a TTL above 24 hours', joinCommand(key, { ...value, ttlMs: 86_400_001 }, false)],
  ['a long id', joinCommand(key, { ...value, server: 'x'.repeat(1025) }, false)],
  ['a lease', { ...join, lease: 1n }],
  ['a renewal with a value', { ...join, ignoreValue: true }],
  ['the deletion of a range', { ...deletion(key), rangeEnd: keysWith('lock/').rangeEnd }],
  ['a comparison of other keys', ifAbsent(keysWith('map/'), join)],
  ['a second operation', { ...joinIfAvailable, success: [join, deletion(key)] }],
  ['an operation on failure', { ...joinIfAvailable, failure: [join] }],
  ['an empty transaction', { ...joinIfAvailable, success: [] }],
  ['an invalid key', deletion(requestKey('a', 'exclusive', `x.${OWNER}`))],
  ['a compaction', { kind: 'compact', revision: 1 }],
])('rejects %s', (_, command) => {
  expect(() => check(command)).toThrow(INVALID);
});

it.each([
  '',
  'lock/',
  'lock/0//4.23',
  'lock/2/a/4.23',
  'lock/1/\xff/4.23',
  'lock/1/\u0161/4.23',
  'lock/1/a/',
  'lock/1/a/x',
  'lock/1/a/4.23.short',
  'map/1/a/4.23',
])('rejects the key %j', (other) => {
  expect(isLockKey(other)).toBe(false);
});
