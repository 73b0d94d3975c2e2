/** The generated files are the same on every machine, none is stale, and all compile. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { GeneratedCodeIsWrong } from '../../../tools/generate/generate.ts';
import { generatedProblems } from '../../../tools/generate/type-check.ts';
import { differences, writeFiles } from '../../../tools/generate/write-files.ts';
import { loadGenerated } from './generated-run.ts';
import { SpecFixture } from './spec-fixture.ts';
import { tinySpec } from './tiny-spec.ts';

const fixtures: SpecFixture[] = [];
afterEach(() => {
  for (const fixture of fixtures.splice(0)) fixture.remove();
});

function open(fixture: SpecFixture): SpecFixture {
  fixtures.push(fixture);
  return fixture;
}

it('makes the same bytes from the same specification in another folder', async () => {
  const here = open(SpecFixture.withMachine('traffic-light'));
  const there = open(SpecFixture.withMachine('traffic-light'));

  const filesHere = await here.generate();
  const filesThere = await there.generate();

  expect(filesThere).toEqual(filesHere);
  expect(filesHere.length).toBeGreaterThan(5);
});

it('formats as Biome does for the repository, with two lines that name the source', async () => {
  const fixture = open(SpecFixture.withMachine('door'));

  await fixture.generate();

  const text = readFileSync(join(fixture.root, 'generated/door/locked.ts'), 'utf8');
  expect(text).toMatchInlineSnapshot(`
    "// Generated from spec/machines/door.machine.ts by tools/generate.
    // Do not edit: change the source and run \`npm run generate\`.

    import type { CodeTyped, Pushed } from '../../spec/events.ts';
    import {
      beep,
      codeIsRight,
      codeIsWrong,
      countFailure,
      failedTooOften,
      forgetFailures,
      hasFailed,
    } from '../../spec/rules/codes.ts';
    import { doorOnCodeTyped } from './door.ts';
    import { enterAlarmed, enterAlarmedLoud, enterUnlocked } from './enter-exit.ts';
    import * as first from './numbers.ts';
    import type { Door, StepEffects } from './role.ts';

    /** @paper §1 */
    export function lockedOnCodeTyped(door: Door, event: CodeTyped, effects: StepEffects): boolean {
      // The right code opens it, even during a row of wrong ones. (§1.1)
      if (codeIsRight(door, event)) {
        effects.took(first.lockedOnCodeTyped);
        forgetFailures(door);
        beep(door, event, effects);
        door.role = 'unlocked';
        enterUnlocked(door, effects);
        return false;
      }
      if (codeIsWrong(door, event) && !failedTooOften(door)) {
        effects.took(first.lockedOnCodeTyped + 1);
        countFailure(door, event, effects);
        return false;
      }
      // The third time in a row.
      if (failedTooOften(door) && hasFailed(door) && codeIsWrong(door, event)) {
        effects.took(first.lockedOnCodeTyped + 2);
        door.role = 'alarmed.loud';
        enterAlarmed(door, effects);
        enterAlarmedLoud(door, effects);
        return false;
      }
      return doorOnCodeTyped(door, event, effects);
    }

    /**
     * The door opens only with a code.
     * @paper §1
     */
    export function lockedOnPushed(_door: Door, _event: Pushed, effects: StepEffects): boolean {
      // It is locked.
      effects.took(first.lockedOnPushed);
      return false;
    }
    "
  `);
});

it('says which files differ, writes those, and removes what it no longer makes', async () => {
  const fixture = open(SpecFixture.withMachine('door'));
  const folder = join(fixture.root, 'generated');
  const files = await fixture.generate();
  const changed = files.map((file) =>
    file.path === 'door/step.ts' ? { ...file, text: '// other\n' } : file,
  );
  fixture.write({ 'generated/door/left-over.ts': '', 'generated/tsconfig.json': '{}' });

  expect(differences(folder, files)).toEqual({ missing: [], changed: [], stale: ['door/left-over.ts'] });
  writeFiles(
    folder,
    changed.filter(({ path }) => path !== 'door/role.ts'),
  );

  expect(differences(folder, files)).toEqual({
    missing: ['door/role.ts'],
    changed: ['door/step.ts'],
    stale: [],
  });
  expect(existsSync(join(folder, 'tsconfig.json'))).toBe(true);
});

it('gives out nothing that does not compile, and prints where it does not', async () => {
  const fixture = open(new SpecFixture());
  fixture.write(tinySpec("on: { Opened: ignore('no'), Closed: { actions: 'jam' } },", { actions: ['jam'] }));

  const failure = fixture.generate();

  await expect(failure).rejects.toThrow(GeneratedCodeIsWrong);
  await expect(failure).rejects.toThrow(/generated\/gate\/\w+\.ts:\d+ Argument of type/);
});

it('type-checks what other emitters make, too', async () => {
  const fixture = open(new SpecFixture());
  fixture.write(tinySpec(''));

  const problems = await generatedProblems(fixture.root, [
    { path: 'gate/wrong.ts', text: "export const wrong: number = 'text';\n" },
  ]);

  const reason = "Type 'string' is not assignable to type 'number'.";
  expect(problems).toEqual([
    { path: 'generated/gate/wrong.ts', line: 1, column: 14, code: 2322, lines: [reason] },
  ]);
});

it('stops a chart that goes in circles, by an error that names machine and state', async () => {
  const fixture = open(new SpecFixture());
  fixture.write(
    tinySpec(
      "on: { Opened: ignore('no'), Closed: ignore('no') }, always: { guard: 'isShut', actions: 'spin' },",
      {
        guards: ['isShut'],
        actions: ['spin'],
      },
    ),
  );
  await fixture.generate();
  const { code } = await loadGenerated(fixture, 'gate');

  const start = () => code.start({ open: false }, { took() {} });

  expect(start).toThrow(/Cannot finish a step of gate: in state '', always goes on without end/);
});
