/** Everything that the model checker does not run, or replaces with a model, and what it assumes instead. */

import { ts } from 'ts-morph';
import type { InputBounds } from './input-bounds.ts';
import { analysisOf } from './outside-events.ts';
import { calleeOf } from './source/follow-names.ts';
import { packageCallsIn } from './source/impure-source.ts';
import type { SystemAnalysis } from './source/system-analysis.ts';
import { asyncLogic } from './source/system-code.ts';
import { isNondeterministic } from './source/terms.ts';
import type { LogicKind } from './stub-logic.ts';
import { comparesSteps, type System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';

interface Search {
  readonly given: System;
  readonly steps: readonly SystemStep[];
  readonly inputs: InputBounds;
  readonly analysis: SystemAnalysis;
  /** The code that was run. */
  readonly code: readonly ts.Node[];
}

/** Whether the system has the feature, or the names under which it has it. Those replace `%s`. */
type Occurrence = (search: Search) => boolean | readonly string[];

const inStep =
  (test: (step: SystemStep) => boolean): Occurrence =>
  ({ steps }) =>
    steps.some(test);

/** Logic from a package is not in the source, and is found only when a step starts it. */
const hasLogic =
  (kind: LogicKind): Occurrence =>
  ({ analysis, steps }) =>
    [...analysis.code.effect].some(
      (node) => asyncLogic.includes(calleeOf(node)) && calleeOf(node).toLowerCase().endsWith(kind),
    ) || steps.some(({ stubs = [] }) => stubs.some((one) => one.kind === kind));

const mentions =
  (name: RegExp): Occurrence =>
  ({ code }) =>
    code.some((node) => ts.isIdentifier(node) && name.test(node.text));

const harmless = 'not to change their arguments or stop an actor, and to send only external events.';

const assumptions: readonly (readonly [Occurrence, string])[] = [
  [({ given }) => Object.keys(given.input ?? {}), '%s starts only with the given `input`.'],
  [
    inStep(({ event }) => event.kind === 'outside'),
    'Events and results have only the fields that their types declare or, without types, that the code reads.',
  ],
  [
    ({ analysis, steps }) => analysis.readsKeyOrder && steps.some(({ event }) => event.kind === 'outside'),
    'Their keys come in the order of the type or in reverse, or as `values` or `outside` lists them.',
  ],
  [
    inStep(({ sent }) => sent.length > 0),
    'Events with `from` come only from these actors, in the variants that they send, or from `outside`.',
  ],
  [({ given }) => comparesSteps(given), '`never` was not evaluated for steps that have no effect.'],
  [
    ({ inputs }) => inputs.invented.some(({ values }) => values.some((value) => typeof value === 'number')),
    'Numbers are assumed to be finite. To try NaN or Infinity, list them in `values`.',
  ],
  [
    ({ analysis, steps }) => analysis.code.actions.size > 0 || steps.some(({ skipped }) => skipped?.length),
    `Custom actions were not run. They are assumed not to throw, ${harmless}`,
  ],
  [
    hasLogic('promise'),
    `Promises were not run. They are assumed to resolve only with values that match their types, ${harmless}`,
  ],
  [
    hasLogic('callback'),
    `Callbacks were not run. They are assumed to throw only under \`onError\`, ${harmless}`,
  ],
  [
    hasLogic('observable'),
    'Observables were not run. They are assumed to have values that match their types, to fail only under ' +
      `\`onError\`, ${harmless}`,
  ],
  [
    ({ analysis }) => [...analysis.code.property].some((node) => calleeOf(node) === 'getSnapshot'),
    'Conditions that read a child were checked only between steps, not in the states within a step.',
  ],
  [
    inStep(({ after }) => after.timers.length > 0),
    'Steps take no time, and no timer is late by its own clock.',
  ],
  [
    ({ code }) => code.some(isNondeterministic),
    'The time, random numbers and generated ids have no values: they are only stored and passed on.',
  ],
  [
    mentions(/^(Date|Intl|toLocale\w+|localeCompare|get(FullYear|Month|Date|Day|Hours|TimezoneOffset))$/),
    'The time zone and the locale are those of this computer.',
  ],
  [({ analysis }) => analysis.environment, '%s has the value that it has now.'],
  [
    ({ analysis: { source, code } }) =>
      packageCallsIn(source.syntax, code).flatMap((call) => source.syntax.packageOf(call) ?? []),
    "What the code gets from '%s' is assumed to depend only on its arguments.",
  ],
  [
    ({ steps }) =>
      steps.flatMap(({ before, toParent = [] }) => toParent.map((type) => `${before.actor}: ${type}`)),
    '%s goes to a parent that is not part of the system.',
  ],
];

export function assumptionsOf(given: System, steps: readonly SystemStep[], inputs: InputBounds) {
  const analysis = analysisOf(given);
  const code = [...analysis.code.step, ...analysis.code.property];
  return assumptions.flatMap(([occurs, sentence]) => {
    const found = occurs({ given, steps, inputs, analysis, code });
    if (typeof found === 'boolean') return found ? [sentence] : [];
    return [...new Set(found)].map((name) => sentence.replace('%s', () => name));
  });
}
