/**
 * The random runs of locks, migrations, admission, lost disks and forced clusters, with and without edits.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { forcedClusters } from '../../../../spec/lemmas/forced-cluster.ts';
import { lockSafety } from '../../../../spec/lemmas/locks.ts';
import { lostDisks } from '../../../../spec/lemmas/lost-disks.ts';
import { repository } from '../../../../tools/build/repository.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { machines } from '../../../../tools/paths/machines.ts';
import { type LoadedModules, loadEdited } from '../../../../tools/verification/bugs/edited-modules.ts';
import { touchesChart, withGenerated } from '../../../../tools/verification/bugs/regenerate.ts';
import { admissionModel } from '../../../../tools/verification/search/models/admission-model.ts';
import { admissionSteps } from '../../../../tools/verification/search/models/admission-steps.ts';
import { diskModel } from '../../../../tools/verification/search/models/disk-model.ts';
import { forcedClusterModel } from '../../../../tools/verification/search/models/forced-cluster-model.ts';
import { lockModel } from '../../../../tools/verification/search/models/lock-model.ts';
import { migrationModel } from '../../../../tools/verification/search/models/migration-model.ts';
import { quorumModel } from '../../../../tools/verification/search/models/quorum-model.ts';
import {
  type ModelFinding,
  play,
  type RandomModel,
  searchModel,
  storyOf,
  tell,
} from '../../../../tools/verification/search/models/random-runs.ts';
import { replayModel } from '../../../../tools/verification/search/models.ts';
import {
  allCharts,
  chartOf,
  searchedBranches,
} from '../../../../tools/verification/search/searched-branches.ts';
import { sampleOf } from '../../../setup/tier.ts';
import { type ModelEdit, modelEdits } from './model-edits.ts';

type AnyModel = RandomModel<unknown, unknown>;

/** Less than one `verify` has. */
const RUNS = 1000;
const kept: LoadedModules = new Map();

/** The model that runs the edited file. */
async function modelWith({ path, from, to }: ModelEdit): Promise<AnyModel> {
  const text = readFileSync(join(repository, 'spec', path), 'utf8');
  expect(text).toContain(from);
  const sources = { [`spec/${path}`]: text.replace(from, to) };
  const overlay = touchesChart(sources) ? await withGenerated(sources) : sources;
  const name = /lock|disk|forced-cluster|migration/.exec(path)?.[0] ?? 'admission';
  const exported = await loadEdited(overlay, [`tools/verification/search/models/${name}-model.ts`], kept);
  return Object.values(exported)[0];
}

const search = (model: AnyModel, runs = RUNS, taken = new Set<number>()) =>
  searchModel(model, { random: new SeededRandom(1), runs, taken });

const searchEdit = async (name: string) =>
  search(await modelWith(modelEdits.find((edit) => edit.name === name) as ModelEdit));

it('the specification breaks no lemma, and the runs take every transition that does something', () => {
  const taken = new Set<number>();

  for (const model of [lockModel, migrationModel, admissionModel, diskModel, forcedClusterModel, quorumModel])
    expect(search(model as AnyModel, 3 * RUNS, taken)).toBeNull();

  const acting = searchedBranches.filter(({ target, actions }) => target !== null || actions.length > 0);
  expect(acting.filter((one) => chartOf(one) !== 'server' && !taken.has(one.number))).toEqual([]);
});

it.each(sampleOf(modelEdits, { oneIn: 6 }))('$path: $name: $expected', async (edit) => {
  const model = await modelWith(edit);
  const random = new SeededRandom(1);

  let found: string | null = null;
  // The table names a standstill only if no run breaks a lemma or a safety property.
  const goesOn = () => found === null || (found === model.livenessId && found !== edit.expected);
  for (let count = 0; count < RUNS && goesOn(); count += 1) {
    const { brokenLemma, violation } = play(model, model.draw(random));
    found = (brokenLemma ?? violation)?.id ?? found;
  }

  expect(found).toBe(edit.expected);
});

it('the path tests list the charts in the order of the search, which --watch relies on', () => {
  expect(machines.map(({ name }) => name.replace('-', ' '))).toEqual(allCharts);
});

it('every edit applies to the spec', () => {
  for (const { path, from } of modelEdits)
    expect(readFileSync(join(repository, 'spec', path), 'utf8')).toContain(from);
});

it('every lemma is broken by one of the edits', () => {
  const ids = [lockSafety, lostDisks, forcedClusters, admissionSteps].flatMap(({ lemmas }) =>
    lemmas.map(({ id }) => id),
  );

  expect(modelEdits.map(({ expected }) => expected)).toEqual(expect.arrayContaining(ids));
});

it.each([
  ['a blank disk rejoins', 'lostDisk'],
  ['a job is not told to end', 'lock'],
  ['a shared request joins an exclusive holder', 'lock'],
  ['all jobs get one token', 'fencingToken'],
  ['a server that waits campaigns', 'secondCluster'],
  ['a wiped member is invited', 'wipedDisk'],
  ['the log is counted', 'forcedCluster'],
  ['a late cancellation activates the target', 'migration'],
])('the search goes on from a broken lemma to a safety violation: %s', async (name, id) => {
  expect(await searchEdit(name)).toMatchObject({ violation: { id }, isLemma: false, isLiveness: false });
});

it('a broken lemma without a consequence is not reported as a safety violation', async () => {
  const finding = await searchEdit('former members become learners');

  expect(finding).toMatchObject({ violation: { id: 'I70' }, isLemma: true });
  expect(finding?.branches).toHaveLength(1);
});

it('a process that never gets the lock is a liveness violation', async () => {
  expect(await searchEdit('an expired request keeps waiting')).toMatchObject({
    isLemma: false,
    isLiveness: true,
  });
});

it('the story of a run numbers each step once, and ends with the violation', async () => {
  const story = (await searchEdit('a job is not told to end'))?.story ?? [];

  const numbers = story.flatMap((line) => /^ +(\d+) {2}/.exec(line)?.[1] ?? []);
  expect(new Set(numbers).size).toBe(numbers.length);
  expect(numbers.length).toBeLessThan(story.length - 2);
  expect(story.at(-1)).toMatch(/^ +VIOLATION on n\d: /);
});

it('a run about locks shows the clocks, the deadlines, the expiry and the broken lemma', async () => {
  const story = (await searchEdit('the deadline ignores drift'))?.story.join('\n');

  expect(story).toMatch(/with a TTL of \d+ ms.*Clock rates: n1 [\d.]+, n2/s);
  expect(story).toMatch(/→ held; its deadline is at \d+ ms/);
  expect(story).toMatch(/removes request \d+, \d+ ms on its clock after the last renewal/);
  expect(story).toContain('This breaks lemma I60');
});

it('a run of admission is in words, and marks the first step that differs without the edit', async () => {
  const model = await modelWith(modelEdits.find(({ expected }) => expected === 'A3') as ModelEdit);
  const finding = search(model) as ModelFinding;

  const story = storyOf(tell(model, finding.run, finding.isLemma).lines, replayModel(finding).lines);

  const mark = story.findIndex((line) => line.includes('THE DECIDING STEP'));
  expect(story.join('\n')).toMatch(/The operator starts \w with an empty directory, and the founders/);
  expect(story[mark - 1]).toMatch(/\w\d meets \w \(member\)/);
  expect(story[mark]).toMatch(/Without the edit: .* It is now applicant.waiting/);
});
