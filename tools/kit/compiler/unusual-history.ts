/**
 * Finds the history states that only the interpreter in parallel.ts implements. A table has another
 * format of `value`, which applications may have stored, so it is used only if a run can tell the difference.
 */

import type { AnyStateNode } from 'xstate';
import {
  type AnyChart,
  type Branch,
  type ChartState,
  endsChart,
  lineage,
  listsFor,
} from '../../generate/chart.ts';
import { initialPlan, planOf, rememberedTargets } from '../../generate/exits-and-entries.ts';
import { defaultOf } from '../../generate/read-states.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';

const isInside = (state: ChartState, outer: ChartState | undefined) =>
  lineage(state).some((each) => each === outer);

export function isUnusualHistory(node: AnyStateNode, chart: AnyChart): boolean {
  const parent = chart.states.find(({ path }) => path === node.parent?.path.join('.'));
  if (node.type !== 'history' || node.parent === undefined || parent === undefined) return false;
  const isInitial = node.parent.initial.target[0] === node;
  const fallback = defaultOf(node);
  const leadsOut = !nodesOf(node.parent).some((each) => each === fallback && each !== node.parent);
  if (!isInitial && !leadsOut && fallback?.type !== 'history') return false;

  /** In place of an initial history state, handler functions enter the first child, and so reach `leaf`. */
  const isWrongInitial = (leaf: ChartState, last: ChartState | undefined) => {
    if (!isInitial || !isInside(leaf, parent)) return false;
    if (last === undefined) return fallback?.path.join('.') !== parent.initial?.path;
    return node.history === 'deep' ? last !== leaf : !isInside(last, parent.initial);
  };
  const start = initialPlan(chart.root).leaf;
  if (isWrongInitial(start, undefined)) return true;
  return reachableMoves(chart, parent).some(({ branch, leaf, last }) => {
    if (isInside(parent, branch.target) && isWrongInitial(leaf, last)) return true;
    if (!branch.targets.includes(node.path.join('.'))) return false;
    // From inside, a default outside the parent makes XState leave the parent, which changes the history.
    return (leadsOut && isInside(branch.source, parent)) || (fallback?.type === 'history' && !last);
  });
}

interface Move {
  /** If it leads to a history state, its target is one of the states to which that one can return. */
  readonly branch: Branch;
  /** The leaf that is active afterwards. */
  readonly leaf: ChartState;
  /** The leaf in which the parent of the history state was left last. */
  readonly last: ChartState | undefined;
}

/** The transitions that the chart can take, whatever its guards say. */
function reachableMoves(chart: AnyChart, parent: ChartState): readonly Move[] {
  const movesFrom = ({ leaf: from, last }: Omit<Move, 'branch'>) =>
    chart.branches
      .filter((branch) => canTake(branch, from))
      .flatMap((branch) => [branch, ...rememberedTargets(branch).map((target) => ({ ...branch, target }))])
      .flatMap((branch) => {
        const { leaf, left } = planOf(branch, from);
        const recorded = left.includes(parent) ? from : last;
        const isRecalled = branch.remembered?.state === parent && !chart.branches.includes(branch);
        const isPossible = !isRecalled || (recorded !== undefined && isInside(recorded, branch.target));
        return isPossible ? [{ branch, leaf, last: recorded }] : [];
      });
  const moves = movesFrom({ leaf: initialPlan(chart.root).leaf, last: undefined });
  const seen = new Set<string>();
  for (const move of moves) {
    const key = `${move.leaf.order} ${move.last?.order}`;
    if (!seen.has(key)) moves.push(...movesFrom(move));
    seen.add(key);
  }
  return moves;
}

/** False if the branch is not tried in this leaf, or only after one without a guard. */
function canTake(branch: Branch, leaf: ChartState): boolean {
  const tried = lineage(leaf).flatMap((state) =>
    listsFor(state, branch.trigger).flatMap((list) => list.branches),
  );
  return !endsChart(leaf) && tried.find((each) => each === branch || each.guard === undefined) === branch;
}
