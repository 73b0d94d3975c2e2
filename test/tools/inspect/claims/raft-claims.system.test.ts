/** To replay a failure, run the file that failed with `-t 'seed 17$'`. */

import { expect, test } from 'vitest';
import { RunHistory } from '../../../../tools/inspect/run/run-history.ts';
import { Explainer } from '../../../../tools/inspect/why/explainer.ts';
import { openQuestions } from '../../../../tools/inspect/why/questions/open-questions.ts';
import type { Question } from '../../../../tools/inspect/why/questions/question.ts';
import { byTier } from '../../../setup/tier.ts';
import { checkAnswer, checkOffered } from './answer-claims.ts';
import { POLL_MS, PolledHealth } from './health-claims.ts';
import { checkMarks } from './mark-claims.ts';
import { RandomRun } from './random-run.ts';
import { checkCauses, checkFault, checkTransitions } from './step-claims.ts';
import type { Truth } from './truth.ts';

const seeds = Array.from({ length: byTier({ system: 10, long: 400 }) }, (_, at) => at + 1);
const POLLS = 16;

test.each(seeds)('the inspector says only what is true of a run with faults, seed %i', async (seed) => {
  const simulation = new RandomRun(seed);
  const { playground, random, timeline } = simulation;
  const page = new Page(simulation);
  const health = new PolledHealth(simulation.truth.ids);
  const seen: (readonly [Truth, number])[] = [];
  // Calm runs have lasting faults, and busy runs have faults within elections.
  const actChance = random.pick([0.03, 0.08, 0.2]);

  for (let poll = 1; poll <= POLLS; poll += 1) {
    await health.check(simulation.truth);
    const endMs = poll * POLL_MS.simulated;
    while (playground.nowMs < endMs) {
      if (!random.chance(simulation.step(actChance, endMs) ? 0.3 : 0.06)) continue;
      // Half of the moments are judged when the timeline also has their future.
      if (random.chance(0.5)) seen.push([simulation.truth, timeline.last]);
      else page.check(simulation.truth, timeline.last);
    }
  }
  for (const [truth, moment] of seen) page.check(truth, moment);

  expect(playground.violations).toEqual([]);
});

/** What the page derives from a timeline. */
class Page {
  readonly #simulation: RandomRun;
  readonly #run: RunHistory;
  readonly #explainer: Explainer;

  constructor(simulation: RandomRun) {
    this.#simulation = simulation;
    this.#run = new RunHistory(simulation.timeline);
    this.#explainer = new Explainer(simulation.timeline);
  }

  check(truth: Truth, moment: number): void {
    const [{ timeline }, run, explainer] = [this.#simulation, this.#run, this.#explainer];
    run.update();
    checkMarks(truth, timeline, run, moment);
    for (const question of openQuestions(timeline, run, moment)) checkOffered(truth, question);
    for (const question of this.#questions(truth, moment))
      checkAnswer(truth, question, explainer.answerTo(question, moment, run));
    for (const step of truth.steps.slice(-3)) checkCauses(truth, step, explainer);
    checkFault(truth, timeline, explainer, moment);
    for (const step of truth.steps.slice(-1)) checkTransitions(step, explainer);
  }

  /** A question stays on the page while the run goes on, so its entry may be in no log any more. */
  #questions(truth: Truth, moment: number): readonly Question[] {
    const entries = truth.steps.flatMap(({ after }) => after.log.slice(-2));
    entries.push(...truth.ids.flatMap((id) => truth.state(id).log));
    const distinct = new Map(entries.map((entry) => [`${entry.index}@${entry.term}`, entry]));
    const requests = this.#run.requests.filter(({ arrivedIn }) => arrivedIn <= moment).slice(-4);
    return [
      { kind: 'noLeader' },
      ...truth.ids.map((server) => ({ kind: 'candidate', server }) as const),
      ...[...distinct].map(([text, { index, term }]) => ({ kind: 'entry', index, term, text }) as const),
      ...requests.map(({ server, arrivedIn }) => ({ kind: 'client', server, arrivedIn }) as const),
    ];
  }
}
