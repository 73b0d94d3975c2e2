/** The exit codes and the output of `npm run generate`, with --check and --watch. */

import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { run } from '../../../tools/generate/update-generated.ts';
import { watchSpec } from '../../../tools/generate/watch.ts';
import { SpecFixture } from './spec-fixture.ts';
import { tinySpec } from './tiny-spec.ts';

const ignoresBoth = "on: { Opened: ignore('no'), Closed: ignore('no') },";

let fixture: SpecFixture;
let lines: string[];
beforeEach(() => {
  fixture = new SpecFixture();
  lines = [];
});
afterEach(() => fixture.remove());

function runIn(isCheck: boolean): Promise<0 | 1> {
  return run({ root: fixture.root, isCheck, emitters: [], print: (line) => lines.push(line) });
}

it('succeeds in checking what it has generated, and says nothing', async () => {
  fixture.write(tinySpec(ignoresBoth));
  await fixture.generate();

  const exitCode = await runIn(true);

  expect(exitCode).toBe(0);
  expect(lines).toEqual([]);
});

it('fails a check on any difference, names the files and the command, and leaves them as they are', async () => {
  fixture.write(tinySpec(ignoresBoth));
  await fixture.generate();
  fixture.write({ 'generated/gate/step.ts': '// edited\n', 'generated/gate/added.ts': '' });

  const exitCode = await runIn(true);
  const again = await runIn(true);

  expect([exitCode, again]).toEqual([1, 1]);
  expect(lines.slice(0, 3)).toEqual([
    'changed generated/gate/step.ts',
    'stale generated/gate/added.ts',
    'generated/ does not match spec/. Run `npm run generate` and commit the result.',
  ]);
});

it('prints what it refuses and fails, with nothing written', async () => {
  fixture.write(tinySpec("on: { Opened: ignore('no') },"));

  const exitCode = await runIn(false);

  expect(exitCode).toBe(1);
  expect(lines).toEqual([
    [
      'Nothing was generated: spec/ has one error:',
      'spec/machines/gate.machine.ts:10:28',
      "  State 'gate' neither handles nor ignores Closed.",
      "  Fix: Add a branch for it under `on`, or `Closed: ignore('why')`, here or in a parent state.",
    ].join('\n'),
  ]);
});

it('runs once at the start of a watch, and again after a change of the specification', async () => {
  fixture.write(tinySpec(ignoresBoth));
  let runs = 0;
  const hasRunTwice = new Promise<void>((resolve) => {
    const watch = watchSpec(join(fixture.root, 'spec'), async () => {
      runs += 1;
      if (runs === 1) fixture.write({ 'spec/state.ts': 'export interface GateState { open: boolean }\n\n' });
      else resolve(watch.ended.then(() => {}));
      if (runs === 2) watch.close();
    });
  });

  await hasRunTwice;

  expect(runs).toBe(2);
});
