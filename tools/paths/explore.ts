/** A bounded graph of a machine: every state that its model reaches, every event that it offers there. */

import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import type { BranchTable } from '../chart/branch-table.ts';
import { ChartOracle, type Observer, timerOf } from '../chart/chart-oracle.ts';
import type { Edge } from './lockstep.ts';
import { beforeBoot, type Traced, take, type WalkEvent } from './traced-chart.ts';

/** A machine together with what may happen to it. */
export interface Model<State, Image> {
  readonly machine: AnyStateMachine;
  readonly table: BranchTable;
  /** The inputs with which the machine can start: for a server, what its disk holds. */
  readonly images: readonly Image[];
  /** Everything but timeouts: those are read from the chart. */
  eventsIn(role: string, state: State): readonly EventObject[];
  /** The same for two states that need not be told apart. */
  keyOf(role: string, state: State): string;
}

/** Where exploring ends. */
export interface Bounds<State> {
  /** States whose events are not tried any more. */
  isBeyond(state: State): boolean;
  /** In how many states of a role events are tried at most, the nearest to a boot first. */
  statesIn(role: string): number;
  /** States that are left at once, and count for nothing: what they lead to is as near as they are. */
  isPassing?(state: State): boolean;
}

/** A model with its bounds, under the name that reports use. */
export interface Graph<State, Image> {
  readonly name: string;
  readonly model: Model<State, Image>;
  readonly bounds: Bounds<State>;
}

/** An edge as it is found. */
export interface FoundEdge<Image> extends Edge<Image> {
  /** The first edge to a state whose events are tried. These edges make the shortest walks. */
  readonly isFirst: boolean;
  /** The number of steps from the beginning, without those into passing states. */
  readonly depth: number;
}

/**
 * Every edge, breadth first, as it is found, so that a caller can stop early. `getAdjacencyMap` of
 * `xstate/graph` gives the same graph, but only as a whole, and its queue makes it quadratic from some 20,000
 * edges on.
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
  let place = 0;
  for (const before of open) {
    place += 1;
    for (const event of events(before)) {
      const after = take(oracle, before, event);
      // Most states are beyond the bounds, and only their keys are kept.
      const isFirst = isNew(before, after) && !stopWhen(after);
      const isPassing = after.at !== null && bounds.isPassing?.(after.at.context as State) === true;
      const depth = (depths.get(before) ?? 0) + (isPassing ? 0 : 1);
      if (isFirst) {
        depths.set(after, depth);
        if (isPassing) open.splice(place, 0, after);
        else open.push(after);
      }
      yield { before, event, after, isFirst, depth };
    }
  }
}

/** The options of `xstate/graph`; a wrong name among them would be ignored in silence. */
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
    /** Every event that a model offers in a state is an edge of its own, so a number is enough. */
    serializeEvent: () => {
      eventNumber += 1;
      return String(eventNumber);
    },
  };
}

/** Everything that may happen next, the boots included. */
export function eventsFrom<State, Image>(
  model: Model<State, Image>,
  { at, role }: Traced,
): readonly WalkEvent<Image>[] {
  if (at === null) return model.images.map((image) => ({ type: 'Booted', image }));
  return [...model.eventsIn(role, at.context as State), ...timeoutsIn(at)];
}

/** Of every timer of the chart: those of active states run, the others must be ignored. */
function timeoutsIn(snapshot: AnyMachineSnapshot): readonly EventObject[] {
  const active = new Set(snapshot._nodes.flatMap((node) => node.after.map(({ eventType }) => eventType)));
  const running = new Set([...active].map(timerOf));
  const events: readonly string[] = snapshot.machine.events;
  const stopped = events.filter((type) => timerOf(type) !== undefined && !running.has(timerOf(type)));
  return [...active, ...stopped].map((type) => ({ type }));
}
