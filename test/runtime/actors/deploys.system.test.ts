/** The sixth month: changed charts, events that throw, retention and a full store. */

import { describe, expect, it } from 'vitest';
import {
  type AnyStateMachine,
  type AnyStateNodeConfig,
  assign,
  createMachine,
  fromPromise,
  raise,
  sendTo,
} from 'xstate';
import {
  type ActorsOptions,
  actorStore,
  openActors,
  type StoredPosition,
} from '../../../runtime/entry-points/actors.ts';
import { openMachine, openMap } from '../../../runtime/entry-points/raftchart.ts';
import { all, DAY_MS, isDone, newShop, problemsOf, startCluster, startWorker } from './opened-actors.ts';

type States = Record<string, AnyStateNodeConfig>;

/** Starts the actor `a` in the first of the states. `deploy` opens the same actors with another chart. */
async function deployed(states: States, implementations = {}) {
  const cluster = await startCluster();
  const deploy = (next: States, options?: ActorsOptions, provided = implementations) => {
    const config = {
      id: 'm',
      context: {},
      initial: Object.keys(next)[0],
      states: { ...next, end: { type: 'final' } },
    };
    return openActors(cluster, createMachine(config as never, provided), options);
  };
  const first = deploy(states);
  await first.start('a');
  return { cluster, first, deploy };
}

const named = (name: string, message = '') => ({ name, message: expect.stringContaining(message) });
const touch = { type: 'touch' };

