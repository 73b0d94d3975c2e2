/** The limit on the results that the sessions of the shared store cache. */

import { expect, it } from 'vitest';
import { keyOfText } from '../../../../runtime/calls/store-keys.ts';
import { forStore } from '../../../../runtime/calls/store-prefix.ts';
import { defineMachine, handlersOf } from '../../../../runtime/member/machines/define-machine.ts';
import { NodeMachine } from '../../../../runtime/member/node-machine.ts';
import { absentMachine } from '../../../../runtime/raft/absent-machine.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { decodeSessionResponse, encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { SessionTable } from '../../../../runtime/raft/sessions/session-table.ts';
import { call, put } from '../../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvCommand } from '../../../../runtime/store/requests.ts';

const idle = defineMachine({ name: 'idle', state: {}, commands: { run: () => 'result' } });
const typed = call(keyOfText('idle.run'), new Uint8Array(0));
/** Returns the previous value, and is much cheaper to apply than eight typed commands with 1 MiB each. */
const swap = { ...put(keyOfText('map/1/m/k'), new Uint8Array(8 * 2 ** 20)), prevKv: true };

/** A replica with the sessions 1 and 2, and a function that applies a call which acknowledges nothing. */
function replica() {
  const machine = new NodeMachine(absentMachine, new VirtualClock(), 1, { handlers: handlersOf([idle], 1) });
  for (const _ of [1, 2]) machine.apply(forStore(encodeCommand({ kind: 'open' })));
  return (session: number, sequence: number, command: KvCommand) => {
    const payload = encodeRequest(command);
    const envelope = encodeCommand({ kind: 'call', session, sequence, acknowledged: 0, payload });
    return decodeSessionResponse(machine.apply(forStore(envelope))).status;
  };
}

it('above 128 MiB of unacknowledged results, a typed command evicts their session, and no modest one', () => {
  const apply = replica();
  apply(1, 1, typed);
  for (let sequence = 1; sequence <= 16; sequence += 1) apply(2, sequence, swap);
  expect([apply(2, 17, typed), apply(2, 17, typed)]).toEqual(['done', 'done']);

  // Earlier releases apply this command too, and evict nothing. So it must not evict here either.
  expect([apply(2, 18, swap), apply(2, 18, swap)]).toEqual(['done', 'done']);
  apply(2, 19, typed);

  expect([apply(1, 1, typed), apply(2, 19, typed)]).toEqual(['done', 'expired']);
});

it('a table evicts the same sessions after a restore: large ones, the least recently used first', () => {
  const original = new SessionTable(10);
  for (const bytes of [1, 50, 60, 1000]) {
    const session = original.open();
    original.record({ session, sequence: 1, acknowledged: 0 }, new Uint8Array(bytes));
  }
  original.record({ session: 4, sequence: 2, acknowledged: 1 }, new Uint8Array(2));

  for (const table of [SessionTable.decode(original.encode(), 10), original]) {
    const sizes = [1, 2, 3].map(() => {
      table.evictLarge();
      return table.bytes;
    });

    expect(sizes).toEqual([63, 3, 1]);
  }
});
