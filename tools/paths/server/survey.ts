/** Explores the graphs of a server, and accumulates their coverage. */

import type { BootImage } from '../../../spec/boot.ts';
import { followers } from '../../../spec/machines/server-setup.ts';
import { followerTable, serverTable } from '../../trace/server-chart.ts';
import { BranchCoverage } from '../branch-coverage.ts';
import { GuardCoverage } from '../guard-coverage.ts';
import { type Path, ShortestPaths } from '../shortest-paths.ts';
import { explore } from '../state-graph.ts';
import { mainGraphs, topicGraphs } from './graphs.ts';
import { impossibleDecisions, impossibleTransitions } from './impossible.ts';
import { type ServerGraph, typesFor, withSamples } from './sampled-events.ts';
import { serverLockstep, serverTransitions } from './server-model.ts';

/**
 * The exploration of a graph stops after this many edges. Only graphs with many generated events reach it.
 */
const maxEdges = 80_000;

export interface Surveyed {
  readonly graph: ServerGraph;
  readonly edgeCount: number;
  readonly stateCount: number;
  /** The shortest path in this graph to each transition. */
  readonly paths: readonly Path<BootImage>[];
  /** The first edge on which generated code and chart differ; null if there is none. */
  readonly difference: string | null;
}

export class Survey {
  readonly transitions = new BranchCoverage(serverTransitions);
  readonly guards = new GuardCoverage(serverTable, followerTable);
  readonly #isChecking: boolean;
  readonly #surveyed = new Map<string, Surveyed>();

  /**
   * With `isChecking`, every edge is also compared with the generated code, and guard coverage is recorded.
   */
  constructor({ isChecking }: { readonly isChecking: boolean }) {
    this.#isChecking = isChecking;
  }

  /** Explores the graph on first use, and caches the result. */
  of(graph: ServerGraph): Surveyed {
    const known = this.#surveyed.get(graph.name);
    if (known !== undefined) return known;
    followers.observe = this.#isChecking ? this.guards.observe : undefined;
    try {
      const surveyed = this.#explore(graph);
      this.#surveyed.set(graph.name, surveyed);
      return surveyed;
    } finally {
      followers.observe = undefined;
    }
  }

  /**
   * Explores the main graphs, yielding each when it is done. If coverage is incomplete, continues with events
   * that are generated from their types.
   */
  *all(): Generator<Surveyed> {
    for (const graph of mainGraphs) yield this.of(graph);
    for (const graph of topicGraphs) {
      const missing = this.#missingEvents();
      if (missing.length === 0) return;
      yield this.of(withSamples(graph, typesFor(missing)));
    }
  }

  #explore(graph: ServerGraph): Surveyed {
    const shortest = new ShortestPaths<BootImage>();
    const lockstep = serverLockstep();
    const states = new Set();
    let edgeCount = 0;
    let difference: string | null = null;
    const observe = this.#isChecking ? this.guards.observe : undefined;
    for (const edge of explore(graph.model, graph.bounds, observe)) {
      if (this.#isChecking) difference ??= lockstep.compareEdge(edge);
      this.transitions.record(edge.after.trace);
      shortest.record(edge);
      states.add(edge.before);
      edgeCount += 1;
      if (edgeCount === maxEdges) break;
    }
    return { graph, edgeCount, stateCount: states.size, paths: shortest.paths, difference };
  }

  /** The events of the reachable transitions and guard outcomes that are not covered yet. */
  #missingEvents(): readonly string[] {
    const declared = new Set(impossibleTransitions.map(({ title }) => title));
    const transitions = this.transitions.missing.filter(({ title }) => !declared.has(title));
    const conditions = this.#isChecking ? this.guards.missingEvents(impossibleDecisions) : [];
    return [...transitions.map(({ on }) => on), ...conditions];
  }
}
