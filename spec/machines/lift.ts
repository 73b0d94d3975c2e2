/**
 * Adapts rules to XState: a rule changes a copy of the state, XState assigns the copy, and emits the effects.
 */

import { enqueueActions } from 'xstate';
import type { Effects, ServerEffects } from '../effects.ts';
import type { ServerEvent } from '../events.ts';
import type { FollowerEvent, FollowerProgress } from '../followers.ts';
import { copyServerState, type ServerState } from '../state.ts';
import { type ChildChart, type ChildEffect, commandsOn } from './child-chart.ts';
import { liftChildRules } from './lift-child-rules.ts';

/** An effect as data. The chart emits it where the generated code calls a method of Effects. */
export type EmittedEffect = {
  [Name in keyof Effects]: { readonly type: Name; readonly given: Parameters<Effects[Name]> };
}[keyof Effects];

/** Records each effect instead of executing it. */
export function recordEffects(record: (effect: EmittedEffect) => void): Effects {
  return {
    saveTermAndVote: (...given) => record({ type: 'saveTermAndVote', given }),
    saveEntries: (...given) => record({ type: 'saveEntries', given }),
    saveLogStart: (...given) => record({ type: 'saveLogStart', given }),
    takeSnapshot: (...given) => record({ type: 'takeSnapshot', given }),
    savePiece: (...given) => record({ type: 'savePiece', given }),
    saveSnapshot: (...given) => record({ type: 'saveSnapshot', given }),
    restore: (...given) => record({ type: 'restore', given }),
    sendPiece: (...given) => record({ type: 'sendPiece', given }),
    useConfiguration: (...given) => record({ type: 'useConfiguration', given }),
    send: (...given) => record({ type: 'send', given }),
    sendAhead: (...given) => record({ type: 'sendAhead', given }),
    apply: (...given) => record({ type: 'apply', given }),
    answer: (...given) => record({ type: 'answer', given }),
    halt: (...given) => record({ type: 'halt', given }),
  };
}

type Rule = (state: ServerState, event: never, effects: ServerEffects) => void;
type Guard = (state: ServerState, event: never) => boolean;

/**
 * Makes an XState action of a rule. The generator has checked the types of the events. Commands to the
 * children of the server run at once, on the same copy.
 */
export function liftAction(rule: Rule, children: readonly ChildChart[] = []) {
  let emitted: EmittedEffect[] = [];
  const effects = recordEffects((effect) => emitted.push(effect));
  return enqueueActions<
    ServerState,
    ServerEvent,
    undefined,
    ServerEvent,
    never,
    never,
    never,
    never,
    EmittedEffect
  >(({ context, event, enqueue }) => {
    const copy = copyServerState(context);
    emitted = [];
    const commands = commandsOn(children, copy, (note) => emitted.push(note as EmittedEffect));
    rule(copy, event as never, Object.assign(effects, commands) as unknown as ServerEffects);
    // As a function it is taken as it is; as an object, XState would copy it field by field once more.
    enqueue.assign(() => copy);
    for (const effect of emitted) enqueue.emit(effect);
  });
}

export function liftGuard(guard: Guard) {
  return ({ context, event }: { context: ServerState; event: ServerEvent }) => guard(context, event as never);
}

/** Makes an XState action of each rule, under the rule's name. */
export function liftActions<Name extends string>(
  rules: Record<Name, Rule>,
  children: readonly ChildChart[] = [],
) {
  const lifted = {} as Record<Name, ReturnType<typeof liftAction>>;
  for (const name in rules) lifted[name] = liftAction(rules[name], children);
  return lifted;
}

export function liftGuards<Name extends string>(guards: Record<Name, Guard>) {
  const lifted = {} as Record<Name, ReturnType<typeof liftGuard>>;
  for (const name in guards) lifted[name] = liftGuard(guards[name]);
  return lifted;
}

/** Adapts the rules of a follower's chart. */
export const liftFollower = liftChildRules<FollowerProgress, ServerState, FollowerEvent, Effects>(
  (record: (note: ChildEffect) => void) => recordEffects(record),
);
