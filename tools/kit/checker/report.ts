/** Formats the results that the project commands print. */

import type { AnyTransitionDefinition } from 'xstate';
import type { Message } from './actor-state.ts';
import { SystemSource } from './chart-source.ts';
import type { Coverage } from './coverage.ts';
import { drawRun, textOfActor, textOfEvent } from './draw-run.ts';
import { editedLines, editedPartsOf } from './edited-parts.ts';
import type { SystemExploration } from './explore-system.ts';
import type { OpenReason } from './input-bounds.ts';
import { sourceOfKey, sourceOfValue } from './plain-data.ts';
import type { RunStep } from './run-step.ts';
import type { SystemSimulation } from './simulate-system.ts';
import { fileOf, hasProperties, type System } from './system.ts';
import { nameOfTransition } from './transition-name.ts';
import { type Ending, type SystemViolation, sentenceOf } from './violation.ts';

export function textOfExploration(given: System, found: SystemExploration): string {
  const { violation, run } = found;
  if (violation === null) return textOfNoViolation(given, found);
  const claim = found.isShortest
    ? 'This is a shortest counterexample.'
    : 'There may be a shorter counterexample.';
  const advice = 'The run has invented values. If one of them cannot occur, declare those that can:';
  return [
    textOfViolation(given, run, violation),
    ...(found.bounds.length === 0 ? [] : [advice, ...found.bounds.map((line) => `  ${line}`), '']),
    `${claim} ${statisticsOf(found)}`,
  ].join('\n');
}

/** The text that `raftchart simulate` prints. */
export function textOfSimulation(given: System, found: SystemSimulation): string {
  const { violation, run, seed, runs, steps, seconds } = found;
  const statistics = `${count(runs)} random runs with ${count(steps)} steps took ${seconds.toFixed(1)} s.`;
  const unchecked = given.leadsTo === undefined ? '' : ' Random runs do not check `leadsTo`.';
  if (violation === null) return `Nothing was violated. ${statistics}${unchecked}`;
  return `${textOfViolation(given, run, violation)}\n${statistics}\nReplay it:  npx raftchart simulate --seed ${seed}`;
}

const midStep =
  'Subscribers see the violation within the last step, before the actor handles its next event.';

function textOfViolation(given: System, run: readonly RunStep[], violation: SystemViolation): string {
  const { ending } = violation;
  const notes = ending === null ? { ending: 'VIOLATION' } : { cycleAfter: run.length };
  const atOnce = ending ? 'The system may stay in its initial state.' : 'The initial state violates it.';
  const steps = [...run, ...(ending?.steps ?? [])];
  return [
    `UNSAFE. ${sentenceOf(violation)}`,
    '',
    steps.length === 0 ? atOnce : drawRun(Object.keys(given.actors), steps, notes),
    ...(violation.isMidStep ? [midStep] : []),
    '',
    ...(ending === null ? textOfTransitions(given, run) : textOfEnding(ending)),
    ...textOfUnhandled(run.at(-1)),
  ].join('\n');
}

function textOfUnhandled(step: RunStep | undefined): readonly string[] {
  if (step?.event.kind !== 'outside' || !('$unhandled' in step.event.event)) return [];
  const key = sourceOfValue(step.event.event.$unhandled);
  const excluded = `excluded: { ${sourceOfKey(step.actor)}: [${key}] }`;
  return [`Fix: Add \`onError\`. Or, if it never fails, add ${excluded}`, ''];
}

