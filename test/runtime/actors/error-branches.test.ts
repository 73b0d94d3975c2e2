/** An error takes the branch that it takes in XState, or none. A success is never taken for an error. */

import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  forwardTo,
  fromPromise,
} from 'xstate';
import { decode, encode } from '../../../runtime/actors/values.ts';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { type OpenedMachine, openMachine } from '../../../runtime/entry-points/raftchart.ts';
import { all, isDone, problemsOf, startCluster, startWorker } from './opened-actors.ts';

type Commands = OpenedMachine<typeof actorStore>['commands'];
type Scope = { self: AnyActorRef; system: AnyActorRef['system'] };

const final = { type: 'final' } as const;

/** An order that is `shipped` once its child is done, and `unpaid` if that fails. */
const orderWith = (src: unknown, onDone: object = {}) =>
  createMachine({
    id: 'order',
    context: {},
    initial: 'paying',
    states: {
      paying: { invoke: { id: 'payment', src, onDone: { target: 'shipped', ...onDone }, onError: 'unpaid' } },
      shipped: final,
      unpaid: final,
    },
  } as never) as AnyStateMachine;

const paymentWith = (entry: unknown) =>
  createMachine({ initial: 'end', states: { end: { ...final, entry } } } as never);

async function open(order: AnyStateMachine) {
  const cluster = await startCluster();
  return { cluster, orders: openActors(cluster, order) };
}

describe('an action of a child whose parent has an onError', () => {
  const decline = () => assert.fail('declined');
  const between = (src: AnyStateMachine) =>
    createMachine({ initial: 'a', states: { a: { invoke: { src, onDone: 'b' } }, b: final } });

  it.each([
    ['inline', paymentWith(decline)],
    ['under a name', paymentWith('decline').provide({ actions: { decline } })],
    ['in a grandchild', between(paymentWith(decline))],
  ])('is refused at the start if it is not async, %s', async (_, payment) => {
    await expect(open(orderWith(payment))).rejects.toThrow(/declare it async.*wrap it in enqueueActions/);
  });

  it.each([
    ['in enqueueActions', paymentWith(enqueueActions(decline))],
    ['in a grandchild', between(paymentWith(enqueueActions(decline)))],
    ['in assign', paymentWith(assign(decline))],
  ])('takes it within the step if it throws %s', async (_, payment) => {
    const { orders } = await open(orderWith(payment));

    expect((await orders.start('a')).value).toBe('unpaid');
  });

  it('has its effect once, after the commit, despite conflicts', async () => {
    const calls: { key: string; count: number }[] = [];
    const count = assign({ count: ({ context }) => context.count + 1 });
    const mail = async ({ self, context }: Scope & { context: { count: number } }) =>
      calls.push({ key: self.sessionId, ...context });
    const src = createMachine({ context: { count: 0 }, on: { mail: { actions: [count, mail] } } } as never);
    const on = { mail: { actions: forwardTo('mailer') } };
    const order = createMachine({ id: 'order', invoke: { id: 'mailer', src, onError: {} }, on });
    const { cluster, orders } = await open(order);
    await orders.start('a');
    await Promise.all([1, 2, 3].map(() => openActors(cluster, order).send('a', { type: 'mail' })));
    expect(calls).toEqual([]);

    startWorker(orders);

    await expect.poll(() => calls.map(({ count }) => count)).toEqual([1, 2, 3]);
    expect(new Set(calls.map(({ key }) => key)).size).toBe(3);
  });

  it('runs after the commit if it is async', async () => {
    const calls: string[] = [];
    const { orders } = await open(orderWith(paymentWith(async () => calls.push('mail'))));

    expect([(await orders.start('a')).value, calls]).toEqual(['shipped', []]);

    startWorker(orders);
    await expect.poll(() => calls).toEqual(['mail']);
  });

  it('stops the children of its machine when it throws', async () => {
    const src = createMachine({ after: { 1000: { actions: () => {} } } });
    const payment = createMachine({ invoke: { src }, on: { fail: { actions: enqueueActions(decline) } } });
    const on = { fail: { actions: forwardTo('payment') } };
    const invoke = { id: 'payment', src: payment, onError: {} };
    const { cluster, orders } = await open(createMachine({ id: 'order', invoke, on }));
    await orders.start('a');

    await orders.send('a', { type: 'fail' });

    await cluster.advance(60_000);
    expect((await orders.metrics()).overdueMs).toBe(0);
  });

  it('runs in a process that has not seen a class in its context', async () => {
    class Invoice {}
    const invoice = decode(encode('event', new Invoice()).replace('Invoice', 'Bill'));
    const { orders } = await open(orderWith(paymentWith([assign({ invoice }), () => {}])));

    expect((await orders.start('a')).value).toBe('shipped');
  });

  it('fails the step if raftchart refuses what it does', async () => {
    const send = ({ system }: { system: { get(id: string): AnyActorRef } }) =>
      system.get('ledger/a').send({ type: 'book' });
    const { orders } = await open(orderWith(paymentWith(enqueueActions(send))));

    await expect(orders.start('a')).rejects.toThrow('the event would not be stored');
  });

  it('fails the step if that onError is not taken, instead of ending the actor', async () => {
    const invoke = { src: paymentWith(enqueueActions(decline)), onError: { guard: () => false } };
    const { orders } = await open(createMachine({ id: 'order', invoke }));

    await expect(orders.start('a')).rejects.toThrow('declined');
  });
});

