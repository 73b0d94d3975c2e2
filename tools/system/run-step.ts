/** A run of a system as a list of steps, for reports, paths and traces. */

import type { AnyTransitionDefinition } from 'xstate';
import type { Action } from '../explore/actions.ts';
import { canonicalForm, type Names, renamed } from '../explore/canonical-form.ts';
import type { Counterexample } from '../explore/retrace.ts';
import type { Emitted } from './actor-runner.ts';
import type { ActorState } from './actor-state.ts';
import type { SystemStep } from './system-behaviour.ts';
import type { SystemEvent } from './system-event.ts';
import type { SystemViolation } from './system-judge.ts';
import type { SystemSpace } from './system-space.ts';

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
}

/** True if the step delivered a message that changed nothing and caused no response. */
export const isIgnored = ({ event, before, after, emitted }: RunStep): boolean =>
  event.kind === 'message' && emitted.length === 0 && canonicalForm(before) === canonicalForm(after);

/**
 * Converts a counterexample to steps, with the actors renamed by the permutation under which the property
 * fails. Without `unitMs`, the steps have no times.
 */
export function runOf(
  space: SystemSpace,
  { moves, violation }: Counterexample<SystemStep, SystemViolation>,
  unitMs: number | null,
): readonly RunStep[] {
  const { names } = space.permutations[violation.permutation] as { readonly names: Names };
  let units = 0;
  return moves.flatMap(({ kind, action }) => {
    if (kind === 'time') units += 1;
    if (action === null) return [];
    const time = unitMs === null ? {} : { timeMs: units * unitMs };
    return stepsOf(space, action, names).map((step) => ({
      ...step,
      ...time,
      mayRepeat: kind === 'repetition',
    }));
  });
}

export function stepsOf(
  { locals }: SystemSpace,
  action: Action<SystemStep>,
  names: Names = new Map(),
): readonly RunStep[] {
  return action.steps.map(({ before, after, event, taken, emitted }) => ({
    actor: names.get(after.actor) ?? after.actor,
    event: renamed(event, names),
    mayRepeat: false,
    before: renamed(locals.valueOf(before), names),
    after: renamed(after, names),
    taken,
    emitted: renamed(emitted, names),
  }));
}
