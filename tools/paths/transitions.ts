/** Lists the transitions of a machine and of its child charts, with human-readable names. */

import type { Branch } from '../../generated/branch.ts';
import type { BranchTable, ChartBranch } from '../lib/chart/branch-table.ts';
import type { EffectCall } from '../lib/chart/effect-call.ts';
import { guardText } from '../lib/chart/guard.ts';

export interface Transition extends Branch {
  /** Its name in tests, reports and exemptions: 'leader ClientProposal [backlogIsFull]'. */
  readonly name: string;
  /** Identifies the transition among those of all charts. */
  readonly key: string;
  /** The name of the child chart, such as 'follower', or '' for the machine itself. */
  readonly child: string;
}

export function transitionsOf(table: BranchTable, child = ''): readonly Transition[] {
  return table.branches.flatMap((branch) => {
    const row = table.rows.find(({ number }) => number === branch.number);
    if (row === undefined) return [];
    return [{ ...row, name: transitionName(table, branch), key: keyOf(child, row.number), child }];
  });
}

/** The name has no position, so that it stays valid when another transition is inserted. */
export function transitionName(table: BranchTable, { state, on, guard, position }: ChartBranch): string {
  const name = `${state === '' ? table.machine.id : state} ${on}`;
  if (guard !== undefined) return `${name} [${guardText(guard)}]`;
  return position === 0 ? name : `${name} [else]`;
}

const keyOf = (child: string, number: unknown) => (child === '' ? String(number) : `${child}/${number}`);

/** The keys of the transitions that a step took, in order, those of children included. */
export function keysTaken(trace: readonly EffectCall[]): readonly string[] {
  const taken = trace.filter(({ type }) => type === 'took');
  return taken.map(({ given }) => keyOf(given.length === 1 ? '' : String(given[0]), given.at(-1)));
}
