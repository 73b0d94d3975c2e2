/** The rules that run with a transition: its own, and those of the states that it leaves and enters. */

import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { Branch } from '../../../../generated/branch.ts';
import { admissionMachine } from '../../../../spec/machines/admission.machine.ts';
import { followerProgressMachine } from '../../../../spec/machines/follower-progress.machine.ts';
import { lockRequestMachine } from '../../../../spec/machines/lock-request.machine.ts';
import { migrationMachine } from '../../../../spec/machines/migration.machine.ts';
import { serverMachine } from '../../../../spec/machines/server.machine.ts';

/** Each chart, with the prefix that searched-branches.ts adds to the names of its states. */
export const searchedCharts = [
  { prefix: 'follower:', file: 'follower-progress.machine.ts', machine: followerProgressMachine },
  { prefix: 'lock request:', file: 'lock-request.machine.ts', machine: lockRequestMachine },
  { prefix: 'migration:', file: 'migration.machine.ts', machine: migrationMachine },
  { prefix: 'admission:', file: 'admission.machine.ts', machine: admissionMachine },
  { prefix: '', file: 'server.machine.ts', machine: serverMachine },
] as const;

/** The rules that the branch names: its conditions, and then its actions. */
export function rulesOf({ guard, actions }: Branch): readonly string[] {
  return [...(guard?.match(/\w+/g) ?? []), ...actions];
}

/** Like `rulesOf`, plus the entry and exit actions. */
export function allRulesOf(branch: Branch): readonly string[] {
  const { prefix, machine } = searchedCharts.find((chart) => branch.state.startsWith(chart.prefix)) ?? {};
  const move = { ...branch, state: branch.state.slice(prefix?.length) };
  return [...rulesOf(branch), ...crossingOf(machine as AnyStateMachine, move).actions];
}

/**
 * The states that a transition enters, and the exit and entry actions on its way. This is an
 * over-approximation: it includes the exit actions of all substates of an exited state, although only some of
 * them are active.
 */
export function crossingOf(
  { root }: AnyStateMachine,
  { state, target, reenter }: Pick<Branch, 'state' | 'target' | 'reenter'>,
): { readonly entered: readonly AnyStateNode[]; readonly actions: readonly string[] } {
  if (target === null) return { entered: [], actions: [] };
  const from = pathOf(state);
  const to = pathOf(target);
  const shared = sharedLength(from, to, reenter);
  const left = inside(stateAt(root, from.slice(0, shared)), from.slice(shared));
  const entered = withInitial([...to.keys()].slice(shared).map((at) => stateAt(root, to.slice(0, at + 1))));
  const actions = [...left.flatMap(({ exit }) => exit), ...entered.flatMap(({ entry }) => entry)];
  return { entered, actions: actions.map(nameOfAction) };
}

const pathOf = (state: string): readonly string[] => (state === '' ? [] : state.split('.'));

/** The number of ancestors that stay active. */
function sharedLength(from: readonly string[], to: readonly string[], reenter: boolean): number {
  const different = from.findIndex((name, index) => name !== to[index]);
  if (different >= 0) return different;
  return reenter || to.length === from.length ? Math.max(0, from.length - 1) : from.length;
}

const stateAt = (root: AnyStateNode, path: readonly string[]): AnyStateNode =>
  path.reduce((state, name) => state.states[name] as AnyStateNode, root);

/** The states on the path below `outer`, and all descendants of the last one. */
function inside(outer: AnyStateNode, [next, ...rest]: readonly string[]): readonly AnyStateNode[] {
  const inner = next === undefined ? Object.values(outer.states) : [outer.states[next] as AnyStateNode];
  return inner.flatMap((state) => [state, ...inside(state, rest)]);
}

/** Entering a state also enters its initial substates. */
function withInitial(entered: readonly AnyStateNode[]): readonly AnyStateNode[] {
  const [first] =
    Object.keys(entered.at(-1)?.states ?? {}).length > 0 ? (entered.at(-1)?.initial.target ?? []) : [];
  return first === undefined ? entered : withInitial([...entered, first]);
}

export const nameOfAction = (action: unknown): string =>
  typeof action === 'string' ? action : String((action as { readonly type: unknown }).type);
