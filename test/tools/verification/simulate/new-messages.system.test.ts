/** Messages, an event and a field of the state are added to the specification, and no tool is edited. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BundledSource } from '../../../../tools/generate/bundled-source.ts';
import { emitCodec } from '../../../../tools/generate/codec/emit-codec.ts';
import { emitEventFields, emitStateFields } from '../../../../tools/generate/emit/emit-event-fields.ts';
import { emitVocabularies } from '../../../../tools/generate/emit/emit-vocabulary.ts';
import { type Emitter, translate } from '../../../../tools/generate/generate.ts';
import { writeFiles } from '../../../../tools/generate/write-files.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { commitQueryEdits, commitQueryRules } from './commit-query.ts';
import type { tools as uneditedTools } from './tools-of-messages.ts';

const emitters: readonly Emitter[] = [
  async (source) => emitCodec(source),
  async (source, charts) => [
    ...emitVocabularies(),
    emitEventFields(source, charts),
    ...emitStateFields(source),
  ],
];

const edited = new SpecFixture();
const entry = 'test/tools/verification/simulate/tools-of-messages.ts';
/** Of the edited copy. */
let tools: typeof uneditedTools;

beforeAll(async () => {
  for (const folder of ['spec', 'runtime', 'tools', entry]) {
    cpSync(join(import.meta.dirname, '../../../..', folder), join(edited.root, folder), {
      recursive: true,
      filter: (path) => !path.endsWith('tsconfig.json'),
    });
  }
  for (const edit of commitQueryEdits) edited.plant(...edit);
  edited.write(commitQueryRules);
  writeFiles(join(edited.root, 'generated'), await translate(new BundledSource(edited.root), emitters));
  // vitest would compile hundreds of modules one by one.
  await build({
    absWorkingDir: edited.root,
    entryPoints: [entry],
    outfile: 'tools/build/bundle.mjs',
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
  });
  tools = (await edited.load('tools/build/bundle.mjs')).tools as typeof tools;
});

afterAll(() => edited.remove());

const newTypes = ['FreshnessRequested', 'CommitQueryRequest', 'CommitQueryResponse'];

/** The lines of a simulation in which all messages are encoded. */
async function simulatedTrace(): Promise<readonly string[]> {
  const { drawPlan, simulate } = tools;
  const lines: string[] = [];
  const { failure } = await simulate(
    { ...drawPlan(4, 500), encoded: true },
    { trace: (line) => lines.push(line) },
  );
  expect(failure).toBeNull();
  return lines;
}

it('the simulator offers a new event to servers, and delivers new messages', async () => {
  const lines = await simulatedTrace();

  for (const type of newTypes)
    expect(lines.some((line) => line.includes(`"event":{"type":"${type}"`))).toBe(true);
});

it('a trace with new events can be validated on the chart, and drawn', async () => {
  const { TraceValidator, ClusterCheck, describeEvent } = tools;
  const values = (await simulatedTrace()).map((line) => JSON.parse(line));

  const validator = new TraceValidator('simulated', new ClusterCheck());
  for (const [place, value] of values.entries()) validator.take(value, place + 1);
  const events = values.filter(({ event }) => newTypes.includes(event?.type));
  const texts = events.map(({ event }) => describeEvent(event, () => 0).text);

  expect(validator.figures.steps).toBeGreaterThan(100);
  expect(values.some(({ after }) => after?.answeredQueries > 0)).toBe(true);
  expect(texts).toContainEqual(
    expect.stringMatching(/^FreshnessRequested reason client, source (n\d|none)$/),
  );
  expect(texts).toContainEqual(expect.stringMatching(/^CommitQueryRequest term \d+, reason operator$/));
  expect(texts).toContainEqual(
    expect.stringMatching(/^CommitQueryResponse term \d+, committed {index \d+, term \d+}$/),
  );
});

it('the fuzzer damages new messages', async () => {
  const { targets, fuzzTarget, sampleMessages } = tools;

  const reports = await Promise.all(targets.map((target) => fuzzTarget(target, { seed: 1, runs: 200 })));

  expect(reports.map(({ finding }) => finding)).toEqual(targets.map(() => null));
  expect(sampleMessages.map(({ type }) => type as string)).toEqual(expect.arrayContaining(newTypes.slice(1)));
});

it('the path tests take every transition on new events, and agree with generated code there', async () => {
  const { newEventGraphs, server, Survey } = tools;
  const survey = new Survey({ ...server, graphs: newEventGraphs, fallbacks: [] });

  for (const model of survey.models()) model.getShortestPaths();

  expect(survey.difference).toBeNull();
  const untaken = survey.transitions.missing.map(({ on }) => on).filter((on) => newTypes.includes(on));
  expect(untaken).toEqual([]);
  expect(survey.guards.missingEvents([]).filter((on) => newTypes.includes(on))).toEqual([]);
});
