// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  AttemptStarted,
  CancelRequested,
  RowsCopied,
  StepFailed,
  TargetFenced,
} from '../../spec/migration.ts';
import { targetIsActive } from '../../spec/rules/migration.ts';
import {
  enterCancelling,
  enterCleaningUp,
  enterPreparingCopying,
  enterPreparingFencing,
  enterSealing,
} from './enter-exit.ts';
import * as first from './numbers.ts';
import type { Migration, StepEffects } from './role.ts';

/** The leader does not wait for the target, which may never respond. */
export function preparingOnCancelRequested(
  migration: Migration,
  _event: CancelRequested,
  effects: StepEffects,
): boolean {
  effects.took(first.preparingOnCancelRequested);
  migration.role = 'cancelling';
  enterCancelling(migration, effects);
  return false;
}

/** The next attempt deletes the rows that this one has copied. */
export function preparingOnStepFailed(
  migration: Migration,
  _event: StepFailed,
  effects: StepEffects,
): boolean {
  effects.took(first.preparingOnStepFailed);
  migration.role = 'failed';
  return false;
}

export function preparingStartingOnAttemptStarted(
  migration: Migration,
  event: AttemptStarted,
  effects: StepEffects,
): boolean {
  // Copying again would overwrite what clients have written to the target since.
  if (targetIsActive(migration, event)) {
    effects.took(first.preparingStartingOnAttemptStarted);
    migration.role = 'cleaningUp';
    enterCleaningUp(migration, effects);
    return false;
  }
  // The target may have rows of earlier attempts, which clients have deleted since.
  effects.took(first.preparingStartingOnAttemptStarted + 1);
  migration.role = 'preparing.fencing';
  enterPreparingFencing(migration, effects);
  return false;
}

/** Only this attempt can write to the target, until a later one fences it. */
export function preparingFencingOnTargetFenced(
  migration: Migration,
  _event: TargetFenced,
  effects: StepEffects,
): boolean {
  effects.took(first.preparingFencingOnTargetFenced);
  migration.role = 'preparing.copying';
  enterPreparingCopying(migration, effects);
  return false;
}

/** Clients wait from now on, until the target is active. */
export function preparingCopyingOnRowsCopied(
  migration: Migration,
  _event: RowsCopied,
  effects: StepEffects,
): boolean {
  effects.took(first.preparingCopyingOnRowsCopied);
  migration.role = 'sealing';
  enterSealing(migration, effects);
  return false;
}
