/** The errors in charts that the generator refuses, each with its location, the problem and a fix. */

import { afterEach, beforeEach, expect, it } from 'vitest';
import { ignoresBoth, incompleteCharts, misnamedCharts } from './refused-charts.ts';
import { circles, circleWithEnd } from './refused-circles.ts';
import { misplacedRules } from './refused-rules.ts';
import { SpecFixture } from './spec-fixture.ts';
import { tinySpec } from './tiny-spec.ts';

let fixture: SpecFixture;
beforeEach(() => {
  fixture = new SpecFixture();
});
afterEach(() => fixture.remove());

const all = [...incompleteCharts, ...misnamedCharts, ...misplacedRules, ...circles];

it.each(all)('refuses $title, and says where and what to do', async (refused) => {
  const files = tinySpec(refused.chart, refused);
  const lines = (files['spec/machines/gate.machine.ts'] ?? '').split('\n');
  const line = refused.line ?? lines.findIndex((text) => text.endsWith('// here')) + 1;
  fixture.write(files);

  const refusals = await fixture.refusals();

  const { problem, fix, ruleLine } = refused;
  const location =
    ruleLine === undefined ? `spec/machines/gate.machine.ts:${line}` : `spec/rules/gate.ts:${ruleLine}`;
  expect(refusals).toContainEqual({ location, problem, fix });
});

it('lists each error once, with the other locations', async () => {
  const chart = "on: {\n  Opened: { actions: 'greet' },\n  Closed: { actions: 'greet' },\n  Painted: {} },";
  fixture.write(tinySpec(chart));

  const refusals = await fixture.refusals();

  const lines = refusals.map(({ location }) => Number(location.split(':')[1]));
  expect(lines.sort()).toEqual([13, 15]);
  expect(refusals[0]?.problem).toContain('Also at spec/machines/gate.machine.ts:14.');
});

it('refuses nothing of the specification in which the errors are made', async () => {
  fixture.write(tinySpec(ignoresBoth));

  const files = await fixture.generate();

  expect(files.map(({ path }) => path)).toContain('gate/step.ts');
});

it('refuses no circle of eventless transitions that a guard can end', async () => {
  fixture.write(tinySpec(circleWithEnd, { guards: ['isOpen'] }));

  const files = await fixture.generate();

  expect(files.map(({ path }) => path)).toContain('gate/step.ts');
});

it('refuses a rule whose name another file of rules exports too, and says where both are', async () => {
  const second = '\nexport function isOpen(): boolean { return true; }\n';
  fixture.write({ ...tinySpec(ignoresBoth), 'spec/rules/other.ts': second });

  const refusals = await fixture.refusals();

  expect(refusals).toEqual([
    {
      location: 'spec/rules/other.ts:2',
      problem: "The rule 'isOpen' is exported here and at spec/rules/gate.ts:4.",
      fix: 'Rename one of them: a chart refers to a rule by its name alone.',
    },
  ]);
});
