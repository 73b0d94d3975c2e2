/** A step of a run, for reports and traces. */

import type { AnyTransitionDefinition } from 'xstate';
import type { ActorState, Emitted, SystemEvent } from './actor-state.ts';
import { exactForm } from './exact-form.ts';
import type { SystemStep } from './system-behaviour.ts';

export interface RunStep {
  readonly actor: string;
  readonly event: SystemEvent;
  /** The time since the start of the run. Only set in a simulation or with `clocks`. */
  readonly timeMs?: number;
  /** True if a duplicate of the message may arrive later. */
  readonly mayRepeat: boolean;
  readonly before: ActorState;
  readonly after: ActorState;
  /** The transitions that XState has taken, in order. */
  readonly taken: readonly AnyTransitionDefinition[];
  /** The events that the actor emitted. Those with a `to` field are messages. */
  readonly emitted: readonly Emitted[];
  /** True if the step delivered a message that had no effect. */
  readonly isIgnored?: boolean;
}

export function runStepOf(step: SystemStep, mayRepeat = false): RunStep {
  const { before, event, after, taken, emitted } = step;
  const isIgnored = isSilent(step) && exactForm(before) === exactForm(after);
  return { actor: before.actor, event, mayRepeat, before, after, taken, emitted, isIgnored };
}

/** True if the step delivers a message, and has no effect other than on the actor's state. */
export const isSilent = ({
  event,
  sent,
  emitted,
  started,
  notRun = [],
  passed = [],
  error,
}: SystemStep): boolean =>
  event.kind === 'message' &&
  error === null &&
  [sent, emitted, started, notRun, passed].every(({ length }) => length === 0);
