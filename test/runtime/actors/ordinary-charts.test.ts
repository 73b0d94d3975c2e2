/** Features of XState that a durable actor must get right across a restore. */

import { expect, it } from 'vitest';
import {
  type ActorRefFrom,
  type AnyMachineSnapshot,
  assign,
  cancel,
  createActor,
  createMachine,
  fromPromise,
  raise,
  sendTo,
  setup,
  spawnChild,
} from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { DAY_MS, newShop, startCluster, startWorker } from './opened-actors.ts';

it('onSnapshot gets the same snapshots of a child as in XState, and none for a restore', async () => {
  const child = createMachine({ initial: 'a', states: { a: { on: { next: 'b' } }, b: { tags: 'late' } } });
  const seen: string[] = [];
  const machine = createMachine({
    id: 'm',
    context: { values: [] as unknown[] },
    on: { next: { actions: sendTo('child', { type: 'next' }) } },
    invoke: {
      id: 'child',
      src: child,
      onSnapshot: {
        actions: [
          assign({ values: ({ context, event }) => [...context.values, event.snapshot.value] }),
          ({ event }) => {
            const snapshot = event.snapshot as AnyMachineSnapshot;
            seen.push(`${snapshot.matches('b')} ${snapshot.hasTag('late')}`);
          },
        ],
      },
    },
  });
  const events = [{ type: 'other' }, { type: 'next' }, { type: 'other' }];
  const plain = createActor(machine).start();
  for (const event of events) plain.send(event);
  const expected = seen.splice(0);
  const actors = openActors(await startCluster(), machine);
  startWorker(actors);

  await actors.start('a');
  for (const event of events) await actors.send('a', event);

  expect((await actors.getSnapshot('a'))?.context).toEqual(plain.getSnapshot().context);
  await expect.poll(() => seen).toEqual(expected);
});

it('cancel ends only the latest timer with its id, as in XState', async () => {
  const entry = ['first', 'second'].map((type) => raise({ type }, { id: 'same', delay: DAY_MS }));
  const note = { actions: assign({ seen: ({ context, event }) => [...context.seen, event.type] }) };
  const on = { first: note, second: note, cancel: { actions: cancel('same') } };
  const cluster = await startCluster();
  const actors = openActors(cluster, createMachine({ id: 'm', context: { seen: [] }, entry, on } as never));
  await actors.start('a');

  await actors.send('a', { type: 'cancel' });
  await cluster.advance(DAY_MS);

  expect((await actors.send('a', { type: 'other' })).context.seen).toEqual(['first']);
});

it('a delayed event for a child that has finished does not reach a later one with its id', async () => {
  const child = createMachine({ initial: 'a', states: { a: { on: { end: 'b' } }, b: { type: 'final' } } });
  const spawn = spawnChild('child', { id: 'same' });
  const end = (options = {}) => sendTo('same', { type: 'end' }, options);
  const config = {
    id: 'm',
    entry: [spawn, end({ delay: DAY_MS }), end()],
    on: { again: { actions: spawn } },
  };
  const cluster = await startCluster();
  const actors = openActors(cluster, createMachine(config as never, { actors: { child } }));
  await actors.start('a');
  await actors.send('a', { type: 'again' });

  await cluster.advance(DAY_MS);
  await actors.send('a', { type: 'touch' });

  expect((await actors.send('a', { type: 'touch' })).children.same?.getSnapshot().status).toBe('active');
});

it('a message to another actor is typed by the machine of that actor', async () => {
  const { order } = newShop();
  type Order = ActorRefFrom<typeof order>;
  const tip = setup({
    actions: {
      add: sendTo(({ system }): Order => system.get('order/a'), { type: 'add', cents: 5 }),
      // @ts-expect-error: the event lacks its amount.
      wrong: sendTo(({ system }): Order => system.get('order/a'), { type: 'add' }),
    },
  }).createMachine({ id: 'tip', entry: 'add' });
  const cluster = await startCluster();
  const orders = openActors(cluster, order);
  await orders.start('a', { cents: 1 });

  await openActors(cluster, tip).start('a');

  expect((await orders.send('a', { type: 'approve' })).context.cents).toBe(6);
});

it('a guard can read an entity in an event, which is refused only if the step stores it', async () => {
  class Policy {
    allows(): boolean {
      return true;
    }
  }
  const guard = ({ event }: { event: { policy: Policy } }) => event.policy.allows();
  const keep = { actions: assign(({ event }) => ({ policy: event.policy })) };
  const states = { open: { on: { approve: { guard, target: 'approved' }, keep } }, approved: {} };
  const actors = openActors(
    await startCluster(),
    createMachine({ id: 'm', initial: 'open', states } as never),
  );
  await actors.start('a');
  const send = (type: string) => actors.send('a', { type, policy: new Policy() } as never);

  await expect(send('keep')).rejects.toThrow('context.policy: it is an instance of Policy');
  expect((await send('approve')).value).toBe('approved');
});

it('the action of a transition starts before the promise of its target', async () => {
  const calls: string[] = [];
  const invoke = { src: fromPromise(async () => calls.push('promise')) };
  const actors = openActors(
    await startCluster(),
    createMachine({ id: 'm', entry: () => calls.push('action'), invoke }),
  );
  startWorker(actors);

  await actors.start('a');

  await expect.poll(() => calls).toEqual(['action', 'promise']);
});

class Money {
  cents = 500;
  isLarge(): boolean {
    return this.cents > 100;
  }
}

async function startAdder() {
  const add = { actions: assign(({ context, event }) => ({ cents: context.cents + event.money.cents })) };
  const machine = createMachine({ id: 'm', context: { cents: 0 }, on: { add } } as never);
  const actors = openActors(await startCluster(), machine);
  await actors.start('a');
  return (event: object) => actors.send('a', event as never);
}

it('an event with a lent field is refused if its own class has getters', async () => {
  class Add {
    type = 'add';
    money = new Money();
    get needsReview(): boolean {
      return this.money.isLarge();
    }
  }

  await expect((await startAdder())(new Add())).rejects.toThrow('an instance of Add');
});

it('only the send is refused whose lent field has changed before its step', async () => {
  const send = await startAdder();
  const [first, changed, last] = [new Money(), new Money(), new Money()];

  const sends = [first, changed, last].map((money) => send({ type: 'add', money }).catch(String));
  changed.cents = 1;

  expect(await Promise.all(sends)).toMatchObject([
    { context: { cents: 500 } },
    expect.stringContaining('its money has changed since the call'),
    { context: { cents: 1000 } },
  ]);
});

it('a getter of a lent field that returns a new list each time is no change', async () => {
  const money = Object.defineProperty(new Money(), 'tags', { enumerable: true, get: () => ['cash'] });

  expect((await (await startAdder())({ type: 'add', money })).context).toEqual({ cents: 500 });
});