function textOfTransitions(given: System, run: readonly RunStep[]): readonly string[] {
  const last = run.at(-1);
  if (last === undefined || last.taken.length === 0) return [];
  const source = sourceOf(given);
  // An endless `always` takes the same transitions a thousand times.
  const taken = [...new Set(last.taken)].map((one) => {
    const times = last.taken.filter((other) => other === one).length;
    return [
      nameOfTransition(one),
      locationOf(source, last.actor, one),
      times > 1 ? `${count(times)} times` : '',
    ];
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

function sourceOf(given: System): SystemSource | null {
  const file = fileOf(given);
  return file === null ? null : new SystemSource(file);
}

function locationOf(source: SystemSource | null, actor: string, transition: AnyTransitionDefinition): string {
  const lines = source?.linesOfTransition(actor, transition) ?? null;
  return lines === null ? '' : `${lines.file}:${lines.first}`;
}

function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => (row[column] ?? '').length)),
  );
  return rows.map((row) =>
    `  ${row.map((text, column) => text.padEnd(widths[column] ?? 0)).join('   ')}`.trimEnd(),
  );
}

function textOfEnding({ lost, steps, states }: Ending): readonly string[] {
  const future = steps.length === 0 ? 'Nothing more has to happen.' : 'This cycle can repeat forever.';
  return [
    ...(lost.length === 0 ? [] : [`Messages lost: ${[...new Set(lost.map(textOfMessage))].join(', ')}.`]),
    `${future} The last states:`,
    ...table(states.map((state) => [state.actor, textOfActor(state)])),
    '',
  ];
}

/** Formats a message, such as 'Granted token 1 to ann'. */
const textOfMessage = ({ to, event }: Message) => `${textOfEvent({ kind: 'message', event })} to ${to}`;

function textOfNoViolation(given: System, found: SystemExploration): string {
  const { verdict, openReasons, gaps } = found;
  return [
    ...headlinesOf(given, verdict),
    ...textOfReasons(openReasons),
    ...(gaps.length > 0 ? ['The search was not exhaustive:'] : []),
    ...textOfReasons(gaps).map((line) => `  ${line}`),
    '',
    'Bounds and assumptions:',
    ...found.bounds.map((bound) => `  ${bound}`),
    ...(found.coverage === null ? [] : textOfCoverage(given, found.coverage)),
    statisticsOf(found),
  ].join('\n');
}

function headlinesOf(given: System, verdict: SystemExploration['verdict']): string[] {
  if (verdict === 'open') return ['OPEN. No violation was found, but there is no verdict.'];
  const unchecked = hasProperties(given)
    ? []
    : [
        'NOTHING WAS CHECKED, except that no actor throws an error.',
        '  Fix: Add `never`, `agree` or `leadsTo`.',
      ];
  if (verdict === 'sampled') return ['NO VIOLATION FOUND in a sample', ...unchecked];
  return hasProperties(given)
    ? ['SAFE. Every interleaving of messages, timers and crashes within these bounds was checked.']
    : unchecked;
}

/** Consecutive problems with the same fix share its line. */
const textOfReasons = (openReasons: readonly OpenReason[]) =>
  openReasons.flatMap(({ problem, fix }, index) =>
    fix === openReasons[index + 1]?.fix ? [problem] : [problem, `  Fix: ${fix}`],
  );

function textOfCoverage(given: System, coverage: Coverage): readonly string[] {
  const { transitions, untaken, unusedEvents } = coverage;
  const source = untaken.length === 0 ? null : sourceOf(given);
  const events = unusedEvents.map(({ actor, type }) => `${type} of ${actor}`);
  return [
    untaken.length === 0
      ? `Coverage: ${transitions} of ${transitions} transitions were taken.`
      : `Coverage: ${transitions - untaken.length} of ${transitions} transitions were taken. No step took:`,
    ...table(
      untaken.map(({ actor, transition }) => [
        actor,
        nameOfTransition(transition),
        locationOf(source, actor, transition),
      ]),
    ),
    ...(events.length === 0 ? [] : [`No step handled these events: ${events.join(', ')}.`]),
  ];
}

const statisticsOf = ({ distinct, seconds }: SystemExploration) =>
  `${count(distinct)} ${distinct === 1 ? 'state was' : 'states were'} explored in ${seconds.toFixed(1)} s.`;

const count = (number: number) => number.toLocaleString('en');
