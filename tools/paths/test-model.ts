/** The `@xstate/test` model of a bounded graph. Its `getShortestPaths` explores the graph. */

import { type TestPath as LibraryPath, TestModel } from '@xstate/test';
import { ChartOracle, type Observer } from '../lib/chart/chart-oracle.ts';
import { show } from './first-difference.ts';
import type { Edge } from './lockstep.ts';
import { type BoundedModel, eventsFrom } from './state-graph.ts';
import { beforeBoot, type Traced, take, type WalkEvent } from './traced-chart.ts';

/** What an exploration looks for. */
export interface Goals<Image> {
  /** Called once for each edge. Returns the goals that it reaches, such as the transitions that it takes. */
  reachedBy(edge: Edge<Image>): readonly string[];
  /** True if a state at this distance from the start need not be expanded. */
  isFarEnough?(depth: number): boolean;
  /** True for the events to try in this state. Default: all. */
  isTried?(event: WalkEvent<Image>, vertex: Vertex): boolean;
  readonly observe?: Observer;
}

/** A state of the chart, as the exploration first reached it. */
export interface Vertex extends Traced {
  readonly key: string;
  readonly depth: number;
  /** True if the edge to it was the first to reach some goal. */
  readonly isGoal: boolean;
  /** True if the state is new and within the bounds. */
  readonly isOpen: boolean;
}

export type ChartModel<Image> = TestModel<Vertex, WalkEvent<Image>, undefined>;

/** Its first step is `xstate.init`, and its second one boots the machine. */
export type TestPath<Image> = LibraryPath<Vertex, WalkEvent<Image>>;

/** A path, or its first steps. */
export type Path<Image> = Pick<TestPath<Image>, 'steps'>;

/**
 * The library derives paths to states, but most transitions of a chart lead to a state that others reach
 * too. So the end of the first edge that reaches a goal counts as a state of its own. The traversal is
 * breadth first, so the path to it is a shortest one.
 *
 * The model remembers what it has seen, and can be explored only once. `createTestModel` is no alternative,
 * because it refuses machines with `after`.
 */
export function testModelOf<State, Image>(
  graph: BoundedModel<State, Image>,
  goals: Goals<Image>,
): ChartModel<Image> {
  const { model } = graph;
  const oracle = new ChartOracle(model.machine, model.table.numberOf, goals.observe);
  const admit = admissionTo(graph);
  const isNewGoal = firstSightings();
  const start: Vertex = { ...beforeBoot, key: 'before boot', depth: 0, isGoal: false, isOpen: true };

  const transition = (before: Vertex, event: WalkEvent<Image>): Vertex => {
    const after = take(oracle, before, event);
    const [goal] = goals.reachedBy({ before, event, after }).filter(isNewGoal);
    const hasChanged = after.role !== before.role || after.at?.context !== before.at?.context;
    const key = hasChanged ? admit(after.role, after.at?.context) : null;
    return Object.assign(after, {
      key: goal === undefined ? (key ?? '') : `goal ${goal}`,
      depth: before.depth + 1,
      isGoal: goal !== undefined,
      isOpen: key !== null,
    });
  };

  return new TestModel<Vertex, WalkEvent<Image>, undefined>(
    { transition, getInitialSnapshot: () => start, getPersistedSnapshot: (vertex) => vertex },
    {
      events: (vertex) => eventsFrom(model, vertex).filter((event) => goals.isTried?.(event, vertex) ?? true),
      toState: ({ isGoal }) => isGoal,
      stopCondition: ({ isOpen, depth }) => !isOpen || goals.isFarEnough?.(depth) === true,
      // No other edge can be part of a path. The library would queue them all, in quadratic time, and would
      // replace a state on a path by an equivalent one that has the effects of another step.
      filter: ({ isOpen, isGoal }) => isOpen || isGoal,
      serializeState: ({ key }) => key,
      serializeEvent: (event) => show(event),
    },
  );
}

/** Returns a predicate that is true the first time that it gets a key. */
function firstSightings(): (key: string) => boolean {
  const seen = new Set<string>();
  return (key) => seen.size < seen.add(key).size;
}

/** Returns a function that counts a state and gives its key, or null if it is known or beyond the bounds. */
export function admissionTo<State, Image>({ model, bounds }: BoundedModel<State, Image>) {
  const isNew = firstSightings();
  const counts = new Map<string, number>();
  return (role: string, state: State): string | null => {
    const count = counts.get(role) ?? 0;
    const isCounted = bounds.isPassing?.(state) !== true;
    // Keys are expensive, and most states are beyond the bounds.
    if ((isCounted && count + 1 > bounds.statesIn(role)) || bounds.isBeyond(state)) return null;
    const key = model.keyOf(role, state);
    if (!isNew(key)) return null;
    if (isCounted) counts.set(role, count + 1);
    return key;
  };
}
