/** Lifts the rules of the switchboard and of its lines as the real specification does. */

import { enqueueActions } from 'xstate';
import type { Effects, SwitchboardEffects } from '../effects.ts';
import type { SwitchboardEvent } from '../events.ts';
import type { Line, LineEvent } from '../lines.ts';
import { copySwitchboardState, type SwitchboardState } from '../state.ts';
import { type ChildChart, type ChildEffect, commandsOn } from './child-chart.ts';
import { liftChildRules } from './lift-child-rules.ts';

type Rule = (state: SwitchboardState, event: never, effects: SwitchboardEffects) => void;
type Guard = (state: SwitchboardState, event: never) => boolean;

function recordEffects(record: (note: ChildEffect) => void): Effects {
  return { note: (...given) => record({ type: 'note', given }) };
}

function liftAction(rule: Rule, children: readonly ChildChart[]) {
  return enqueueActions<
    SwitchboardState,
    SwitchboardEvent,
    undefined,
    SwitchboardEvent,
    never,
    never,
    never,
    never,
    ChildEffect
  >(({ context, event, enqueue }) => {
    const copy = copySwitchboardState(context);
    const emitted: ChildEffect[] = [];
    const record = (note: ChildEffect) => emitted.push(note);
    const effects = Object.assign(recordEffects(record), commandsOn(children, copy, record));
    rule(copy, event as never, effects as unknown as SwitchboardEffects);
    enqueue.assign(copy);
    for (const note of emitted) enqueue.emit(note);
  });
}

function liftGuard(guard: Guard) {
  return ({ context, event }: { context: SwitchboardState; event: SwitchboardEvent }) =>
    guard(context, event as never);
}

export function liftActions<Name extends string>(rules: Record<Name, Rule>, children: readonly ChildChart[]) {
  const lifted = {} as Record<Name, ReturnType<typeof liftAction>>;
  for (const name in rules) lifted[name] = liftAction(rules[name], children);
  return lifted;
}

export function liftGuards<Name extends string>(guards: Record<Name, Guard>) {
  const lifted = {} as Record<Name, ReturnType<typeof liftGuard>>;
  for (const name in guards) lifted[name] = liftGuard(guards[name]);
  return lifted;
}

export const liftLine = liftChildRules<Line, SwitchboardState, LineEvent, Effects>(recordEffects);
