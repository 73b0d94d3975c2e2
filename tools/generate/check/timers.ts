/**
 * Checks that no two timers with the same name run at once, and that none is restarted before it can fire.
 */

import {
  type AnyChart,
  type BranchList,
  type ChartState,
  leavesOf,
  lineage,
  listOf,
  titleOf,
} from '../chart.ts';
import type { ChartSyntax } from '../chart-syntax.ts';
import { planOf } from '../exits-and-entries.ts';
import type { Refusals } from '../refusal.ts';
import type { SourceLocation } from '../spec-source.ts';

interface Timed {
  readonly chart: AnyChart;
  readonly syntax: ChartSyntax;
}

export function checkTimers({ chart, syntax }: Timed, refusals: Refusals): void {
  refuseSharedTimers(chart, refusals);
  const { delays } = chart;
  for (const [name, length] of delays)
    if (!isDuration(length)) refuseDuration(name, length, syntax.locationInSetup(name), refusals);
  const isShorter = (one: string, other: string) => Number(delays.get(one)) < Number(delays.get(other));
  for (const list of chart.states.flatMap(({ lists }) => lists)) {
    const { trigger } = list;
    if (trigger.kind !== 'after') continue;
    for (const state of chart.states.filter((each) => entersAgain(list, each))) {
      const longer = state.timers.find((timer) => isShorter(trigger.timer, timer));
      if (longer !== undefined)
        refuseRestart(chart, list, { state, shorter: trigger.timer, longer }, refusals);
    }
  }
}

const isDuration = (length: unknown) => typeof length === 'number' && length > 0 && length < Infinity;

function refuseDuration(name: string, length: unknown, location: SourceLocation, refusals: Refusals): void {
  const given = typeof length === 'function' ? 'a function' : String(length);
  const problem = `The duration of the timer '${name}' is ${given} instead of a positive number.`;
  refusals.add(location, problem, 'Write a number. The runtime knows the unit, and can change the duration.');
}

/**
 * Refuses a timer with the same name as a timer of an ancestor state. The runtime keeps one timer per name,
 * so leaving the inner state would also cancel the ancestor's timer.
 */
function refuseSharedTimers(chart: AnyChart, refusals: Refusals): void {
  for (const state of chart.states) {
    for (const timer of state.timers) {
      const owner = lineage(state)
        .slice(1)
        .find((parent) => parent.timers.includes(timer));
      if (owner === undefined) continue;
      const above = titleOf(chart, owner);
      const problem = `State '${state.path}' starts the timer '${timer}', which already runs: '${above}', which contains it, starts it, too.`;
      const fix =
        `Delete it here: the timer of '${above}' also expires while '${state.path}' is active. If the reaction ` +
        `must differ here, move the timer from '${above}' to each state inside. It then starts again with each of them.`;
      refusals.add(listOf(state, { kind: 'after', timer })?.location ?? state.location, problem, fix);
    }
  }
}

/** True if every branch of this timer leaves and re-enters `state`, and ends where the timer runs again. */
function entersAgain({ source, branches }: BranchList, state: ChartState): boolean {
  return leavesOf(source).every((leaf) =>
    branches.every((branch) => {
      const { left, entered, leaf: next } = planOf(branch, leaf);
      return left.includes(state) && entered.includes(state) && lineage(next).includes(source);
    }),
  );
}

interface Restart {
  readonly state: ChartState;
  readonly shorter: string;
  readonly longer: string;
}

function refuseRestart(
  chart: AnyChart,
  { source, location }: BranchList,
  { state, shorter, longer }: Restart,
  refusals: Refusals,
): void {
  const title = titleOf(chart, state);
  const problem = `The timer '${longer}' of '${title}' can never expire: '${shorter}' is shorter, and restarts it by entering '${title}' again.`;
  const fix =
    state === source
      ? `Move '${shorter}' to a state inside '${title}' that enters only itself again.`
      : `Choose a target inside '${title}', so that '${title}' is not left.`;
  refusals.add(location, problem, fix);
}
