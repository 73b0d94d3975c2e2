/** Every guard of the specification shows its values in words, with units, and never as raw data. */

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { generatedCore } from '../../../runtime/raft/server-core.ts';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { formatOf } from '../../../tools/inspect/protocol/trace-format.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { type Condition, conditionsIn } from '../../../tools/inspect/why/attempts.ts';
import { Explainer } from '../../../tools/inspect/why/explainer.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { parseScript } from '../../../tools/verification/scenario/script-lines.ts';
import { listActions } from '../../../tools/verification/search/actions.ts';
import { Run } from '../../../tools/verification/search/cluster-run.ts';
import { nameOfServer } from '../../../tools/verification/search/cluster-settings.ts';
import { takePhase } from '../../../tools/verification/search/phases.ts';
import { recordRun } from '../../../tools/verification/search/record-run.ts';
import { drawRound } from '../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../tools/verification/search/run-effects.ts';
import { sampleOf } from '../../setup/tier.ts';

/** Braces, names from the code, missing values, and long numbers without separators. */
const UNREADABLE = /[{}[\]]|\bobject\b|undefined|nothing|NaN|null|[a-z][A-Z]|\d{5}|_/;

function unreadableIn(timeline: Timeline): readonly string[] {
  const explainer = new Explainer(timeline);
  const found = new Set<string>();
  for (let moment = timeline.first; moment <= timeline.last; moment += 1)
    for (const { name, event, server } of conditionsAt(explainer, moment))
      for (const text of [event, server]) if (UNREADABLE.test(text)) found.add(`${name}: ${text}`);
  return [...found];
}

function conditionsAt(explainer: Explainer, moment: number): readonly Condition[] {
  const explanation = explainer.explanationOf(moment);
  if (typeof explanation === 'string') return [];
  const candidates = explanation.decisions.flatMap((decision) => decision.candidates);
  return candidates.flatMap(({ guard }) => (guard === null ? [] : conditionsIn(guard)));
}

const folder = new URL('../../spec/scenarios/', import.meta.url);
const scenarios = readdirSync(folder).filter((name) => name.endsWith('.scenario.txt'));

test.each(scenarios)('in %s', (name) => {
  const lines = parseScript(readFileSync(new URL(name, folder), 'utf8'), name);

  const timeline = new Timeline();
  const playground = new Playground({ onMoment: (message) => timeline.take(message), seed: 7 });
  for (const line of lines) if (line.kind === 'command') playground.perform(line.text);

  expect(unreadableIn(timeline)).toEqual([]);
});

const PHASES = 40;

test.each(sampleOf([1, 2, 3, 4, 5, 6], { oneIn: 3 }))('in the random run %i', async (seed) => {
  const random = new SeededRandom(seed, 'run');
  const { settings, eventMix } = drawRound(random);
  const run = Run.start(settings, { core: generatedCore, effects: new RunEffects() });
  for (let phase = 0; phase < PHASES; phase += 1) takePhase(run, random, eventMix);
  const violation = { id: '', name: '', server: nameOfServer(0), seen: '' };
  const actions = listActions(run.lastAction);

  const timeline = new Timeline();
  const { lines } = recordRun({ kind: 'cluster', violation, settings, actions }, generatedCore);
  const format = formatOf(JSON.parse(lines[0] ?? ''));
  for (const moment of lines.flatMap((line) => format.take(JSON.parse(line)))) timeline.take(moment);

  expect(unreadableIn(timeline)).toEqual([]);
});