describe('a deploy', () => {
  it('that removes a state needs migrate, after which older processes leave the actor alone', async () => {
    const { first, deploy } = await deployed({ old: {} });
    await expect(deploy({ fresh: {} }).send('a', touch)).rejects.toMatchObject(
      named('ChartChangedError', 'migrate'),
    );
    expect(await all(deploy({ fresh: {} }).list())).toMatchObject([{ id: 'a', value: 'old' }]);

    const second = deploy(
      { fresh: {} },
      { version: 2, migrate: (_, from) => ({ value: 'fresh', context: from }) },
    );

    const expected = { value: 'fresh', context: { version: 1, machineId: 'm' } };
    expect(await second.send('a', touch)).toMatchObject(expected);
    await expect(first.send('a', touch)).rejects.toMatchObject(named('ChartChangedError', 'version 2'));
  });

  it.each<[string, (stored: StoredPosition) => unknown]>([
    ['nothing', () => {}],
    ['no context', ({ value }) => ({ value })],
    ['no value', ({ context }) => ({ context })],
    ['a promise', async (stored) => stored],
  ])('whose migrate returns %s leaves the actor as it was', async (_, migrate) => {
    const { first, deploy } = await deployed({ waiting: { entry: assign({ cents: 5 }) } });
    const second = deploy({ waiting: {} }, { version: 2, migrate: migrate as never });

    await expect(second.send('a', touch)).rejects.toMatchObject(
      named('ChartChangedError', 'Return { value, context }'),
    );

    expect((await first.getSnapshot('a'))?.context).toEqual({ cents: 5 });
  });

  it('that renames a state keeps its promise and its timer', async () => {
    const state = {
      invoke: { src: 'job', onDone: { actions: assign({ result: 7 }) } },
      after: { [2 * DAY_MS]: 'end' },
    };
    const { cluster, deploy } = await deployed(
      { old: state },
      { actors: { job: fromPromise(async () => {}) } },
    );
    await cluster.advance(DAY_MS);

    const second = deploy(
      { fresh: state },
      { version: 2, migrate: (stored) => ({ ...stored, value: 'fresh', renamed: { '#m.old': '#m.fresh' } }) },
    );
    startWorker(second);
    await second.waitFor('a', ({ context }) => context.result === 7);
    await cluster.advance(DAY_MS);

    expect(await second.waitFor('a', isDone)).toMatchObject({ value: 'end', context: { result: 7 } });
  });

  it('that adds an invoke to an active state is refused for that actor, which can still be stopped', async () => {
    const { first, deploy } = await deployed({ waiting: {} });
    const second = deploy({ waiting: { invoke: { src: fromPromise(async () => {}) } } });

    await expect(second.send('a', touch)).rejects.toMatchObject(
      named('ChartChangedError', 'has not started'),
    );
    await second.stop('a');

    expect((await first.getSnapshot('a'))?.status).toBe('stopped');
  });

  const jobs = ['x', 'y', 'z'];
  const jobLists = jobs.flatMap((first) => [
    [first],
    ...jobs.flatMap((second) => (second === first ? [] : [[first, second]])),
  ]);
  it.each(jobLists.flatMap((after) => [1, 2].map((version) => ({ after, version }))))(
    'from the invokes x and y to $after, at version $version, never confuses or loses a result',
    async ({ after, version }) => {
      const keepAs = (src: string) => assign(({ event }) => ({ [src]: event.output }));
      const statesWith = (list: string[]) =>
        ({ busy: { invoke: list.map((src) => ({ src, onDone: { actions: keepAs(src) } })) } }) as States;
      const actors = Object.fromEntries(jobs.map((job) => [job, fromPromise(async () => job)]));
      const { deploy } = await deployed(statesWith(['x', 'y']), { actors });

      const second = deploy(statesWith(after), { version });

      const fitting = version === 1 ? ['xy', 'yx'] : ['xy', 'yx', 'x', 'y'];
      if (!fitting.includes(after.join('')))
        return await expect(second.send('a', touch)).rejects.toMatchObject(named('ChartChangedError'));
      startWorker(second);
      const { context } = await second.waitFor('a', ({ context }) => after.every((job) => job in context));
      expect(context).toEqual(Object.fromEntries(after.map((job) => [job, job])));
    },
  );

  it.each([
    ['a timer', { after: { [DAY_MS]: 'end' } }],
    ['an invoke', { invoke: { src: 'job', onDone: 'end' } }],
    ['an invoke with an id', { invoke: { id: 'own', src: 'job', onDone: 'end' } }],
  ])('that adds %s does not lose it to a process with the older chart', async (_, waiting) => {
    const actors = { job: fromPromise(async () => {}) };
    const { cluster, first: newer, deploy } = await deployed({ waiting }, { actors });
    const older = deploy({ waiting: {} });
    await expect(older.send('a', touch)).rejects.toMatchObject(named('ChartChangedError', 'lacks'));
    await cluster.advance(DAY_MS);
    const { worker } = startWorker(older);
    await problemsOf(older);
    await worker.close();

    await cluster.advance(DAY_MS);
    startWorker(newer);

    await newer.waitFor('a', isDone);
  });

  it('that removes a timer drops it at a higher version', async () => {
    const { cluster, deploy } = await deployed({ waiting: { after: { [DAY_MS]: 'end' } } });
    const second = deploy({ waiting: {} }, { version: 2 });

    await second.send('a', touch);

    await cluster.advance(2 * DAY_MS);
    expect((await second.metrics()).overdueMs).toBe(0);
  });

  it('that edits one delay of a state and adds another is refused', async () => {
    const { deploy } = await deployed({ waiting: { after: { [30 * DAY_MS]: 'end' } } });

    const second = deploy({ waiting: { after: { [60 * DAY_MS]: 'end', [7 * DAY_MS]: 'end' } } });

    await expect(second.send('a', touch)).rejects.toThrow('the chart has no place for');
  });

  it('that renames a state keeps the timers of its substates', async () => {
    const state = { initial: 'inner', states: { inner: { after: { [2 * DAY_MS]: '#m.late' } } } };
    const { cluster, deploy } = await deployed({ old: state, late: {} });
    const migrate = () => ({ value: { fresh: 'inner' }, context: {}, renamed: { '#m.old': '#m.fresh' } });
    await cluster.advance(3 * DAY_MS);

    const second = deploy({ fresh: state, late: {} }, { version: 2, migrate });

    expect((await second.send('a', touch)).value).toBe('late');
  });

  it('that gives an actor its first timer starts it at resume', async () => {
    const { deploy } = await deployed({ waiting: {} });
    const second = deploy({ waiting: { after: { 0: 'end' } } });
    startWorker(second);

    await second.resume('a');

    expect((await second.waitFor('a', isDone)).value).toBe('end');
  });

  it('that gives an active state a substate with an entry action is refused', async () => {
    const { deploy } = await deployed({ waiting: {} });

    const second = deploy({ waiting: { initial: 'new', states: { new: { entry: assign({ fee: 5 }) } } } });

    await expect(second.send('a', touch)).rejects.toThrow('"m.waiting.new" without taking the entry actions');
  });

  it.each([
    ['literal', (context: object) => context],
    [
      'computed',
      (context: object) =>
        ({ input }: never) => ({ ...context, id: Object(input).ids?.at(0) }),
    ],
  ])('that adds a field to a %s context is refused until migrate adds it', async (_, contextOf) => {
    const cluster = await startCluster();
    const deploy = (context: object, options?: ActorsOptions) =>
      openActors(cluster, createMachine({ id: 'm', context: contextOf(context) }), options);
    await openActors(cluster, createMachine({ id: 'm', context: { cents: 5, id: 1 } })).start('a');
    await expect(deploy({ cents: 0, fee: 1 }).getSnapshot('a')).rejects.toThrow('lacks the field "fee"');

    const migrate = ({ value, context }: StoredPosition) => ({ value, context: { ...context, fee: 1 } });
    const snapshot = await deploy({ cents: 0, fee: 1 }, { version: 2, migrate }).getSnapshot('a');

    expect(snapshot?.context).toEqual({ cents: 5, id: 1, fee: 1 });
  });

  it('misses no field that the context gives only to other actors', async () => {
    const context = ({ input }: { input: { isPaid?: boolean } }) =>
      input.isPaid ? { plan: 1 } : { days: 30 };
    const actors = openActors(
      await startCluster(),
      createMachine({ id: 'm', context } as never) as AnyStateMachine,
    );
    await actors.start('a', {});

    expect((await actors.send('a', touch)).context).toEqual({ days: 30 });
  });

  it('that renames a delayed event does not drop it at a higher version', async () => {
    const waiting = (type: string) => ({ entry: raise({ type }, { delay: DAY_MS }), on: { [type]: 'late' } });
    const { cluster, deploy } = await deployed({ waiting: waiting('expire'), late: {} } as States);
    const edit = (options: ActorsOptions) =>
      deploy({ waiting: waiting('lapse'), late: {} } as States, options);
    await edit({ version: 2 }).send('a', touch);
    await cluster.advance(2 * DAY_MS);
    await expect(edit({ version: 2 }).send('a', touch)).rejects.toThrow('on: { "expire": {} }');

    const fixed = edit({
      version: 3,
      migrateData: (data, { version }) => (version < 3 ? { type: 'lapse' } : data),
    });

    expect((await fixed.send('a', touch)).value).toBe('late');
  });

  it('cannot leave an active actor in a final state', async () => {
    const { deploy } = await deployed({ waiting: {} });

    const second = deploy(
      { waiting: {} },
      { version: 2, migrate: (stored) => ({ ...stored, value: 'end' }) },
    );

    await expect(second.send('a', touch)).rejects.toMatchObject(named('ChartChangedError', 'a transition'));
  });

  it.each([
    ['a number', (days: number) => [{ waiting: { after: { [days * DAY_MS]: 'end' } } }, {}]],
    [
      'a name',
      (days: number) => [{ waiting: { after: { due: 'end' } } }, { delays: { due: days * DAY_MS } }],
    ],
  ] as [string, (days: number) => [States, object]][])(
    'that edits a delay, given as %s, keeps its start',
    async (_, chart) => {
      const { cluster, deploy } = await deployed(...chart(2));
      const withDays = (days: number) => deploy(chart(days)[0], {}, chart(days)[1]);
      await cluster.advance(3 * DAY_MS);

      expect((await withDays(9).send('a', touch)).value).toBe('waiting');
      const shorter = withDays(3);
      startWorker(shorter);
      await shorter.resume('a');

      await shorter.waitFor('a', isDone);
    },
  );
});

