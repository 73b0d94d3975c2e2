/** The shortest path to every transition, for `model.getPaths` of `@xstate/test`. */

import type { StatePath } from 'xstate/graph';
import type { Edge } from './lockstep.ts';
import type { FoundEdge } from './state-graph.ts';
import { isBooted, type Traced, type WalkEvent } from './traced-chart.ts';
import { keysTaken } from './transitions.ts';

export type Path<Image> = StatePath<Traced, WalkEvent<Image>>;

/**
 * Collects one path for each transition taken; `@xstate/test` later drops those that are a prefix of another.
 * Edges arrive breadth first, so the first edge that takes a transition ends a shortest path.
 */
export class ShortestPaths<Image> {
  readonly paths: Path<Image>[] = [];
  readonly #firstTo = new Map<Traced, Edge<Image>>();
  readonly #reached = new Set<string>();

  record(edge: FoundEdge<Image>): void {
    if (edge.isFirst) this.#firstTo.set(edge.after, edge);
    const fresh = keysTaken(edge.after.trace).filter((key) => !this.#reached.has(key));
    if (fresh.length === 0) return;
    for (const key of fresh) this.#reached.add(key);
    this.paths.push(this.pathTo(edge));
  }

  /** The path that ends with this edge. All edges before it must have been recorded. */
  pathTo(last: Edge<Image>): Path<Image> {
    const steps: { event: WalkEvent<Image>; state: Traced }[] = [];
    let edge: Edge<Image> | undefined = last;
    while (edge !== undefined) {
      steps.unshift({ event: edge.event, state: edge.after });
      edge = isBooted(edge.event) ? undefined : this.#firstTo.get(edge.before);
    }
    return { state: last.after, steps, weight: steps.length };
  }
}