it('an action of the root runs after the commit, and cannot veto its transition', async () => {
  const { orders } = await open(orderWith(paymentWith([]), { actions: () => assert.fail('too late') }));

  expect((await orders.start('a')).value).toBe('shipped');

  startWorker(orders);
  expect(await problemsOf(orders)).toMatchObject([{ kind: 'task' }]);
});

it.each<[string, (scope: Scope) => unknown]>([
  ['sends to its parent', ({ self }) => self._parent?.send({ type: 'progress' })],
  ['looks for a child', ({ system }) => system.get('printer')?.send({ type: 'print' })],
  ['subscribes', ({ self }) => self.subscribe(() => {})],
  [
    'wraps such an error',
    ({ self }) =>
      Promise.resolve()
        .then(() => self.getSnapshot())
        .catch((cause) => Promise.reject(new Error('Cannot pay', { cause }))),
  ],
])('a promise that %s is a problem, and does not take onError', async (_, run) => {
  const { orders } = await open(orderWith(fromPromise(async (scope) => run(scope as never))));
  startWorker(orders);

  await orders.start('a');

  expect(await problemsOf(orders)).toMatchObject([{ kind: 'task', attempts: 1, retryInMs: undefined }]);
  expect((await orders.getSnapshot('a'))?.value).toBe('paying');
});

describe('a result that cannot be stored', () => {
  const respond = fromPromise(async () => new Response('paid'));

  it('takes onDone if the chart does not read it, and its actions run', async () => {
    const types: string[] = [];
    const actions = ({ event }: { event: { type: string } }) => types.push(event.type);
    const { orders } = await open(orderWith(respond, { actions }));
    startWorker(orders);

    await orders.start('a');

    expect((await orders.waitFor('a', isDone)).value).toBe('shipped');
    await expect.poll(async () => (await orders.metrics()).stored.tasks).toBe(0);
    expect([types, await all(orders.problems())]).toEqual([['xstate.done.actor.payment'], []]);
  });

  it('is a problem if the chart reads it, and skip takes onDone without it', async () => {
    const actions = assign(({ event }) => ({ receipt: event.output ?? 'none' }));
    const { orders } = await open(orderWith(respond, { actions }));
    startWorker(orders);
    await orders.start('a');
    expect(await problemsOf(orders)).toMatchObject([{ message: expect.stringContaining('of Response') }]);

    await orders.skip('a');

    expect(await orders.waitFor('a', isDone)).toMatchObject({
      value: 'shipped',
      context: { receipt: 'none' },
    });
  });

  const isOk = ({ event }: { event: { output: Response } }) => event.output.ok;
  it.each([
    ['an action', orderWith(respond, { actions: isOk })],
    ['a guard', orderWith(respond, { guard: isOk })],
    ['the guard of a child', orderWith(orderWith(respond, { guard: isOk }))],
  ])('leaves its promise as the problem if %s reads it', async (_, order) => {
    const { orders } = await open(order);
    startWorker(orders);

    await orders.start('a');

    expect(await problemsOf(orders)).toMatchObject([{ kind: 'task', retryInMs: undefined }]);
    expect((await orders.getSnapshot('a'))?.value).toBe('paying');
  });

  it('waits for the version that has changed the actor meanwhile', async () => {
    let finish = (_: Response) => {};
    const order = orderWith(fromPromise(() => new Promise((resolve) => (finish = resolve))));
    const { cluster, orders } = await open(order);
    const { worker } = startWorker(orders);
    await orders.start('a');
    const newer = openActors(cluster, order, { version: 2 });
    await newer.send('a', { type: 'touch' });

    finish(new Response('paid'));
    await worker.close();

    startWorker(newer);
    expect((await newer.waitFor('a', isDone)).value).toBe('shipped');
  });

  it('cannot be read through a reference later', async () => {
    const config = { id: 'order', context: ({ spawn }: never) => ({ payment: (spawn as Spawn)('respond') }) };
    const { orders } = await open(createMachine(config as never, { actors: { respond } }));
    startWorker(orders);
    await orders.start('a');
    await orders.waitFor('a', ({ context }) => isDone(context.payment.getSnapshot()));

    const { context } = await orders.send('a', { type: 'touch' });

    expect(() => context.payment.getSnapshot().output).toThrow('Cannot read "output"');
  });
});

