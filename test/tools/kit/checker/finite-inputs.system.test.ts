/**
 * With finite inputs, the verdict is that of a naive explorer. Unlike reductions.system.test.ts, this covers
 * the whole kit: it generates source code, from whose types the kit derives the events.
 */

import { expect, it, onTestFinished } from 'vitest';
import { type AnyMachineSnapshot, type AnyStateMachine, initialTransition, transition } from 'xstate';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { byTier } from '../../../setup/tier.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';

const systems = byTier({ system: 20, long: 60 });
const states = ['a', 'b', 'c'];
const eventType = "{ type: 'Put'; n: 0 | 1 | 2; isOn: boolean } | { type: 'Mark'; mode?: 'x' | 'y' }";
/** Every value of that type. */
const events = [
  ...[0, 1, 2].flatMap((n) => [true, false].map((isOn) => ({ type: 'Put', n, isOn }))),
  ...['x', 'y', undefined].map((mode) => ({ type: 'Mark', mode })),
  { type: 'Mark' },
];

const ofContext = [
  'context.n === 2',
  'context.n === 1',
  'context.isOn',
  '!context.isOn',
  "context.mode === 'y'",
];
const rules = {
  Put: {
    guards: ['event.n > context.n', 'event.isOn && event.n === 2', '(event.n + context.n) % 2 === 1'],
    updates: [
      'n: event.n',
      'n: (context.n + event.n) % 3',
      'isOn: event.isOn',
      'isOn: event.n === context.n',
    ],
  },
  Mark: {
    guards: ["event.mode === 'y'", 'event.mode !== context.mode', "'mode' in event && !event.mode"],
    updates: ['mode: event.mode', "isOn: 'mode' in event && !event.mode", "n: event.mode === 'x' ? 2 : 0"],
  },
};

function sourceOf(seed: number): string {
  const random = new SeededRandom(seed);
  const transitions = () =>
    Object.entries(rules).map(
      ([type, { guards, updates }]) => `${type}: {
        guard: ({ context, event }) => ${random.pick([...guards, 'true', random.pick(ofContext)])},
        actions: assign(({ context, event }) => ({ ${random.pick(updates)} })),
        target: '${random.pick(states)}',
      }`,
    );
  const conditions = [`value === '${random.pick(states)}'`, random.pick(ofContext), random.pick(ofContext)];
  return `import { assign, setup } from 'xstate';
    const chart = setup({ types: { events: {} as ${eventType} } }).createMachine({
      context: { n: 0, isOn: false, mode: 'x' },
      initial: 'a',
      states: { ${states.map((state) => `${state}: { on: { ${transitions()} } }`)} },
    });
    export const define = (system) => system({
      actors: { chart },
      never: { it: ({ chart: { value, context } }) => ${conditions.slice(0, random.pick([2, 3])).join(' && ')} },
    });`;
}

function naiveVerdictOf({ actors, never }: System): 'safe' | 'unsafe' {
  const machine = actors.chart as AnyStateMachine;
  const reached = new Map<string, AnyMachineSnapshot>([['', initialTransition(machine)[0]]]);
  for (const chart of reached.values()) {
    if (never?.it?.({ chart }, { chart })) return 'unsafe';
    for (const [next] of events.map((event) => transition(machine, chart, event)))
      reached.set(JSON.stringify([next.value, next.context]), next);
  }
  return 'safe';
}

it('generated charts with finite inputs are SAFE exactly if a naive explorer finds no violation', async () => {
  const fixture = new SpecFixture();
  onTestFinished(() => fixture.remove());
  const verdicts: string[] = [];

  for (let seed = 1; seed <= systems; seed += 1) {
    fixture.write({ [`system-${seed}.ts`]: sourceOf(seed) });
    const { define } = await fixture.load(`system-${seed}.ts`);
    const given = (define as (make: typeof system) => System)(system);
    const { verdict } = exploreSystem(given, { maxStates: 2000 });
    expect(verdict, `seed ${seed}`).toBe(naiveVerdictOf(given));
    verdicts.push(verdict);
  }

  // Agreement would mean little if the verdict were nearly always the same.
  expect(verdicts.filter((verdict) => verdict === 'safe').length).toBeGreaterThan(0.2 * systems);
  expect(verdicts.filter((verdict) => verdict === 'unsafe').length).toBeGreaterThan(0.2 * systems);
});
