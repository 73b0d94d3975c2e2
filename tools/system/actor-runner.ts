/** Runs an actor's machine in XState, one event at a time, without executing its actions. */

import type {
  AnyActorScope,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyTransitionDefinition,
  EventObject,
  ExecutableActionObject,
} from 'xstate';
import { limitMicrosteps, recordingScope } from '../chart/xstate-scope.ts';
import { type ActorState, snapshotOf, stateOf, type Timer } from './actor-state.ts';
import { SystemMistake } from './system-mistake.ts';

/** An event that a machine has emitted. With `to`, it is a message to another actor. */
export type Emitted = EventObject & { readonly to?: unknown };

export interface ActorStep {
  readonly after: ActorState;
  readonly emitted: readonly Emitted[];
  /** The names of the timers that were started. */
  readonly started: readonly string[];
  /** The transitions that XState has taken, in order. */
  readonly taken: readonly AnyTransitionDefinition[];
  /** The message of an error that has stopped the actor, or null. */
  readonly error: string | null;
}

/** Shared by all runners of the same machine. */
const delaysOf = new WeakMap<AnyStateMachine, Map<string, number>>();

export class ActorRunner {
  readonly name: string;
  readonly machine: AnyStateMachine;
  /** Timer durations in milliseconds, by timer name. */
  readonly #delays: Map<string, number>;
  readonly #unitMs: number | null;

  /** With `unitMs`, the remaining time of timers is tracked in units of that size. */
  constructor(name: string, machine: AnyStateMachine, unitMs: number | null) {
    this.name = name;
    this.machine = machine;
    this.#unitMs = unitMs;
    this.#delays = delaysOf.get(machine) ?? new Map();
    delaysOf.set(machine, this.#delays);
    limitMicrosteps(machine);
  }

  /** The full duration, in milliseconds, of a timer that has been started. */
  lengthOf({ id }: Timer): number {
    return this.#delays.get(id) ?? 0;
  }

  start(input: object): ActorStep {
    return this.#run({ timers: [], pending: [] }, null, (scope) =>
      this.machine.getInitialSnapshot(scope, input),
    );
  }

  /** An actor that has terminated ignores all events. */
  step(before: ActorState, event: EventObject): ActorStep {
    if (before.status !== 'active')
      return { after: before, emitted: [], started: [], taken: [], error: null };
    const snapshot = snapshotOf(before, this.machine);
    return this.#run(before, event, (scope) => this.machine.transition(snapshot, event, scope));
  }

  /** Fires a timer. It is removed before its event is handled. */
  expire(before: ActorState, id: string): ActorStep {
    const event = before.timers.find((timer) => timer.id === id)?.event as EventObject;
    return this.step({ ...before, timers: before.timers.filter((timer) => timer.id !== id) }, event);
  }

