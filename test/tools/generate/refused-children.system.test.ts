/** The errors in child machines that the generator refuses, each with its location, the problem and a fix. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { refusedChildRules, refusedInEveryChart, refusedOrders, refusedTypes } from './refused-children.ts';
import { SpecFixture } from './spec-fixture.ts';

let fixture: SpecFixture;
beforeEach(() => {
  fixture = SpecFixture.withMachine('switchboard');
});
afterEach(() => fixture.remove());

const all = [...refusedTypes, ...refusedOrders, ...refusedChildRules, ...refusedInEveryChart];

it.each(all)('refuses $title, and says where and what to do', async ({ changes, at, problem, fix }) => {
  for (const [path, text, mistake] of changes) fixture.plant(path, text, mistake);
  const [path, text] = at;
  const written = readFileSync(join(fixture.root, path), 'utf8').split('\n');
  const location = `${path}:${written.findIndex((each) => each.includes(text)) + 1}`;

  const refusals = await fixture.refusals();

  expect(refusals).toContainEqual({ location, problem, fix });
});

it('refuses a child whose chart has no states, and says where and what to do', async () => {
  const path = 'spec/machines/line.machine.ts';
  const written = readFileSync(join(fixture.root, path), 'utf8');
  const before = written.slice(0, written.indexOf("  entry: 'greet',"));
  fixture.write({ [path]: before + written.slice(written.lastIndexOf('\n  on: {') + 1) });
  const location = `${path}:${before.split('\n').findIndex((each) => each.startsWith('export const')) + 1}`;

  const refusals = await fixture.refusals();

  const problem = 'The chart of a line has no states.';
  const fix = 'Add states, or delete the chart and keep plain data in the state of the parent.';
  expect(refusals).toContainEqual({ location, problem, fix });
});
