/** An edit of a chart's source is refused with its line and a fix, or its code agrees with XState. */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { translate } from '../../../tools/generate/generate.ts';
import { ChartRefused, type Refusal } from '../../../tools/generate/refusal.ts';
import { SpecSource } from '../../../tools/generate/spec-source.ts';
import { writeFiles } from '../../../tools/generate/write-files.ts';
import { generateProject, loadCompiled } from '../../../tools/kit/compiler/generate-project.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { walkBoth } from '../kit/compiler/compared-walk.ts';
import {
  conditions,
  type EditedChart,
  editedChart,
  editKinds,
  type Style,
  updates,
} from './edited-charts.ts';
import { GeneratedRun, loadGenerated } from './generated-run.ts';
import { ReferenceRun } from './reference-run.ts';
import { SpecFixture } from './spec-fixture.ts';

/** `EDIT_SEEDS=500-999` searches further, and `EDIT_SEEDS=7` replays one edit. */
const [first = 0, last = first] = (process.env.EDIT_SEEDS ?? '0-139').split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
const STEPS = 400;

const titleOf = ({ seed, kind, text }: EditedChart) => `${kind}; replay with EDIT_SEEDS=${seed}\n${text}\n`;

function openFixture(files: Readonly<Record<string, string>>): SpecFixture {
  const fixture = new SpecFixture();
  onTestFinished(() => fixture.remove());
  fixture.write(files);
  return fixture;
}

function expectLineAndFix(chart: EditedChart, refusals: readonly Refusal[]): void {
  const located = { location: expect.stringMatching(/^spec\/.+\.ts:\d+/), fix: expect.stringMatching(/\w/) };
  for (const refusal of refusals) expect(refusal, titleOf(chart)).toMatchObject(located);
}

/** A compiler that refused everything would otherwise pass. */
function expectMostCompiled(compiled: readonly EditedChart[]): void {
  if (process.env.EDIT_SEEDS !== undefined) return;
  expect(compiled.length).toBeGreaterThan(seeds.length / 2);
  expect(new Set(compiled.map(({ kind }) => kind))).toEqual(new Set(editKinds));
}

const functions = (bodies: object, print: (body: string) => string) =>
  Object.entries(bodies)
    .map(([name, body]) => `export function ${name}${print(body)}\n`)
    .join('');

const raftStyle: Style = {
  imports: `import { liftPlainRules } from './lift-plain-rules.ts';
const { liftAction, liftGuard } = liftPlainRules();
const liftGuards = (rules) =>
  Object.fromEntries(Object.keys(rules).map((key) => [key, liftGuard(rules[key])]));`,
  guards: 'liftGuards',
  action: 'liftAction',
};

const raftFiles = ({ text, events }: EditedChart) => ({
  'spec/machines/counter.machine.ts': text,
  'spec/machines/lift-plain-rules.ts': readFileSync('spec/machines/lift-plain-rules.ts', 'utf8'),
  'spec/counter.ts': `export interface CounterState { n: number }
export interface Effects {}
${events.map((type, index) => `export interface Event${index} { readonly type: "${type}" }`).join('\n')}
export type CounterEvent = ${events.map((_, index) => `Event${index}`).join(' | ')};`,
  'spec/rules/counting.ts': `import type { CounterState } from '../counter.ts';
${functions(conditions, (body) => `({ n }: CounterState): boolean { return ${body}; }`)}
${functions(updates, (body) => `(state: CounterState): void { const { n } = state; state.n = ${body}; }`)}`,
});

async function expectSameAsXState(fixture: SpecFixture, chart: EditedChart): Promise<void> {
  const machine = (await fixture.load('spec/machines/counter.machine.ts')).machine as AnyStateMachine;
  const { branches, code } = await loadGenerated(fixture, 'counter');
  const { delays } = await fixture.load('generated/delays.ts');
  expect(delays).toEqual({ counter: machine.implementations.delays });
  const timeouts = Object.keys(machine.implementations.delays).map((timer) => ({ type: 'Timeout', timer }));
  const events = [...chart.events.map((type) => ({ type })), ...timeouts];
  const runs = [new GeneratedRun(code, { n: 0 }), new ReferenceRun(machine, branches)];
  const random = new SeededRandom(chart.seed);
  for (let step = 0; step < STEPS; step += 1) {
    const [generated, reference] = runs.map((run) => [run.role, run.state, run.take()]);
    expect(generated).toEqual(reference);
    const event = random.pick(events);
    for (const run of runs) run.send(event);
  }
}

it("Raft's generator refuses a random edit, or generates code that agrees with XState", async () => {
  const compiled: EditedChart[] = [];

  for (const chart of seeds.map((seed) => editedChart(seed, raftStyle))) {
    const fixture = openFixture(raftFiles(chart));
    try {
      writeFiles(join(fixture.root, 'generated'), await translate(new SpecSource(fixture.root)));
      await expectSameAsXState(fixture, chart);
      compiled.push(chart);
    } catch (cause) {
      if (!(cause instanceof ChartRefused)) throw new Error(titleOf(chart), { cause });
      expectLineAndFix(chart, cause.refusals);
    }
  }

  expectMostCompiled(compiled);
});

const kitStyle: Style = {
  imports: 'type CounterState = { n: number };\ntype CounterEvent = { type: Sent };',
  guards: '',
  action: 'assign',
};

const given = '({ context: { n } }: { context: { n: number } })';
const kitRules =
  functions(conditions, (body) => `${given} { return ${body}; }`) +
  functions(updates, (body) => `${given} { return { n: ${body} }; }`);

it("the kit's compiler refuses a random edit, or compiles code that agrees with XState", async () => {
  const charts = new Map(seeds.map((seed) => [`edit${seed}`, editedChart(seed, kitStyle)]));
  const pathOf = (name: string) => `spec/machines/${name}.machine.ts`;
  const fixture = openFixture({ 'spec/rules/counting.ts': kitRules });
  for (const [name, { text }] of charts) fixture.write({ [pathOf(name)]: text });

  // One project has all charts, because each run of the compiler takes seconds.
  let result = await generateProject(fixture.root, { check: false });
  while (result.refusals.length > 0 && charts.size > 0) {
    const count = charts.size;
    for (const [name, chart] of charts) {
      const own = result.refusals.filter(({ location }) => location.startsWith(pathOf(name)));
      if (own.length === 0) continue;
      expectLineAndFix(chart, own);
      rmSync(join(fixture.root, pathOf(name)));
      charts.delete(name);
    }
    expect(charts.size, JSON.stringify(result.refusals)).toBeLessThan(count);
    result = await generateProject(fixture.root, { check: false });
  }

  for (const [name, chart] of charts) {
    const own = result.charts.filter(({ path }) => path.endsWith(`${name}.ts`));
    expect(own).toHaveLength(1);
    const random = new SeededRandom(chart.seed);
    const choices = Array.from({ length: STEPS }, () => random.next());
    const events = chart.events.map((type) => ({ type }));
    for (const [machine, compiled] of await loadCompiled(fixture.root, { charts: own }))
      expect.soft(() => walkBoth({ machine, compiled, events }, choices), titleOf(chart)).not.toThrow();
  }
  expectMostCompiled([...charts.values()]);
});
