/** The transitions that the chart of a server took last. */

import type { Branch } from '../../../../generated/branch.ts';
import { roleOf } from '../../protocol/role-outline.ts';
import type { Snapshot } from '../../timeline/moment.ts';
import { run } from '../run-state.ts';
import { shownMoment, timeline } from '../view-state.ts';

export interface TakenTransition {
  readonly from: string;
  readonly to: string;
  readonly branch: Branch;
  /** True if the selected step took this transition. */
  readonly isSelected: boolean;
}

/**
 * `change` is the server's last role change. `stay` is the transition of the selected step, if that step did
 * not change the role.
 */
export function lastTransitions(server: string, branches: readonly Branch[]) {
  const isChange = ({ from, to }: TakenTransition) => from !== to;
  const own = transitionsAt(server, shownMoment.value, branches);
  if (own.some(isChange)) return { change: own.find(isChange), stay: undefined };
  return { change: transitionsAt(server, lastRoleChange(server), branches).find(isChange), stay: own.at(-1) };
}

/** The moment of the server's last role change or restart, up to the shown moment. -1 if there is none. */
function lastRoleChange(server: string): number {
  const periods = run.value.periodsOf(server);
  const change = periods.findLast(({ since, role }, position) => {
    const before = periods[position - 1];
    if (before === undefined || since > shownMoment.value) return false;
    return before.role !== role || before.availability === 'down';
  });
  return change?.since ?? -1;
}

/** The branches of one step, with the role before and after each. Empty if it is a step of another server. */
function transitionsAt(
  server: string,
  moment: number,
  branches: readonly Branch[],
): readonly TakenTransition[] {
  const step = timeline.value.moment(moment);
  let role = roleOf(timeline.value.snapshotAt(server, moment - 1)?.view?.role ?? '');
  if (step?.actor !== server || role === '') return [];
  return takenIn(step.snapshot, '')
    .flatMap((number) => branches[number] ?? [])
    .map((branch) => {
      const from = role;
      role = roleOf(branch.target ?? from);
      return { from, to: role, branch, isSelected: moment === shownMoment.value };
    });
}

/** The numbers of the branches that a step took, in the server's own chart ('') or in a child's chart. */
export const takenIn = (snapshot: Snapshot | null, child: string): readonly number[] =>
  (snapshot?.lines ?? [])
    .flatMap((line) => (line.kind === 'step' ? line.orders : []))
    .filter(([type, ...address]) => type === 'took' && address.slice(0, -1).join(':') === child)
    .map((effect) => effect.at(-1) as number);