type Spawn = (name: string) => AnyActorRef;

it.each(['guard', 'assign'])(
  'a method of a stored error that throws in %s takes no onError',
  async (kind) => {
    const src = fromPromise(() =>
      Promise.reject(Object.assign(new Error('busy'), { headers: new Headers() })),
    );
    const read = ({ event }: { event: object }) => Object(event).error.headers.get('retry-after');
    const onError = kind === 'guard' ? { guard: read } : { actions: assign({ seconds: read }) };
    const { orders } = await open(
      orderWith(createMachine({ context: {}, invoke: { src, onError } } as never)),
    );
    const { errors } = startWorker(orders);

    await orders.start('a');

    await expect.poll(() => String(errors)).toContain('may have called a method of a stored error');
    expect((await orders.getSnapshot('a'))?.value).toBe('paying');
  },
);

describe('a named action', () => {
  const orderOf = (actions: object) => {
    const payment = createMachine({ context: () => ({ items: [] }), entry: Object.keys(actions) });
    return orderWith(payment.provide({ actions } as never));
  };

  async function run(ofSender: object, ofWorker: object) {
    const { cluster, orders } = await open(orderOf(ofSender));
    await orders.start('a');
    const { errors } = startWorker(openActors(cluster, orderOf(ofWorker)));
    await expect.poll(async () => (await orders.metrics()).stored.tasks).toBe(0);
    return errors.map(String);
  }

  it('runs in the worker if the sender has a placeholder, and keeps its place', async () => {
    const calls: string[] = [];
    const shared = { stored: async () => calls.push('stored') };

    await run(
      { first() {}, ...shared, last() {} },
      { first: async () => calls.push('first'), ...shared, last: async () => calls.push('last') },
    );

    expect(calls).toEqual(['first', 'stored', 'last']);
  });

  describe('for which the sender has a placeholder,', () => {
    /** The actions `a0`, `a1`, ... are `async` in the worker, and every second one is in the sender too. */
    async function alternating(
      count: number,
      action: (index: number, key: string) => void,
      before?: (commands: Commands) => Promise<unknown>,
    ) {
      const orderWithEach = (implement: (index: number) => unknown) =>
        orderOf(
          Object.fromEntries(Array.from({ length: count }, (_, index) => [`a${index}`, implement(index)])),
        );
      const { cluster, orders } = await open(
        orderWithEach((index) => (index % 2 ? () => {} : async () => {})),
      );
      await orders.start('a');
      const implement =
        (index: number) =>
        async ({ self }: Scope) =>
          action(index, self.sessionId);
      await before?.(openMachine(cluster, actorStore).commands);
      startWorker(openActors(cluster, orderWithEach(implement)));
      return orders;
    }

    it('keeps its position among the other actions', async () => {
      const ran: number[] = [];

      const orders = await alternating(5, (index) => ran.push(index));

      await expect.poll(async () => (await orders.metrics()).stored.tasks).toBe(0);
      expect(ran).toEqual([0, 1, 2, 3, 4]);
    });

    it('does not count towards the 500 tasks and messages of a step', async () => {
      const orders = await alternating(503, () => {});

      expect((await orders.getSnapshot('a'))?.value).toBe('paying');
    });

    it.each([0, 1, 2, 4])('lets action %i be retried with its key, and skipped alone', async (failing) => {
      const calls: [number, string][] = [];
      const orders = await alternating(5, (index, key) => {
        calls.push([index, key]);
        if (index === failing) throw Object.assign(new Error('down'), { isPermanent: true });
      });
      expect(await problemsOf(orders)).toMatchObject([{ name: `a${failing}` }]);

      await orders.resume('a');
      await expect.poll(() => all(orders.problems())).toMatchObject([{ attempts: 2 }]);
      await orders.skip('a');

      await expect.poll(async () => (await orders.metrics()).stored.tasks).toBe(0);
      expect(calls.map(([index]) => index)).toEqual([0, 1, 2, 3, 4, failing].sort());
      expect(new Set(calls.map(([, key]) => key)).size).toBe(5);
    });
  });

  it('that changes its context runs once, and becomes a problem', async () => {
    let runs = 0;
    const { orders } = await open(
      orderOf({ add: async (scope: object) => Object(scope).context.items.push(++runs) }),
    );
    await orders.start('a');

    startWorker(orders);

    const message = expect.stringContaining('"add" has changed its copy');
    expect([await problemsOf(orders), runs]).toMatchObject([[{ message, retryInMs: undefined }], 1]);
  });
});
