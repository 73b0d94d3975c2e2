/** Compares chart and generated code on many steps. */

import { triggerOf } from '../../../tools/lib/chart/branch-table.ts';
import type { Observer } from '../../../tools/lib/chart/chart-oracle.ts';
import type { Edge, Lockstep } from '../../../tools/paths/lockstep.ts';
import type { BoundedModel } from '../../../tools/paths/state-graph.ts';
import { testModelOf } from '../../../tools/paths/test-model.ts';

/** The edges of a graph, breadth first. */
export function edgesOf<State, Image>(
  graph: BoundedModel<State, Image>,
  observe: Observer = () => {},
): readonly Edge<Image>[] {
  const edges: Edge<Image>[] = [];
  const reachedBy = (edge: Edge<Image>) => {
    edges.push(edge);
    return [];
  };
  testModelOf(graph, { reachedBy, observe }).getShortestPaths();
  return edges;
}

/** Describes the first edge on which the two differ, and stops there. Null if there is none. */
export function compareEdges<State, Image>(
  lockstep: { compareEdge(edge: Edge<Image>): string | null },
  graph: BoundedModel<State, Image>,
): string | null {
  let difference: string | null = null;
  const reachedBy = (edge: Edge<Image>) => {
    difference ??= lockstep.compareEdge(edge);
    return [];
  };
  testModelOf(graph, { reachedBy, isFarEnough: () => difference !== null }).getShortestPaths();
  return difference;
}

/** Describes the first step on which the two differ, or returns null. Each side keeps its own state. */
export function compareWalk<State extends object, Event, Effects extends object, Image>(
  lockstep: Lockstep<State, Event, Effects, Image>,
  walk: readonly Edge<Image>[],
): string | null {
  let live: (State & { readonly role: string }) | null = null;
  for (const [position, edge] of walk.entries()) {
    const step = lockstep.compareStep(live, edge);
    live = step.live;
    if (step.difference === null) continue;
    const steps = walk.slice(0, position + 1);
    const shown = steps.map(({ event, after }) => `${triggerOf(event.type)} → ${after.role}`);
    return `${step.difference}\n  walk      ${shown.join(', ')}`;
  }
  return null;
}
