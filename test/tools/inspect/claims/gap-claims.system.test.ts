/** To replay a failure, run the file that failed with `-t 'seed 17$'`. */

import { expect, test } from 'vitest';
import { markAt } from '../../../../tools/inspect/run/entry-fate.ts';
import { RunHistory } from '../../../../tools/inspect/run/run-history.ts';
import { Explainer } from '../../../../tools/inspect/why/explainer.ts';
import { openQuestions } from '../../../../tools/inspect/why/questions/open-questions.ts';
import type { Answer } from '../../../../tools/inspect/why/questions/question.ts';
import { byTier } from '../../../setup/tier.ts';
import { checkAnswer, checkOffered } from './answer-claims.ts';
import { RandomRun } from './random-run.ts';
import { check } from './truth.ts';

const seeds = Array.from({ length: byTier({ system: 8, long: 150 }) }, (_, at) => at + 1);
const END_MS = 3000;

test.each(seeds)('the inspector does not take missing steps for steps not taken, seed %i', (seed) => {
  const isLate = seed % 2 === 0;
  const simulation = new RandomRun(seed, isLate);
  const { playground, random, timeline } = simulation;
  const { ids } = simulation.truth;
  const [run, explainer] = [new RunHistory(timeline), new Explainer(timeline)];
  while (isLate && playground.nowMs < END_MS / 3) simulation.step(0.1, END_MS / 3);
  for (const id of ids) simulation.connect(id);

  while (playground.nowMs < END_MS) {
    simulation.step(0.1, END_MS);
    if (random.chance(0.02)) simulation.disconnect(random.pick(ids));
    if (random.chance(0.08)) simulation.connect(random.pick(ids));
    if (random.chance(0.1)) checkPage(simulation, run, explainer);
  }

  expect(playground.violations).toEqual([]);
});

test('an entry that was committed before the trace began is not marked as uncommitted after a restart', () => {
  const simulation = new RandomRun(1, true);
  const { playground, timeline } = simulation;
  const crashes = simulation.truth.ids.map((id) => `crash ${id}`);
  for (const command of ['elect n1', 'settle', 'propose n1 "x=1"', 'settle', ...crashes, 'restart n2'])
    playground.perform(command);

  simulation.connect('n2');

  const entry = { index: 2, term: 1 };
  expect(simulation.truth.isCommitted(entry)).toBe(true);
  expect(markAt(timeline, timeline.last, entry).words).toBe(', not known to be committed');
});

function checkPage({ truth, timeline }: RandomRun, run: RunHistory, explainer: Explainer): void {
  const moment = timeline.last;
  run.update();
  for (const entry of truth.ids.flatMap((id) => timeline.logAt(id, moment) ?? [])) {
    const { fate } = markAt(timeline, moment, entry);
    const isTrue = fate === 'unknown' || (fate === 'committed') === truth.isCommitted(entry);
    check(isTrue, `${entry.index}@${entry.term} is ${fate}`);
  }
  const offered = openQuestions(timeline, run, moment);
  for (const question of offered)
    if (question.kind === 'entry' || question.kind === 'client') checkOffered(truth, question);
  const clients = run.requests
    .slice(-2)
    .map(({ server, arrivedIn }) => ({ kind: 'client', server, arrivedIn }) as const);
  for (const question of [{ kind: 'noLeader' } as const, ...clients]) {
    const answer = explainer.answerTo(question, moment, run);
    if (!admitsGap(answer)) checkAnswer(truth, question, { ...answer, servers: [] });
  }
}

const admitsGap = ({ text, more }: Answer) =>
  /[Tt]he trace (does not|of .* does not arrive)/.test(text + more);
