/** Starting, sending, reading, timers and messages. */

import { describe, expect, expectTypeOf, it } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  type InspectionEvent,
  sendTo,
  setup,
} from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { all, DAY_MS, isDone, newShop, startCluster, startWorker } from './opened-actors.ts';

const { order } = newShop();

describe('an event', () => {
  it('survives the loss of the leader, and the restart of all members', async () => {
    const cluster = await startCluster({ size: 3 });
    const orders = openActors(cluster, order);
    await orders.start('a', { cents: 1 });

    await cluster.kill(await cluster.leader());
    await orders.send('a', { type: 'add', cents: 2 });
    for (const id of cluster.ids) await cluster.restart(id);

    expect((await openActors(cluster, order).getSnapshot('a'))?.context).toEqual({ cents: 3 });
  });

  it('counts once, however many processes send to the actor and repeat its key', async () => {
    const cluster = await startCluster();
    const processes = [1, 2, 3].map(() => openActors(cluster, order));
    await Promise.all(processes.map((orders) => orders.start('a', { cents: 0 })));

    const sends = processes.flatMap((orders) => [
      ...['x', 'y'].map((key) => orders.send('a', { type: 'add', cents: 100 }, { key })),
      orders.send('a', { type: 'add', cents: 1 }),
    ]);
    await Promise.all(sends);

    expect((await processes[0]?.getSnapshot('a'))?.context.cents).toBe(203);
  });

  it('is not judged by what its process has cached', async () => {
    const cluster = await startCluster();
    const [one, other] = [openActors(cluster, order), openActors(cluster, order)];
    await one.start('a', { cents: 0 });
    await one.send('a', { type: 'add', cents: 1 }, { key: 'x' });
    await other.send('a', { type: 'add', cents: 10 });

    expect((await one.send('a', { type: 'add', cents: 1 }, { key: 'x' })).context.cents).toBe(11);
  });

  it('has no effect if the chart throws', async () => {
    const fail = assign(() => JSON.parse('{'));
    const machine = createMachine({
      id: 'm',
      initial: 'a',
      states: { a: { on: { go: 'b' } }, b: { entry: fail } },
    });
    const actors = openActors(await startCluster(), machine);
    await actors.start('a');

    await expect(actors.send('a', { type: 'go' })).rejects.toThrow(SyntaxError);

    expect(await actors.getSnapshot('a')).toMatchObject({ status: 'active', value: 'a' });
  });

  it('is refused by an actor that is missing or has finished, unless its key is known', async () => {
    const orders = openActors(await startCluster(), order);
    await orders.start('a', { cents: 1 });
    await orders.send('a', { type: 'approve' }, { key: 'x' });
    await orders.stop('a');

    await expect(orders.send('b', { type: 'approve' })).rejects.toMatchObject({ name: 'NoSuchActorError' });
    await expect(orders.send('a', { type: 'approve' })).rejects.toMatchObject({ name: 'ActorFinishedError' });
    expect((await orders.send('a', { type: 'approve' }, { key: 'x' })).status).toBe('stopped');
  });

  it('is typed by the machine, as are the input and the states', async () => {
    const orders = openActors(await startCluster(), order);

    const snapshot = await orders.start('a', { cents: 1 });

    expect(snapshot.context.cents).toBe(1);
    expectTypeOf(snapshot.context.cents).toBeNumber();
    expectTypeOf(orders.start).parameter(1).toEqualTypeOf<{ cents: number }>();
    // @ts-expect-error: the machine has no such event.
    await orders.send('a', { type: 'refund' });
    // @ts-expect-error: the machine has no such state.
    await all(orders.list({ state: 'refunded' }));
  });
});

describe('a timer', () => {
  it('fires after three days and a restart, and not before', async () => {
    const cluster = await startCluster();
    await openActors(cluster, order).start('a', { cents: 1 });
    await cluster.restart('n1');
    const orders = openActors(cluster, order);
    startWorker(orders);

    await cluster.advance(3 * DAY_MS - 3_600_000);
    expect((await orders.send('a', { type: 'add', cents: 1 })).value).toBe('waiting');
    await cluster.advance(3_600_000);

    expect((await orders.waitFor('a', isDone)).value).toBe('expired');
  });

  it('is not overtaken by a later event, even without a worker', async () => {
    const cluster = await startCluster();
    const orders = openActors(cluster, order);
    await orders.start('a', { cents: 1 });

    await cluster.advance(3 * DAY_MS);

    await expect(orders.send('a', { type: 'approve' })).rejects.toMatchObject({ name: 'ActorFinishedError' });
    expect((await orders.getSnapshot('a'))?.value).toBe('expired');
  });
});

