/** Checks that eventless transitions terminate: a cycle that no guard can break would loop forever. */

import { type Branch, type Chart, type ChartState, candidatesOf, leavesOf, titleOf } from '../chart.ts';
import { planOf } from '../exits-and-entries.ts';
import { coverAllCases, takenBranches } from '../guard-cases.ts';
import type { Refusals } from '../refusal.ts';

/** For each leaf that is left immediately whatever its guards return, the branches that may leave it. */
type TransientStates = ReadonlyMap<ChartState, readonly Branch[]>;

export function checkSettling(chart: Chart, refusals: Refusals): void {
  const transient = transientLeaves(chart);
  for (const leaf of transient.keys()) {
    const cycle = cycleFrom(leaf, transient);
    const [first] = cycle;
    const branch = first && transient.get(first)?.[0];
    if (first === undefined || branch === undefined) continue;
    const path = [...cycle, first].map((state) => titleOf(chart, state)).join(' → ');
    const problem = `The eventless transitions ${path} loop forever: no guard can stop them.`;
    refusals.add(
      branch.location,
      problem,
      'Add a guard that becomes false to one of them, or move one of them under `on`.',
    );
  }
}

/**
 * The transient leaves from which eventless transitions lead only to other transient leaves, so that a step
 * that enters one never ends.
 */
function transientLeaves(chart: Chart): TransientStates {
  const transient = new Map<ChartState, readonly Branch[]>();
  for (const leaf of leavesOf(chart.root)) transient.set(leaf, certainBranches(chart, leaf));
  let before: number;
  do {
    before = transient.size;
    for (const [leaf, branches] of transient) {
      const leadsOn = (branch: Branch) => transient.has(planOf(branch, leaf).leaf);
      if (branches.length === 0 || !branches.every(leadsOn)) transient.delete(leaf);
    }
  } while (transient.size < before);
  return transient;
}

/**
 * The eventless branches that can be taken in a leaf, if one of them is taken whatever the guards return and
 * each has a target or an action. Otherwise returns none. The result is in reverse order, so that errors
 * point to the last branch, which has the fewest guards.
 */
function certainBranches(chart: Chart, leaf: ChartState): readonly Branch[] {
  const branches = leaf.kind === 'final' ? [] : candidatesOf(leaf, { kind: 'always' });
  if (branches.length === 0 || !coverAllCases(branches, chart.exclusions)) return [];
  const taken = takenBranches(branches, chart.exclusions);
  return taken.every(changes) ? taken.toReversed() : [];
}

/** XState re-evaluates eventless transitions after a branch with an action, even if no state was left. */
const changes = ({ target, actions }: Branch) => target !== undefined || actions.length > 0;

/** A cycle that is reachable from a leaf, rotated to begin with its first state in document order. */
function cycleFrom(start: ChartState, transient: TransientStates): readonly ChartState[] {
  const path: ChartState[] = [];
  let leaf: ChartState | undefined = start;
  while (leaf !== undefined && !path.includes(leaf)) {
    path.push(leaf);
    const branch: Branch | undefined = transient.get(leaf)?.[0];
    leaf = branch && planOf(branch, leaf).leaf;
  }
  const cycle = leaf === undefined ? [] : path.slice(path.indexOf(leaf));
  const first = Math.min(...cycle.map((state) => state.order));
  const rotation = cycle.findIndex((state) => state.order === first);
  return [...cycle.slice(rotation), ...cycle.slice(0, rotation)];
}
