/**
 * Groups steps into actions. An action is an event plus the completion of the writes and applies that it
 * started.
 */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { type Bounds, budgetOf } from './bounds.ts';
import { unlimited } from './engine/spending.ts';
import type { TakenStep } from './history-variables.ts';
import { hasWriteUnderWay, isApplying, type LocalEvent, type LocalState } from './local-state.ts';
import { localStep } from './local-step.ts';

/**
 * Flags for the components that are slow. A quick disk completes its writes, and a quick state machine
 * applies its entries, within the action that started them.
 */
export type Pace = number;

export const quick: Pace = 0;
export const slowDisk: Pace = 1;
const slowMachine: Pace = 2;

/** A component with an unlimited bound is always slow, and its delays are not counted. */
export function usualPaceOf({ slowWrites, slowApplies }: Bounds): Pace {
  return (slowWrites === unlimited ? slowDisk : quick) | (slowApplies === unlimited ? slowMachine : quick);
}

/** A variant of an action in which some components are slow. */
export interface SlowerPace {
  readonly pace: Pace;
  /** The indexes of the budgets that it counts against. */
  readonly spends: readonly number[];
}

const slowerPaces: readonly SlowerPace[] = [
  { pace: slowDisk, spends: [budgetOf('slowWrites')] },
  { pace: slowMachine, spends: [budgetOf('slowApplies')] },
  { pace: slowDisk | slowMachine, spends: [budgetOf('slowWrites'), budgetOf('slowApplies')] },
];

/** The variants of an action in which the disk, the state machine or both do not complete their work. */
export function slowerPacesOf(steps: readonly TakenStep[]): readonly SlowerPace[] {
  const completions = steps.slice(1).map(({ localEvent }) => localEvent.type);
  const disk = completions.includes('WriteEnded') ? slowDisk : quick;
  const machine = completions.includes('EntriesApplied') ? slowMachine : quick;
  return slowerPaces.filter(({ pace }) => (pace & (disk | machine)) === pace);
}

/**
 * Returns the steps of one action. A quick disk completes a write that the event has started, but not one
 * that was already in progress. A quick state machine applies the new entries, unless it was already lagging.
 * A crash is followed by the restart in the same action.
 */
export function stepsOf(
  core: ServerCore,
  before: LocalState,
  localEvent: LocalEvent,
  pace: Pace,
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
