/** Compares chart and generated code on many steps. */

import { triggerOf } from '../../tools/lib/chart/branch-table.ts';
import type { Edge, Lockstep } from '../../tools/paths/lockstep.ts';

/** Describes the first edge on which the two differ; null if there is none. Later edges are not computed. */
export function compareEdges<Image>(
  lockstep: { compareEdge(edge: Edge<Image>): string | null },
  edges: Iterable<Edge<Image>>,
): string | null {
  for (const edge of edges) {
    const found = lockstep.compareEdge(edge);
    if (found !== null) return found;
  }
  return null;
}

/** Compares the given edges, one after the other: both sides keep their own states from step to step. */
export function walkerOf<State extends object, Event, Effects extends object, Image>(
  lockstep: Lockstep<State, Event, Effects, Image>,
): (edge: Edge<Image>) => string | null {
  let live: (State & { readonly role: string }) | null = null;
  return (edge) => {
    const step = lockstep.compareStep(live, edge);
    live = step.live;
    return step.difference;
  };
}

/** Describes the first step on which the two differ; null if there is none. */
export function compareWalk<State extends object, Event, Effects extends object, Image>(
  lockstep: Lockstep<State, Event, Effects, Image>,
  walk: readonly Edge<Image>[],
): string | null {
  const compare = walkerOf(lockstep);
  for (const [position, edge] of walk.entries()) {
    const found = compare(edge);
    if (found === null) continue;
    const steps = walk.slice(0, position + 1);
    const shown = steps.map(({ event, after }) => `${triggerOf(event.type)} → ${after.role}`);
    return `${found}\n  walk      ${shown.join(', ')}`;
  }
  return null;
}
