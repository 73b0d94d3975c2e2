/** `start` and `step` of a chart hand XState's built-in actions to the program. */

import { expect, it } from 'vitest';
import {
  assign,
  cancel,
  createMachine,
  emit,
  fromCallback,
  raise,
  sendParent,
  sendTo,
  spawnChild,
  stopChild,
} from 'xstate';
import { chartOf } from '../../../../tools/kit/generator/templates/raftchart/chart.ts';
import { recordedStep } from './recorded-step.ts';

const work = fromCallback(() => {});
const ping = { type: 'Ping' };
const chart = chartOf(
  createMachine(
    {
      initial: 'busy',
      states: {
        busy: {
          entry: [
            spawnChild('work', { id: () => 'spawned', input: 1 }),
            raise(ping, { delay: 5, id: 'soon' }),
          ],
          invoke: { id: 'inline', src: work },
          exit: [sendTo('inline', ping), stopChild('spawned'), cancel('soon')],
          after: { 100: 'idle', computed: 'idle' },
        },
        idle: {
          entry: [
            emit(ping),
            sendParent(ping, { delay: 7 }),
            sendTo(({ system }) => system.get('peer'), ping),
          ],
        },
      },
    },
    { actors: { work }, delays: { computed: () => 200 } },
  ),
);

it('requests each effect, also from a state that was stored', () => {
  const started = recordedStep((effects) => chart.start(undefined, effects));
  const stored = JSON.parse(JSON.stringify(started.state));

  const next = recordedStep((effects) => chart.step(stored, 'computed', effects));

  expect(chart.delays).toEqual({ after100: 100 });
  expect(started.calls).toEqual([
    ['invoke', 'spawned', 'work', 1],
    ['send', 'self', ping, 5, 'soon'],
    ['startTimer', 'after100'],
    ['startTimer', 'computed', 200],
    ['invoke', 'inline', 'inline'],
  ]);
  expect(next).toEqual({
    state: { value: 'idle', context: {} },
    taken: [1],
    calls: [
      ['send', 'inline', ping],
      ['stop', 'spawned'],
      ['cancelTimer', 'soon'],
      ['cancelTimer', 'after100'],
      ['cancelTimer', 'computed'],
      ['stop', 'inline'],
      ['emit', ping],
      ['send', { id: 'parent' }, ping, 7],
      ['send', { id: 'peer' }, ping],
    ],
  });
});

it('ignores a timer that does not run', () => {
  const state = { value: 'idle', context: {} };

  expect(recordedStep((effects) => chart.step(state, 'computed', effects))).toEqual({
    state,
    calls: [],
    taken: [],
  });
});

it('refuses spawn(), whose child nobody would run', () => {
  const spawning = chartOf(createMachine({ entry: assign({ child: ({ spawn }) => spawn(work) }) }));

  expect(() => recordedStep((effects) => spawning.start(undefined, effects))).toThrow(
    'Use the action spawnChild',
  );
});

it('gives a chart the same `self` in each step of an actor', () => {
  const seen = new Set<unknown>();
  const actions = ({ self }: { self: unknown }) => void seen.add(self);
  const own = chartOf(createMachine({ entry: actions, on: { Ping: { actions } } }));
  const self = { send() {} };

  const { state } = recordedStep((effects) => own.start(undefined, { ...effects, self }));
  recordedStep((effects) => own.step(state, ping, { ...effects, self }));

  expect(seen.size).toBe(1);
});

it('starts each state of a factory with its own machine, and steps it with that one', () => {
  let orders = 0;
  const order = chartOf(() => {
    const key = ++orders;
    return createMachine({ on: { Buy: { actions: emit({ type: 'Charge', key }) } } });
  });
  const states = [1, 2].map(() => recordedStep((effects) => order.start(undefined, effects)).state);

  const steps = states.map((state) => recordedStep((effects) => order.step(state, { type: 'Buy' }, effects)));

  expect(steps.map(({ calls }) => calls)).toEqual([1, 2].map((key) => [['emit', { type: 'Charge', key }]]));
});
