/** Transfers and backups of the files of a state machine on disk. A tick is a millisecond. */

import { expect, it } from 'vitest';
import { ADD } from './saved-counter.ts';
import { beforeTransfer, cluster, FILE_BYTES, MAX_UNSAVED, MEBIBYTE } from './saving-cluster.ts';

it('a follower that has missed several saves gets the log, even from a restarted leader', async () => {
  const { n1, n2, n3, pass, add } = await cluster();
  n3.machine.crash();
  await add(MAX_UNSAVED);
  for (const { machine } of [n1, n2]) machine.crash();

  for (const member of [n1, n3]) await member.start();
  await pass(5000);

  expect(n3.counter).toMatchObject({ count: MAX_UNSAVED, receivedBytes: 0 });
});

it('a follower with a slow disk has only a window of chunks in memory, and gets each once', async () => {
  const { n1, n3, pass } = await beforeTransfer();
  await n3.start();
  n3.machine.drive.syncTicks = 700;

  let backlogBytes = 0;
  while (n3.counter.restores === 0) {
    await pass(10);
    backlogBytes = Math.max(backlogBytes, n1.counter.readBytes - n3.counter.receivedBytes);
  }

  expect(backlogBytes).toBeLessThan(6 * MEBIBYTE);
  expect(n1.counter.readBytes).toBeLessThan(1.2 * FILE_BYTES);
});

it('a restore that has finished is not abandoned, which could delete the new files', async () => {
  const { n3, pass } = await beforeTransfer();

  await n3.start();
  await pass(10_000);

  expect(n3.counter).toMatchObject({ restores: 1, abandons: 0 });
});

it('a slow transfer delays the save and no write, and the follower then gets the log', async () => {
  const { n1, n3, problems, pass, add } = await beforeTransfer();
  await n3.start();
  n3.machine.drive.syncTicks = 700;

  while (n3.counter.restores === 0) await add(1).then(() => pass(5));
  n3.machine.drive.syncTicks = 0;
  await add(MAX_UNSAVED);
  await pass(2000);

  // That is more than a leader keeps for a follower that is down.
  expect(n1.counter.largestSave).toBeGreaterThan(4 * MAX_UNSAVED);
  expect(n1.counter.readBytes).toBeLessThan(1.2 * FILE_BYTES);
  expect(n3.counter).toMatchObject({ count: n1.counter.count, restores: 1 });
  expect(problems.map((detail) => /while n3 reads .* is (\d)\d\d%/.exec(detail)?.[1])).toEqual([
    '1',
    '2',
    '4',
  ]);
});

it.each(['is cut off', 'verifies the files'])(
  'a transfer goes on after its follower %s for 15 s',
  async (what) => {
    const { n1, n3, wires, timeline, pass, add } = await beforeTransfer();
    if (what === 'verifies the files')
      n3.counter.verify = () => new Promise((done) => timeline.after(15_000, null, done));
    await n3.start();
    while (n3.counter.receivedBytes < FILE_BYTES / 2) await pass(1);

    if (what === 'is cut off') {
      const cut = { shape: 'isolate', server: 2, other: 0, sides: 0 } as const;
      wires.cuts.change(cut, 1);
      timeline.after(15_000, null, () => wires.cuts.change(cut, -1));
    }
    for (let round = 0; round < 250; round += 1) await add(1).then(() => pass(100));

    expect(n1.counter.readBytes).toBeLessThan(1.2 * FILE_BYTES);
    expect(n3.counter).toMatchObject({ count: n1.counter.count, restores: 1 });
  },
);

it.each(['n1', 'n2'] as const)(
  'a backup on %s lasts while it advances, and fails once it has stalled',
  async (id) => {
    const { problems, finish, pass, add, ...members } = await cluster();
    const { source } = await finish(members[id].node.captureState());

    for (let chunks = 0; chunks < 3; chunks += 1) {
      await add(MAX_UNSAVED);
      members[id].node.trigger({ type: 'CompactionRequested' });
      await pass(15_000);
      expect(source.next()).not.toBeNull();
    }
    expect(members[id].counter.count).toBe(3 * MAX_UNSAVED);
    await pass(25_000);

    expect(() => source.next()).toThrow(/the backup had stalled/);
    expect(problems.at(-1)).toContain('A backup has failed');
  },
);

it('a follower that rejects the files again and again does not prevent saves', async () => {
  const { n1, n3, pass, add } = await beforeTransfer();
  n3.counter.verify = () => Promise.reject(new Error('page 7 is malformed'));
  await n3.start();
  await pass(1000);
  const { count } = n1.counter.file;

  for (let round = 0; round < 100; round += 1) await add(1).then(() => pass(250));

  expect(n3.counter.abandons).toBeGreaterThan(2);
  expect(n1.counter.file.count).toBeGreaterThan(count);
});

