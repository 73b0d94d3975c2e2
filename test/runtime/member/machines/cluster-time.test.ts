/** The time of commands and queries, while some clocks are wrong. */

import { describe, expect, it, vi } from 'vitest';
import { NoRoomError } from '../../../../runtime/base/errors.ts';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { REQUEST } from '../../../../runtime/member/machines/clock-poll-keys.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { MachineCluster } from './machine-cluster.ts';

const YEAR_MS = 365 * 86_400_000;
/** Unix time is far from 0, so that a clock can be behind. */
const EPOCH_MS = 50 * YEAR_MS;
const IDS = ['n1', 'n2', 'n3'] as const;
type Offsets = Partial<Record<(typeof IDS)[number], number>>;

let readCount = 0;
const timer = defineMachine({
  name: 'timer',
  state: { unused: map() },
  commands: { time: (_state, _argument, { nowMs }) => nowMs },
  queries: {
    read(_state, _argument, { nowMs }) {
      readCount += 1;
      return nowMs;
    },
  },
});

/** n1 leads. `offsets` may be changed later. */
async function start(offsets: Offsets = {}, requestLimits = {}) {
  const cluster = await MachineCluster.open({ machines: [timer], requestLimits });
  const restart = (id: (typeof IDS)[number]) => cluster.restart(id, {}, () => EPOCH_MS + (offsets[id] ?? 0));
  for (const id of IDS) await restart(id);
  await cluster.elect('n1');
  const errorOf = async (call: Promise<number>) =>
    (await cluster.until(call)) - EPOCH_MS - cluster.clock.nowMs();
  /** How far a command and a query through each member are from the true time, in whole seconds. */
  const errors = async (ids: readonly string[] = IDS) => {
    const found = new Set<number>();
    for (const { commands, queries } of ids.map((id) => openMachine(cluster.node(id), timer)))
      for (const call of [commands.time, queries.read])
        found.add(Math.round((await errorOf(call())) / 1000) + 0);
    return [...found];
  };
  return { cluster, offsets, restart, errors };
}

describe.each(IDS.slice(0, 2).flatMap((id) => [YEAR_MS, -YEAR_MS, 5000].map((ms) => [id, ms] as const)))(
  'if only the clock of %s is off by %i ms',
  (id, ms) => {
    it('from the start, no command or query notices', async () => {
      const { errors } = await start({ [id]: ms });

      expect(await errors()).toEqual([0]);
    });

    it('for a while, none does either, and the time goes on', async () => {
      const { cluster, offsets, errors } = await start();
      await errors();

      offsets[id] = ms;
      expect(await errors()).toEqual([0]);
      await cluster.wait(3000);
      expect(await errors()).toEqual([0]);
      offsets[id] = 0;

      expect(await errors()).toEqual([0]);
      expect(cluster.problems.some(({ kind }) => kind === 'clockSkew')).toBe(Math.abs(ms) === YEAR_MS);
    });

    it('after a restart in a quiet cluster, none does either', async () => {
      const { cluster, offsets, restart, errors } = await start();
      await errors();
      await cluster.wait(5000);

      offsets[id] = ms;
      await restart(id);
      await cluster.elect('n1');

      expect(await errors([id])).toEqual([0]);
    });
  },
);

it('does not follow a jump of the leader that the only other member contradicts', async () => {
  const { cluster, offsets, errors } = await start();
  await errors();
  await cluster.node('n3').stop();

  offsets.n1 = YEAR_MS;

  expect(await errors(['n1', 'n2'])).toEqual([0]);
});

it('a new cluster whose first two clocks disagree waits for the third member', async () => {
  const { cluster, restart } = await start({ n1: -600_000 });
  await cluster.node('n3').stop();

  const dated = openMachine(cluster.node('n1'), timer).commands.time();
  await cluster.wait(2000);
  await restart('n3');

  expect(Math.abs((await cluster.until(dated)) - EPOCH_MS - cluster.clock.nowMs())).toBeLessThan(2000);
});

it('a member that has just started asks again if the only response is lost', async () => {
  const { cluster, offsets, restart, errors } = await start();
  await errors();
  await cluster.node('n3').stop();
  offsets.n1 = YEAR_MS;
  await restart('n1');
  await cluster.elect('n1');
  await cluster.wait(500);
  let responseCount = 0;

  cluster.isLost = ({ from, bytes }) =>
    from === 'n2' && Buffer.from(bytes).includes('machines/clocks/') && responseCount++ === 0;
  // The first call may time out while it waits for the poll.
  await cluster.until(Promise.allSettled([openMachine(cluster.node('n1'), timer).commands.time()]));

  expect(await errors(['n1'])).toEqual([0]);
});

