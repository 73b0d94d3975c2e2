/** When a leader hands over for a save, and when it does not. A tick is a millisecond. */

import { expect, it } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { ADD, SavedCounter } from './saved-counter.ts';
import { beforeTransfer, cluster, FILE_BYTES, MAX_UNSAVED } from './saving-cluster.ts';

type Cluster = Awaited<ReturnType<typeof cluster>>;

/** Begins a write every 50 ms, without a session, and returns the longest latency. None may fail. */
async function writeFor({ timeline, pass, finish }: Cluster, node: RaftNode, ticks: number) {
  const writes: Promise<number>[] = [];
  for (const endTick = timeline.tick + ticks; timeline.tick < endTick; await pass(50)) {
    const beganTick = timeline.tick;
    writes.push(node.propose(ADD).then(() => timeline.tick - beganTick));
  }
  return Math.max(...(await finish(Promise.all(writes))));
}

const leaderOf = ({ n1, n2, n3 }: Cluster) => (n1.node.status().leaderId === 'n2' ? n2 : n3).node;

it('saves of 300 ms change no leader', async () => {
  const started = await cluster();
  const { n1, n2, n3 } = started;
  const { currentTerm } = n1.node;
  for (const member of [n1, n2, n3]) member.slowDown(300);

  await writeFor(started, n2.node, 4000);

  expect(n1.node.currentTerm).toBe(currentTerm);
  expect(n1.counter.file.count).toBeGreaterThan(50);
});

it('writes go on when the saves of all members become long at the same entry', async () => {
  const started = await cluster();
  const { n1, n2, n3 } = started;
  for (const member of [n1, n2, n3]) member.slowDown(3000);

  const longestTicks = await writeFor(started, n1.node, 15_000);

  expect(longestTicks).toBeLessThan(1000);
  for (const { counter } of [n1, n2, n3]) expect(counter.file.count).toBeGreaterThan(50);
});

it('a leader whose last save was long hands over before a save that blocks its process', async () => {
  const started = await cluster();
  const { n1, n2, pass, finish, add } = started;
  await add(1);
  n1.slowDown(3000);
  (await finish(n1.node.captureState())).source.close();
  await pass(2500);
  await finish(leaderOf(started).transferLeadership('n1'));
  await pass(100);
  const leaders: unknown[] = [];
  n1.counter.save = (id) => {
    leaders.push(n1.node.status().leaderId);
    n1.machine.block(3000);
    return SavedCounter.prototype.save.call(n1.counter, id);
  };

  const longestTicks = await writeFor(started, n2.node, 2500);

  expect(leaders).toEqual([expect.stringMatching(/n2|n3/)]);
  expect(longestTicks).toBeLessThan(200);
});

it('a leader saves after 30 s if the saves of the others never end', async () => {
  const { n1, n2, n3, pass, add } = await cluster();
  for (const { counter } of [n2, n3]) counter.save = () => new Promise(() => {});
  await add(MAX_UNSAVED / 4);

  await pass(29_000);
  expect(n1.counter.file.count).toBe(0);
  await pass(2000);

  expect(n1.counter.file.count).toBe(MAX_UNSAVED / 4);
});

it('the long save after a transfer waits until the follower needs no second one', async () => {
  const started = await beforeTransfer(5000);
  const { n1, n2, n3, pass, finish, add } = started;
  await add(1);
  n1.slowDown(1000);
  (await finish(n1.node.captureState())).source.close();
  await pass(2500);
  await finish(n2.node.transferLeadership('n1'));
  await n3.start();

  const writes: Promise<unknown>[] = [];
  for (; n3.counter.restores === 0; await pass(20)) writes.push(n1.node.propose(new Uint8Array(40_000)));
  await finish(Promise.all(writes));
  await pass(10_000);

  expect(n3.counter).toMatchObject({ count: n1.counter.count, receivedBytes: FILE_BYTES });
  expect(n1.counter.file.count).toBe(n1.counter.count);
});

it('a leader does not wait for a successor until its short save would be long', async () => {
  const started = await cluster();
  const { n1, n2, n3 } = started;
  n1.slowDown(200);
  await writeFor(started, n1.node, 2000);
  for (const { counter } of [n2, n3]) counter.save = () => new Promise(() => {});

  await writeFor(started, n1.node, 6000);

  expect(n1.counter.count - n1.counter.file.count).toBeLessThan(MAX_UNSAVED / 2);
});

it('a write to a map waits for a save of 8 s from which no other voter can take over', async () => {
  const { n1, n2, n3, pass, finish, add } = await cluster();
  const map = openMap(n1.node, 'map');
  await finish(map.set('key', 1));
  for (const member of [n2, n3]) member.slowDown(60_000);
  n1.slowDown(8000);
  await add(MAX_UNSAVED / 4);
  await pass(30_500);

  const writes = await finish(Promise.allSettled([map.set('key', 2), n1.node.propose(ADD)]));

  const refusal = { outcome: 'refused', message: expect.stringContaining('the leader is saving') };
  expect(writes).toMatchObject([{ status: 'fulfilled' }, { reason: refusal }]);
});

it('a leader job keeps its leadership while it takes a backup whose save lasts a second', async () => {
  const { n1, finish, add } = await cluster();
  await add(1);
  n1.slowDown(1000);

  const backingUp = n1.node.whileLeading(async ({ signal }) => {
    (await n1.node.captureState()).source.close();
    expect(signal.aborted).toBe(false);
  });

  const { currentTerm } = n1.node;
  await finish(backingUp);
  expect(n1.node.currentTerm).toBe(currentTerm);
});

it('a leader whose last save has blocked its process does not hand over before the next', async () => {
  const { n1, pass, finish, add } = await cluster();
  const leaders: unknown[] = [];
  n1.counter.save = (id) => {
    leaders.push(n1.node.status().leaderId);
    n1.machine.block(3000);
    return SavedCounter.prototype.save.call(n1.counter, id);
  };

  for (let round = 0; round < 2; round += 1) {
    await add(1);
    (await finish(n1.node.captureState())).source.close();
    // If the block has caused an election, leadership returns to n1 by its priority.
    do await pass(4000);
    while (n1.node.status().leaderId !== 'n1');
  }

  expect(leaders).toEqual(['n1', 'n1']);
});
