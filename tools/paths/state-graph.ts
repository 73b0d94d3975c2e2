/** A bounded state graph of a machine: its reachable states, each with every event of a model. */

import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import type { BranchTable } from '../lib/chart/branch-table.ts';
import { timerOf } from '../lib/chart/state-nodes.ts';
import type { Traced, WalkEvent } from './traced-chart.ts';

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
  /** True for transient states, which do not count towards `statesIn`. */
  isPassing?(state: State): boolean;
}

/** A model with its bounds, under the name that reports use. */
export interface Graph<State, Image> {
  readonly name: string;
  readonly model: Model<State, Image>;
  readonly bounds: Bounds<State>;
}

export type BoundedModel<State, Image> = Omit<Graph<State, Image>, 'name'>;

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
export function timeoutsIn(snapshot: AnyMachineSnapshot): readonly EventObject[] {
  const active = new Set(snapshot._nodes.flatMap((node) => node.after.map(({ eventType }) => eventType)));
  const running = new Set([...active].map(timerOf));
  const events: readonly string[] = snapshot.machine.events;
  const stopped = events.filter((type) => timerOf(type) !== undefined && !running.has(timerOf(type)));
  return [...active, ...stopped].map((type) => ({ type }));
}
