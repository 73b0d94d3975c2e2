/** The rules that run with a transition: its own, and those of the states that it leaves and enters. */

import type { Branch } from '../../../../generated/branch.ts';
import { followerProgressMachine } from '../../../../spec/machines/follower-progress.machine.ts';
import { lockRequestMachine } from '../../../../spec/machines/lock-request.machine.ts';
import { serverMachine } from '../../../../spec/machines/server.machine.ts';

interface ChartState {
  readonly path: readonly string[];
  readonly entry: readonly unknown[];
  readonly exit: readonly unknown[];
  readonly states: Readonly<Record<string, ChartState>>;
  readonly initial: { readonly target: readonly ChartState[] };
}

/**
 * The root of each chart, with the prefix that searched-branches.ts adds to the names of that chart's states.
 */
const charts: readonly (readonly [prefix: string, root: ChartState])[] = [
  ['follower:', followerProgressMachine.root],
  ['lock request:', lockRequestMachine.root],
  ['', serverMachine.root],
];

/** The rules that the branch names: its conditions, and then its actions. */
export function rulesOf({ guard, actions }: Branch): readonly string[] {
  return [...(guard?.match(/\w+/g) ?? []), ...actions];
}

/**
 * Like `rulesOf`, plus the entry and exit actions. This is an over-approximation: it includes the exit
 * actions of all substates of an exited state, although only some of them are active.
 */
export function allRulesOf(branch: Branch): readonly string[] {
  const { state, target, reenter } = branch;
  if (target === null) return rulesOf(branch);
  const [prefix, root] = charts.find(([start]) => state.startsWith(start)) as (typeof charts)[number];
  const from = pathOf(state.slice(prefix.length));
  const to = pathOf(target);
  const shared = sharedLength(from, to, reenter);
  const left = inside(stateAt(root, from.slice(0, shared)), from.slice(shared));
  const entered = [...to.keys()].slice(shared).map((index) => stateAt(root, to.slice(0, index + 1)));
  const rules = [...left.flatMap(({ exit }) => exit), ...withInitial(entered).flatMap(({ entry }) => entry)];
  return [...rulesOf(branch), ...rules.map(nameOf)];
}

const pathOf = (state: string): readonly string[] => (state === '' ? [] : state.split('.'));

/** The number of ancestors that stay active. */
function sharedLength(from: readonly string[], to: readonly string[], reenter: boolean): number {
  const different = from.findIndex((name, index) => name !== to[index]);
  if (different >= 0) return different;
  return reenter || to.length === from.length ? Math.max(0, from.length - 1) : from.length;
}

const stateAt = (root: ChartState, path: readonly string[]): ChartState =>
  path.reduce((state, name) => state.states[name] as ChartState, root);

/** The states on the path below `outer`, and all descendants of the last one. */
function inside(outer: ChartState, [next, ...rest]: readonly string[]): readonly ChartState[] {
  const inner = next === undefined ? Object.values(outer.states) : [outer.states[next] as ChartState];
  return inner.flatMap((state) => [state, ...inside(state, rest)]);
}

/** Entering a state also enters its initial substates. */
function withInitial(entered: readonly ChartState[]): readonly ChartState[] {
  const [first] =
    Object.keys(entered.at(-1)?.states ?? {}).length > 0 ? (entered.at(-1)?.initial.target ?? []) : [];
  return first === undefined ? entered : withInitial([...entered, first]);
}

const nameOf = (action: unknown): string =>
  typeof action === 'string' ? action : String((action as { readonly type: unknown }).type);
