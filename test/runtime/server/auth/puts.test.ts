/** Plain puts take a fast path through the API and the state machine. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Caller, callerPrefix } from '../../../../runtime/store/auth/caller.ts';
import { put } from '../../../../runtime/store/build-requests.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { PutEncoder } from '../../../../runtime/store/plain-put.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { TxnRequest } from '../../../../runtime/store/requests.ts';
import { key } from '../../store/kv-driver.ts';

const value = Uint8Array.of(1, 2);

it('a plain put has the same bytes, whichever path encoded its caller', () => {
  const caller = { name: key('Änn'), since: 7 };
  const source = Uint8Array.of(...Buffer.from('key'), ...value);
  const fields = { source, keyStart: 0, keyEnd: 3, valueStart: 3, valueEnd: 5 };

  const command = new PutEncoder().encode(fields, callerPrefix(caller));

  expect(Buffer.from(command)).toEqual(Buffer.from(encodeRequest(put(key('key'), value), caller)));
});

it('a plain put requires the same permissions as one in a transaction', () => {
  const machine = machineWithUsers();
  const sinceOf = (name: string) => machine.auth.users.get(key(name))?.since ?? 0;
  const callers = fc
    .tuple(
      fc.constantFrom('root', 'ann', 'eve', 'nix', ''),
      fc.constantFrom('root', 'ann', 'eve', 'nix', '-'),
    )
    .map(([name, other]): Caller => ({ name: key(name), since: other === '-' ? -1 : sinceOf(other) }));
  const keys = fc.string({ unit: fc.constantFrom('a', 'b', 'c', 'd'), minLength: 1, maxLength: 2 }).map(key);

  fc.assert(
    fc.property(callers, keys, (caller, name) => {
      const plain = put(name, value);
      const inTxn: TxnRequest = { kind: 'txn', comparisons: [], success: [plain], failure: [] };
      const [refusal, other] = [plain, inTxn].map((request) => {
        const [kind, reason] = machine.apply(encodeRequest(request, caller));
        return kind === 0 ? reason : 'accepted';
      });
      expect(refusal).toBe(other);
    }),
  );
});

/** `root` may do everything, `ann` may write from b to d, and `eve` may do nothing. */
function machineWithUsers(): KeyValueMachine {
  const machine = new KeyValueMachine();
  machine.onVersion(STORE_VERSION);
  const permission = { type: 'write', key: key('b'), rangeEnd: key('d') } as const;
  for (const change of [
    ...['root', 'ann', 'eve'].map(
      (user) => ({ action: 'addUser', user: key(user), password: value }) as const,
    ),
    { action: 'grantRole', user: key('root'), role: key('root') } as const,
    { action: 'addRole', role: key('writer') } as const,
    { action: 'grantPermission', role: key('writer'), permission } as const,
    { action: 'grantRole', user: key('ann'), role: key('writer') } as const,
    { action: 'enable', secret: value } as const,
  ])
    machine.apply(encodeRequest({ kind: 'auth', change }));
  return machine;
}
