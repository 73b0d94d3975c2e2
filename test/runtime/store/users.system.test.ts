import fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { ANONYMOUS, type Caller } from '../../../runtime/store/auth/caller.ts';
import { KeyIntervals } from '../../../runtime/store/auth/key-intervals.ts';
import { WITH_USERS } from '../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { AuthChange, KvRequest, PermissionType } from '../../../runtime/store/requests.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import { refusalOf, wholeOf } from '../contracts/snapshot-pieces.ts';
import { ask, compact, del, grant, key, leaseOf, legible, put, range, revoke, txn } from './kv-driver.ts';

const password = Uint8Array.of(1, 2, 3);
const secret = Uint8Array.of(9, 9);
const [root, ann, reader, nothing] = [key('root'), key('ann'), key('reader'), key('')];
const users = {
  add: (user: string) => ({ action: 'addUser', user: key(user), password }) as const,
  delete: (user: string) => ({ action: 'deleteUser', user: key(user) }) as const,
  change: (user: string) => ({ action: 'changePassword', user: key(user), password: secret }) as const,
  grant: (user: string, role: string) => ({ action: 'grantRole', user: key(user), role: key(role) }) as const,
  revoke: (user: string, role: string) =>
    ({ action: 'revokeRole', user: key(user), role: key(role) }) as const,
};
const roles = {
  add: (role: string) => ({ action: 'addRole', role: key(role) }) as const,
  delete: (role: string) => ({ action: 'deleteRole', role: key(role) }) as const,
  allow: (role: string, type: PermissionType, from: string, end = '') =>
    ({
      action: 'grantPermission',
      role: key(role),
      permission: { type, key: key(from), rangeEnd: key(end) },
    }) as const,
  revoke: (role: string, from: string, end = '') =>
    ({ action: 'revokePermission', role: key(role), range: { key: key(from), rangeEnd: key(end) } }) as const,
};
const enable: AuthChange = { action: 'enable', secret };
const disable: AuthChange = { action: 'disable' };

function askAs(machine: KeyValueMachine, caller: Caller, request: KvRequest): unknown {
  const bytes = encodeRequest(request, caller);
  const isQuery = ['range', 'lease', 'leases', 'hash', 'alarms'].includes(request.kind);
  return legible(decodeResult(isQuery ? machine.query(bytes) : machine.apply(bytes)));
}

function machineWith(...changes: readonly AuthChange[]): KeyValueMachine {
  const machine = new KeyValueMachine();
  machine.onVersion(WITH_USERS);
  for (const change of changes)
    expect(ask(machine, { kind: 'auth', change })).toMatchObject({ kind: 'done' });
  return machine;
}

const withRoot = [users.add('root'), users.grant('root', 'root')];
const callerOf = (machine: KeyValueMachine, name: string): Caller => ({
  name: key(name),
  since: machine.auth.users.get(key(name))?.since ?? 0,
});

