/** The state of one actor as plain data, so that states can be compared and actors renamed. */

import type { AnyMachineSnapshot, AnyStateMachine, EventObject, StateValue } from 'xstate';
import { matchesOf } from './known-states.ts';

export interface Timer {
  /** XState's name of the timer, by which it is cancelled. */
  readonly id: string;
  /** The event that the actor receives when the timer fires. */
  readonly event: EventObject;
  /**
   * If the system has `clocks`, the remaining time in clock units (see clock.ts). Otherwise null: the timer
   * may fire at any time.
   */
  readonly left: number | null;
}

/** Immutable. */
export interface ActorState {
  readonly actor: string;
  /** Null if the actor has not started. */
  readonly value: StateValue | null;
  readonly context: Readonly<Record<string, unknown>>;
  readonly status: 'active' | 'done' | 'error' | 'stopped';
  readonly output: unknown;
  /** For each history state, the ids of the states that it restores. */
  readonly history: Readonly<Record<string, readonly string[]>>;
  /** Sorted by their names. */
  readonly timers: readonly Timer[];
  /** The ids of invoked promises that have not settled. */
  readonly pending: readonly string[];
}

export const unstarted = (actor: string): ActorState => ({
  actor,
  value: null,
  context: {},
  status: 'stopped',
  output: undefined,
  history: {},
  timers: [],
  pending: [],
});

const snapshots = new WeakMap<ActorState, AnyMachineSnapshot>();

/** Converts the state to an XState snapshot. */
export function snapshotOf(state: ActorState, machine: AnyStateMachine): AnyMachineSnapshot {
  const known = snapshots.get(state);
  if (known !== undefined) return known;
  const { value, context, status, output, history } = state;
  const historyValue = Object.fromEntries(
    Object.entries(history).map(([id, nodes]) => [id, nodes.map((node) => machine.getStateNodeById(node))]),
  );
  const snapshot = machine.resolveState({
    value: value ?? {},
    context,
    status,
    output,
    historyValue,
  } as Parameters<AnyStateMachine['resolveState']>[0]);
  snapshot.matches = matchesOf(machine);
  snapshots.set(state, snapshot);
  return snapshot;
}

/** Converts an XState snapshot to plain data, adding the timers and promises, which snapshots lack. */
export function stateOf(
  actor: string,
  snapshot: AnyMachineSnapshot,
  running: Pick<ActorState, 'timers' | 'pending'>,
): ActorState {
  const { value, context, status, output, historyValue } = snapshot;
  const history = Object.fromEntries(
    Object.entries(historyValue as Record<string, readonly { readonly id: string }[]>).map(([id, nodes]) => [
      id,
      nodes.map((node) => node.id),
    ]),
  );
  return { actor, value, context, status, output, history, ...running };
}
