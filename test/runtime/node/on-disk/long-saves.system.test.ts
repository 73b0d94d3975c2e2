/** A long save pauses no other member. A tick is a millisecond. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ADD, countIn } from './saved-counter.ts';
import { cluster, MAX_UNSAVED, MEBIBYTE, machines, PEERS } from './saving-cluster.ts';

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

it('a sole voter hands over to the member that joins, for the long save that this has delayed', async () => {
  const timing = fc.record({
    // Each direction takes a whole number of ticks.
    roundTripTicks: fc.integer({ min: 1, max: 15 }).map((oneWay) => 2 * oneWay),
    writeIntervalTicks: fc.integer({ min: 5, max: 50 }),
  });
  const property = fc.asyncProperty(timing, async ({ roundTripTicks, writeIntervalTicks }) => {
    // The transfer takes over a second, so a save becomes due during it.
    const { n1, n2, pass, finish, add } = machines({ roundTripTicks, bytesPerTick: 20_000 });
    await n1.start({ peers: { n1: PEERS.n1 }, priorities: {} });
    await pass(2000);
    await add(5 * MAX_UNSAVED);
    // From this save, n1 learns that its saves are long.
    n1.slowDown(5000);
    await finish(n1.node.captureState().then(({ source }) => source.close()));
    await pass(3000);

    await n2.start({ peers: { n1: PEERS.n1, n2: PEERS.n2 }, priorities: {}, joinExisting: true });
    await finish(n1.node.reconfigure([{ kind: 'addFutureVoter', id: 'n2', address: PEERS.n2 }]));
    n1.counter.readBytes = 0;
    for (let turn = 0; turn < 200 && n1.counter.readBytes < MEBIBYTE; turn += 1) await pass(10);
    const errors: unknown[] = [];
    let [acknowledgedTick, longestPauseTicks] = [0, 0];
    for (let tick = 0; tick < 4000; tick += writeIntervalTicks) {
      n1.node.propose(ADD).then(
        () => (acknowledgedTick = tick),
        (error) => errors.push(error),
      );
      await pass(writeIntervalTicks);
      longestPauseTicks = Math.max(longestPauseTicks, tick - acknowledgedTick);
    }

    expect(longestPauseTicks).toBeLessThan(1000);
    expect(n2.node.status().leaderId).toBe('n2');
    expect(errors.map(String)).toEqual([]);
  });

  await fc.assert(property, { numRuns: 3 });
});