describe('a change of users and roles', () => {
  const some = [...withRoot, users.add('ann'), roles.add('reader'), roles.allow('reader', 'read', 'a', 'c')];

  it.each<[string, AuthChange, string]>([
    ['a user without a name', users.add(''), 'userEmpty'],
    ['a second user of the same name', users.add('ann'), 'userExists'],
    ['an unknown user', users.delete('bob'), 'userMissing'],
    ['the password of an unknown user', users.change('bob'), 'userMissing'],
    ['a role for an unknown user', users.grant('bob', 'unknown'), 'userMissing'],
    ['an unknown role', users.grant('ann', 'unknown'), 'roleMissing'],
    ['a role that is not granted', users.revoke('ann', 'unknown'), 'roleNotGranted'],
    ['a role without a name', roles.add(''), 'roleNameEmpty'],
    ['a second role of the same name', roles.add('reader'), 'roleExists'],
    ['the deletion of an unknown role', roles.delete('unknown'), 'roleMissing'],
    ['a permission of an unknown role', roles.allow('unknown', 'read', 'a'), 'roleMissing'],
    ['a range that ends before it begins', roles.allow('reader', 'read', 'b', 'a'), 'invalidAuthManagement'],
    ['a permission for no key', roles.allow('reader', 'read', ''), 'invalidAuthManagement'],
    ['a permission that is not granted', roles.revoke('reader', 'a'), 'permissionNotGranted'],
  ])('is rejected for %s, and changes nothing', (_, change, refusal) => {
    const machine = machineWith(...some);
    const before = wholeOf(machine.snapshot());

    expect(ask(machine, { kind: 'auth', change })).toBe(refusal);
    expect(wholeOf(machine.snapshot())).toEqual(before);
  });

  it('raises the auth revision, unless there is nothing to change', () => {
    const machine = machineWith(...some, users.grant('ann', 'reader'));
    expect(machine.auth.revision).toBe(7);

    machineChange(machine, users.grant('ann', 'reader'));
    machineChange(machine, enable);
    machineChange(machine, enable);
    expect(machine.auth).toMatchObject({ revision: 7, isEnabled: true });

    machineChange(machine, disable);
    machineChange(machine, disable);
    expect(machine.auth).toMatchObject({ revision: 8, isEnabled: false });
  });

  it('replaces a permission for the same range, and removes a deleted role from its users', () => {
    const machine = machineWith(
      ...some,
      users.grant('ann', 'reader'),
      roles.allow('reader', 'write', 'a', 'c'),
    );
    expect(machine.auth.roles.get(reader)).toEqual([{ type: 'write', key: 'a', rangeEnd: 'c' }]);

    machineChange(machine, roles.delete('reader'));
    expect(machine.auth.users.get(ann)?.roles.size).toBe(0);
  });

  it('cannot enable authentication without root, nor take root away afterwards', () => {
    const machine = machineWith();
    expect(machineChange(machine, enable)).toBe('rootUserMissing');
    machineChange(machine, users.add('root'));
    expect(machineChange(machine, enable)).toBe('rootRoleMissing');
    machineChange(machine, users.grant('root', 'root'));
    machineChange(machine, enable);

    const asRoot = (change: AuthChange) =>
      askAs(machine, callerOf(machine, 'root'), { kind: 'auth', change });
    for (const change of [users.delete('root'), users.revoke('root', 'root'), roles.delete('root')])
      expect(asRoot(change)).toBe('invalidAuthManagement');
    expect(machine.auth.users.get(root)?.roles.has(root)).toBe(true);
  });

  it('is unknown at the first version of the machine, as in earlier builds', () => {
    const machine = new KeyValueMachine();

    expect(ask(machine, { kind: 'auth', change: users.add('ann') })).toBe('malformed');
    expect(askAs(machine, ANONYMOUS, put('a'))).toBe('malformed');
    expect(ask(machine, range('a'))).toMatchObject({ revision: 1 });
  });
});

function machineChange(machine: KeyValueMachine, change: AuthChange): unknown {
  const caller = machine.auth.isEnabled ? callerOf(machine, 'root') : undefined;
  return legible(decodeResult(machine.apply(encodeRequest({ kind: 'auth', change }, caller))));
}

