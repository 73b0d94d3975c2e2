import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findHarm } from '../../tools/inspect/compare/find-harm.ts';
import type { Player } from '../../tools/inspect/compare/played-run.ts';
import type { SpecEdit } from '../../tools/inspect/compare/spec-edit.ts';
import { SpecWatch } from '../../tools/inspect/watch/spec-watch.ts';
import { believeEveryLog, CopiedSpec } from './copied-spec.ts';

let spec: CopiedSpec;
let watch: SpecWatch;
let modules: string;

beforeAll(async () => {
  spec = new CopiedSpec();
  modules = mkdtempSync(join(spec.folder, 'modules-'));
  watch = await SpecWatch.start(spec.folder);
});

afterAll(async () => {
  await watch.close();
  spec.remove();
  rmSync(modules, { recursive: true, force: true });
});

const pathsOf = ({ files }: SpecEdit) => files.map(({ path }) => path);

function editThat(isIt: (edit: SpecEdit) => boolean): Promise<SpecEdit> {
  return new Promise((resolve) => {
    const end = watch.listen((edit) => {
      if (!isIt(edit)) return;
      // The edit may come before the listener is ready.
      queueMicrotask(() => end());
      resolve(edit);
    });
  });
}

/** Imports a module that the watch has built. */
async function playerAt(number: number): Promise<Player> {
  const file = join(modules, `${number}.mjs`);
  writeFileSync(file, watch.moduleAt(number, 'player') ?? '');
  return (await import(/* @vite-ignore */ pathToFileURL(file).href)) as Player;
}

it('an edit that grants every vote is available at once, and the search finds harm', async () => {
  believeEveryLog(spec);

  const edit = await editThat(({ status }) => status === 'ready');
  const players = { old: await playerAt(0), edited: await playerAt(edit.number) };
  const { harm } = await findHarm(players);

  expect(pathsOf(edit)).toEqual(['spec/rules/election-restriction.ts']);
  expect(harm?.violation?.id).toMatch(/^(I4|I9|I15|halt)$/);
  expect(harm?.effect).toMatch(/ now (votes for|gives) .* although its own log is newer\.$/);
});

it('an edit of a comment gives the same module', async () => {
  await editThat(({ text }) => text === 'generated/ has not changed.');
  const before = (await editThat(() => true)).number;
  spec.edit('spec/rules/quorum.ts', '/**', '/** Two words. */\n/**');

  const edit = await editThat(
    (one) => one.status === 'ready' && pathsOf(one).includes('spec/rules/quorum.ts'),
  );

  expect(edit.number).toBe(before);
});

it('an edit with a type error is refused, and no page compares it', async () => {
  const path = 'spec/rules/leases.ts';
  const seen: SpecEdit[] = [];
  const end = watch.listen((edit) => seen.push(edit));
  spec.edit(path, 'state.mayHaveGrantedLease = false', 'state.mayHaveGrantedLeas = false');

  const refused = await editThat((edit) => edit.status === 'refused' && pathsOf(edit).includes(path));
  end();
  spec.edit(path, 'state.mayHaveGrantedLeas = false', 'state.mayHaveGrantedLease = false');

  expect(refused.mistakes[0]?.place).toMatch(/^spec\/rules\/leases\.ts:\d+:\d+$/);
  expect(refused.mistakes[0]?.source).toContain('state.mayHaveGrantedLeas = false');
  expect(refused.mistakes[0]?.problem).toContain("Did you mean 'mayHaveGrantedLease'?");
  const statuses = seen.filter(({ edit }) => edit === refused.edit).map(({ status }) => status);
  expect(statuses).toEqual(['working', 'refused']);
});

it('an edit of a chart runs the generator first, which updates generated/', async () => {
  spec.edit(
    'spec/machines/candidates.ts',
    "entry: 'requestVotes' ",
    "entry: ['requestVotes', 'requestVotes'] ",
  );

  const edit = await editThat(
    (edit) => edit.status !== 'working' && pathsOf(edit).includes('spec/machines/candidates.ts'),
  );

  const last = await editThat(({ text }) => text.includes('server/enter-exit.ts'));
  expect([edit.status, last.status]).toEqual(['ready', 'ready']);
  // The formatted code plays the same, so pages do not compare it again.
  expect(last.number).toBe(edit.number);
  expect(spec.read('generated/server/enter-exit.ts')).toMatch(/requestVotes\(.*\n\s*requestVotes\(/);
});

it('an error of the generator is reported with its place and its fix', async () => {
  spec.edit('spec/machines/candidates.ts', "['requestVotes', 'requestVotes']", "'askForNothing'");

  const { mistakes } = await editThat(({ status }) => status === 'refused');

  expect(mistakes[0]?.place).toMatch(/^spec\/machines\/candidates\.ts:\d+/);
  expect(mistakes[0]?.problem).toContain('askForNothing');
  expect(mistakes[0]?.fix).not.toBeNull();
});
