/**
 * Groups steps into actions. An action is an event plus the completion of the writes and applies that it
 * started.
 */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import type { Pace } from './engine/behaviour.ts';
import type { TakenStep } from './history-variables.ts';
import { hasWriteUnderWay, isApplying, type LocalEvent, type LocalState } from './local-state.ts';
import { localStep } from './local-step.ts';

/**
 * Flags for the components that are slow. A quick disk completes its writes, and a quick state machine
 * applies its entries, within the action that started them.
 */
export const quick: Pace = 0;
export const slowDisk: Pace = 1;
export const slowMachine: Pace = 2;

interface PacedEvent {
  readonly localEvent: LocalEvent;
  readonly pace: Pace;
}

/**
 * Returns the steps of one action. A quick disk completes a write that the event has started, but not one
 * that was already in progress. A quick state machine applies the new entries, unless it was already lagging.
 * A crash is followed by the restart in the same action.
 */
export function stepsOf(
  core: ServerCore,
  before: LocalState,
  { localEvent, pace }: PacedEvent,
): readonly TakenStep[] {
  const stepTo = (from: LocalState, event: LocalEvent) => ({
    ...localStep(core, from, event),
    localEvent: event,
  });
  const isCrash = localEvent.type === 'Crashed';
  const endsWrites =
    (pace & slowDisk) === 0 && (isCrash || localEvent.type === 'WriteEnded' || !hasWriteUnderWay(before));
  const applies = (pace & slowMachine) === 0 && (isCrash || !isApplying(before));
  let last: TakenStep = stepTo(before, localEvent);
  const steps = [last];
  const add = (event: LocalEvent) => {
    last = stepTo(last.after, event);
    steps.push(last);
  };
  while (last.broken === null) {
    const { after } = last;
    if (last.localEvent.type === 'Crashed') add({ type: 'Restarted' });
    else if (applies && isApplying(after)) add({ type: 'EntriesApplied', index: after.server.applyingIndex });
    else if (endsWrites && hasWriteUnderWay(after)) add({ type: 'WriteEnded' });
    else break;
  }
  return steps;
}
