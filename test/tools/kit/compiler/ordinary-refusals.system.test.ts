/** What an ordinary chart may not contain: each with its location, the reason and a fix. */

import { afterEach, beforeEach, expect, it } from 'vitest';
import { generateProject } from '../../../../tools/kit/compiler/generate-project.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';

let fixture: SpecFixture;
beforeEach(() => {
  fixture = new SpecFixture();
});
afterEach(() => fixture.remove());

/** A chart with one transition for `Opened`. The transition stands on line 15. */
const gate = (transition: string, more = '') => `import * as xstate from 'xstate';

const { assign, createMachine, setup, fromCallback, fromPromise } = xstate;
let count = 0;
const machine = createMachine({}); export const gate = setup({
  types: {
    context: {} as { open: number },
    events: {} as { type: 'Opened' } | { type: 'Closed' },
    emitted: {} as { type: 'Granted'; to: string },
  },
  guards: { isOpen: ({ context }) => context.open > 0 },
  actors: { watch: fromCallback(() => {}), load: fromPromise(async () => 1), other: machine },
}).createMachine({
  id: 'gate', context: { open: 0 }, ${more}
  on: { Closed: { description: 'It is closed.' }, Opened: ${transition} },
});
`;

interface Refused {
  readonly title: string;
  readonly transition?: string;
  readonly more?: string;
  readonly line?: number;
  readonly problem: string;
  readonly fix: string;
}

const refused: readonly Refused[] = [
  {
    title: 'onSnapshot',
    more: "invoke: { src: 'watch', onSnapshot: { actions: () => {} } },",
    line: 14,
    problem: '`onSnapshot` is not supported.',
    fix: 'Report the change with an event of its own.',
  },
  {
    title: 'outside',
    transition: '{ actions: assign({ open: () => count }) }',
    line: 4,
    problem: "'count' can change outside the context, so the same events could have different results.",
    fix: 'Move it to the context.',
  },
  {
    title: 'actor',
    more: "invoke: { src: 'lod' },",
    line: 14,
    problem: "The actor 'lod' is not declared.",
    fix: "Did you mean 'load'? If not, declare it in setup({ actors }).",
  },
];

it.each(refused)(
  'refuses $title, with location, reason and fix',
  async ({ transition = '{}', more, line = 15, problem, fix }) => {
    fixture.write({
      'spec/gate.machine.ts': gate(transition, more),
      'system.ts': 'export default system({ actors: { server, ann: client } });',
    });

    const { refusals } = await generateProject(fixture.root, { check: false });

    expect(refusals.map((each) => ({ ...each }))).toMatchObject([
      { location: `spec/gate.machine.ts:${line}`, problem, fix },
    ]);
  },
);

it.each([
  ["import { Machine } from 'xstate';\nexport const gate = Machine({});", 1, 4, 'Machine'],
  [
    "import { createMachine } from 'xstate';\nexport const gate = createMachine({\n  on: { A: { cond: () => true } },\n});",
    3,
    4,
    'cond',
  ],
  [
    "import { assign, createMachine } from 'xstate';\nexport const gate = createMachine({\n  entry: assign({ n: (context, event) => context.n + 1 }),\n});",
    3,
    4,
    '(context, event)',
  ],
  ["import { createMachine, types } from 'xstate';\nexport const gate = createMachine({});", 1, 6, 'types'],
])('says that XState 5 is needed for a chart of another version', async (text, line, version, name) => {
  fixture.write({ 'spec/gate.machine.ts': text });

  const { refusals } = await generateProject(fixture.root, { check: false });

  expect(refusals).toMatchObject([
    {
      location: `spec/gate.machine.ts:${line}`,
      problem: `This chart is written for XState ${version}: it uses '${name}'. The generator needs XState 5.`,
    },
  ]);
});

it('refuses a machine that depends on the parameters of a function, and no other function', async () => {
  const made = (parameter: string) => `import { createMachine } from 'xstate';
export function createGate(${parameter}) {
  return createMachine({ id: 'gate', on: { Opened: {} } });
}
`;

  fixture.write({ 'spec/gate.machine.ts': made('_name: string') });
  const { refusals } = await generateProject(fixture.root, { check: false });
  fixture.write({ 'spec/gate.machine.ts': made('') });
  const { charts } = await generateProject(fixture.root, { check: false });

  expect(refusals).toMatchObject([
    {
      location: 'spec/gate.machine.ts:3',
      problem: 'This machine is created by a function with parameters, so it cannot be compiled on its own.',
    },
  ]);
  expect(charts.map(({ name }) => name)).toEqual(['gate']);
});

it('refuses a statement with an effect on the chart in an imported file that uses XState', async () => {
  fixture.write({
    'spec/limits.ts': 'export const limits = { most: 1 };',
    'spec/boot.ts': "import 'xstate';\nimport { limits } from './limits.ts';\nlimits.most = 5;",
    'spec/gate.machine.ts': `import { createMachine } from 'xstate';
import { limits } from './limits.ts';
import './boot.ts';
export const gate = createMachine({ on: { Opened: { guard: () => limits.most > 1 } } });`,
  });

  const { refusals } = await generateProject(fixture.root, { check: false });

  expect(refusals).toMatchObject([
    { location: 'spec/boot.ts:3', problem: expect.stringContaining("'limits'") },
  ]);
});

it('refuses an exported object that the application changes, until it has a module of its own', async () => {
  const limits = 'export const limits = { most: 1 };';
  const chart = `import { createMachine } from 'xstate';
export const gate = createMachine({ on: { Opened: { guard: () => limits.most > 1 } } });`;
  const program = (from: string) => `import { limits as own } from '${from}';\nown.most = 5;`;

  fixture.write({
    'spec/gate.machine.ts': `${chart}\n${limits}`,
    'program.ts': program('./spec/gate.machine.ts'),
  });
  const before = await generateProject(fixture.root, { check: false });
  fixture.write({
    'spec/limits.ts': limits,
    'spec/gate.machine.ts': `import { limits } from './limits.ts';\n${chart}`,
    'program.ts': program('./spec/limits.ts'),
  });
  const after = await generateProject(fixture.root, { check: false });

  expect(before.refusals).toMatchObject([{ location: 'program.ts:2' }]);
  expect(after.refusals).toEqual([]);
});
