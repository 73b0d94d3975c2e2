/** Searches several graphs for a shortest path to a state or a transition. */

import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { closestName } from '../../runtime/raft/closest-name.ts';
import type { ChildOf } from '../../spec/machines/child-chart.ts';
import { nodesOf } from '../lib/chart/state-nodes.ts';
import type { Edge } from './lockstep.ts';
import { type Path, ShortestPaths } from './shortest-paths.ts';
import { explore, type FoundEdge, type Graph } from './state-graph.ts';
import { keysTaken, type Transition } from './transitions.ts';

export interface FoundPath<State, Image> {
  readonly graph: Graph<State, Image>;
  readonly path: Path<Image>;
}

/** Explores all graphs in parallel, in order of depth. Returns null if no edge satisfies `isReached`. */
export function findPath<State, Image>(
  graphs: readonly Graph<State, Image>[],
  isReached: (edge: Edge<Image>) => boolean,
): FoundPath<State, Image> | null {
  let searches = graphs.map((graph) => {
    const edges = explore(graph.model, graph.bounds);
    return { graph, edges, next: edges.next(), shortest: new ShortestPaths<Image>() };
  });
  for (;;) {
    searches = searches.filter(({ next }) => !next.done);
    if (searches.length === 0) return null;
    const nearest = searches.reduce((one, other) =>
      other.next.value.depth < one.next.value.depth ? other : one,
    );
    const edge: FoundEdge<Image> = nearest.next.value;
    nearest.shortest.record(edge);
    if (isReached(edge)) return { graph: nearest.graph, path: nearest.shortest.pathTo(edge) };
    nearest.next = nearest.edges.next();
  }
}

/** A machine and its child machines, with all their transitions. */
export interface Charts {
  readonly machines: readonly AnyStateMachine[];
  readonly transitions: readonly Transition[];
}

export type IsReached = (edge: Pick<Edge<unknown>, 'before' | 'after'>) => boolean;

/**
 * Parses a target: 'leader', 'follower AppendEntriesRequest', 'follower AppendEntriesRequest 2', or a line of
 * test output that ends with a transition's title. A state inherits the transitions of its ancestors. For an
 * unknown name, throws an Error that suggests similar ones.
 */
export function targetNamed(text: string, charts: Charts): IsReached {
  const reported = charts.transitions.find(({ title }) => text.endsWith(title));
  if (reported !== undefined) return takes([reported]);
  const [name = '', ...words] = text.trim().split(/\s+/);
  const node = stateNamed(name, charts.machines);
  if (words.length === 0) return isIn(node, charts);
  const position = /^\d+$/.test(words.at(-1) ?? '') ? Number(words.pop()) : null;
  const on = words.join(' ');
  const lists = withParents(node).map((one) => declaredBy(one, charts));
  const list = lists.map((all) => all.filter((one) => one.on === on)).find(({ length }) => length > 0);
  const wanted = position === null ? list : list?.slice(position - 1, position);
  if (wanted === undefined || wanted.length === 0) throw unknownTransition(text, name, lists.flat());
  const isTaken = takes(wanted);
  if (wanted.every(({ state }) => state === pathOf(node))) return isTaken;
  return (edge) => isTaken(edge) && rolesIn(edge.before, node).some((role) => isWithin(role, pathOf(node)));
}

const pathOf = ({ path }: AnyStateNode) => path.join('.');
const nameOf = (node: AnyStateNode) => (node.path.length === 0 ? node.machine.id : pathOf(node));
const isWithin = (role: string, path: string) => path === '' || role === path || role.startsWith(`${path}.`);

function takes(wanted: readonly Transition[]): IsReached {
  const keys = new Set(wanted.map(({ key }) => key));
  return ({ after }) => keysTaken(after.trace).some((key) => keys.has(key));
}

/** Matches steps that end in the state, or pass through it by an eventless transition. */
function isIn(node: AnyStateNode, charts: Charts): IsReached {
  const path = pathOf(node);
  const inside = nodesOf(node).flatMap((one) => declaredBy(one, charts));
  const isLeftAtOnce = takes(inside.filter(({ on }) => on === 'always'));
  return (edge) => rolesIn(edge.after, node).some((role) => isWithin(role, path)) || isLeftAtOnce(edge);
}

/** The active state of the machine or, if the node belongs to a child chart, that of each child. */
function rolesIn({ at, role }: Edge<unknown>['after'], { machine }: AnyStateNode): readonly string[] {
  const { childOf } = (machine.root.meta ?? {}) as { readonly childOf?: ChildOf };
  if (at === null || childOf === undefined) return at === null ? [] : [role];
  const children: ReadonlyMap<string, { readonly role: string }> = at.context[childOf.all];
  return [...children.values()].map((child) => child.role);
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
