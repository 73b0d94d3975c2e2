/** The table of transitions that traces, coverage and the inspector use agrees with the chart. */

import { expect, test } from 'vitest';
import { branches } from '../../../generated/server/branches.ts';
import type { ChartBranch } from '../../../tools/lib/chart/branch-table.ts';
import { guardText } from '../../../tools/lib/chart/guard.ts';
import { serverTable } from '../../../tools/trace/server-chart.ts';

test('the generated table has exactly the transitions of XState', () => {
  const fromChart = serverTable.branches.map(rowOf);

  const fromTable = branches.map(({ why: _, citation: __, ...row }) => row);

  const byNumber = fromChart.sort((one, other) => one.number - other.number);
  expect(fromTable).toEqual(byNumber);
});

test('the number of a transition is its position in the generated table', () => {
  expect(branches.map(({ number }) => number)).toEqual(branches.map((_, position) => position));
});

/** The row that the generated table should have for this branch. */
function rowOf({ number, state, on, guard, transition }: ChartBranch) {
  const { actions } = transition.source.machine.implementations;
  const names = transition.actions.map((action) =>
    typeof action === 'string' ? action : (action as { type: string }).type,
  );
  const raises = (name: string) => (actions[name] as { type?: string } | undefined)?.type === 'xstate.raise';
  return {
    number,
    state,
    on,
    guard: guard === undefined ? null : guardText(guard),
    target: transition.target?.[0]?.path.join('.') ?? null,
    reenter: transition.reenter,
    actions: names.filter((name) => !raises(name)),
    looksAgain: names.some(raises),
  };
}
