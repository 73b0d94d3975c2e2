/** Searches several graphs for a shortest path to a state or a transition. */

import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { closestName } from '../../runtime/base/closest-name.ts';
import type { ChildOf } from '../../spec/machines/child-chart.ts';
import { nodesOf } from '../lib/chart/state-nodes.ts';
import type { Edge } from './lockstep.ts';
import type { BoundedModel } from './state-graph.ts';
import { type ChartModel, type TestPath, testModelOf } from './test-model.ts';
import { instancesIn, type Traced } from './traced-chart.ts';
import { keysTaken, type Transition } from './transitions.ts';

/** Most targets are close to the start, so all graphs are first explored to a small depth. */
const depths = [3, 6, Number.POSITIVE_INFINITY];

/** Returns null if no edge satisfies `isReached`. */
export function findPath<State, Image>(
  graphs: readonly BoundedModel<State, Image>[],
  isReached: (edge: Edge<Image>) => boolean,
): TestPath<Image> | null {
  for (const maxDepth of depths) {
    let shortest: TestPath<Image> | null = null;
    for (const graph of graphs) {
      const limit: number = shortest === null ? maxDepth : shortest.state.depth - 1;
      let isFound = false;
      const model: ChartModel<Image> = testModelOf(graph, {
        reachedBy: (edge) => {
          isFound ||= isReached(edge);
          return isFound ? ['target'] : [];
        },
        isFarEnough: (depth) => isFound || depth >= limit,
      });
      shortest = model.getShortestPaths()[0] ?? shortest;
    }
    if (shortest !== null) return shortest;
  }
  return null;
}

/** A machine and its child machines, with all their transitions. */
export interface Charts {
  readonly machines: readonly AnyStateMachine[];
  readonly transitions: readonly Transition[];
}

export type IsReached = (edge: Pick<Edge<unknown>, 'before' | 'after'>) => boolean;

/**
 * Parses a target: 'leader', 'leader ClientProposal', the same with a guard in brackets or a position from 1,
 * or a line of test output. A state inherits the transitions of its ancestors. For an unknown name, throws an
 * Error that suggests similar ones.
 */
export function targetNamed(text: string, charts: Charts): IsReached {
  const [guard = ''] = /\[.*\]/.exec(text) ?? [];
  const [name = '', ...words] = text
    .replace(/^.*(never:|decides|>) |[[→].*|×/g, '')
    .trim()
    .split(/\s+/);
  const node = stateNamed(name, charts.machines);
  if (words.length === 0) return isIn(node, charts);
  const position = /^\d+$/.test(words.at(-1) ?? '') ? Number(words.pop()) : null;
  const on = words.join(' ');
  const lists = withParents(node).map((one) => declaredBy(one, charts));
  const list = lists.map((all) => all.filter((one) => one.on === on)).find(({ length }) => length > 0);
  const wanted =
    position === null ? list?.filter((one) => one.name.endsWith(guard)) : list?.slice(position - 1, position);
  if (wanted === undefined || wanted.length === 0) throw unknownTransition(text, name, lists.flat());
  const isTaken = takes(wanted);
  if (wanted.every(({ state }) => state === pathOf(node))) return isTaken;
  return (edge) => isTaken(edge) && isActive(node, edge.before);
}

const pathOf = ({ path }: AnyStateNode) => path.join('.');
const nameOf = (node: AnyStateNode) => (node.path.length === 0 ? node.machine.id : pathOf(node));
const isWithin = (role: string, path: string) => path === '' || role === path || role.startsWith(`${path}.`);
const isActive = (node: AnyStateNode, state: Traced) =>
  instancesIn(state, node.machine).some(({ role }) => isWithin(role, pathOf(node)));

function takes(wanted: readonly Transition[]): IsReached {
  const keys = new Set(wanted.map(({ key }) => key));
  return ({ after }) => keysTaken(after.trace).some((key) => keys.has(key));
}

/** Matches steps that end in the state, or pass through it by an eventless transition. */
function isIn(node: AnyStateNode, charts: Charts): IsReached {
  const inside = nodesOf(node).flatMap((one) => declaredBy(one, charts));
  const isLeftAtOnce = takes(inside.filter(({ on }) => on === 'always'));
  return (edge) => isActive(node, edge.after) || isLeftAtOnce(edge);
}

function stateNamed(name: string, machines: readonly AnyStateMachine[]): AnyStateNode {
  const nodes = machines.flatMap(({ root }) => nodesOf(root));
  const found = nodes.find((node) => nameOf(node) === name);
  if (found !== undefined) return found;
  const names = nodes.map(nameOf);
  const nearest = closestName(name, names);
  const advice = nearest === null ? '' : ` Did you mean ${nearest}?`;
  throw new Error(`No state is named "${name}".${advice} There are: ${names.join(', ')}.`);
}

function withParents(node: AnyStateNode): readonly AnyStateNode[] {
  return node.parent === undefined ? [node] : [node, ...withParents(node.parent)];
}

function declaredBy(node: AnyStateNode, { transitions }: Charts): readonly Transition[] {
  const { childOf } = (node.machine.root.meta ?? {}) as { readonly childOf?: ChildOf };
  return transitions.filter(({ state, child }) => state === pathOf(node) && child === (childOf?.one ?? ''));
}

function unknownTransition(text: string, state: string, known: readonly Transition[]): Error {
  const events = [...new Set(known.map(({ on }) => on))];
  const given = text.trim().slice(state.length).trim();
  const event = events.find((one) => given.startsWith(`${one} `)) ?? closestName(given, events);
  const nearest = known.filter(({ on }) => on === event).map(({ name }) => name);
  const advice =
    nearest.length === 0
      ? `Its events are: ${events.join(', ')}.`
      : `The nearest are: ${nearest.join(', ')}.`;
  return new Error(`${state} has no transition "${given}". ${advice}`);
}