it('a follower whose clock was set back takes over with the time that the log has shown it', async () => {
  const { cluster, offsets, errors } = await start();
  offsets.n2 = -20_000;
  await errors(['n1']);
  await cluster.wait(40_000);

  await cluster.node('n1').stop();
  await cluster.elect('n2');

  expect(await errors(['n2'])).toEqual([0]);
});

it('the first query of a member waits for its poll, instead of taking the time of the last command', async () => {
  const { cluster, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  await restart('n2');
  await cluster.wait(500);
  cluster.isolate('n2');
  cluster.clock.startTimer(2500, () => (cluster.isLost = () => false));

  const nowMs = await cluster.until(openMachine(cluster.node('n2'), timer).queries.read());

  expect(EPOCH_MS + cluster.clock.nowMs() - nowMs).toBeLessThan(2000);
});

it('a follower whose clock has jumped keeps the time of the log, even if no poll gets a response', async () => {
  const { cluster, offsets, errors } = await start();
  await errors(['n1']);
  await cluster.wait(200);
  offsets.n2 = YEAR_MS;
  await cluster.node('n1').stop();
  await cluster.elect('n2');

  cluster.isLost = ({ from, bytes }) => from === 'n3' && Buffer.from(bytes).includes('machines/clocks/');

  expect(await errors(['n2'])).toEqual([0]);
});

it('late responses do not confirm a clock that is some seconds ahead', async () => {
  const { cluster, errors } = await start({ n2: 6000 });
  await errors(['n1']);
  await cluster.wait(100);
  cluster.isolate('n2');
  const query = Promise.allSettled([openMachine(cluster.node('n2'), timer).queries.read()]);
  await cluster.wait(4400);

  cluster.isLost = () => false;
  await cluster.until(query);

  expect(await errors(['n2'])).toEqual([0]);
});

it('a poll passes the queues that the calls have filled which wait for it', async () => {
  const { cluster, errors } = await start({}, { maxOpenRequests: 4 });
  await errors();
  await cluster.wait(200);
  await cluster.node('n1').stop();

  const calls = ['n2', 'n3'].flatMap((id) =>
    Array.from({ length: 4 }, () => openMachine(cluster.node(id), timer).commands.time()),
  );
  const outcomes = await cluster.until(Promise.allSettled(calls));

  expect(outcomes.filter(({ status }) => status === 'fulfilled').length).toBeGreaterThanOrEqual(4);
});

it('follows the jump of a majority, and runs slower after that has gone back', async () => {
  const { cluster, offsets, errors } = await start();
  await errors();

  Object.assign(offsets, { n1: 100_000, n2: 100_000 });
  expect(await errors(['n1'])).toEqual([100]);
  Object.assign(offsets, { n1: 0, n2: 0 });
  await errors(['n1']);
  await cluster.wait(20_000);

  expect(await errors(['n1'])).toEqual([98]);
});

it('a command that a member replays does not confirm its clock', async () => {
  const { cluster, offsets, restart, errors } = await start();
  await errors();
  await cluster.wait(20_000);

  offsets.n2 = -20_000;
  await restart('n2');
  await cluster.wait(5000);
  await cluster.elect('n2');

  expect(await errors(['n2'])).toEqual([0]);
});

it('nor does an earlier one that a later command contradicts, if only two clocks respond', async () => {
  const { cluster, offsets, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  await errors(['n1']);
  await cluster.wait(20_000);
  await cluster.node('n3').stop();

  offsets.n2 = -40_000;
  await restart('n2');
  await cluster.wait(500);
  await cluster.elect('n2');

  expect(await errors(['n2'])).toEqual([0]);
});

it('nor does the very last one, if a third clock responds within 3 s', async () => {
  const { cluster, offsets, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  offsets.n2 = -20_000;
  await restart('n2');
  await cluster.wait(500);
  await cluster.elect('n2');

  cluster.isolate('n3');
  cluster.clock.startTimer(1500, () => (cluster.isLost = () => false));

  expect(await errors(['n2'])).toEqual([0]);
});

it.each(['n1', 'n3'])('after %s is lost, a follower does not rely on an old comparison', async (lost) => {
  const { cluster, errors } = await start();
  await errors();
  const passedMs = 10 * 86_400_000;
  Object.assign(cluster.gainedMs, { n1: passedMs, n2: passedMs + 86_000, n3: passedMs });
  await errors(['n1']);
  await cluster.wait(200);

  await cluster.node(lost).stop();
  if (lost === 'n1') await cluster.elect('n2');

  expect(await errors(['n2'])).toEqual([passedMs / 1000]);
});

describe.each([3000, 8000, 3_600_000])(
  'after a pause of %i ms, in which both its clocks stand still,',
  (ms) => {
    it.each([
      ['a follower', 'n2', 'n1'],
      ['a deposed leader', 'n1', 'n3'],
    ])('the very first queries of %s have the right time', async (_, paused, leader) => {
      const { cluster, errors } = await start();
      await errors();
      if (leader !== 'n1') await cluster.elect(leader);
      const { queries } = openMachine(cluster.node(paused), timer);

      for (const id of IDS) if (id !== paused) cluster.gainedMs[id] = ms;
      const times = await cluster.until(Promise.all([queries.read(), queries.read()]));

      for (const time of times) expect(EPOCH_MS + cluster.clock.nowMs() + ms - time).toBeLessThan(1000);
    });
  },
);

it('a follower does not follow a jump of the leader that its query has shown it', async () => {
  const { cluster, offsets, errors } = await start();
  await errors();
  const { queries } = openMachine(cluster.node('n2'), timer);

  offsets.n1 = YEAR_MS;
  const time = await cluster.until(queries.read());
  const { lastLogIndex } = cluster.node('n2').status();
  await cluster.until(queries.read());

  expect(Math.abs(EPOCH_MS + cluster.clock.nowMs() - time)).toBeLessThan(1000);
  expect(cluster.node('n2').status().lastLogIndex - lastLogIndex).toBeLessThan(2);
});

it('while the clocks agree, only a new leader compares them', async () => {
  const { cluster, errors } = await start();
  await errors();
  await cluster.wait(5000);
  const addedEntries = async () => {
    const before = cluster.node('n2').status().lastLogIndex;
    await errors();
    await cluster.wait(100);
    return cluster.node('n2').status().lastLogIndex - before;
  };

  expect(await addedEntries()).toBe(IDS.length);
  await cluster.elect('n2');
  expect(await addedEntries()).toBeGreaterThan(IDS.length);
  expect(await addedEntries()).toBe(IDS.length);
});

it('the first query after a restart of all members does not get the time of the last command', async () => {
  const { cluster, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  for (const id of IDS) await cluster.node(id).stop();
  for (const id of IDS) await restart(id);

  const nowMs = await cluster.until(openMachine(cluster.node('n2'), timer).queries.read());

  expect(EPOCH_MS + cluster.clock.nowMs() - nowMs).toBeLessThan(2000);
});

it('while no poll can be committed, the time of queries goes on from the latest command', async () => {
  const { cluster, errors } = await start();
  await errors(['n1']);
  const passedMs = 3_600_000;
  Object.assign(cluster.gainedMs, { n1: passedMs, n2: passedMs, n3: passedMs });
  await cluster.wait(500);

  for (const [id, storage] of cluster.storages) storage.isFull = id !== 'n1';
  const nowMs = await cluster.until(openMachine(cluster.node('n1'), timer).queries.read());

  expect(Math.abs(EPOCH_MS + passedMs + cluster.clock.nowMs() - nowMs)).toBeLessThan(2000);
});

it('a query that has to wait for a leader does not take the time of the last command', async () => {
  const { cluster, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  await restart('n2');
  await cluster.wait(500);
  cluster.isolate('n2');
  cluster.clock.startTimer(4500, () => (cluster.isLost = () => false));

  const nowMs = await cluster.until(openMachine(cluster.node('n2'), timer).queries.read());

  expect(EPOCH_MS + cluster.clock.nowMs() - nowMs).toBeLessThan(2000);
});

it('the queries of a leader are not behind because it has replayed a recent command', async () => {
  const { cluster, restart } = await start();
  await cluster.until(openMachine(cluster.node('n1'), timer).commands.time());
  await cluster.wait(1000);
  await restart('n2');
  await cluster.wait(200);
  await cluster.elect('n2');

  const nowMs = await cluster.until(openMachine(cluster.node('n2'), timer).queries.read());

  expect(EPOCH_MS + cluster.clock.nowMs() - nowMs).toBeLessThan(500);
});

it('while no poll can be committed, queries do not queue up', async () => {
  const { cluster, errors } = await start();
  await errors(['n1']);
  Object.assign(cluster.gainedMs, { n1: 3_600_000, n2: 3_600_000, n3: 3_600_000 });
  await cluster.wait(500);
  for (const [id, storage] of cluster.storages) storage.isFull = id !== 'n1';
  const { read } = openMachine(cluster.node('n1'), timer).queries;
  const beganMs = cluster.clock.nowMs();

  await cluster.until(Promise.all(Array.from({ length: 1000 }, () => read())));

  // One poll that fails, and the shorter wait for the next.
  expect(cluster.clock.nowMs() - beganMs).toBeLessThan(11_000);
});

it('a query still waits for a poll if the one before it has only lacked a leader', async () => {
  const { cluster, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  await restart('n2');
  await cluster.wait(500);
  cluster.isolate('n2');
  const { read } = openMachine(cluster.node('n2'), timer).queries;
  await expect(cluster.until(read())).rejects.toThrow();
  cluster.clock.startTimer(3000, () => (cluster.isLost = () => false));

  const nowMs = await cluster.until(read());

  expect(EPOCH_MS + cluster.clock.nowMs() - nowMs).toBeLessThan(2000);
});

it.each([1500, 8000, 60_000])('%i ms after a full disk has room, a query has the right time', async (ms) => {
  const { cluster, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  await restart('n2');
  await cluster.wait(1000);
  const fill = (isFull: boolean) => Object.assign(cluster.storages.get('n2') ?? {}, { isFull });
  const { read } = openMachine(cluster.node('n2'), timer).queries;
  const lagMs = async () => -(await cluster.until(read())) + EPOCH_MS + cluster.clock.nowMs();
  fill(true);
  await cluster.wait(2000);
  expect(await lagMs()).toBeGreaterThan(20_000);

  fill(false);
  await cluster.wait(ms);

  expect(await lagMs()).toBeLessThan(2000);
});

it('after a jump of all clocks, a query that has to wait for a leader has the new time', async () => {
  const { cluster, offsets, errors } = await start();
  await errors();
  cluster.isolate('n2');
  await cluster.wait(1000);
  for (const id of IDS) offsets[id] = 3_600_000;
  cluster.clock.startTimer(4500, () => (cluster.isLost = () => false));

  const nowMs = await cluster.until(openMachine(cluster.node('n2'), timer).queries.read());

  expect(EPOCH_MS + 3_600_000 + cluster.clock.nowMs() - nowMs).toBeLessThan(2000);
});

it('a query whose first poll fails waits for another', async () => {
  const { cluster, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(20_000);
  await restart('n2');
  await cluster.wait(500);
  const attempt = vi
    .spyOn(cluster.node('n2').sharedStore, 'attempt')
    .mockRejectedValueOnce(new NoRoomError());

  const nowMs = await cluster.until(openMachine(cluster.node('n2'), timer).queries.read());

  expect(attempt.mock.calls[0]).toMatchObject([{ key: REQUEST }]);
  expect(EPOCH_MS + cluster.clock.nowMs() - nowMs).toBeLessThan(2000);
});

const partitions = ['n1', 'n2'].flatMap((id) =>
  [0, 20, 40, 60, 80].flatMap((atMs) => [500, 3000, 5500].map((forMs) => [id, atMs, forMs] as const)),
);

it.each(partitions)('queries after a restart, while %s is cut off at %i ms for %i ms', async (...cut) => {
  const [id, atMs, forMs] = cut;
  const { cluster, restart, errors } = await start();
  await errors(['n1']);
  await cluster.wait(5000);
  Object.assign(cluster, { bytesPerMs: 1_000_000, delayMs: 10 });
  await restart('n2');
  await cluster.wait(500);
  cluster.clock.startTimer(atMs, () => cluster.isolate(id));
  cluster.clock.startTimer(atMs + forMs, () => (cluster.isLost = () => false));
  const { read } = openMachine(cluster.node('n2'), timer).queries;
  const calls: Promise<number | null>[] = [];

  for (let count = 0; count < 20; count += 1) {
    const beganMs = EPOCH_MS + cluster.clock.nowMs();
    const lagOf = (nowMs: number) => beganMs - nowMs;
    calls.push(read().then(lagOf, () => null));
    await cluster.wait(400);
  }

  const lags = (await cluster.until(Promise.all(calls))).filter((lagMs) => lagMs !== null);
  expect(lags.length).toBeGreaterThan(10);
  expect(Math.max(...lags)).toBeLessThan(2000);
});

it('a query that needs a comparison runs once, and reports no clock after a jump of all', async () => {
  const { cluster, offsets, errors } = await start();
  await errors();
  for (const id of IDS) offsets[id] = 120_000;
  await cluster.until(openMachine(cluster.node('n1'), timer).commands.time());
  const countBefore = readCount;

  await cluster.until(openMachine(cluster.node('n2'), timer).queries.read());

  expect([readCount - countBefore, cluster.problems]).toEqual([1, []]);
});

it('a member that waits for a third clock is not idle, or its host would stop the timer', async () => {
  const { cluster, offsets, restart, errors } = await start();
  await errors();
  cluster.isolate('n3');
  offsets.n2 = 5000;
  await restart('n2');
  await cluster.wait(500);
  const query = openMachine(cluster.node('n2'), timer).queries.read();
  await cluster.wait(1500);

  expect(cluster.node('n2').status().openRequests).toBe(0);
  expect(cluster.node('n2').unusedState).toBeNull();

  await cluster.until(query);
  expect(cluster.node('n2').unusedState).not.toBeNull();
});
