/** XState's interpreter emits the expected events along each path. */

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type AnyStateMachine, createActor, createMachine, fromPromise } from 'xstate';
import { type Path, paths, system } from '../../../../tools/kit/checker/index.ts';
import { commit } from './commit-system.ts';
import { lock } from './lock-system.ts';

const ofServer = paths(lock, 'server');
const ofClient = paths(lock, 'ann');
const ofCoordinator = paths(commit, 'coordinator');

beforeAll(() => {
  vi.useFakeTimers();
});
afterAll(() => {
  vi.useRealTimers();
});

it('there is a path to each transition, and it is a shortest one', () => {
  expect(ofServer.map(({ title, steps }) => `${steps.length} ${title}`)).toMatchInlineSnapshot(`
    [
      "1 free × Acquire → lent",
      "2 lent × after lease → free",
      "2 lent × Acquire [isHolder]: The response was lost. The lease is not extended.",
      "2 lent × Acquire: The client will retry.",
      "2 server × Write [tokenIsNewest]",
      "2 lent × Release [tokenIsCurrent] → free",
      "3 free × Release: The lease has already expired.",
      "4 lent × Release: A stale release from a former holder.",
      "5 server × Write",
    ]
  `);
  expect(ofClient).toHaveLength(10);
});

it('a promise without `onError` does not end the search for paths', () => {
  const loader = createMachine({
    initial: 'loading',
    states: {
      loading: { invoke: { src: fromPromise(async () => {}), onDone: 'ready' } },
      ready: { after: { 100: 'stale' } },
      stale: {},
    },
  });

  expect(paths(system({ actors: { loader } }), 'loader')).toHaveLength(2);
});

it('other timers keep running when one is restarted', () => {
  const blinker = createMachine({
    initial: 'on',
    after: { 5000: '.off' },
    states: { on: { after: { 2000: { target: 'on', reenter: true } } }, off: {} },
  });

  const found = paths(system({ actors: { blinker } }), 'blinker');

  const { steps = [] } = found.find(({ title }) => title.endsWith('→ off')) ?? {};
  expect(steps.map(({ waitMs }) => waitMs)).toEqual([2_000, 2_000, 1_000]);
});

const charts: readonly (readonly [string, AnyStateMachine, readonly Path[]])[] = [
  ['server', lock.actors.server, ofServer],
  ['client', lock.actors.ann, ofClient],
  ['coordinator', commit.actors.coordinator, ofCoordinator],
];

describe.each(charts)('%s', (_name, machine, found) => {
  it.each(found)('$title', ({ steps }) => {
    const emitted: unknown[] = [];
    const actor = createActor(machine, { input: {} });
    actor.on('*', (event) => emitted.push(event));
    actor.start();

    for (const { event, waitMs, emits } of steps) {
      if (event === null) vi.advanceTimersByTime(waitMs);
      else actor.send(event);

      expect(emitted.splice(0)).toEqual(emits);
    }
  });
});
