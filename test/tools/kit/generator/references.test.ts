/** With `save`, what the random runs cannot compare with XState: references that lead to machines. */

import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type AnyActorRef, assign, createMachine, emit, fromCallback, sendTo } from 'xstate';
import { createActor } from '../../../../tools/kit/generator/templates/actor.ts';
import { chartOf } from '../../../../tools/kit/generator/templates/raftchart/chart.ts';

/** Starts a shop whose state `open` invokes the child. `Pay` is saved only when the test says so. */
async function openShop(invoke: object, open: object = {}) {
  const machine = createMachine({
    context: { paid: false },
    initial: 'open',
    states: {
      open: { invoke: { id: 'child', systemId: 'child', ...invoke } as never, ...open },
      closed: {},
    },
    on: { Pay: { actions: assign({ paid: true }) }, Close: '.closed' },
  });
  let finish = () => {};
  const disk = new Promise<void>((resolve) => {
    finish = resolve;
  });
  type State = { value: string; context: { paid: boolean } };
  const chart = chartOf<State, { type: string }, never, undefined>(machine);
  const actor = createActor(chart, { save: async ({ paid }) => paid && disk });
  actor.start();
  await setImmediate();
  const send = (...types: string[]) => {
    for (const type of types) actor.send({ type });
  };
  const finishSaves = () => {
    finish();
    return setImmediate();
  };
  return { actor, send, finishSaves };
}

type Given = { readonly self: AnyActorRef; readonly system: AnyActorRef['system'] };
const notify = ({ system }: Given) => system.get('child').send({ type: 'Receipt' });

/** Like `openShop`, with the reference that a custom action gets for the child. */
async function shopWithChild(invoke: object, on: object = {}) {
  const find = vi.fn(({ system }: Given): AnyActorRef => system.get('child'));
  const shop = await openShop(invoke, { entry: find, on });
  return { ...shop, child: find.mock.results[0]?.value as AnyActorRef };
}

function socketWith(log: string[]) {
  return fromCallback(({ receive }) => {
    receive(({ type }) => log.push(type));
    return () => log.push('closed');
  });
}

function watchRejections() {
  const rejected = vi.fn();
  process.on('unhandledRejection', rejected);
  onTestFinished(() => void process.off('unhandledRejection', rejected));
  return () => rejected.mock.calls.map(([error]) => String(error));
}

it('a subscriber of a child with onSnapshot is told only of saved steps', async () => {
  const told = vi.fn();
  const { send, finishSaves, child } = await shopWithChild(
    { src: createMachine({}), onSnapshot: {} },
    { Book: { actions: sendTo('child', { type: 'Book' }) } },
  );
  child.subscribe(told);

  send('Pay', 'Book');
  await setImmediate();
  const early = told.mock.calls.length;
  await finishSaves();

  expect([early, told.mock.calls.length]).toEqual([0, 1]);
});

it('events that are sent between two saves reach work whose stop waits, in order', async () => {
  const log: string[] = [];
  const { send, finishSaves, child } = await shopWithChild({ src: socketWith(log) });

  send('Pay');
  child.send({ type: 'First' });
  send('Close');
  child.send({ type: 'Second' });
  await finishSaves();
  child.send({ type: 'Late' });

  expect(log).toEqual(['First', 'Second', 'closed']);
});

it('an event that is sent through a reference triggers the onSnapshot of work', async () => {
  const actions = vi.fn();
  const { child } = await shopWithChild({ src: socketWith([]), onSnapshot: { actions } });
  actions.mockClear();

  child.send({ type: 'Receipt' });
  await setImmediate();

  expect(actions).toHaveBeenCalledTimes(1);
});

it('a listener that a step adds hears no events of earlier steps', async () => {
  const heard = vi.fn();
  const src = createMachine({ on: { Book: { actions: emit({ type: 'Booked' }) } } });
  const listen = assign(({ system }) => ({ listening: system.get('child').on('Booked', heard) }));
  const on = { Book: { actions: sendTo('child', { type: 'Book' }) }, Listen: { actions: listen } };
  const { send, finishSaves } = await openShop({ src }, { on });

  send('Pay', 'Book', 'Listen', 'Book');
  await finishSaves();

  expect(heard).toHaveBeenCalledTimes(1);
});

it.each([
  ['a later step', { on: { Notify: { actions: notify } } }],
  ['the step of the action', { exit: notify }],
])('an action that sends to a child machine fails if %s has stopped it', async (_, open) => {
  const rejections = watchRejections();
  const { send, finishSaves } = await openShop({ src: createMachine({}) }, open);

  send('Pay', 'Notify', 'Close');
  await finishSaves();

  expect(rejections()).toEqual([expect.stringMatching(/'Receipt' to 'child'.*sendTo/)]);
});

it('an event for a machine that XState would have stopped by then is dropped, as in XState', async () => {
  const rejections = watchRejections();
  const warned = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warned.mockRestore());
  const src = fromCallback(({ self }) => {
    return () => self._parent?.send({ type: 'Bye' });
  });
  const { send, finishSaves, child } = await shopWithChild({ src: createMachine({ invoke: { src } }) });

  send('Pay', 'Close');
  await finishSaves();
  child.send({ type: 'Late' });
  await setImmediate();

  expect(rejections()).toEqual([]);
});

it.each([
  ['its own actor', ({ self }: Given) => self.send({ type: 'Receipt' })],
  ['a child machine', notify],
])('an event that an action sends to %s is logged if stop() came first', async (_, actions) => {
  const rejections = watchRejections();
  const logged = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => logged.mockRestore());
  const { actor, send, finishSaves } = await openShop(
    { src: createMachine({}) },
    { on: { Go: { actions } } },
  );

  send('Pay', 'Go');
  actor.stop();
  await finishSaves();

  expect([String(logged.mock.calls), rejections()]).toEqual([expect.stringMatching(/'Receipt'.*sendTo/), []]);
});
