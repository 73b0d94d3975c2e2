/** A long save pauses no other member. A tick is a millisecond. */

import { expect, it } from 'vitest';
import { ADD, countIn } from './saved-counter.ts';
import { cluster } from './saving-cluster.ts';

it.each(['n1', 'n2'] as const)('a backup whose save takes 12 s on %s takes no lock', async (id) => {
  const { n1, n2, n3, pass, finish, add } = await cluster();
  const saver = { n1, n2 }[id];
  const signals: AbortSignal[] = [];
  for (const { node } of [n1, n2, n3])
    void node.locks.request(node.id, ({ signal }) => new Promise(() => signals.push(signal)));
  await add(1);
  await pass(500);
  saver.slowDown(12_000);

  await finish(saver.node.captureState());
  await pass(1000);

  expect(signals.map(({ aborted }) => aborted)).toEqual([false, false, false]);
});

it('a member in a long save acknowledges a write, and a local read then waits for it', async () => {
  const { n1, n2, pass, finish, add } = await cluster();
  await add(1);
  await pass(100);
  n2.slowDown(3000);
  n2.node.trigger({ type: 'CompactionRequested' });

  expect(countIn(await finish(n2.node.propose(ADD)))).toBe(2);

  expect([n1.counter.count, n2.counter.count]).toEqual([2, 1]);
  expect(countIn(await finish(n2.node.readLocal(ADD)))).toBe(2);
});
