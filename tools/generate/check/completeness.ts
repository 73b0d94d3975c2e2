/**
 * Checks that every state handles or ignores every event in every case, and that every branch can be taken.
 */

import { guardText } from '../../lib/chart/guard.ts';
import {
  type Branch,
  type Chart,
  type ChartState,
  candidatesOf,
  endsChart,
  leavesOf,
  type Trigger,
  titleOf,
  triggerText,
} from '../chart.ts';
import { caseText, coverAllCases, takenBranches, uncoveredCase } from '../guard-cases.ts';
import type { Refusals } from '../refusal.ts';

/** True if one of these branches is taken in every possible case. */
function completes(chart: Chart, branches: readonly Branch[]): boolean {
  return branches.length > 0 && coverAllCases(branches, chart.exclusions);
}

export function checkCompleteness(chart: Chart, refusals: Refusals): void {
  const cases = [
    ...leavesOf(chart.root)
      .filter((leaf) => !endsChart(leaf))
      .flatMap((leaf) => [
        ...(isTransient(chart, leaf) ? [] : chart.events).map(({ name }) => ({
          leaf,
          trigger: { kind: 'on', event: name } as const,
        })),
        { leaf, trigger: { kind: 'always' } as const },
      ]),
    ...chart.states.flatMap((state) =>
      state.timers.map((timer) => ({ leaf: state, trigger: { kind: 'after', timer } as const })),
    ),
  ];
  const taken = new Set(cases.flatMap((each) => checkCase(chart, each, refusals)));
  checkShadows(chart, taken, refusals);
}

/** True if an eventless transition always leaves the state, so that no event can arrive in it. */
function isTransient(chart: Chart, leaf: ChartState): boolean {
  const branches = candidatesOf(leaf, { kind: 'always' });
  return branches.every(({ target }) => target !== undefined) && completes(chart, branches);
}

/**
 * A state and a trigger to check. For a timer, `leaf` is the state that starts it, which may have substates.
 */
interface Case {
  readonly leaf: ChartState;
  readonly trigger: Trigger;
}

/** Reports an error if the trigger can go unhandled in this state. Returns the branches that can be taken. */
function checkCase(chart: Chart, { leaf, trigger }: Case, refusals: Refusals): readonly Branch[] {
  const branches = candidatesOf(leaf, trigger);
  const [first] = branches;
  const mayBeUnhandled = trigger.kind === 'always' || leaf.kind === 'final';
  const where = `${triggerText(trigger)} in state '${titleOf(chart, leaf)}'`;
  if (first === undefined) {
    if (!mayBeUnhandled) refuseUnhandled(chart, { leaf, trigger }, refusals);
    return [];
  }
  const uncovered = mayBeUnhandled ? undefined : uncoveredCase(branches, chart.exclusions);
  if (uncovered !== undefined) {
    const problem = `${where} has no branch for the case: ${caseText(uncovered)}.`;
    refusals.add(first.location, problem, fixForUncoveredCase, {
      topic: `open ${triggerText(trigger)}`,
    });
  }
  return takenBranches(branches, chart.exclusions);
}

const fixForUncoveredCase =
  "Add a branch for this case, or end the list with ignore('why'). If it cannot happen, declare that in " +
  'meta.exclusive, meta.atMostOne or meta.implies of the machine.';

function refuseUnhandled(chart: Chart, { leaf, trigger }: Case, refusals: Refusals): void {
  const event = triggerText(trigger);
  const problem = `State '${titleOf(chart, leaf)}' neither handles nor ignores ${event}.`;
  const key = /^\w+( |$)/.test(event) ? event : `'${event}'`;
  const fix = `Add a branch for it under \`on\`, or \`${key}: ignore('why')\`, here or in a parent state.`;
  refusals.add(leaf.location, problem, fix, { topic: `unhandled ${event}` });
}

function checkShadows(chart: Chart, taken: ReadonlySet<Branch>, refusals: Refusals): void {
  for (const branch of chart.branches) {
    if (taken.has(branch) || !hasKnownEvent(chart, branch)) continue;
    const guard = branch.guard === undefined ? 'without a guard' : `with guard ${guardText(branch.guard)}`;
    const where = `${triggerText(branch.trigger)} in state '${titleOf(chart, branch.source)}'`;
    const problem = `A branch of ${where}, ${guard}, can never be taken: other branches take precedence in every case.`;
    refusals.add(
      branch.location,
      problem,
      'Move it before those branches, add a guard to them, or delete it.',
    );
  }
}

/** A branch for an unknown event is refused elsewhere. */
function hasKnownEvent(chart: Chart, branch: Branch): boolean {
  const { trigger } = branch;
  return trigger.kind !== 'on' || chart.events.some((event) => event.name === trigger.event);
}
