/** Checks that every state is reachable and handles only known events. */

import { type Chart, type ChartState, endsChart, leavesOf, titleOf, triggerText } from '../chart.ts';
import { fixForUndeclared, undeclaredName } from '../diagnostics/suggestions.ts';
import { activeLeaves, initialPlan, planOf } from '../exits-and-entries.ts';
import type { Refusals } from '../refusal.ts';

export interface Checked {
  readonly chart: Chart;
  /**
   * False if the chart uses an unsupported feature that may lead to a state. Reachability is then unknown.
   */
  readonly hasAllPaths: boolean;
}

export function checkStates({ chart, hasAllPaths }: Checked, refusals: Refusals): void {
  if (hasAllPaths) refuseUnreachable(chart, refusals);
  refuseFinalWithContents(chart, refusals);
  refuseUnknownEvents(chart, refusals);
}

function refuseUnreachable(chart: Chart, refusals: Refusals): void {
  const reached = reachableLeaves(chart);
  const isReached = (state: ChartState) => leavesOf(state).some((leaf) => reached.has(leaf));
  for (const state of chart.states) {
    // Report only the outermost unreachable state, not its substates.
    if (isReached(state) || (state.parent !== undefined && !isReached(state.parent))) continue;
    const problem = `State '${titleOf(chart, state)}' is never entered: no branch from a reachable state leads to it.`;
    refusals.add(state.location, problem, 'Add a branch that leads to it, or delete it.');
  }
}

function reachableLeaves(chart: Chart): ReadonlySet<ChartState> {
  const reached = new Set([initialPlan(chart.root).leaf]);
  // Iterating over a Set also visits the elements that are added meanwhile.
  for (const leaf of reached) {
    for (const branch of chart.branches) {
      if (activeLeaves(branch).includes(leaf)) reached.add(planOf(branch, leaf).leaf);
    }
  }
  return reached;
}

/**
 * Refuses nested final states in a chart with eventless transitions. On entering such a state, XState raises
 * a done event and re-evaluates `always`, but the generated code does not.
 */
export function refuseNestedFinalStates(chart: Chart, refusals: Refusals): void {
  const hasAlways = chart.branches.some((branch) => branch.trigger.kind === 'always');
  for (const state of chart.states) {
    if (!hasAlways || state.kind !== 'final' || state.parent?.parent === undefined) continue;
    const problem = `State '${state.path}' is a final state inside another state. A chart with eventless transitions does not support that.`;
    refusals.add(
      state.location,
      problem,
      "Delete `type: 'final'`: inside another state it has no effect of its own.",
    );
  }
}

/** A top-level final state terminates the machine, so it must have no substates or transitions. */
function refuseFinalWithContents(chart: Chart, refusals: Refusals): void {
  for (const state of chart.states.filter(endsChart)) {
    const [child] = state.children;
    const [list] = state.lists;
    const more = child === undefined ? list && triggerText(list.trigger) : `the state '${child.path}'`;
    if (more === undefined) continue;
    const problem = `State '${state.path}' is final, but has ${more}. Nothing happens after a final state.`;
    const location = (child ?? list ?? state).location;
    refusals.add(location, problem, "Delete it, or delete `type: 'final'`.", { rank: 'cause' });
  }
}

function refuseUnknownEvents(chart: Chart, refusals: Refusals): void {
  const known = chart.events.map((event) => event.name);
  // A missing timeout event of a parent is reported by the checks of its child.
  const timeouts = chart.children.map(({ childOf }) => `${childOf?.one}Timeout`.toLowerCase());
  const handled = new Set(chart.branches.map(({ trigger }) => trigger.kind === 'on' && trigger.event));
  for (const list of chart.states.flatMap((state) => state.lists)) {
    const { trigger } = list;
    if (trigger.kind !== 'on' || known.includes(trigger.event)) continue;
    if (timeouts.includes(trigger.event.toLowerCase())) continue;
    if (/^xstate\.|^\*$|\.\*$/.test(trigger.event)) continue;
    const problem = `The event '${trigger.event}' is not in ${chart.eventUnion.name}.`;
    // If exactly one declared event has no handler, the unknown event was probably renamed to it.
    const unhandled = known.filter((name) => !handled.has(name));
    const candidates = unhandled.length === 1 ? unhandled : known;
    const declare = `Add it to the union in ${chart.eventUnion.file}`;
    const fix = fixForUndeclared(trigger.event, candidates, declare);
    refusals.add(list.location, problem, fix, undeclaredName(trigger.event));
  }
}
