/** Lists the transitions of a machine and of its child charts, with human-readable names. */

import type { Branch } from '../../generated/branch.ts';
import type { BranchTable } from '../lib/chart/branch-table.ts';
import type { EffectCall } from '../lib/chart/effect-call.ts';

export interface Transition extends Branch {
  /** State, event and, if several transitions share both, a number: 'leader ClientProposal 2'. */
  readonly name: string;
  /** The title in test reports, with guard and location. */
  readonly title: string;
  /** Identifies the transition among those of all charts. */
  readonly key: string;
  /** The name of the child chart, such as 'follower', or '' for the machine itself. */
  readonly child: string;
}

export function transitionsOf(table: BranchTable, child = ''): readonly Transition[] {
  const known = table.branches.filter(({ number }) => number >= 0);
  return known.flatMap(({ number, state, on, position, transition }) => {
    const row = table.rows.find((one) => one.number === number);
    if (row === undefined) return [];
    const isOnly = known.filter((other) => other.state === state && other.on === on).length === 1;
    const words = [
      state === '' ? transition.source.machine.id : state,
      on,
      ...(isOnly ? [] : [position + 1]),
    ];
    return [
      { ...row, name: words.join(' '), title: table.titleOf(number), key: keyOf(child, number), child },
    ];
  });
}

const keyOf = (child: string, number: unknown) => (child === '' ? String(number) : `${child}/${number}`);

/** The keys of the transitions that a step took, in order, those of children included. */
export function keysTaken(trace: readonly EffectCall[]): readonly string[] {
  const taken = trace.filter(({ type }) => type === 'took');
  return taken.map(({ given }) => keyOf(given.length === 1 ? '' : String(given[0]), given.at(-1)));
}
