/** Adapts rules to XState, for a chart with flat state: a rule changes a copy, and emits effects as data. */

import { type EventObject, enqueueActions } from 'xstate';

/** An effect as data. The chart emits it where the generated code calls a method. */
export interface EmittedEffect {
  readonly type: string;
  readonly given: readonly unknown[];
}

export function liftPlainRules<State extends object, Event extends EventObject, Effects extends object>() {
  type Rule = (state: State, event: never, effects: Effects) => void;
  type Guard = (state: State, event: never) => boolean;

  const liftAction = (rule: Rule) =>
    enqueueActions<State, Event, undefined, Event, never, never, never, never, EmittedEffect>(
      ({ context, event, enqueue }) => {
        const copy = { ...context };
        const emitted: EmittedEffect[] = [];
        const record =
          (_: Effects, type: string) =>
          (...given: unknown[]) =>
            emitted.push({ type, given });
        rule(copy, event as never, new Proxy({} as Effects, { get: record }));
        enqueue.assign(() => copy);
        for (const effect of emitted) enqueue.emit(effect);
      },
    );
  const liftGuard =
    (guard: Guard) =>
    ({ context, event }: { context: State; event: Event }) =>
      guard(context, event as never);

  return { liftAction, liftGuard };
}
