/** Formats the results that the project commands print. */

import { SystemSource } from './chart-source.ts';
import { drawRun, textOfActor, textOfEvent } from './draw-run.ts';
import { editedLines, editedPartsOf } from './edited-parts.ts';
import type { SystemExploration } from './explore-system.ts';
import type { Growth } from './growth.ts';
import type { RunStep } from './run-step.ts';
import type { SystemSimulation } from './simulate-system.ts';
import { fileOf, type System } from './system.ts';
import type { Message } from './system-event.ts';
import { type SystemViolation, sentenceOf } from './system-judge.ts';
import { keysOfTransition, nameOfTransition } from './transition-name.ts';

export function textOfExploration(given: System, found: SystemExploration): string {
  const { violation, run } = found;
  if (violation === null) return found.verdict === 'safe' ? textOfSafe(given, found) : textOfOpen(found);
  const claim = found.isShortest
    ? 'This is a shortest counterexample.'
    : 'There may be a shorter counterexample.';
  return `${textOfViolation(given, run, violation)}\n${claim} ${statisticsOf(found)}`;
}

/** The text that `raftchart simulate` prints. */
export function textOfSimulation(given: System, found: SystemSimulation): string {
  const { violation, run, seed, runs, steps, seconds } = found;
  const statistics = `${count(runs)} random runs with ${count(steps)} steps took ${seconds.toFixed(1)} s.`;
  if (violation === null) return `Nothing was violated. ${statistics}`;
  return `${textOfViolation(given, run, violation)}\n${statistics}\nReplay it:  npx raftchart simulate --seed ${seed}`;
}

function textOfViolation(given: System, run: readonly RunStep[], violation: SystemViolation): string {
  const { ending } = violation;
  const faultFree = ending === null ? [] : ending.steps.slice(0, shownSteps);
  const notes = ending === null ? { ending: 'VIOLATION' } : { faultFreeAfter: run.length };
  const steps = [...run, ...faultFree];
  return [
    `UNSAFE. ${sentenceOf(violation)}`,
    '',
    steps.length === 0 ? 'The initial state violates it.' : drawRun(Object.keys(given.actors), steps, notes),
    '',
    ...(ending === null ? textOfTransitions(given, run) : textOfEnding(ending)),
  ].join('\n');
}

function textOfTransitions(given: System, run: readonly RunStep[]): readonly string[] {
  const last = run.at(-1);
  if (last === undefined || last.taken.length === 0) return [];
  const file = fileOf(given);
  const source = file === null ? null : new SystemSource(file);
  const taken = last.taken.map((transition) => {
    const lines = source?.linesOf(last.actor, keysOfTransition(transition)) ?? null;
    return [nameOfTransition(transition), lines === null ? '' : `${lines.file}:${lines.first}`];
  });
  const edited = source === null ? [] : editedPartsOf(source, run, editedLines());
  return [
    `Step ${run.length} took ${taken.length === 1 ? 'this transition' : 'these transitions'}:`,
    ...table(taken),
    ...(edited.length === 0 ? [] : ['Edited since the last commit, and used in this run:']),
    ...table(edited.map(({ name, location, steps }) => [name, location, `in step ${steps.join(', ')}`])),
    '',
  ];
}

function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => (row[column] ?? '').length)),
  );
  return rows.map((row) =>
    `  ${row.map((text, column) => text.padEnd(widths[column] ?? 0)).join('   ')}`.trimEnd(),
  );
}

/** Only the beginning of an infinite run is printed. */
const shownSteps = 30;

const endings = {
  rest: 'No further step is possible.',
  circle: 'This cycle repeats forever.',
  endless: 'This continues up to the step limit.',
};

function textOfEnding(ending: NonNullable<SystemViolation['ending']>): readonly string[] {
  const { kind, lost, steps, states } = ending;
  const left = steps.length - shownSteps;
  const widest = Math.max(...states.map(({ actor }) => actor.length));
  return [
    ...(left > 0 ? [`${count(left)} more steps follow. The trace of the run has all of them.`] : []),
    ...(lost.length === 0 ? [] : [`Messages lost: ${lost.map(textOfMessage).join(', ')}.`]),
    `${endings[kind]} The last states:`,
    ...states.map((state) => `  ${state.actor.padEnd(widest)}   ${textOfActor(state)}`),
    '',
  ];
}

/** Formats a message, such as 'Granted token 1 to ann'. */
const textOfMessage = ({ to, event }: Message) => `${textOfEvent({ kind: 'message', event })} to ${to}`;

function textOfSafe(given: System, found: SystemExploration): string {
  const { never = {}, agree = {}, leadsTo = {} } = given;
  const livenessCount = Object.keys(leadsTo).length;
  const conditions = livenessCount + Object.keys({ ...never, ...agree }).length;
  const unchecked = found.vacuous.map(
    (title) => `Not checked, because its first condition never holds: ${title}.`,
  );
  return [
    conditions === 0
      ? 'NOTHING WAS CHECKED, except that no actor throws an error.\n  Fix: Add `never`, `agree` or `leadsTo`.'
      : 'SAFE. Every interleaving of messages, timers and crashes within the bounds was checked.',
    ...(found.hasEnded
      ? ['This holds up to `until`: states beyond it were not explored. Relax it to check more.']
      : []),
    ...unchecked,
    ...(livenessCount === 0 ? [] : [noProof]),
    statisticsOf(found),
  ].join('\n');
}

const noProof = '`leadsTo` is tested, not proved: from each state, two fault-free runs were followed.';

function textOfOpen(found: SystemExploration): string {
  const { waiting, growth, hasEnded } = found;
  const grows = growth === null ? '' : `${growth.field} grows ${hasEnded ? 'further' : 'without bound'}.\n  `;
  const why = `${grows}Fix: ${growth === null || hasEnded ? fewerStates(hasEnded) : untilFor(growth)}`;
  return `OPEN. No violation was found, but ${count(waiting)} queued states were not explored.\n${why}\n${statisticsOf(found)}`;
}

const fewerStates = (hasUntil: boolean) =>
  `Allow more states, such as --states 10000000, ${hasUntil ? 'tighten `until`, ' : ''}or leave out an ` +
  'actor, a crash or a duplicate.';

function untilFor({ field, third }: Growth): string {
  const [actor = ''] = field.split('.');
  return (
    `Add until: ({ ${actor} }) => ${field} > ${third}\n  Then raise this number as far as the search still finishes: ` +
    'a bug that needs a higher value stays hidden.'
  );
}

const statisticsOf = ({ distinct, seconds }: SystemExploration) =>
  `${count(distinct)} states were explored in ${seconds.toFixed(1)} s.`;

const count = (number: number) => number.toLocaleString('en');
