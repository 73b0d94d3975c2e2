/** To replay a failure, run the file that failed with `-t 'seed 17$'`. */

import { createInspector } from '@statelyai/inspect';
import { expect, test } from 'vitest';
import { createActor, type InspectionEvent, SimulatedClock } from 'xstate';
import type { Inspection } from '../../../../tools/inspect/protocol/inspection.ts';
import { Timeline } from '../../../../tools/inspect/timeline/timeline.ts';
import { candidatesAt, type ProgramCandidate } from '../../../../tools/inspect/why/program-step.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { byTier } from '../../../setup/tier.ts';
import { EVENTS, RandomProgram } from './random-program.ts';

const seeds = Array.from({ length: byTier({ system: 60, long: 500 }) }, (_, at) => at + 1);
const STEPS = 25;

/** What XState did in one step. The transitions are named by their descriptions. */
interface TrueStep {
  /** The transitions that the first microstep selected. */
  selected: readonly string[] | null;
  /** The guards that were false, and the transitions whose actions ran. */
  readonly refused: string[];
  readonly ran: string[];
  hasRaised: boolean;
}

const newStep = (): TrueStep => ({ selected: null, refused: [], ran: [], hasRaised: false });

/** Runs a random program under `@statelyai/inspect`. The steps have the numbers of their moments. */
async function inspectedRun(seed: number) {
  const random = new SeededRandom(seed, 'program');
  const timeline = new Timeline();
  const steps = [newStep()];
  const step = () => steps.at(-1) as TrueStep;
  const guard = (transition: string) => {
    const holds = random.chance(0.4);
    if (!holds && step().selected === null) step().refused.push(transition);
    return holds;
  };
  const machine = new RandomProgram(random, { guard, ran: (one) => step().ran.push(one) }).machine();
  const send = (message: unknown) => timeline.take(JSON.parse(JSON.stringify(message)) as Inspection);
  // The generated charts are deeper than the default limit.
  const inspector = createInspector({ send }, { serializationDepthLimit: 20 });
  const inspect = (event: InspectionEvent) => {
    inspector.inspect.next?.(event);
    if (event.type === '@xstate.snapshot') steps.push(newStep());
    if (event.type !== '@xstate.microstep') return;
    const isFirst = step().selected === null;
    step().selected ??= event._transitions.map(({ description }) => description as string);
    const isRaised = ({ eventType }: { readonly eventType: string }) =>
      eventType !== '' && !event.event.type.startsWith('xstate.done.');
    step().hasRaised ||= !isFirst && event._transitions.some(isRaised);
  };
  const clock = new SimulatedClock();
  const actor = createActor(machine, { inspect, clock });
  // Some charts loop without end.
  actor.subscribe({ error: () => {} });
  actor.start();
  for (let count = 0; count < STEPS && actor.getSnapshot().status === 'active'; count += 1) {
    if (random.chance(0.15)) clock.increment(100);
    else actor.send({ type: random.pick(EVENTS) });
  }
  await expect.poll(() => timeline.last, { interval: 1 }).toBe(steps.length - 2);
  return { timeline, steps: steps.slice(0, -1) };
}

test.each(seeds)('the inspector claims only transitions that XState took, seed %i', async (seed) => {
  const { timeline, steps } = await inspectedRun(seed);

  for (const [moment, step] of steps.entries()) {
    const hasThrown = timeline.moment(moment)?.snapshot?.status === 'error';
    const [before, after] = [moment - 1, moment].map((at) => JSON.stringify(timeline.moment(at)?.snapshot));
    if (moment > 0 && !hasThrown)
      checkStep(`step ${moment}`, candidatesAt(timeline, moment), step, before !== after);
  }
});

/** Without a change, a forbidden transition may have hidden the candidates. */
function checkStep(
  name: string,
  candidates: readonly ProgramCandidate[],
  step: TrueStep,
  hasChanged: boolean,
): void {
  const { refused, ran, hasRaised } = step;
  const selected = step.selected ?? [];
  const listed = candidates.map(({ transition }) => transition.description);
  expect(listed, `the candidates of ${name}`).toEqual(expect.arrayContaining([...selected, ...refused]));
  if (hasChanged && selected.length === 1 && candidates.every(({ transition }) => transition.guard === ''))
    expect(
      candidates.filter(({ isCertain }) => !isCertain),
      `${name} has no guard`,
    ).toEqual([]);
  for (const { transition, outcome, isCertain } of candidates) {
    const { description } = transition;
    if (outcome === 'unknown' || (isCertain === false && hasRaised)) continue;
    const taken = ran.includes(description) ? 'taken' : 'preempted';
    const untaken = refused.includes(description) ? 'refused' : 'notReached';
    expect(outcome, `transition ${description} in ${name}`).toBe(
      selected.includes(description) ? taken : untaken,
    );
  }
}
