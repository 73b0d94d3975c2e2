/** Explores the graphs of a machine. Each edge is counted, and compared with the generated code. */

import type { EventObject } from 'xstate';
import type { ChildChart } from '../../spec/machines/child-chart.ts';
import { getOrInsert } from '../lib/cache.ts';
import type { BranchTable } from '../lib/chart/branch-table.ts';
import type { Observer } from '../lib/chart/chart-oracle.ts';
import { BranchCoverage, type Impossible } from './branch-coverage.ts';
import { show } from './first-difference.ts';
import { type Decision, GuardCoverage } from './guard-coverage.ts';
import { delayDifference, type Edge, type Lockstep } from './lockstep.ts';
import type { Graph } from './state-graph.ts';
import { type ChartModel, type TestPath, testModelOf } from './test-model.ts';
import { instancesIn, type Traced } from './traced-chart.ts';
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
  /** Events of one type, of the machine or of a child chart, to try in this state. */
  samplesOf(type: string, state: State): readonly EventObject[];
  /** Finds a path to one transition without exploring the graphs, if it can. */
  shortcutTo?(transition: Transition): TestPath<Image> | undefined;
  readonly impossibleTransitions?: readonly Impossible[];
  readonly impossibleDecisions?: readonly Impossible[];
}

/** What a survey of one graph has found, in a form that can be sent to another process. */
export interface SurveyedGraph {
  readonly name: string;
  readonly edgeCount: number;
  readonly difference: string | null;
  readonly transitions: ReadonlyMap<string, number>;
  readonly decisions: ReadonlyMap<string, Decision>;
  /** The events of the derived paths, with their types, by the key of the state in which they occur. */
  readonly steps: ReadonlyMap<string, readonly (readonly [type: string, event: string])[]>;
}

/** No state of a graph is expanded after this many edges. Only graphs with many generated events reach it. */
const maxEdges = 80_000;

export class Survey<State extends object, Image> {
  readonly transitions: BranchCoverage;
  readonly guards: GuardCoverage;
  /** The number of edges of each graph that was explored, by its name. */
  readonly edgeCounts = new Map<string, number>();
  /** The first delay or edge in which generated code and chart differ; null if there is none. */
  difference: string | null = null;
  readonly #machine: TestedMachine<State, Image>;

  constructor(machine: TestedMachine<State, Image>) {
    this.#machine = machine;
    this.transitions = new BranchCoverage(machine.charts.flatMap(({ transitions }) => transitions));
    this.guards = new GuardCoverage(...machine.charts.map(({ table }) => table));
    for (const { table } of machine.charts) this.difference ??= delayDifference(table.machine);
  }

  /**
   * Yields a model for each graph, whose paths lead to the transitions. Explore each before taking the next:
   * whether a fallback follows depends on what is covered by then. Of a graph in `surveyed`, the model has
   * only the edges of the paths.
   */
  *models(surveyed: readonly SurveyedGraph[] = []): Generator<ChartModel<Image>> {
    const { charts, graphs, fallbacks = [] } = this.#machine;
    try {
      for (const graph of graphs) {
        const found = surveyed.find(({ name }) => name === graph.name);
        yield found === undefined ? this.#modelOf(graph) : this.#adopt(graph, found);
      }
      for (const fallback of fallbacks) {
        const missing = this.#missingEvents();
        if (missing.length > 0) yield this.#modelOf(fallback(missing));
      }
    } finally {
      for (const { child } of charts) if (child !== undefined) child.observe = undefined;
    }
  }

  #modelOf(graph: Graph<State, Image>): ChartModel<Image> {
    const edgeCount = () => this.edgeCounts.get(graph.name) ?? 0;
    const reachedBy = (edge: Edge<Image>) => {
      this.edgeCounts.set(graph.name, edgeCount() + 1);
      this.difference ??= this.#machine.lockstep.compareEdge(edge);
      this.transitions.record(edge.after.trace);
      return this.#goalsOf(edge.after);
    };
    const isFarEnough = () => edgeCount() >= maxEdges;
    const observe: Observer = (snapshot, event) => this.guards.observe(snapshot, event, graph.name);
    for (const { child } of this.#machine.charts) if (child !== undefined) child.observe = observe;
    return testModelOf(graph, { reachedBy, isFarEnough, observe });
  }

  /** Paths lead to each transition, and to each state, in which `tryAllPairs` then tries all events. */
  #goalsOf(after: Traced): readonly string[] {
    const goals = [...keysTaken(after.trace)];
    for (const { name, table } of this.#machine.charts)
      for (const { role } of instancesIn(after, table.machine)) goals.push(`${name} ${role}`);
    return goals;
  }

  #adopt(graph: Graph<State, Image>, found: SurveyedGraph): ChartModel<Image> {
    this.edgeCounts.set(graph.name, found.edgeCount);
    this.difference ??= found.difference;
    for (const [key, count] of found.transitions) this.transitions.add(key, count);
    for (const [title, decision] of found.decisions) getOrInsert(this.guards.seen, title, () => decision);
    return testModelOf(graph, {
      reachedBy: ({ after }) => this.#goalsOf(after),
      isTried: (event, { key }) =>
        found.steps.get(key)?.some(([type, text]) => type === event.type && text === show(event)) === true,
    });
  }

  /** The events of the reachable transitions and guard outcomes that are not covered yet. */
  #missingEvents(): readonly string[] {
    const { impossibleTransitions = [], impossibleDecisions = [] } = this.#machine;
    const declared = new Set(impossibleTransitions.map(({ title }) => title));
    const transitions = this.transitions.missing.filter(({ name }) => !declared.has(name));
    return [...transitions.map(({ on }) => on), ...this.guards.missingEvents(impossibleDecisions)];
  }
}
