/** Enumerates the bounded state graph of a machine: every reachable state, with every event of its model. */

import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import type { BranchTable } from '../lib/chart/branch-table.ts';
import { ChartOracle, type Observer, timerOf } from '../lib/chart/chart-oracle.ts';
import type { Edge } from './lockstep.ts';
import { beforeBoot, type Traced, take, type WalkEvent } from './traced-chart.ts';

/** A machine, with the inputs and events to test it with. */
export interface Model<State, Image> {
  readonly machine: AnyStateMachine;
  readonly table: BranchTable;
  /** The inputs with which the machine can start. For a server, these are the contents of its disk. */
  readonly images: readonly Image[];
  /** All events except timeouts, which are derived from the chart. */
  eventsIn(role: string, state: State): readonly EventObject[];
  /** Returns the same key for equivalent states. */
  keyOf(role: string, state: State): string;
}

/** The bounds of an exploration. */
export interface Bounds<State> {
  /** True for states that are not expanded. */
  isBeyond(state: State): boolean;
  /** The maximum number of states to expand per role. The states closest to boot are expanded first. */
  statesIn(role: string): number;
  /** True for transient states, which count towards neither the depth nor `statesIn`. */
  isPassing?(state: State): boolean;
}

/** A model with its bounds, under the name that reports use. */
export interface Graph<State, Image> {
  readonly name: string;
  readonly model: Model<State, Image>;
  readonly bounds: Bounds<State>;
}

/** An edge, with its position in the search. */
export interface FoundEdge<Image> extends Edge<Image> {
  /** True for the first edge to a state that is expanded. These edges form the shortest-path tree. */
  readonly isFirst: boolean;
  /** The number of steps from the start, not counting those into transient states. */
  readonly depth: number;
}

/**
 * Yields every edge lazily and breadth first, so that a caller can stop early. `getAdjacencyMap` of
 * `xstate/graph` builds the same graph, but only as a whole, and its queue makes it quadratic beyond about
 * 20,000 edges.
 */
export function* explore<State, Image>(
  model: Model<State, Image>,
  bounds: Bounds<State>,
  observe?: Observer,
): Generator<FoundEdge<Image>> {
  const oracle = new ChartOracle(model.machine, model.table.numberOf, observe);
  const { events, stopWhen, serializeState } = traversalOf(model, bounds);
  const known = new Set<string>(['']);
  const isNew = (before: Traced, after: Traced) => {
    if (after.role === before.role && after.at?.context === before.at?.context) return false;
    const { size } = known;
    return known.add(serializeState(after)).size > size;
  };
  const open: Traced[] = [beforeBoot];
  const depths = new Map<Traced, number>();
  let index = 0;
  for (const before of open) {
    index += 1;
    for (const event of events(before)) {
      const after = take(oracle, before, event);
      // Most states are beyond the bounds, and only their keys are kept.
      const isFirst = isNew(before, after) && !stopWhen(after);
      const isPassing = after.at !== null && bounds.isPassing?.(after.at.context as State) === true;
      const depth = (depths.get(before) ?? 0) + (isPassing ? 0 : 1);
      if (isFirst) {
        depths.set(after, depth);
        if (isPassing) open.splice(index, 0, after);
        else open.push(after);
      }
      yield { before, event, after, isFirst, depth };
    }
  }
}

/** The traversal options for `xstate/graph`, which silently ignores misspelled ones. */
export function traversalOf<State, Image>(model: Model<State, Image>, bounds: Bounds<State>) {
  let eventNumber = 0;
  const expanded = new Map<string, number>();
  return {
    input: undefined,
    events: (traced: Traced): readonly WalkEvent<Image>[] => eventsFrom(model, traced),
    stopWhen: ({ at, role }: Traced) => {
      if (at === null) return false;
      if (bounds.isBeyond(at.context as State)) return true;
      if (bounds.isPassing?.(at.context as State) === true) return false;
      const count = (expanded.get(role) ?? 0) + 1;
      expanded.set(role, count);
      return count > bounds.statesIn(role);
    },
    serializeState: ({ at, role }: Traced) => (at === null ? '' : model.keyOf(role, at.context as State)),
    /** Every event must be a separate edge, so any unique string will do, and a counter is the cheapest. */
    serializeEvent: () => {
      eventNumber += 1;
      return String(eventNumber);
    },
  };
}

/** All events that may occur next. Before the start, these are the boot events. */
export function eventsFrom<State, Image>(
  model: Model<State, Image>,
  { at, role }: Traced,
): readonly WalkEvent<Image>[] {
  if (at === null) return model.images.map((image) => ({ type: 'Booted', image }));
  return [...model.eventsIn(role, at.context as State), ...timeoutsIn(at)];
}

/**
 * A timeout for every timer of the chart. Timers of inactive states are included, to test that their timeouts
 * are ignored.
 */
function timeoutsIn(snapshot: AnyMachineSnapshot): readonly EventObject[] {
  const active = new Set(snapshot._nodes.flatMap((node) => node.after.map(({ eventType }) => eventType)));
  const running = new Set([...active].map(timerOf));
  const events: readonly string[] = snapshot.machine.events;
  const stopped = events.filter((type) => timerOf(type) !== undefined && !running.has(timerOf(type)));
  return [...active, ...stopped].map((type) => ({ type }));
}
