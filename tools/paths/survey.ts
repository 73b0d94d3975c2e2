/** Explores the graphs of a machine. Each edge is counted, and compared with the generated code. */

import type { ChildChart } from '../../spec/machines/child-chart.ts';
import type { BranchTable } from '../lib/chart/branch-table.ts';
import { BranchCoverage, type Impossible } from './branch-coverage.ts';
import { GuardCoverage } from './guard-coverage.ts';
import type { Edge, Lockstep } from './lockstep.ts';
import type { Graph } from './state-graph.ts';
import { type ChartModel, type TestPath, testModelOf } from './test-model.ts';
import { keysTaken, type Transition } from './transitions.ts';

export interface TestedChart {
  /** The name of its file in spec/machines. */
  readonly name: string;
  readonly table: BranchTable;
  readonly transitions: readonly Transition[];
  /** Only for a chart that runs inside another. */
  readonly child?: ChildChart;
}

/** A machine, with its generated code and the graphs that cover it. */
export interface TestedMachine<State extends object = object, Image = unknown> {
  readonly name: string;
  /** Its own chart, and those of its children. */
  readonly charts: readonly TestedChart[];
  readonly lockstep: Lockstep<State, unknown, object, Image>;
  readonly graphs: readonly Graph<State, Image>[];
  /** Tried in turn while coverage is incomplete. Each gets the events of whatever is not covered. */
  readonly fallbacks?: readonly ((events: readonly string[]) => Graph<State, Image>)[];
  /** Finds a path to one transition without exploring the graphs, if it can. */
  shortcutTo?(transition: Transition): TestPath<Image> | undefined;
  readonly impossibleTransitions?: readonly Impossible[];
  readonly impossibleDecisions?: readonly Impossible[];
}

/** No state of a graph is expanded after this many edges. Only graphs with many generated events reach it. */
const maxEdges = 80_000;

export class Survey<State extends object, Image> {
  readonly transitions: BranchCoverage;
  readonly guards: GuardCoverage;
  /** The number of edges of each graph that was explored, by its name. */
  readonly edgeCounts = new Map<string, number>();
  /** The first edge on which generated code and chart differ; null if there is none. */
  difference: string | null = null;
  readonly #machine: TestedMachine<State, Image>;

  constructor(machine: TestedMachine<State, Image>) {
    this.#machine = machine;
    this.transitions = new BranchCoverage(machine.charts.flatMap(({ transitions }) => transitions));
    this.guards = new GuardCoverage(...machine.charts.map(({ table }) => table));
  }

  /**
   * Yields a model for each graph, whose paths lead to the transitions. Explore each before taking the next:
   * whether a fallback follows depends on what is covered by then.
   */
  *models(): Generator<ChartModel<Image>> {
    const { charts, graphs, fallbacks = [] } = this.#machine;
    const children = charts.flatMap(({ child }) => child ?? []);
    for (const child of children) child.observe = this.guards.observe;
    try {
      for (const graph of graphs) yield this.#modelOf(graph);
      for (const fallback of fallbacks) {
        const missing = this.#missingEvents();
        if (missing.length > 0) yield this.#modelOf(fallback(missing));
      }
    } finally {
      for (const child of children) child.observe = undefined;
    }
  }

  #modelOf(graph: Graph<State, Image>): ChartModel<Image> {
    const edgeCount = () => this.edgeCounts.get(graph.name) ?? 0;
    const reachedBy = (edge: Edge<Image>) => {
      this.edgeCounts.set(graph.name, edgeCount() + 1);
      this.difference ??= this.#machine.lockstep.compareEdge(edge);
      this.transitions.record(edge.after.trace);
      return keysTaken(edge.after.trace);
    };
    const isFarEnough = () => edgeCount() >= maxEdges;
    return testModelOf(graph, { reachedBy, isFarEnough, observe: this.guards.observe });
  }

  /** The events of the reachable transitions and guard outcomes that are not covered yet. */
  #missingEvents(): readonly string[] {
    const { impossibleTransitions = [], impossibleDecisions = [] } = this.#machine;
    const declared = new Set(impossibleTransitions.map(({ title }) => title));
    const transitions = this.transitions.missing.filter(({ name }) => !declared.has(name));
    return [...transitions.map(({ on }) => on), ...this.guards.missingEvents(impossibleDecisions)];
  }
}