describe('while authentication is enabled', () => {
  let machine: KeyValueMachine;
  let user: Caller;
  beforeEach(() => {
    machine = machineWith(
      ...withRoot,
      users.add('ann'),
      roles.add('reader'),
      roles.add('writer'),
      roles.allow('reader', 'read', 'a', 'c'),
      roles.allow('reader', 'read', 'c', 'e'),
      roles.allow('writer', 'write', 'b'),
      users.grant('ann', 'reader'),
      users.grant('ann', 'writer'),
    );
    for (const request of [grant(1n), grant(2n), put('b', '', { lease: 1n }), put('x', '', { lease: 2n })])
      expect(ask(machine, request)).toMatchObject({ revision: expect.any(Number) });
    machineChange(machine, enable);
    user = callerOf(machine, 'ann');
  });

  it.each<[string, KvRequest]>([
    ['a read of two adjacent ranges', range('a', { rangeEnd: key('e') })],
    ['a put', put('b')],
    ['a put that returns the previous pair', put('b', '', { prevKv: true })],
    ['a put with a lease', put('b', '', { lease: 1n })],
    ['a deletion', del('b', { prevKv: true })],
    ['a new lease', grant(7n)],
    ['the revocation of a lease', revoke(1n)],
    ['a read of a lease', leaseOf(1n)],
    ['a read of a lease of other keys, without the keys', { ...leaseOf(2n), withKeys: false }],
    ['the alarms', { kind: 'alarms' }],
  ])('a user may send %s', (_, request) => {
    expect(askAs(machine, user, request)).toMatchObject({ revision: expect.any(Number) });
  });

  const forbidden: readonly [string, KvRequest][] = [
    ['a read beyond the ranges', range('a', { rangeEnd: key('f') })],
    ['a read of all keys', range('a', { rangeEnd: key('\0') })],
    ['a put of a key that it may only read', put('a')],
    ['a deletion of more keys', del('b', { rangeEnd: key('c') })],
    ['a put with a lease of other keys', put('b', '', { lease: 2n })],
    ['a comparison of another key', txn([compare('x')], [])],
    ['a transaction that puts another key', txn([], [put('x')])],
    ['a transaction that would put another key on its other side', txn([], [], [put('x')])],
    ['a nested put', txn([], [txn([], [put('x')])])],
    ['the revocation of a lease of other keys', revoke(2n)],
    ['a read of a lease of other keys', leaseOf(2n)],
    ['a read of all leases', { kind: 'leases', from: nothing }],
    ['a compaction', compact(2)],
    ['a change of users', { kind: 'auth', change: users.add('bob') }],
    ['a change of the alarms', { kind: 'alarm', action: 'deactivate', member: 1n }],
    ['a hash', { kind: 'hash', revision: 0, from: nothing, seed: 0 }],
  ];
  it.each(forbidden)(
    'a user may not send %s; root may, and a client without a login may not',
    (_, request) => {
      const before = wholeOf(machine.snapshot());
      expect(askAs(machine, user, request)).toBe('permissionDenied');
      expect(askAs(machine, ANONYMOUS, request)).toBe('userEmpty');
      expect(wholeOf(machine.snapshot())).toEqual(before);

      expect(askAs(machine, callerOf(machine, 'root'), request)).toMatchObject({ kind: expect.any(String) });
    },
  );

  it('requests in slices need the same permissions', () => {
    const sliced = new KeyValueMachine({ limits: { keysAtOnce: 0, unitsPerSlice: 1 } });
    const sink = sliced.restore();
    sink.write(wholeOf(machine.snapshot()));
    sink.finish();

    for (const request of [del('x'), txn([], [put('x')])])
      expect(legible(decodeResult(sliced.applyInSlices(encodeRequest(request, user)) as Uint8Array))).toBe(
        'permissionDenied',
      );
  });

  it('commands of clients need a user, even if their server does not know yet that it is enabled', () => {
    for (const request of [put('b'), del('b'), txn([], [put('b')]), grant(9n), revoke(1n)])
      expect(ask(machine, request)).toBe('userEmpty');
  });

  it('commands of the servers themselves need none', () => {
    const token = ask(machine, { kind: 'takeExpiryToken' }) as { token: number };
    const alarm = { kind: 'alarm', action: 'activate', member: 1n } as const;
    for (const request of [revoke(1n, token.token), compact(2), alarm])
      expect(ask(machine, request)).toMatchObject({ revision: expect.any(Number) });
  });

  it('a token is invalid after a new password, and after the user was deleted', () => {
    machineChange(machine, users.change('ann'));
    expect(askAs(machine, user, put('b'))).toBe('invalidToken');

    const later = callerOf(machine, 'ann');
    expect(askAs(machine, later, put('b'))).toMatchObject({ kind: 'put' });
    machineChange(machine, users.delete('ann'));
    expect(askAs(machine, later, put('b'))).toBe('invalidToken');
    machineChange(machine, users.add('ann'));
    expect(askAs(machine, later, put('b'))).toBe('invalidToken');
  });

  it('a certificate names a user without a token', () => {
    expect(askAs(machine, { name: ann, since: 0 }, put('b'))).toMatchObject({ kind: 'put' });
    expect(askAs(machine, { name: key('unknown'), since: 0 }, put('b'))).toBe('permissionDenied');
    expect(askAs(machine, { name: nothing, since: 0 }, put('b'))).toBe('permissionDenied');
  });

  it('new permissions apply immediately', () => {
    machineChange(machine, roles.allow('writer', 'readwrite', 'x', '\0'));
    expect(askAs(machine, user, put('y'))).toMatchObject({ kind: 'put' });

    machineChange(machine, users.revoke('ann', 'writer'));
    expect(askAs(machine, user, put('y'))).toBe('permissionDenied');
  });
});