describe('a timer whose delay was computed', () => {
  /** The function returns 30 days at first, and 10 afterwards, like one that counts to a date. */
  async function onDay20(states: States) {
    const opened = await deployed(states, { delays: { left: () => 30 * DAY_MS } });
    await opened.cluster.advance(20 * DAY_MS);
    return opened;
  }

  it.each<[string, States, object]>([
    ['the delay is renamed', { active: { after: { rest: 'end' } } }, { rest: () => 10 * DAY_MS }],
    ['it becomes a constant', { active: { after: { left: 'end' } } }, { left: DAY_MS }],
    ['its state is renamed', { paid: { after: { left: 'end' } } }, { left: () => 99 * DAY_MS }],
  ])('keeps its deadline if %s', async (_, states, delays) => {
    const { cluster, deploy } = await onDay20({ active: { after: { left: 'end' } } });
    const [value = ''] = Object.keys(states);
    const renamed = { 'xstate.after.left.m.active': `xstate.after.${Object.keys(delays)}.m.${value}` };
    const migrate = () => ({ value, context: {}, renamed });
    const edited = deploy(states, { version: 2, migrate }, { delays });
    await edited.send('a', touch);

    await cluster.advance(9 * DAY_MS);
    expect((await edited.send('a', touch)).status).toBe('active');
    await cluster.advance(2 * DAY_MS);

    await expect(edited.send('a', touch)).rejects.toMatchObject(named('ActorFinishedError'));
  });

  it.each<[string, States]>([
    ['a constant one', { active: { after: { [DAY_MS]: 'end' } } }],
    ['one with another target', { active: { after: { left: {} } } }],
  ])('does not get the deadline of %s that is removed', async (_, states) => {
    const { deploy } = await onDay20(states);

    const edited = deploy(
      { active: { after: { rest: 'end' } } },
      {},
      { delays: { rest: () => 30 * DAY_MS } },
    );

    await expect(edited.send('a', touch)).rejects.toThrow('the chart has no place for');
  });

  it('is refused under another name, and counts from now once migrate has dropped it', async () => {
    const { cluster, deploy } = await onDay20({ active: { after: { left: 'end' } } });
    const edit = (renamed: Record<string, null>) =>
      deploy(
        { active: { after: { rest: 'end' } } },
        { version: 2, migrate: (stored) => ({ ...stored, renamed }) },
        { delays: { rest: () => 20 * DAY_MS } },
      );
    await expect(edit({}).send('a', touch)).rejects.toThrow('the chart has no place for');

    const fixed = edit({ 'xstate.after.left.m.active': null });
    await fixed.send('a', touch);
    await cluster.advance(15 * DAY_MS);

    expect((await fixed.send('a', touch)).status).toBe('active');
  });
});

