/** The byte counts behind limits stay exact, whatever callers do. */

import { expect, it } from 'vitest';
import { NodeStoppedError, RaftError } from '../../../runtime/base/errors.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { OpenRequests } from '../../../runtime/raft/requests/client-requests.ts';
import { defaultRequestLimits } from '../../../runtime/raft/requests/request-limits.ts';
import { SessionTable } from '../../../runtime/raft/sessions/session-table.ts';

it('a command whose buffer was transferred releases the bytes with which it was admitted', () => {
  const requestLimits = { ...defaultRequestLimits, maxOpenBytes: 100 };
  const requests = new OpenRequests(
    { clock: new VirtualClock(), requestLimits, stateMachine: {} },
    () => undefined,
  );
  const callbacks = { done: () => {}, failed: () => {} };
  const command = new Uint8Array(100);
  requests.admit('command', command, true, callbacks);

  structuredClone(command, { transfer: [command.buffer] });
  requests.failAll(() => new NodeStoppedError('It has stopped.'));

  expect(requests.admit('command', new Uint8Array(100), true, callbacks)).not.toBeInstanceOf(RaftError);
});

it('a session that replaces one with the same salted id leaves the count that a restored replica has', () => {
  const table = new SessionTable(10);
  const session = table.open(7);
  table.record({ session, sequence: 1, acknowledged: 0 }, new Uint8Array(100));

  expect(table.open(6)).toBe(session);

  expect(table.bytes).toBe(SessionTable.decode(table.encode(), 10).bytes);
});
