/** Each patch of spec/variants changes the protocol, so the comparison must show what it changes. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { touchesChart, withGenerated } from '../../tools/cluster/bugs/regenerate.ts';
import { SpecCopy } from '../../tools/cluster/bugs/spec-copy.ts';
import {
  findDifferentRun,
  type KnownRuns,
  type Player,
  type Run,
} from '../../tools/inspect/compare/played-run.ts';
import { EditedSpec } from '../../tools/inspect/watch/edited-spec.ts';
import { textsIn } from '../../tools/inspect/watch/spec-texts.ts';
import { readTours } from './read-tours.ts';

const root = join(import.meta.dirname, '../..');
const folder = join(root, 'spec/variants');

/** What the page says about each patch. Names, terms and indexes depend on the scenario: they are '#'. */
const sentences: Readonly<Record<string, string>> = {
  'commit-old-terms': '# now commits entry #, although the entry is from term # and # leads term #.',
  'flexible-quorums': '# now commits entry # with copies on # of # servers.',
  'long-lease': '# now answers a read without asking the other servers whether it still leads.',
  'single-server-changes-2015': '# now changes to the voters # at once, without joint consensus.',
  'single-server-changes': '# now changes to the voters # at once, without joint consensus.',
  witness: '# no longer starts an election when its electionTimeout expires.',
  'exercises/acknowledge-own-log':
    '# now acknowledges entry # instead of entry #, although the request of # ends at entry #.',
  'exercises/commit-own-log':
    '# now commits entry #, although the request of # confirms its log only up to entry #.',
  'exercises/count-every-vote': '# now becomes the leader of term #, although the vote of # is from term #.',
  'exercises/count-unwritten-copy':
    '# now commits entry #, although its own disk does not have the entry yet.',
  'exercises/first-configuration': '# now ignores the configuration in its log when it starts.',
  'exercises/forget-vote': '# now forgets its vote for # when it hears the leader #.',
  'exercises/late-pre-vote':
    '# now starts the election of term #, although the pre-vote of # was for term #.',
  'exercises/only-voters-vote':
    '# no longer votes for #, although # asks in the current term and its log is up to date.',
  'exercises/read-at-commit-index': '# now answers a read before it has applied entry #.',
  'exercises/snapshot-replaces-log': '# now deletes entry # when it has saved a snapshot.',
};

const withoutNumbers = (text: string) =>
  text.replaceAll(/\b([nS]?\d+|[A-E])\b/g, '#').replaceAll(/#(, #)+/g, '#');

const known: KnownRuns = new Map();
let baseline: Player;

/** The scenarios, in the order of the page. */
function scenarioRuns(): readonly Run[] {
  const scenarios = join(import.meta.dirname, '../scenarios');
  const names = readdirSync(scenarios).filter((name) => name.endsWith('.scenario.txt'));
  const texts = names.map((name) => [name, readFileSync(join(scenarios, name), 'utf8')]);
  return readTours(Object.fromEntries(texts)).map(({ name, steps }) => ({
    title: name,
    seed: 1,
    commands: steps.flatMap(({ commands }) => commands),
  }));
}

const copy = new SpecCopy();
/** It stays between the patches, as between the edits of a user. */
const spec = new EditedSpec(root);

/** Null: the specification without a patch. */
async function moduleOf(name: string | null): Promise<Player> {
  const edited = name === null ? {} : copy.apply(`spec/variants/${name}.patch`);
  copy.restore();
  // Rules need no translation.
  const texts = Object.entries(touchesChart(edited) ? await withGenerated(edited) : edited);
  for (const part of ['spec', 'generated'] as const) {
    const own = texts.filter(([path]) => path.startsWith(`${part}/`) && path.endsWith('.ts'));
    spec.update(part, new Map([...textsIn(root, part), ...own]));
  }
  const built = await spec.bundle();
  if ('mistakes' in built) throw new Error(JSON.stringify(built.mistakes));
  const file = join(spec.folder, `${basename(name ?? 'baseline')}.mjs`);
  writeFileSync(file, built.player);
  return (await import(/* @vite-ignore */ pathToFileURL(file).href)) as Player;
}

beforeAll(async () => {
  baseline = await moduleOf(null);
});

afterAll(async () => {
  await spec.close();
  copy.remove();
});

it('the table has every patch', () => {
  const patches = ['', 'exercises/'].flatMap((place) =>
    readdirSync(join(folder, place)).flatMap((name) =>
      name.endsWith('.patch') ? [`${place}${name.slice(0, -'.patch'.length)}`] : [],
    ),
  );

  expect(Object.keys(sentences).sort()).toEqual(patches.sort());
});

it.each(Object.entries(sentences))('%s: %s', async (name, sentence) => {
  const players = { old: baseline, edited: await moduleOf(name) };

  const played = findDifferentRun(players, scenarioRuns(), { known });

  expect(played?.effect && withoutNumbers(played.effect)).toBe(sentence);
});
