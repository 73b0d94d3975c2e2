import { expect, it } from 'vitest';
import { BatchingSocket, REORDER_MS } from '../../../tools/inspect/serve/batching-socket.ts';

const heartbeat = { kind: 'step', event: { type: 'AppendEntriesRequest' }, after: {} };
const stored = { ...heartbeat, after: { lastLogIndex: 2 } };
const redirected = { ...heartbeat, event: { type: 'ClientProposal' } };
const note = (timeMs: number, kind = 'up') => ({
  type: '@raftchart.note',
  timeMs,
  note: { kind, server: 'n1' },
});
const step = (server: string, timeMs: number, line: object = stored) => ({
  raft: { type: '@raftchart.step', server, timeMs, lines: [line] },
});

/** The messages arrive at time 0. Returns the times of those that the page has at `nowMs`, by batch. */
function batchesAt(nowMs: number, messages: readonly object[]) {
  const batches: { timeMs: number }[][] = [];
  const socket = new BatchingSocket({ bufferedAmount: 0, send: (text) => batches.push(JSON.parse(text)) });
  for (const message of messages) socket.send(JSON.stringify(message), 0);
  socket.sendDue(nowMs);
  return batches.map((batch) => batch.map(({ timeMs }) => timeMs));
}

it('sorts the steps of different servers by time, and waits for late ones', () => {
  const messages = [step('n1', 1), step('n1', 3), { raft: null }, step('n2', 2)];

  expect(batchesAt(REORDER_MS - 1, messages)).toEqual([]);
  expect(batchesAt(REORDER_MS, messages)).toEqual([[1, 2, 3]]);
});

it('lets no step overtake a note, or a step of its own server', () => {
  expect(batchesAt(REORDER_MS, [note(3), step('n1', 2), step('n1', 1)])).toEqual([[3, 2, 1]]);
});

it('puts the end of a server before the reactions of the others', () => {
  expect(batchesAt(REORDER_MS, [step('n1', 1), step('n2', 2), note(3, 'down')])).toEqual([[1, 3, 2]]);
});

it('holds heartbeats back for two seconds', () => {
  const messages = [step('n2', 1, heartbeat), step('n3', 2, heartbeat)];

  expect(batchesAt(1999, messages)).toEqual([]);
  expect(batchesAt(2000, messages)).toEqual([[1, 2]]);
});

it.each([
  ['an entry', step('n2', 2)],
  ['a request that changes nothing', step('n2', 2, redirected)],
  ['a note', note(2)],
])('does not hold back %s', (_, message) => {
  expect(batchesAt(REORDER_MS, [step('n2', 1, heartbeat), message])).toEqual([[1, 2]]);
});
