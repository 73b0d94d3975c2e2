/** A list of branches may have any number of guards, and the code for it stays as tidy as any other. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, it } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { untidiness } from '../../tidy/file-rules.ts';
import { GeneratedRun, loadGenerated } from './generated-run.ts';
import { ReferenceRun } from './reference-run.ts';
import { SpecFixture } from './spec-fixture.ts';

const repository = fileURLToPath(new URL('../../..', import.meta.url));
const fixtures: SpecFixture[] = [];
afterEach(() => {
  for (const fixture of fixtures.splice(0)) fixture.remove();
});

/**
 * A machine that sorts numbers: one guard for each, under an event and under `always`. `always` puts a number
 * into the next box, until the last one.
 */
function sorter(count: number): Readonly<Record<string, string>> {
  const indexes = Array.from({ length: count }, (_, index) => index);
  const rules = indexes.map(
    (index) => `export function is${index}(state: SorterState): boolean { return state.at === ${index}; }`,
  );
  const always = indexes.slice(0, -1).map((index) => `{ guard: 'is${index}', actions: 'moveOn' },`);
  const asked = indexes.map((index) => `{ guard: and(['is${index}', 'isNew']), actions: 'greet' },`);
  return {
    'spec/effects.ts': 'export interface Effects { note(text: string): void }\n',
    'spec/state.ts': 'export interface SorterState { at: number; seen: number }\n',
    'spec/events.ts': `export interface Asked { readonly type: 'Asked'; readonly at: number }
export interface Put { readonly type: 'Put'; readonly at: number }
export type SorterEvent = Asked | Put;
`,
    'spec/rules/sorting.ts': `import type { Effects } from '../effects.ts';
import type { Asked, Put } from '../events.ts';
import type { SorterState } from '../state.ts';
${rules.join('\n')}
export function isNew(state: SorterState): boolean { return state.seen !== state.at; }
export function moveOn(state: SorterState): void { state.at += 1; }
export function put(state: SorterState, event: Put): void { state.at = event.at; }
export function greet(state: SorterState, event: Asked, effects: Effects): void {
  state.seen = event.at;
  effects.note(String(state.at));
}
`,
    'spec/machines/sorter.machine.ts': `// @ts-nocheck: no types, so that the test says only what it is about.
import { and, enqueueActions, setup } from 'xstate';
import * as rules from '../rules/sorting.ts';
const { moveOn, put, greet } = rules;
const liftGuard = (rule) => ({ context }) => rule(context);
const liftAction = (rule) => enqueueActions(({ context, event, enqueue }) => {
  const copy = structuredClone(context);
  rule(copy, event, { note: (text) => enqueue.emit({ type: 'note', given: [text] }) });
  enqueue.assign(copy);
});
export const sorterMachine = setup({
  types: {} as { context: SorterState; events: SorterEvent },
  guards: { ${['New', ...indexes].map((name) => `is${name}: liftGuard(rules.is${name})`).join(', ')} },
  actions: { moveOn: liftAction(moveOn), put: liftAction(put), greet: liftAction(greet) },
}).createMachine({
  id: 'sorter',
  context: { at: 0, seen: 0 },
  meta: { atMostOne: [[${indexes.map((index) => `'is${index}'`).join(', ')}]] },
  always: [${always.join('\n')}],
  on: {
    Asked: [${asked.join('\n')} { description: 'It was greeted, or it is in no box.' }],
    Put: { actions: 'put' },
  },
});
`,
  };
}

function lint(fixture: SpecFixture): void {
  const { vcs: _, ...configuration } = JSON.parse(readFileSync(join(repository, '.biome.json'), 'utf8'));
  fixture.write({ 'biome.json': JSON.stringify(configuration) });
  const biome = join(repository, 'node_modules/@biomejs/biome/bin/biome');
  execFileSync(process.execPath, [biome, 'lint', 'generated'], { cwd: fixture.root, stdio: 'pipe' });
}

it.each([33, 65])('compiles %i guards in one list, which then decide as in XState', async (count) => {
  const fixture = new SpecFixture();
  fixtures.push(fixture);
  fixture.write(sorter(count));

  const files = await fixture.generate();

  const { branches, code } = await loadGenerated(fixture, 'sorter');
  const { sorterMachine } = await fixture.load('spec/machines/sorter.machine.ts');
  const reference = new ReferenceRun(sorterMachine as AnyStateMachine, branches);
  const generated = new GeneratedRun(code, { at: 0, seen: 0 });
  for (const at of [count - 1, 0, 16, 17, 32, count, count - 2]) {
    for (const event of [
      { type: 'Put', at },
      { type: 'Asked', at },
    ]) {
      reference.send(event);
      generated.send(event);
      expect(generated.take()).toEqual(reference.take());
      expect(generated.state).toEqual(reference.state);
    }
  }
  expect(files.flatMap((file) => untidiness({ ...file, path: `generated/${file.path}` }))).toEqual([]);
  expect(() => lint(fixture)).not.toThrow();
});
