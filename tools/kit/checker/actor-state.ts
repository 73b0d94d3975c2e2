/**
 * The state of one actor and its children, and the events that change it. Both are plain data, so that they
 * can be compared and renamed.
 */

import type { AnyTransitionDefinition, EventObject, StateValue } from 'xstate';
import type { LogicKind } from './stub-logic.ts';

/** A pending `after`, or a delayed `raise` or `sendTo`. */
export interface Timer {
  /** Unique in the actor's tree. */
  readonly id: string;
  /** The event that is sent when the timer fires. */
  readonly event: EventObject;
  readonly delayMs: number;
  /** The addresses of the sender and the receiver. The root's is empty. A stopped receiver has none. */
  readonly source: string;
  readonly target: string | null;
  /** The id that the chart gave it, if any. */
  readonly sendId: string | null;
  /** XState loses track of a timer whose `sendId` is used again. It still fires. */
  readonly isCancellable: boolean;
}

/** The data of an XState snapshot. */
export interface SnapshotData {
  /** Null if the actor has not started, or is not a machine. */
  readonly value: StateValue | null;
  readonly context: Readonly<Record<string, unknown>>;
  readonly status: 'active' | 'done' | 'error' | 'stopped';
  readonly output: unknown;
  /** Only if the status is 'error'. */
  readonly error?: unknown;
  /** For each history state, the ids of the states that it restores. */
  readonly history: Readonly<Record<string, readonly string[]>>;
  /** The ids of the active states in XState's order, if that can decide between eventless transitions. */
  readonly order?: readonly string[];
}

/** An invoked or spawned actor, at any depth. */
export interface ChildState extends SnapshotData {
  /** The ids from the root to the child, such as 'cart/payment'. */
  readonly address: string;
  readonly parent: string;
  readonly id: string;
  /** Its key in the `children` of its parent. Null if another child has replaced it there. */
  readonly key: string | null;
  readonly kind: LogicKind;
  /** The name of its logic in the parent's machine, or the number of logic without a name. */
  readonly src: string | number;
  readonly systemId: string | null;
  readonly syncSnapshot: boolean;
  /** Set if it or an ancestor was stopped before its start. XState then leaves its status 'active'. */
  readonly neverRuns?: true;
}

/** Immutable. */
export interface ActorState extends SnapshotData {
  readonly actor: string;
  /** Sorted by id. */
  readonly timers: readonly Timer[];
  /** Parents come before their children. */
  readonly children: readonly ChildState[];
  /** Tells states apart that differ only in the identity of objects, if the system may depend on that. */
  readonly aliases?: readonly number[];
  /** Set between a crash and the restart, if the time in between matters. */
  readonly restart?: { readonly input: object };
}

export const unstarted = (actor: string): ActorState => ({
  actor,
  value: null,
  context: {},
  status: 'stopped',
  output: undefined,
  history: {},
  timers: [],
  children: [],
});

/** An event that a machine has emitted. With `to`, it is a message to another actor. */
export type Emitted = EventObject & { readonly to?: unknown };

export interface Delivery {
  /** The logic of the actor that got the event. */
  readonly receiver: unknown;
  readonly type: string;
}

/** A child machine, as its parent provides it. */
export interface Owner {
  /** Its name in the parent's `setup()`, or else the id of the machine. */
  readonly name: string;
  readonly isNamed: boolean;
}

/** A custom action, a promise, a callback or an observable that XState would have run in a step. */
export interface UnrunCode {
  readonly kind: 'custom action' | LogicKind;
  /** Its name in `setup()`. Null if it is written in place. */
  readonly name: string | null;
  /** Undefined for an action that the chart names, but nothing implements. */
  readonly code: unknown;
  /** The child machines from the root down to the one that has the code. Empty if the root has it. */
  readonly owners: readonly Owner[];
}

export interface MissingDelay {
  readonly name: string;
  readonly owners: readonly Owner[];
}

export interface ActorStep {
  readonly after: ActorState;
  readonly emitted: readonly Emitted[];
  /** The ids of the timers that were started, and the `xstate.done.actor.…` of each new promise. */
  readonly started: readonly string[];
  /** The transitions that XState has taken, in order, including those of children. */
  readonly taken: readonly AnyTransitionDefinition[];
  /** The message of an error that has stopped the actor, or null. */
  readonly error: string | null;
  /** The states before `after` that subscribers see, because the actor got further events in the step. */
  readonly passed?: readonly ActorState[];
  readonly notRun?: readonly UnrunCode[];
  readonly delivered?: readonly Delivery[];
  /** The ids for which `system.get` has found no actor. */
  readonly missingIds?: readonly string[];
  /** The named delays that were used, and have no length. */
  readonly missingDelays?: readonly MissingDelay[];
  /** The types of the events for the actor's parent, which is not part of the system. */
  readonly toParent?: readonly string[];
}

/** A message in flight. */
export interface Message {
  readonly to: string;
  /** The event that the receiver handles. */
  readonly event: EventObject & { readonly from: string };
}

/** What can happen to one actor of a system. */
export type SystemEvent =
  | { readonly kind: 'start' }
  /** The actor loses everything but its `disk` fields, and restarts: at once, or in a later 'start'. */
  | { readonly kind: 'crash' }
  /** The actor crashes and stays down. */
  | { readonly kind: 'stop' }
  | { readonly kind: 'timer'; readonly id: string }
  | { readonly kind: 'message'; readonly event: EventObject }
  /** An external event, such as a user action or the outcome of a promise. */
  | { readonly kind: 'outside'; readonly event: EventObject };
