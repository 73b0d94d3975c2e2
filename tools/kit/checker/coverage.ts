/** Finds the parts of the charts that a search never exercised. */

import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import type { InputBounds } from './input-bounds.ts';
import { pathsIn } from './machine-nodes.ts';
import type { SearchResult } from './search/search-system.ts';

export interface UntakenTransition {
  /** The first actor that runs the machine. None of the others took the transition either. */
  readonly actor: string;
  readonly transition: AnyTransitionDefinition;
}

export interface Coverage {
  /** The number of transitions in all charts. */
  readonly transitions: number;
  readonly untaken: readonly UntakenTransition[];
  /** The event types that a chart handles, but on which it never took a transition. */
  readonly unusedEvents: readonly { readonly actor: string; readonly type: string }[];
  /** The states that were entered, but always left within the same step. */
  readonly transient: readonly AnyStateNode[];
}

export function coverageOf({ model: { graph }, obligations }: SearchResult, inputs: InputBounds): Coverage {
  const moves = graph.controls.flatMap(({ transitions }) => [...transitions.values()]);
  const steps = new Set([...graph.starts, ...moves.map(({ step }) => step)]);
  const taken = new Set([...[...steps].flatMap(({ result }) => result.taken), ...graph.steps.ignoring]);
  const owners = new Map<AnyStateMachine, string>();
  for (const [actor, machines] of inputs.machines)
    for (const machine of machines) owners.set(machine, owners.get(machine) ?? actor);
  const charts = [...owners].map(([machine, actor]) => ({ actor, all: transitionsOf(machine) }));
  // `leadsTo` is evaluated only between steps.
  const seen = [...steps].flatMap(({ result: { after, passed = [] } }) =>
    obligations.length > 0 ? [after] : [after, ...passed],
  );
  const locals = seen.flatMap((state) => [state, ...state.children]);
  const stable = new Set(locals.flatMap(({ value }) => pathsIn(value ?? {})));
  const targets = [
    ...[...owners.keys()].map(({ root }) => root),
    ...[...taken].flatMap(({ target = [] }) => target),
  ];
  const entered = new Set(targets.flatMap(withInitial));
  return {
    transient: [...entered].filter(
      ({ path, parent, type }) => parent && type !== 'history' && !stable.has(path.join('.')),
    ),
    transitions: charts.reduce((sum, { all }) => sum + all.length, 0),
    untaken: charts.flatMap(({ actor, all }) =>
      all.filter((transition) => !taken.has(transition)).map((transition) => ({ actor, transition })),
    ),
    unusedEvents: charts.flatMap(({ actor, all }) =>
      [...new Set(all.map(({ eventType }) => eventType))]
        .filter((type) => type !== '' && !type.startsWith('xstate.'))
        .filter((type) => !all.some((transition) => transition.eventType === type && taken.has(transition)))
        .map((type) => ({ actor, type })),
    ),
  };
}

/** The states that a transition to this one enters. */
function withInitial(node: AnyStateNode): readonly AnyStateNode[] {
  const entered = node.type === 'compound' ? node.initial.target : Object.values(node.states);
  return [node, ...entered.flatMap(withInitial)];
}

const transitionsOf = ({ root }: AnyStateMachine): readonly AnyTransitionDefinition[] =>
  nodesOf(root).flatMap((node) => [...[...node.transitions.values()].flat(), ...(node.always ?? [])]);
