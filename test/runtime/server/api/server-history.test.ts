/** The server's record of its last hour. */

import { expect, it, test } from 'vitest';
import { CallCounters } from '../../../../runtime/server/api/pages/metrics/call-counters.ts';
import { ServerHistory } from '../../../../runtime/server/api/pages/metrics/server-history.ts';
import { FakeNode, memberOf, n1 } from './fake-node.ts';
import { serve } from './served.ts';

const HOUR_MS = 3_600_000;

it('keeps one record until the role, the term, the leader or a connection changes', () => {
  const node = new FakeNode();
  const history = new ServerHistory(new CallCounters());

  history.noteRole(node.status(), 1000);
  history.noteRole(node.status(), 2000);
  node.leaderId = null;
  node.members = [memberOf(n1, 'n1'), memberOf(2n, 'n2', { isReachable: false })];
  history.noteRole(node.status(), 3000);

  const { term } = node.status();
  expect(history.roles).toEqual([
    { timeMs: 1000, role: 'leader', term, leaderId: n1.toString(16), unreachable: [] },
    expect.objectContaining({ timeMs: 3000, leaderId: null, unreachable: ['2'] }),
  ]);
});

it('counts writes per second, and drops the counts after an hour', () => {
  const calls = new CallCounters();
  const history = new ServerHistory(calls);
  history.noteValues(false, 0);
  const put = calls.method('/etcdserverpb.KV/Put');
  for (let count = 0; count < 20; count += 1) put.end(count < 15 ? 0 : 14, performance.now());
  calls.method('/etcdserverpb.KV/Range').end(0, performance.now());

  history.noteValues(false, 5000);

  expect(history.values).toEqual([
    expect.objectContaining({ timeMs: 5000, doneWrites: 3, failedWrites: 1, isStoreFull: false }),
  ]);
  for (let timeMs = 10_000; timeMs <= HOUR_MS + 5000; timeMs += 5000) history.noteValues(false, timeMs);
  expect(history.values[0]?.timeMs).toBe(10_000);
});

it('starts over if the wall clock is set back', () => {
  const node = new FakeNode();
  const history = new ServerHistory(new CallCounters());
  history.noteRole(node.status(), 2 * HOUR_MS);
  history.noteValues(false, 2 * HOUR_MS);

  history.noteRole(node.status(), HOUR_MS);

  expect(history.roles.map(({ timeMs }) => timeMs)).toEqual([HOUR_MS]);
  expect(history.isDue(HOUR_MS)).toBe(true);
});

test('/metrics?history returns the recorded history as JSON', async () => {
  const { url } = await serve();
  const ask = async () => (await fetch(`${url}/metrics?history`)).json();

  await expect.poll(ask).toEqual({
    roles: [expect.objectContaining({ leaderId: n1.toString(16), unreachable: [] })],
    values: [],
  });
});