describe('a message to another actor', () => {
  const asker = setup({ types: { context: {} as { replies: number[] } } }).createMachine({
    id: 'asker',
    context: { replies: [] },
    on: {
      ask: {
        actions: sendTo(
          ({ system, event }) => system.get(event.to),
          ({ self, event }) => ({ type: 'double', number: event.number, replyTo: self }),
        ),
      },
      reply: { actions: assign({ replies: ({ context, event }) => [...context.replies, event.number] }) },
    },
  });
  const doubler = createMachine({
    id: 'doubler',
    types: { events: {} as { type: 'double'; number: number; replyTo: AnyActorRef } },
    on: {
      double: {
        actions: sendTo(
          ({ event }) => event.replyTo,
          ({ event }) => ({ type: 'reply', number: 2 * event.number }),
        ),
      },
    },
  });

  it('arrives once and in order, and can be answered; one to a missing actor is kept', async () => {
    const cluster = await startCluster();
    const [askers, doublers] = [openActors(cluster, asker), openActors(cluster, doubler)];
    await Promise.all([askers.start('a'), doublers.start('d')]);
    await askers.send('a', { type: 'ask', to: 'doubler/missing', number: 0 });
    for (const number of [1, 2, 3]) await askers.send('a', { type: 'ask', to: 'doubler/d', number });

    startWorker(askers);
    startWorker(doublers);
    startWorker(openActors(cluster, doubler));

    const { context } = await askers.waitFor('a', (snapshot) => snapshot.context.replies.length >= 3);
    expect(context.replies).toEqual([2, 4, 6]);
    expect((await askers.metrics()).stored).toEqual({ actors: 2, tasks: 0, messages: 1, problems: 1 });
  });

  it('is not overtaken by a later event', async () => {
    const cluster = await startCluster();
    const actors = openActors(cluster, asker);
    const writer = createMachine({
      id: 'writer',
      entry: sendTo(({ system }) => system.get('asker/a') as AnyActorRef, { type: 'reply', number: 1 }),
    });
    await actors.start('a');

    await openActors(cluster, writer).start('w');

    expect((await actors.send('a', { type: 'reply', number: 2 })).context.replies).toEqual([1, 2]);
  });
});

describe('readers', () => {
  it('list the actors by state, across pages and without those of a chart with a longer name', async () => {
    const cluster = await startCluster();
    const orders = openActors(cluster, order);
    const ids = Array.from({ length: 120 }, (_, index) => `a${'/ä'.repeat(index)}`);
    await Promise.all(ids.map((id) => orders.start(id, { cents: 1 })));
    await openActors(cluster, createMachine({ id: 'orders' })).start('a');
    await orders.send('a/ä', { type: 'approve' });

    expect((await all(orders.list())).map(({ id }) => id)).toEqual(ids);
    expect(await all(orders.list({ state: 'charging' }))).toEqual([
      { id: 'a/ä', value: 'charging', context: { cents: 1 }, status: 'active' },
    ]);
  });

  it('watch the steps of another process until the actor finishes', async () => {
    const cluster = await startCluster();
    const orders = openActors(cluster, order);
    await orders.start('a', { cents: 1 });

    const seen: string[] = [];
    for await (const { value, status } of openActors(cluster, order).watch('a')) {
      seen.push(`${value} ${status}`);
      await (value === 'waiting' ? orders.send('a', { type: 'approve' }) : orders.stop('a'));
    }

    expect(seen).toEqual(['waiting active', 'charging active', 'charging stopped']);
  });

  it('stop waiting after an abort, the end of the actor, or that of the cluster', async () => {
    const cluster = await startCluster();
    const orders = openActors(cluster, order);
    await Promise.all(['a', 'b'].map((id) => orders.start(id, { cents: 1 })));
    const nameOf = (id: string, signal?: AbortSignal) =>
      orders.waitFor(id, isDone, { signal }).catch((error) => error.name);
    const names = [nameOf('a', AbortSignal.abort()), nameOf('b'), nameOf('c'), nameOf('a')];

    await orders.stop('b');
    await Promise.all(names.slice(0, 3));
    await cluster.close();

    expect(await Promise.all(names)).toEqual([
      'AbortError',
      'ActorFinishedError',
      'NoSuchActorError',
      'NodeStoppedError',
    ]);
  });

  it('inspect each committed step, under the address of the actor', async () => {
    const cluster = await startCluster();
    const seen: string[] = [];
    const inspect = (event: InspectionEvent) => {
      const detail = 'event' in event ? ` ${event.event.type}` : '';
      if (/actor|snapshot/.test(event.type)) seen.push(`${event.type} ${event.actorRef.sessionId}${detail}`);
    };
    const orders = openActors(cluster, order, { inspect });
    await openActors(cluster, order).start('a', { cents: 1 });

    await orders.start('a', { cents: 1 });
    await orders.send('a', { type: 'add', cents: 1 });
    await orders.send('a', { type: 'add', cents: 1 });

    expect(seen).toEqual(['@xstate.actor order/a', ...Array(2).fill('@xstate.snapshot order/a add')]);
  });
});

