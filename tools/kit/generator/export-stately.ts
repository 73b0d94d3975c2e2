/** `generate --stately`: the structure of a chart, with its code reduced to labels. */

import type { AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { citationOf } from '../../generate/chart.ts';
import { type StatelyChart, textOf, type Value } from '../../generate/emit-stately.ts';
import { Node } from '../../generate/spec-source.ts';
import { keysOfState } from '../../lib/chart/state-nodes.ts';
import { type ProjectChart, variableFor } from './project-chart.ts';

type Path = readonly (string | number)[];

export function statelyChartOf(chart: ProjectChart): StatelyChart {
  const config = { id: chart.name, ...stateOf(chart, chart.machine.root) };
  return { name: variableFor(chart.name), source: chart.source, config };
}

function stateOf(chart: ProjectChart, node: AnyStateNode): Record<string, Value> {
  const { config, type } = node;
  const path = keysOfState(node);
  const list = (transitions: readonly AnyTransitionDefinition[] | undefined, ...keys: Path) => {
    const all = transitions?.map((each, position) => transitionOf(chart, each, [...path, ...keys, position]));
    return all?.length === 1 ? all[0] : all;
  };
  const on = (event: string, ...keys: Path) => list(node.transitions.get(event), ...keys);
  return {
    description: descriptionAt(chart, path) ?? node.description,
    type: type === 'atomic' || type === 'compound' ? undefined : type,
    history: node.history || undefined,
    target: config.target,
    // The target of a history state may name it.
    ...(node.parent && { id: config.id }),
    initial: type === 'compound' ? node.initial.target[0]?.key : undefined,
    entry: labelsOf(chart, config.entry, [...path, 'entry']),
    exit: labelsOf(chart, config.exit, [...path, 'exit']),
    always: list(node.always, 'always'),
    after: Object.fromEntries(
      node.after.map(({ delay, eventType }) => [delay, on(eventType, 'after', `${delay}`)]),
    ),
    on: Object.fromEntries(Object.keys(config.on ?? {}).map((event) => [event, on(event, 'on', event)])),
    onDone: on(`xstate.done.state.${node.id}`, 'onDone'),
    invoke: node.invoke.map(({ id, src }, position) => ({
      id,
      src: String(src).startsWith('xstate.invoke.') ? id : String(src),
      onDone: on(`xstate.done.actor.${id}`, 'invoke', position, 'onDone'),
      onError: on(`xstate.error.actor.${id}`, 'invoke', position, 'onError'),
      onSnapshot: on(`xstate.snapshot.${id}`, 'invoke', position, 'onSnapshot'),
    })),
    states: Object.fromEntries(Object.values(node.states).map((child) => [child.key, stateOf(chart, child)])),
  };
}

function transitionOf(chart: ProjectChart, transition: AnyTransitionDefinition, path: Path): Value {
  const targets = transition.target?.map((node) => [`#${chart.name}`, ...node.path].join('.'));
  return {
    description: descriptionAt(chart, path) ?? transition.description,
    guard: labelsOf(chart, transition.guard, [...path, 'guard'])[0],
    target: targets?.length === 1 ? targets[0] : targets,
    reenter: transition.reenter || undefined,
    actions: labelsOf(chart, transition.actions, [...path, 'actions']),
  };
}

function descriptionAt({ syntax }: ProjectChart, path: Path): string | undefined {
  const doc = syntax.doc(path);
  return textOf(doc, citationOf(doc));
}

/** The name of each guard or action, with its `params`. An inline one is labelled with its code. */
function labelsOf({ syntax }: ProjectChart, rules: unknown, path: Path): readonly string[] {
  const codeAt = (...keys: Path) => {
    const node = syntax.find([...path, ...keys])?.value;
    return (Node.isArrowFunction(node) ? node.getBody() : node)?.getText().replace(/\s+/g, ' ');
  };
  return [rules ?? []].flat().map((rule, position) => {
    if (typeof rule === 'string') return rule;
    if (typeof rule === 'function') return codeAt(position) ?? rule.name;
    const { type, params } = rule as { readonly type: string; readonly params?: unknown };
    return params === undefined ? type : `${type}(${codeAt(position, 'params') ?? '…'})`;
  });
}
