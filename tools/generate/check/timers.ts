/**
 * Checks that no two timers with the same name run at once, and that each timer can expire.
 */

import {
  type BranchList,
  type Chart,
  type ChartState,
  leavesOf,
  lineage,
  listOf,
  titleOf,
} from '../chart.ts';
import type { ChartSyntax } from '../chart-syntax.ts';
import { planOf } from '../exits-and-entries.ts';
import { coverAllCases } from '../guard-cases.ts';
import type { Refusals } from '../refusal.ts';
import type { SourceLocation } from '../spec-source.ts';

interface Timed {
  readonly chart: Chart;
  readonly syntax: ChartSyntax;
}

/** The real lengths of the timers under one configuration. */
export interface Timing {
  /** Names the configuration in error messages. Empty if the lengths do not depend on one. */
  readonly condition: string;
  /** `random` is from 0 to 1. `delay` replaces the number in setup(). */
  readonly lengthOf: (timer: string, random: number, delay?: number) => number;
}

export function checkTimers({ chart, syntax }: Timed, timings: readonly Timing[], refusals: Refusals): void {
  refuseSharedTimers(chart, refusals);
  for (const [name, length] of chart.delays)
    if (!isDuration(length)) refuseDuration(name, length, syntax.locationInSetup(name), refusals);
  for (const list of chart.states.flatMap(({ lists }) => lists)) {
    if (list.trigger.kind !== 'after') continue;
    const shorter = list.trigger.timer;
    for (const state of chart.states.filter((each) => entersAgain(list, each) || alwaysLeaves(list, each)))
      for (const longer of state.timers) {
        const race = { state, shorter, longer };
        const timing = timings.find((each) => isAlwaysFirst(race, each));
        if (timing !== undefined) refuseStarved(chart, list, { ...race, ...timing }, refusals);
      }
  }
}

/** Two timers that run at the same time. `state` is the one that starts `longer`. */
interface Race {
  readonly state: ChartState;
  readonly shorter: string;
  readonly longer: string;
}

function isAlwaysFirst({ state, shorter, longer }: Race, { lengthOf }: Timing): boolean {
  const latest = Math.max(lengthOf(shorter, 0), lengthOf(shorter, 1));
  const earliest = Math.min(lengthOf(longer, 0), lengthOf(longer, 1));
  // Equal timers of one state expire in the order of their declaration.
  const isDeclaredFirst = state.timers.slice(0, state.timers.indexOf(longer)).includes(shorter);
  return latest < earliest || (latest === earliest && isDeclaredFirst);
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
function refuseSharedTimers(chart: Chart, refusals: Refusals): void {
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

/** True if this timer starts no later than `state`, and leaves it whichever guards hold. */
function alwaysLeaves({ source, branches }: BranchList, state: ChartState): boolean {
  const outer = lineage(state).includes(source) ? source : state;
  if (!coverAllCases(branches) || (outer !== source && !isCoextensive(source, state))) return false;
  return leavesOf(source).every((leaf) => branches.every((each) => planOf(each, leaf).left.includes(outer)));
}

/** True if `inner` is entered and left exactly when `outer` is, as its only child may be. */
function isCoextensive(inner: ChartState, outer: ChartState): boolean {
  if (!leavesOf(outer).every((leaf) => lineage(leaf).includes(inner))) return false;
  return leavesOf(inner).every((leaf) =>
    lineage(leaf)
      .flatMap(({ lists }) => lists.flatMap(({ branches }) => branches))
      .map((branch) => planOf(branch, leaf).left)
      .every((left) => !left.includes(inner) || left.includes(outer)),
  );
}

function refuseStarved(
  chart: Chart,
  list: BranchList,
  { state, shorter, longer, condition }: Race & Timing,
  refusals: Refusals,
): void {
  const title = titleOf(chart, state);
  const never = `The timer '${longer}' of '${title}' can never expire${condition}`;
  if (!entersAgain(list, state)) {
    const { location } = listOf(state, { kind: 'after', timer: longer }) ?? state;
    const problem = `${never}: '${shorter}' expires first, and leaves '${title}'.`;
    const fix = `Make '${longer}' the shorter one, or move it to a state that '${shorter}' does not leave.`;
    refusals.add(location, problem, fix, { rank: 'secondary' });
    return;
  }
  const problem = `${never}: '${shorter}' is shorter, and restarts it by entering '${title}' again.`;
  const fix =
    state === list.source
      ? `Move '${shorter}' to a state inside '${title}' that enters only itself again.`
      : `Choose a target inside '${title}', so that '${title}' is not left.`;
  refusals.add(list.location, problem, fix);
}