describe.each<[string, AnyStateNodeConfig, AnyStateNodeConfig]>([
  ['a delayed event', {}, { entry: raise({ type: 'late' }, { delay: DAY_MS }), on: { late: 'end' } }],
  ['a result', { invoke: { src: 'job' } }, { invoke: { src: 'job', onDone: 'end' } }],
  ['an error', { invoke: { src: 'broken' } }, { invoke: { src: 'broken', onError: 'end' } }],
  ['the error of a child', { invoke: { src: 'thrower' } }, { invoke: { src: 'thrower', onError: 'end' } }],
  ['the end of a child', { invoke: { src: 'child' } }, { invoke: { src: 'child', onDone: 'end' } }],
] as never)('%s that only the newer chart knows', (_, before, after) => {
  const actors = {
    job: fromPromise(async () => {}),
    broken: fromPromise(() => Promise.reject(new Error('down'))),
    thrower: createMachine({ invoke: { src: fromPromise(() => Promise.reject(new Error('down'))) } }),
    child: createMachine({ initial: 'a', states: { a: { after: { [DAY_MS]: 'b' } }, b: { type: 'final' } } }),
  };

  async function metByOlderWorker() {
    const opened = await deployed({ waiting: after }, { actors });
    const older = opened.deploy({ waiting: before });
    await older.send('a', touch);
    await opened.cluster.advance(DAY_MS);
    const { worker } = startWorker(older);
    expect(await problemsOf(older)).toMatchObject([{ kind: 'event' }]);
    await worker.close();
    return opened;
  }

  it('waits for its worker, even after a step of an older process', async () => {
    const { first: newer } = await metByOlderWorker();

    startWorker(newer);
    await newer.resume('a');

    await newer.waitFor('a', isDone);
  });

  it('is treated as in XState at a higher version that ignores it', async () => {
    const { deploy } = await metByOlderWorker();
    const raised = deploy({ waiting: { ...before, on: { late: {} } } }, { version: 2 });

    startWorker(raised);
    await raised.resume('a');

    await expect
      .poll(async () => (await all(raised.problems())).some(({ kind }) => kind === 'event'))
      .toBe(false);
  });
});

it('a delayed event that no chart has known is dropped, as in XState', async () => {
  const { first } = await deployed({ waiting: { entry: raise({ type: 'late' }, { delay: 0 }) } });

  expect((await first.send('a', touch)).value).toBe('waiting');
  expect((await first.metrics()).stored).toMatchObject({ tasks: 0, problems: 0 });
});

