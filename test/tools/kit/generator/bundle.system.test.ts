/** Only a project that may have run without XState gets copies, and only faithful ones. */

import { readdirSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { generatedHeader, generateProject } from '../../../../tools/kit/generator/generate-project.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { outputWithoutPackages } from './run-program.ts';

let fixture: SpecFixture;
beforeEach(() => {
  fixture = new SpecFixture();
});
afterEach(() => fixture.remove());

const earlier = { 'generated/actor.ts': generatedHeader };
const dependency = { 'package.json': '{ "type": "module", "dependencies": { "xstate": "5" } }' };
const command = /npm install xstate@5\S+ --save-prod/;
const loadsChart = "export { gate } from './spec/gate.machine.ts';";

/** The declarations are on line 2. */
const gate = (declarations = '', condition = 'true') => `import { createMachine, fromPromise } from 'xstate';
${declarations}
export const gate = createMachine({ on: { A: { guard: () => Boolean(${condition}) } } });`;

async function generate(files: Readonly<Record<string, string>>) {
  fixture.write({ 'spec/gate.machine.ts': gate(), ...files });
  const result = await generateProject(fixture.root, { check: false });
  return { ...result, isBundled: result.files.some(({ path }) => path.startsWith('bundled/')) };
}

it.each([
  ['has no earlier output', {}],
  ['loads the chart in its program', { ...earlier, 'program.ts': loadsChart }],
  ['loads it lazily', { ...earlier, 'program.mjs': "await import('./spec/gate.machine.ts');" }],
])('a project that %s gets no copies, and is told to depend on XState', async (_, files) => {
  expect(await generate(files)).toMatchObject({ isBundled: false, notes: [expect.stringMatching(command)] });
});

it.each([
  ['a test', { 'gate.test.ts': loadsChart }],
  ['its system', { 'system.ts': "import './properties.ts';", 'properties.ts': loadsChart }],
  [
    'a type',
    { 'program.ts': "import { gate } from './spec/gate.machine.ts';\nexport type Gate = typeof gate;" },
  ],
])('a project that imports the chart only for %s gets copies', async (_, files) => {
  expect(await generate({ ...earlier, ...files })).toMatchObject({
    isBundled: true,
    notes: [expect.stringMatching(command)],
  });
});

it('removes the copies once the project depends on XState', async () => {
  await generate(earlier);

  expect(await generate(dependency)).toMatchObject({
    isBundled: false,
    notes: [],
    stale: ['bundled/spec/gate.machine.ts', 'bundled/xstate.ts'],
  });
  expect(readdirSync(`${fixture.root}/generated`)).not.toContain('bundled');
});

it('copies again once the import of the chart is gone', async () => {
  await generate({ ...earlier, 'draw.ts': loadsChart });

  expect((await generate({ 'draw.ts': '' })).isBundled).toBe(true);
});

it('names a package that the charts load, and that production may lack', async () => {
  const { notes } = await generate({
    ...earlier,
    'spec/gate.machine.ts': gate("import 'node:os'; import 'yaml';"),
  });

  expect(notes.slice(1)).toEqual([expect.stringContaining('also load yaml')]);
});

it.each([
  ['const here = import.meta.url;', 'here'],
  ['const load = (name: string) => import(name);', 'load'],
  ['export class Declined extends Error {}', 'Declined'],
  ['class Declined {} export const decline = () => new Declined();', 'Declined'],
  ['let limit = 1; export function setLimit(to: number) { limit = to; }', 'limit'],
  ['const limits = { most: 1 }; export const raise = () => limits.most++;', 'limits.most'],
  ['const seen = new Set(); export const see = () => seen.add(1);', '{ seen }'],
  ['const all = { a: 1 }; export const set = (to: object) => Object.assign(all, to);', 'all.a'],
  ['class Late {} export const pay = fromPromise(() => Promise.reject(new Late()));', '[pay, Late]'],
  ['export const seen: string[] = [];', 'seen.length'],
])('refuses to copy `%s`, which is fine with XState', async (declarations, condition) => {
  const files = { ...earlier, 'spec/gate.machine.ts': gate(declarations, condition) };

  const { refusals } = await generate(files);

  expect(refusals).toMatchObject([
    { location: 'spec/gate.machine.ts:2', fix: expect.stringMatching(command) },
  ]);
  expect((await generate({ ...files, ...dependency })).refusals).toEqual([]);
});

it.each([
  ['export const limits = { most: 1 };', 'limits.most'],
  ['class Own {} export type Alias = Own;', 'new Own()'],
  ['let id = 0; export const pay = fromPromise(async () => id++);', 'pay'],
  ['export class Unused {}', 'true'],
  ['const seen = new Set(); export const mocked = () => gate.provide({});', 'seen.add(1)'],
])('copies `%s`', async (declarations, condition) => {
  const result = await generate({ ...earlier, 'spec/gate.machine.ts': gate(declarations, condition) });

  expect(result).toMatchObject({ refusals: [], isBundled: true });
});

it.each(['ts', 'tsx', 'js'])(
  'charts share one copy of a .%s file, and the original of one without XState',
  async (kind) => {
    const chart = (name: string) => `import { createMachine } from 'xstate';
import { takeNumber } from '../src/numbers.${kind}';
export const ${name} = createMachine({ entry: takeNumber });`;
    await generate({
      ...earlier,
      'src/settings.ts': 'export const settings = { first: 0 };',
      [`src/numbers.${kind}`]: `import { assign } from 'xstate/actions';
import { settings } from './settings.ts';
const counter = { next: 0 };
export const takeNumber = assign({ number: () => settings.first + counter.next++ });`,
      'spec/gate.machine.ts': chart('gate'),
      'spec/sales/refund.machine.ts': chart('refund').replace('../', '../../'),
      'program.ts': `import { createActor } from './generated/actor.ts';
import { gate } from './generated/gate.ts';
import { refund } from './generated/sales/refund.ts';
import { settings } from './src/settings.ts';
settings.first = 7;
for (const actor of [createActor(gate), createActor(refund)]) {
  actor.start();
  console.log(String(actor.getSnapshot().context.number));
}`,
    });

    expect(outputWithoutPackages(fixture.root)).toBe('7\n8\n');
  },
);