describe('an event that only a newer chart has', () => {
  const chartWith = (waiting: object, cancelled: object = {}): AnyStateMachine =>
    createMachine({ id: 'm', initial: 'waiting', states: { waiting, cancelled } });
  const cancel = { type: 'cancel' };
  const cancellable = chartWith({ on: { cancel: 'cancelled' } });
  const route = { type: 'xstate.route', to: '#cancelled' };
  const invoke = { src: createMachine({ on: { cancel: {} } }) };

  it.each<[string, AnyStateMachine, AnyStateMachine, { type: string }]>([
    ['no transition', chartWith({}), cancellable, cancel],
    ['another wildcard', chartWith({ on: { 'pay.*': {} } }), cancellable, cancel],
    ['it only in a child', chartWith({ invoke }), chartWith({ invoke, on: { cancel: 'cancelled' } }), cancel],
    [
      'another route',
      chartWith({ id: 'w', route: {} }),
      chartWith({}, { id: 'cancelled', route: {} }),
      route,
    ],
  ])('is refused, and keeps its key, if the chart has %s', async (_, before, after, event) => {
    const cluster = await startCluster();
    const [older, newer] = [openActors(cluster, before), openActors(cluster, after)];
    await older.start('a');

    const sent = older.send('a', event, { key: 'k' });

    await expect(sent).rejects.toMatchObject({ name: 'ChartChangedError', outcome: 'refused' });
    expect((await newer.send('a', event, { key: 'k' })).value).toBe('cancelled');
  });

  it.each([0, 150])('is not refused if it has been applied, %i keys ago', async (count) => {
    const cluster = await startCluster();
    const newer = openActors(cluster, cancellable);
    await newer.start('a');
    await newer.send('a', cancel, { key: 'k' });
    await Promise.all(Array.from({ length: count }, (_, at) => newer.send('a', cancel, { key: `${at}` })));

    const retried = await openActors(cluster, chartWith({})).send('a', cancel, { key: 'k' });

    expect(retried.value).toBe('cancelled');
  });

  const isCancel = ({ event }: { event: { type: string } }) => event.type === 'cancel';

  it.each<[string, AnyStateMachine, { type: string }]>([
    ['another state has it', chartWith({}, { on: { cancel: 'waiting' } }), cancel],
    ['an empty transition has it', chartWith({ on: { cancel: {} } }), cancel],
    ['a wildcard has it', chartWith({ on: { '*': {} } }), cancel],
    ['an always takes it', chartWith({ always: { guard: isCancel, target: 'cancelled' } }), cancel],
    ['a guard blocks its route', chartWith({}, { id: 'cancelled', route: { guard: () => false } }), route],
  ])('is not assumed if %s', async (_, chart, event) => {
    const actors = openActors(await startCluster(), chart);
    await actors.start('a');

    await expect(actors.send('a', event, { key: 'k' })).resolves.toMatchObject({ status: 'active' });
  });
});
