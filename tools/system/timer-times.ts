/** Tracks the remaining time of an actor's timers, separately from the explored states. */

import type { ActorRunner } from './actor-runner.ts';
import type { ActorState } from './actor-state.ts';

/** In milliseconds, in the order of the timers in the state. */
export type TimesLeft = readonly number[];

export interface TimedStep {
  readonly before: ActorState;
  readonly after: ActorState;
  /** The names of the timers that the step has started. */
  readonly started: readonly string[];
}

/** The remaining times after a step. Timers that the step did not start keep theirs. */
export function timesAfter(
  { before, after, started }: TimedStep,
  left: TimesLeft,
  runner: ActorRunner,
): TimesLeft {
  return after.timers.map((timer) => {
    const index = started.includes(timer.id) ? -1 : before.timers.findIndex(({ id }) => id === timer.id);
    return left[index] ?? runner.lengthOf(timer);
  });
}
