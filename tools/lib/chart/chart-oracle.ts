/**
 * Runs a chart in XState and records the effect calls of each step. Tests and tools use these calls as the
 * expected output of the generated code.
 */

import {
  type AnyActorScope,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type AnyTransitionDefinition,
  type EventObject,
  getInitialMicrosteps,
  type InspectionEvent,
} from 'xstate';
import { roleOfValue } from '../../../spec/machines/role-path.ts';
import type { EffectCall } from './effect-call.ts';
import { timerOf } from './state-nodes.ts';
import { limitMicrosteps, recordingScope } from './xstate-scope.ts';

/** The snapshot of a machine after a step, and the effect calls that the step made. */
export interface ChartStep {
  readonly snapshot: AnyMachineSnapshot;
  readonly trace: readonly EffectCall[];
}

/**
 * Called whenever XState selects a branch, with the snapshot in which it evaluates the guards. `event` is
 * null for eventless transitions.
 */
export type Observer = (snapshot: AnyMachineSnapshot, event: EventObject | null) => void;

export class ChartOracle {
  readonly machine: AnyStateMachine;
  readonly #numberOf: (transition: AnyTransitionDefinition) => number;
  readonly #observe: Observer | undefined;
  readonly #scope: AnyActorScope;
  #trace: EffectCall[] = [];
  /** The snapshot before the current microstep. Undefined during the boot, which is not observed. */
  #before: AnyMachineSnapshot | undefined;
  /** The index in the trace at which the current microstep begins. */
  #microstepStart = 0;

  constructor(
    machine: AnyStateMachine,
    numberOf: (transition: AnyTransitionDefinition) => number,
    observe?: Observer,
  ) {
    this.machine = machine;
    this.#numberOf = numberOf;
    this.#observe = observe;
    limitMicrosteps(machine);
    this.#scope = recordingScope(machine, {
      onAction: (action) =>
        this.#trace.push(...effectCallsOf(action).map((effect) => this.#numbered(effect))),
      onInspection: (inspected) => this.#inspect(inspected),
    });
  }

  /** The initial snapshot of the machine. Throws if one of its initial actions throws. */
  boot(input: unknown): ChartStep {
    this.#before = undefined;
    const [entered] = getInitialMicrosteps(this.machine, input as never);
    const entryEffects = entered?.[1].flatMap(effectCallsOf).length ?? 0;
    return this.#record(entryEffects, () => this.machine.getInitialSnapshot(this.#scope, input));
  }

  /**
   * In a final state, ignores all events, as an XState actor does. `machine.transition` would handle them.
   */
  step(snapshot: AnyMachineSnapshot, event: EventObject): ChartStep {
    if (snapshot.status !== 'active') return { snapshot, trace: [] };
    this.#before = snapshot;
    return this.#record(0, () => this.machine.transition(snapshot, event, this.#scope));
  }

  #record(microstepStart: number, run: () => AnyMachineSnapshot): ChartStep {
    this.#trace = [];
    this.#microstepStart = microstepStart;
    const snapshot = run();
    if (snapshot.status === 'error') throw snapshot.error;
    return { snapshot, trace: this.#trace };
  }

  /**
   * XState reports a microstep only after its actions, but generated code calls `took` before them. So the
   * `took` calls are inserted at the index where the microstep began.
   */
  #inspect(inspected: InspectionEvent): void {
    if (inspected.type !== '@xstate.microstep') return;
    const { event, _transitions: transitions } = inspected;
    const took = transitions.map((transition) => ({ type: 'took', given: [this.#numberOf(transition)] }));
    this.#trace.splice(this.#microstepStart, 0, ...took);
    this.#microstepStart = this.#trace.length;
    if (this.#observe === undefined || this.#before === undefined) return;
    // Eventless transitions were already observed at the end of the last microstep.
    if (transitions.every(({ eventType }) => eventType !== '')) this.#observe(this.#before, event);
    this.#before = inspected.snapshot as AnyMachineSnapshot;
    if (this.#before.status === 'active') this.#observe(this.#before, null);
  }

  /** A child chart reports a branch as an XState transition. Replaces it with the branch number. */
  #numbered({ type, given }: EffectCall): EffectCall {
    if (type !== 'took') return { type, given };
    const [child, id, transition] = given;
    return { type, given: [child, id, this.#numberOf(transition as AnyTransitionDefinition)] };
  }
}

/** XState starts a timer of a state with a delayed `raise`, and stops it with `cancel`. */
function effectCallsOf(action: { readonly type: string; readonly params: unknown }): readonly EffectCall[] {
  const params = action.params as { event?: unknown; delay?: number; sendId?: string };
  if (action.type === 'xstate.emit') return [params.event as EffectCall];
  if (action.type === 'xstate.cancel')
    return [{ type: 'cancelTimer', given: [timerOf(params.sendId ?? '')] }];
  if (action.type !== 'xstate.raise')
    throw new TypeError(`Cannot record ${action.type}: charts may only emit, raise and cancel.`);
  if (params.delay === undefined) return [];
  return [{ type: 'startTimer', given: [timerOf((params.event as EventObject).type)] }];
}

/**
 * The event that XState raises when this timer expires, or null if no active state has the timer. The event
 * type includes the name of the state, so it must be looked up in the snapshot.
 */
export function timeoutIn(snapshot: AnyMachineSnapshot, timer: string): EventObject | null {
  const types = snapshot._nodes.flatMap((node) => [...node.transitions.keys()]);
  const type = types.find((each) => timerOf(each) === timer);
  return type === undefined ? null : { type };
}

/** The path of the innermost active state, such as 'leader.supported.heartbeat'. */
export function roleOf(snapshot: AnyMachineSnapshot): string {
  return roleOfValue(snapshot.value);
}
