/** What the model checker replaces with a model, and what it assumes instead. */

import { ts } from 'ts-morph';
import { analysisOf } from './outside-events.ts';
import { calleeOf } from './source/follow-names.ts';
import { packageCallsIn } from './source/impure-source.ts';
import type { SystemAnalysis } from './source/system-analysis.ts';
import { isNondeterministic } from './source/terms.ts';
import { comparesSteps, type System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';

interface Search {
  readonly given: System;
  readonly steps: readonly SystemStep[];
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

const mentions =
  (name: RegExp): Occurrence =>
  ({ code }) =>
    code.some((node) => ts.isIdentifier(node) && name.test(node.text));

const assumptions: readonly (readonly [Occurrence, string])[] = [
  [({ given }) => Object.keys(given.input ?? {}), '%s starts only with the given `input`.'],
  [
    inStep(({ event }) => event.kind === 'outside'),
    'Events and results have only the fields that their types declare or, without types, that the code reads.',
  ],
  [
    inStep(({ sent }) => sent.length > 0),
    'Events with `from` come only from these actors, in the variants that they send, or from `outside`.',
  ],
  [({ given }) => comparesSteps(given), '`never` was not evaluated for steps that have no effect.'],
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

export function assumptionsOf(given: System, steps: readonly SystemStep[]) {
  const analysis = analysisOf(given);
  const code = [...analysis.code.step, ...analysis.code.property];
  return assumptions.flatMap(([occurs, sentence]) => {
    const found = occurs({ given, steps, analysis, code });
    if (typeof found === 'boolean') return found ? [sentence] : [];
    return [...new Set(found)].map((name) => sentence.replace('%s', () => name));
  });
}