function compare(name: string) {
  return { key: key(name), rangeEnd: nothing, result: 'equal', target: 'mod', value: 0 } as const;
}

describe('a snapshot with users and roles', () => {
  const changes = [
    ...withRoot,
    users.add('ann'),
    ...Array.from({ length: 300 }, (_, at) => roles.add(`${at}`.padStart(500, 'r'))),
    roles.add('reader'),
    roles.allow('reader', 'readwrite', 'a', '\0'),
    users.grant('ann', 'reader'),
    enable,
  ];

  it('restores them, and later changes are not part of it', () => {
    const machine = machineWith(...changes);
    const source = machine.snapshot();
    machineChange(machine, users.delete('ann'));
    const snapshot = wholeOf(source);
    const restored = new KeyValueMachine();

    expect(refusalOf(restored, [snapshot])).toBeNull();
    expect(snapshot[6]).toBe(4);
    expect(wholeOf(restored.snapshot())).toEqual(snapshot);
    expect(restored.auth).toMatchObject({ isEnabled: true, revision: 307, secret });
    expect(askAs(restored, callerOf(restored, 'ann'), put('b'))).toMatchObject({ kind: 'put' });
    expect(askAs(restored, callerOf(restored, 'ann'), put('A'))).toBe('permissionDenied');
  });
});

describe('united ranges', () => {
  const name = fc.string({ unit: fc.constantFrom('a', 'b', '\0'), minLength: 1, maxLength: 3 }).map(key);
  const rangeEnd = fc.oneof(fc.constantFrom('', '\0').map(key), name);
  const anyRange = fc.record({ key: name, rangeEnd });
  const keys = (function* all(prefix = ''): Generator<string> {
    for (const unit of ['\0', 'a', 'b']) {
      yield prefix + unit;
      if (prefix.length < 4) yield* all(prefix + unit);
    }
  })();
  const allKeys = [...keys];
  const holds = (each: { key: string; rangeEnd: string }, one: string) =>
    one === each.key || (one >= each.key && (each.rangeEnd === '\0' || one < each.rangeEnd));

  it('contain a range if, and only if, they contain each of its keys', () => {
    fc.assert(
      fc.property(fc.array(anyRange, { maxLength: 4 }), anyRange, (ranges, asked) => {
        const intervals = new KeyIntervals(ranges);
        const wanted = allKeys.filter((each) => holds(asked, each));
        const contains = wanted.every((each) => ranges.some((range) => holds(range, each)));
        expect(intervals.contains(asked)).toBe(contains);
        const inGaps = allKeys.filter((each) =>
          intervals.gaps().some(({ start, end }) => each >= start && (end === undefined || each < end)),
        );
        expect(inGaps).toEqual(allKeys.filter((each) => !ranges.some((range) => holds(range, each))));
      }),
    );
  });
});
