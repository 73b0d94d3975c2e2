/** Features of XState that the generator does not support: it refuses each by name and location. */

import { afterEach, beforeEach, expect, it } from 'vitest';
import { SpecFixture } from './spec-fixture.ts';
import { tinySpec } from './tiny-spec.ts';

let fixture: SpecFixture;
beforeEach(() => {
  fixture = new SpecFixture();
});
afterEach(() => fixture.remove());

/** A chart with many errors, each on a line of its own. The comment on the line is the expected message. */
const outside = `initial: 'ajar',
invoke: { src: 'someone' }, // 'invoke' is not supported.
tags: ['a'], // 'tags' is not supported.
entry: assign({ open: true }), // The inline action assign() is not supported.
exit: [
  sendTo('someone', { type: 'Closed' }), // The inline action sendTo() is not supported.
  spawnChild('someone'), // The inline action spawnChild() is not supported.
  () => {}, // An inline action is not supported.
  { type: 'open', params: 1 }, // An action with parameters ({"type":"open","params":1}) is not supported.
  raise({ type: 'Closed' }), // The inline action raise() is not supported.
],
states: {
  ajar: {
    onDone: 'both', // 'onDone' is not supported.
    after: { 1000: 'both' }, // The numeric delay 1000 is not supported.
    on: { '*': 'both' }, // The wildcard '*' is not supported.
  },
  both: {
    type: 'parallel', // A parallel state is not supported.
    on: {
      'gate.*': 'ajar', // The wildcard 'gate.*' is not supported.
      Opened: [
        { guard: ({ context }) => context.open, target: 'ajar' }, // The inline guard is not supported.
        { guard: stateIn('ajar'), target: 'ajar' }, // stateIn() is not supported.
        { guard: { type: 'isOpen' } }, // A guard with parameters ({"type":"isOpen"}) is not supported.
        { guard: and([or(['isOpen', () => true]), not('isOpen')]) }, // The inline guard is not supported.
        { target: ['ajar', 'both'] }, // A transition to several targets is not supported.
      ],
    },
    states: {
      before: { type: 'history' }, // A history state is not supported.
      within: {
        initial: { target: 'inner', actions: 'open' }, // An initial transition with actions is not supported.
        states: { inner: {} },
      },
    },
  },
  done: { type: 'final',
    output: 1, // 'output' is not supported.
    id: 'done',
    route: {}, // 'route' is not supported.
  },
},`;

it('refuses every unsupported feature of XState, by name and location', async () => {
  const lines = outside.split('\n');
  const expected = lines.flatMap((line, position) => {
    const [, problem] = line.split(' // ');
    return problem === undefined ? [] : [{ line: position + 12, problem }];
  });
  fixture.write(tinySpec(outside, { guards: ['isOpen'], actions: ['open'] }));

  const refusals = await fixture.refusals();

  const found = refusals
    .filter(({ problem }) => problem.includes('is not supported'))
    .map(({ location, problem }) => ({ line: Number(location.split(':')[1]), problem }))
    .sort((one, other) => one.line - other.line);
  expect(found).toEqual(expected);
});

it('says for each feature what to write instead', async () => {
  fixture.write(tinySpec(outside, { guards: ['isOpen'], actions: ['open'] }));

  const refusals = await fixture.refusals();

  const fixes = new Map(refusals.map(({ problem, fix }) => [problem, fix]));
  expect(fixes.get("The wildcard '*' is not supported.")).toBe(
    'List every event, so that a new one is never handled by accident.',
  );
  expect(fixes.get('A parallel state is not supported.')).toBe(
    'Move one of the parallel regions to a chart of its own, or keep its data in the context.',
  );
  expect([...fixes.values()].filter((fix) => fix.length < 20)).toEqual([]);
});
