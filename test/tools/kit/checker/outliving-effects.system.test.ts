/** A state holds only data, so code that a step leaves behind to run later is rejected. */

import { EventEmitter } from 'node:events';
import { setTimeout as later } from 'node:timers';
import { expect, it, vi } from 'vitest';
import { type AnyActorRef, assign, createActor, createMachine, setup, toPromise, waitFor } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { verdictOf } from './verdict.ts';

const job = createMachine({ initial: 'busy', states: { busy: { after: { 100: 'idle' } }, idle: {} } });
const ignore = () => {};

/** The source that the kit reads does not show `wire`, so only running it can find what it does. */
function verdictWith(wire: (child: AnyActorRef) => unknown, syncSnapshot = false): string {
  const wired = createMachine({
    on: {
      Go: {
        actions: assign(({ spawn }) => {
          wire(spawn(job, { id: 'job', syncSnapshot }));
          return {};
        }),
        target: '.started',
      },
    },
    initial: 'new',
    states: { new: {}, started: { on: { Go: {} } } },
  });
  return verdictOf(system({ actors: { wired }, never: { fails: (now) => now.wired.status === 'error' } }));
}

it.each<[string, (child: AnyActorRef) => unknown]>([
  ['subscribe', (child) => child.subscribe(ignore)],
  ['on', (child) => child.on('*', ignore)],
  ['toPromise', (child) => toPromise(child)],
  ['waitFor', (child) => waitFor(child, () => false)],
  ['system.inspect', (child) => child.system.inspect(ignore)],
  ['an actor outside the system', () => createActor(job).subscribe(ignore)],
  ['an EventEmitter', () => new EventEmitter().once('data', ignore)],
  ['an EventTarget', () => new EventTarget().addEventListener('data', ignore)],
  ['then', () => Promise.resolve().then(ignore)],
  ['await', async () => await null],
  ['queueMicrotask', () => queueMicrotask(ignore)],
  ['process.nextTick', () => process.nextTick(ignore)],
  ['node:timers', () => later(ignore)],
])('a listener or a continuation is rejected, with its location: %s', (_, wire) => {
  expect(() => verdictWith(wire)).toThrow(
    /^On 'Go', 'wired' .*outliving-effects.system.test.ts:\d+\)\.\n {2}Fix: /,
  );
});

it("XState's own subscription for `syncSnapshot` is allowed, but no second one", () => {
  expect(verdictWith(ignore, true)).toMatch(/^SAFE/);
  expect(() => verdictWith((child) => child.subscribe(ignore), true)).toThrow('actor.subscribe()');
});

it('a promise without a continuation is allowed', () => {
  expect(verdictWith(async () => Promise.name)).toMatch(/^SAFE/);
});

it('an actor that is not a child is rejected, and does not start', () => {
  const entry = vi.fn();

  expect(() => verdictWith(() => createActor(createMachine({ entry })).start())).toThrow(
    /starts an actor that is not its child \(.*outliving-effects.system.test.ts:\d+\)/,
  );
  expect(entry).not.toHaveBeenCalled();
});

it('a callback that sends an event is rejected if a step hands it to other code', () => {
  const bus = { listen: (_: () => void) => {} };
  const listening = createMachine({
    context: ({ self }) => {
      bus.listen(() => self.send({ type: 'Lost' }));
      return {};
    },
  });

  expect(() => verdictOf(system({ actors: { listening } }))).toThrow(/`self.send\(.*may run after the step/);
});

it('a message that a custom action sends gives no verdict, with the location of that code', () => {
  const voter = setup({ types: { events: {} as { type: 'Vote'; from: string } } }).createMachine({
    entry: ({ self }) => self.send({ type: 'Vote', from: 'voter' }),
    on: { Vote: {} },
  });

  expect(verdictOf(system({ actors: { voter, other: createMachine({}) }, outside: { other: [] } }))).toMatch(
    /^OPEN.*Code that is not run has `\{ type: 'Vote'.*outliving-effects.system.test.ts:\d+/s,
  );
});