it('a transfer goes on although its first chunk takes longer than the time between saves', async () => {
  const { n3, pass, add } = await beforeTransfer(200);
  await n3.start();

  for (let round = 0; round < 200; round += 1) await add(1).then(() => pass(50));

  expect(n3.counter.abandons).toBe(0);
  expect(n3.counter.receivedBytes).toBeGreaterThan(MEBIBYTE);
});

it('a backup does not wait for ever for a follower whose disk hangs in a transfer', async () => {
  const { n1, n3, problems, pass, add } = await beforeTransfer();
  await n3.start();
  while (n3.counter.receivedBytes < MEBIBYTE) await pass(1);
  n3.machine.drive.syncTicks = 1e9;
  await add(1);
  let hasBegun = false;

  void n1.node.captureState().then(() => (hasBegun = true));
  await pass(30_000);

  expect(hasBegun).toBe(true);
  expect(problems).toEqual([expect.stringMatching(/^The transfer.*no progress/)]);
});

it('a backup waits for a slow one, but not for one that has stalled', async () => {
  const { n1, pass, finish, add } = await cluster();
  const { source } = await finish(n1.node.captureState());
  await add(1);
  let hasBegun = false;
  void n1.node.captureState().then(() => (hasBegun = true));

  for (let chunks = 0; chunks < 4; chunks += 1) {
    await pass(10_000);
    source.next();
  }
  expect(hasBegun).toBe(false);
  await pass(30_000);

  expect(hasBegun).toBe(true);
  expect(() => source.next()).toThrow(/Cannot finish the backup/);
});

it('a follower that rejects the files of the leader keeps its own, also over a restart', async () => {
  const { n1, n3, problems, pass } = await beforeTransfer();
  const file = { ...n3.counter.file };
  n3.counter.verify = () => Promise.reject(new Error('page 7 is malformed'));
  await n3.start();

  while (problems.length === 0) await pass(10);
  n3.machine.crash();
  await n3.start();

  expect(problems[0]).toContain('page 7 is malformed');
  expect(n3.counter.file).toEqual(file);
  n3.counter.verify = () => undefined;
  await pass(5000);
  expect(n3.counter.count).toBe(n1.counter.count);
});

it("a follower's save of several election timeouts causes no election", async () => {
  const { n1, n2, pass, finish, add } = await cluster();
  const { currentTerm } = n1.node;
  const save = n2.counter.save.bind(n2.counter);
  let endSave = () => {};
  await add(1);
  await pass(100);
  n2.counter.save = (id) => new Promise((resolve) => (endSave = () => resolve(save(id))));

  n2.node.trigger({ type: 'CompactionRequested' });
  const waiting = n1.node.propose(ADD);
  await pass(4000);
  expect(n2.counter.count).toBe(1);
  endSave();
  await finish(waiting);

  expect(n1.node.status()).toMatchObject({ currentTerm, leaderId: 'n1' });
});

it('forceNewCluster keeps the files and the log after them', async () => {
  const { n1, n2, n3, add } = await cluster();
  await add(25);
  for (const { machine } of [n1, n2, n3]) machine.crash();

  await n1.start({ forceNewCluster: true });
  await add(1);

  expect(n1.counter).toMatchObject({ count: 26, restores: 0 });
});

it('a backup begins although each save makes the next one due', async () => {
  const { n1, timeline, pass } = await cluster();
  const save = n1.counter.save.bind(n1.counter);
  n1.counter.save = (id) => new Promise((done) => timeline.after(200, null, () => done(save(id))));
  let hasBegun = false;

  for (let round = 0; round < 150 && !hasBegun; round += 1) {
    void n1.node.propose(ADD);
    if (round === 50) void n1.node.captureState().then(() => (hasBegun = true));
    await pass(10);
  }

  expect(hasBegun).toBe(true);
});

it('a follower that is down delays no save', async () => {
  const { n1, add, pass } = await beforeTransfer();
  n1.counter.largestSave = 0;

  // A leader waits three heartbeats before any save, so faster writes would add to it.
  for (let done = 0; done < MAX_UNSAVED / 2; done += 1) await add(1).then(() => pass(200));

  expect(n1.counter.largestSave).toBeGreaterThan(0);
  expect(n1.counter.largestSave).toBeLessThanOrEqual(MAX_UNSAVED / 8 + 1);
});