  #run(
    before: Pick<ActorState, 'timers' | 'pending'>,
    event: EventObject | null,
    run: (scope: AnyActorScope) => AnyMachineSnapshot,
  ): ActorStep {
    const actions: ExecutableActionObject[] = [];
    const taken: AnyTransitionDefinition[] = [];
    const scope = recordingScope(this.machine, {
      onAction: (action) => actions.push(action),
      onInspection: (inspected) => {
        if (inspected.type === '@xstate.microstep') taken.push(...inspected._transitions);
      },
    });
    try {
      const snapshot = run(scope);
      const error = snapshot.status === 'error' ? this.#reasonOf(snapshot.error) : null;
      const after = stateOf(this.name, snapshot, this.#runningAfter(before, event, snapshot, actions));
      return {
        after,
        emitted: actions.flatMap(emittedBy),
        started: actions.flatMap(startedBy),
        taken,
        error,
      };
    } catch (cause) {
      if (cause instanceof SystemMistake) throw cause;
      const after = { ...(before as ActorState), status: 'error' as const };
      return { after, emitted: [], started: [], taken, error: this.#reasonOf(cause) };
    }
  }

  /**
   * Returns the message of an error. Each actor runs alone, so XState cannot find the receiver of
   * sendTo('server') or sendParent(); that error is thrown as a SystemMistake that explains the fix.
   */
  #reasonOf(cause: unknown): string {
    const reason = messageOf(cause);
    const [, receiver = null] = /Unable to send event to actor '(.*)' from machine/.exec(reason) ?? [];
    if (receiver === null) return reason;
    throw this.#unsupportedSend('sendTo()', null, receiver.startsWith('#_') ? undefined : receiver);
  }

  #runningAfter(
    before: Pick<ActorState, 'timers' | 'pending'>,
    event: EventObject | null,
    snapshot: AnyMachineSnapshot,
    actions: readonly ExecutableActionObject[],
  ): Pick<ActorState, 'timers' | 'pending'> {
    if (snapshot.status !== 'active') return { timers: [], pending: [] };
    const timers = new Map(before.timers.map((timer) => [timer.id, timer]));
    const pending = new Set(before.pending.filter((id) => !isOutcomeOf(id, event)));
    for (const action of actions) {
      const params = action.params as Readonly<Record<string, unknown>> | undefined;
      if (action.type === 'xstate.cancel') timers.delete(String(params?.sendId));
      else if (action.type === 'xstate.raise' && typeof params?.delay === 'number') {
        const timer = this.#timerOf(params as unknown as DelayedEvent);
        timers.set(timer.id, timer);
      } else if (action.type === 'xstate.spawnChild') pending.add(this.#promiseOf(params));
      else if (action.type === 'xstate.sendTo') throw this.#unsupportedSend('sendTo()', params?.event);
    }
    const invoked = new Set(snapshot._nodes.flatMap((node) => node.invoke.map(({ id }) => id)));
    return {
      timers: [...timers.values()].sort((one, other) => (one.id < other.id ? -1 : 1)),
      pending: [...pending].filter((id) => invoked.has(id)).sort(),
    };
  }

  #timerOf(delayed: DelayedEvent): Timer {
    const { event, delay } = delayed;
    const id = nameOf(delayed);
    if (!this.#delays.has(id)) this.#delays.set(id, delay);
    return { id, event, left: this.#unitMs === null ? null : Math.round(delay / this.#unitMs) };
  }

  #promiseOf(params: Readonly<Record<string, unknown>> | undefined): string {
    const { logic } = (params?.actorRef ?? {}) as { readonly logic?: unknown };
    // Recognize a machine by duck typing: `instanceof` would fail if the project has its own copy of XState.
    if (typeof logic === 'object' && logic !== null && 'getStateNodeById' in logic)
      throw this.#unsupportedSend('A machine that is invoked or spawned', null);
    return String(params?.id);
  }

  #unsupportedSend(means: string, event: unknown, receiver = 'server'): SystemMistake {
    const { type = '…' } = (event ?? {}) as { readonly type?: string };
    return new SystemMistake(
      `${means} reaches only actors of the same process, but '${this.name}' uses it.`,
      `Write emit({ type: '${type}', to: '${receiver}' }), and name the other machine in \`actors\`.`,
    );
  }
}

interface DelayedEvent {
  readonly event: EventObject;
  readonly delay: number;
  readonly id?: string;
}

/** True if the event reports that this promise has settled. */
const isOutcomeOf = (id: string, event: EventObject | null) =>
  event?.type === `xstate.done.actor.${id}` || event?.type === `xstate.error.actor.${id}`;

const nameOf = ({ event, id }: DelayedEvent) => id ?? JSON.stringify(event);

function startedBy({ type, params }: ExecutableActionObject): readonly string[] {
  const delayed = params as unknown as DelayedEvent | undefined;
  return type === 'xstate.raise' && typeof delayed?.delay === 'number' ? [nameOf(delayed)] : [];
}

const emittedBy = ({ type, params }: ExecutableActionObject): readonly Emitted[] =>
  type === 'xstate.emit' ? [(params as unknown as { readonly event: Emitted }).event] : [];

export const messageOf = (cause: unknown) => (cause instanceof Error ? cause.message : String(cause));
