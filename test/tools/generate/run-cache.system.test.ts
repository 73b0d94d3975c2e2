/** The generator skips its work only if nothing has changed since a successful run. */

import { rmSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Emitter } from '../../../tools/generate/generate.ts';
import { type CachedRun, RunCache } from '../../../tools/generate/run-cache.ts';
import { run } from '../../../tools/generate/update-generated.ts';
import { SpecFixture } from './spec-fixture.ts';
import { tinySpec } from './tiny-spec.ts';

let fixture: SpecFixture;
beforeEach(() => {
  fixture = new SpecFixture();
});
afterEach(() => fixture.remove());

const at = (path: string) => join(fixture.root, path);
const find = () => new RunCache(fixture.root).find();

describe('a saved run', () => {
  const saved: CachedRun = { files: [{ path: 'step.ts', text: 'step' }], unfinished: 'a note' };
  const files = {
    'spec/rules/vote.ts': "import type { Outer } from '../../outer.js';",
    'spec/released-layouts.txt': '1',
    'outer.ts': '1',
    'tools/generate/main.ts': "import '../lib/chart/guard.ts';",
    'tools/lib/chart/guard.ts': "await import('../../../runtime/name.ts');",
    'runtime/name.ts': '1',
    'tools/build/strict.tsconfig.json': '1',
    'tsconfig.json': '1',
    'package.json': '1',
    'node_modules/.package-lock.json': '1',
    'node_modules/xstate/package.json': '1',
    'node_modules/@biomejs/biome/package.json': '1',
    'generated/step.ts': 'step',
  };

  beforeEach(() => {
    // This is a link to the packages of the repository, which the tests must not edit.
    rmSync(at('node_modules'));
    fixture.write(files);
    for (const path of Object.keys(files)) utimesSync(at(path), 0, 0);
    new RunCache(fixture.root).save(saved);
  });

  it('is found after files were saved with the same content, and after unrelated edits', () => {
    fixture.write({ ...files, 'runtime/other.ts': '1' });

    expect(find()).toEqual(saved);
  });

  it.each(Object.entries(files))(
    'is not found after an edit of %s that keeps size and time',
    (path, text) => {
      fixture.write({ [path]: `2${text.slice(1)}` });
      utimesSync(at(path), 0, 0);

      expect(find()).toBeNull();
    },
  );

  it.each(Object.keys(files))('is not found after %s was deleted', (path) => {
    rmSync(at(path));

    expect(find()).toBeNull();
  });

  it.each(['spec/new.ts', 'tools/generate/new.ts', 'generated/new.ts', 'node_modules/new/package.json'])(
    'is not found after %s was added',
    (path) => {
      fixture.write({ [path]: '' });

      expect(find()).toBeNull();
    },
  );

  it('is not found after an edit behind a link, as spec/ is one in projects made by the kit', () => {
    fixture.write({ 'project/spec/state.ts': '1' });
    rmSync(at('spec'), { recursive: true });
    symlinkSync(at('project/spec'), at('spec'), 'junction');
    new RunCache(fixture.root).save(saved);
    expect(find()).toEqual(saved);

    fixture.write({ 'project/spec/state.ts': '2' });

    expect(find()).toBeNull();
  });

  it('is not found if the cache is damaged', () => {
    fixture.plant('.cache/generate.txt', 'a note', 'a nose');

    expect(find()).toBeNull();
  });

  it('is dropped without an error if the cache cannot be written', () => {
    rmSync(at('.cache'), { recursive: true });
    fixture.write({ '.cache': 'not a folder' });

    new RunCache(fixture.root).save(saved);

    expect(find()).toBeNull();
  });

  it.each([
    ['edited', ['2']],
    ['edited and restored', ['2', '1']],
  ])('is dropped if a file was %s during the run', (_title, versions) => {
    rmSync(at('.cache'), { recursive: true });
    const cache = new RunCache(fixture.root);

    for (const text of versions) fixture.write({ 'outer.ts': text });
    cache.save(saved);

    expect(find()).toBeNull();
    fixture.write({ 'outer.ts': '1' });
    expect(find()).toBeNull();
  });
});

describe('a run with a cache', () => {
  const spec = tinySpec("on: { Opened: ignore('no'), Closed: ignore('no') },");

  async function runIn(isCheck: boolean, extraCode = 'export {};\n') {
    const lines: string[] = [];
    let hasWorked = false;
    const emitter: Emitter = async () => {
      hasWorked = true;
      return [{ path: 'extra.ts', text: extraCode }];
    };
    const exitCode = await run({
      root: fixture.root,
      isCheck,
      emitters: [emitter],
      print: (line) => lines.push(line.replace(/, in [\d.]+ s/, '')),
      cache: new RunCache(fixture.root),
    });
    return { exitCode, lines, hasWorked };
  }

  it('skips the work after a successful run, with or without --check, and prints the same', async () => {
    fixture.write(spec);
    await runIn(false);
    const checkAfterWrite = await runIn(true);
    rmSync(at('.cache/generate.txt'));
    await runIn(true);

    const writeAfterCheck = await runIn(false);

    expect(checkAfterWrite).toEqual({ exitCode: 0, lines: [], hasWorked: false });
    expect(writeAfterCheck).toEqual({
      exitCode: 0,
      lines: [expect.stringMatching(/^generated\/ is up to date: \d+ files\.$/)],
      hasWorked: false,
    });
  });

  it('repeats what is unfinished, and --check still refuses it', async () => {
    fixture.write({ ...spec, 'spec/unused.ts': "import type { GateState } from './state.ts';\n" });
    const first = await runIn(false);

    const second = await runIn(false);
    const check = await runIn(true);

    expect(second).toMatchObject({ exitCode: 0, hasWorked: false });
    expect(second.lines.at(-1)).toMatch(/^Before a commit:/);
    expect(second.lines.at(-1)).toBe(first.lines.at(-1));
    expect(check.exitCode).toBe(1);
  });

  it('refuses code with type errors, although --check has left them to the compiler', async () => {
    const wrong = "export const count: number = 'one';\n";
    fixture.write(spec);
    await runIn(false);
    fixture.write({ 'generated/extra.ts': wrong });

    const check = await runIn(true, wrong);
    const write = await runIn(false, wrong);

    expect([check.exitCode, write.exitCode]).toEqual([0, 1]);
  });
});