describe('an event on which the chart throws', () => {
  const count = assign({ count: ({ context }) => (context.count ?? 0) + 1 });
  const statesWith = (poison: unknown) =>
    ({
      waiting: {
        entry: ['good', 'poison', 'good'].map((type, delay) => raise({ type }, { delay })),
        on: { good: { actions: count }, poison: { actions: poison } },
      },
    }) as States;

  async function stuck() {
    const opened = await deployed(statesWith(assign(() => JSON.parse('{'))));
    const { worker } = startWorker(opened.first);
    expect(await problemsOf(opened.first)).toMatchObject([
      { id: 'a', kind: 'event', message: expect.stringMatching(/^Syntax/) },
    ]);
    await worker.close();
    return opened;
  }

  it('blocks later events, and is delivered after the fix', async () => {
    const { first, deploy } = await stuck();
    await expect(first.send('a', touch)).rejects.toMatchObject(named('ActorStuckError', 'SyntaxError'));
    expect((await first.getSnapshot('a'))?.context.count).toBe(1);

    const fixed = deploy(statesWith(count));
    startWorker(fixed);
    await fixed.resume('a');

    await fixed.waitFor('a', ({ context }) => context.count === 3);
    expect(await all(fixed.problems())).toEqual([]);
  });

  it('is the only one that skip discards', async () => {
    const { first } = await stuck();

    await first.skip('a');
    await first.skip('a');

    startWorker(first);
    await first.waitFor('a', ({ context }) => context.count === 2);
  });

  it('does not make its promise run again', async () => {
    let runs = 0;
    const src = fromPromise(async () => ++runs);
    const statesWithResult = (actions: unknown) =>
      ({ busy: { invoke: { src, onDone: { target: 'end', actions } } } }) as States;
    const { first, deploy } = await deployed(statesWithResult(assign(() => JSON.parse('{'))));
    const { worker } = startWorker(first);
    await problemsOf(first);
    await worker.close();

    const fixed = deploy(statesWithResult([]));
    startWorker(fixed);
    await fixed.resume('a');

    await fixed.waitFor('a', isDone);
    expect(runs).toBe(1);
  });

  it('is kept from senders after it has killed the workers', async () => {
    const { cluster, first } = await deployed({ waiting: { after: { 0: 'end' } } });
    const claim = { chart: 'm', lane: 'wake', limit: 1, leaseMs: 0, maxCrashes: 1 } as const;

    for (const owner of ['dead', 'next'])
      await openMachine(cluster, actorStore).commands.claim({ ...claim, owner });

    await expect(first.send('a', touch)).rejects.toMatchObject(named('ActorStuckError', 'died'));
  });
});

describe('the store', () => {
  it('deletes a finished actor after retainMs with all that belongs to it, and frees its id', async () => {
    const { cluster, first } = await deployed({ waiting: { after: { [9 * DAY_MS]: 'end' } } });
    const entry = Array(150).fill(sendTo(({ system }) => system.get('m/a'), touch));
    const writers = openActors(cluster, createMachine({ id: 'writer', entry }));
    await writers.start('w');
    await first.stop('a');
    await first.skip('a');
    expect((await first.start('a')).status).toBe('stopped');

    await cluster.advance(DAY_MS);
    startWorker(first);

    await expect.poll(() => first.getSnapshot('a')).toBeUndefined();
    expect((await first.metrics()).stored).toEqual({ actors: 1, tasks: 0, messages: 0, problems: 0 });
    expect(await openMachine(cluster, actorStore).state.queue.entries()).toEqual(new Map());
    expect((await first.start('a')).status).toBe('active');
  });

  it('refuses new actors when it is full, while the others finish and make room', async () => {
    const cluster = await startCluster({ quotaBytes: 100_000 });
    const { order } = newShop();
    const orders = openActors(
      cluster,
      order.provide({ actors: { charge: fromPromise(async () => 'paid' as unknown) as never } }),
    );
    const ids: string[] = [];
    const fill = async () => {
      for (;;) ids.push(await orders.start(`${ids.length}`, { cents: 1 }).then(() => `${ids.length}`));
    };
    await expect(fill()).rejects.toMatchObject({ name: 'StoreFullError' });

    startWorker(orders, { concurrency: 10 });
    for (const id of ids) await orders.send(id, { type: 'approve' });
    await Promise.all(ids.map((id) => orders.waitFor(id, isDone)));
    await cluster.advance(DAY_MS);
    startWorker(orders);

    await expect.poll(async () => (await orders.metrics()).stored.actors).toBe(0);
    await orders.start('again', { cents: 1 });
  });

  it('admits steps into its reserve that would not fit as one command', async () => {
    const cluster = await startCluster({ quotaBytes: 100_000 });
    const actors = openActors(
      cluster,
      createMachine({ id: 'm', on: { touch: { actions: assign({ text: 'x'.repeat(2000) }) } } }),
    );
    const ids = [...'abcd'];
    await Promise.all(ids.map((id) => actors.start(id)));
    const fill = async () => {
      for (let key = 0; ; key++) await openMap(cluster, 'other').set(`${key}`, 'x'.repeat(5000));
    };
    await expect(fill()).rejects.toMatchObject({ name: 'StoreFullError' });

    await Promise.all(ids.map((id) => actors.send(id, touch)));
  });

  it('reports how long work is overdue', async () => {
    const { cluster, first } = await deployed({ waiting: { after: { [DAY_MS]: 'end' } } });
    expect(await first.metrics()).toMatchObject({ overdueMs: 0, steps: 1, conflicts: 0 });

    await cluster.advance(3 * DAY_MS);

    expect(Math.round((await first.metrics()).overdueMs / DAY_MS)).toBe(2);
  });
});
