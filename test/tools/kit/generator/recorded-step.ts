/** Runs `start` or `step` of a chart, and records its effects. */

import type { Effects } from '../../../../tools/kit/generator/templates/actor.ts';

export function recordedStep<State>(run: (effects: Effects<unknown>) => State) {
  const calls: unknown[][] = [];
  const taken: number[] = [];
  const record =
    (name: string) =>
    (...values: unknown[]) =>
      void calls.push([name, ...values.filter((value) => value !== undefined)]);
  const state = run({
    emit: record('emit'),
    startTimer: record('startTimer'),
    cancelTimer: record('cancelTimer'),
    invoke: record('invoke'),
    stop: record('stop'),
    send: record('send'),
    took: (transition) => taken.push(transition),
    self: 'self' as never,
    system: { get: (id) => ({ id }) as never },
  });
  return { state, calls, taken };
}
