// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { SourceCancelled, SourceSealed, StepFailed } from '../../spec/migration.ts';
import { recordCancellation } from '../../spec/rules/migration.ts';
import { enterPreparingStarting } from './enter-exit.ts';
import * as first from './numbers.ts';
import type { Migration, StepEffects } from './role.ts';

/** No leader can seal the range any more, so the directory may forget the migration. */
export function cancellingOnSourceCancelled(
  migration: Migration,
  event: SourceCancelled,
  effects: StepEffects,
): boolean {
  effects.took(first.cancellingOnSourceCancelled);
  recordCancellation(migration, event, effects);
  migration.role = 'recording';
  return false;
}

/** Too late. The source cannot take the range back, because the target may be serving it. */
export function cancellingOnSourceSealed(
  migration: Migration,
  _event: SourceSealed,
  effects: StepEffects,
): boolean {
  effects.took(first.cancellingOnSourceSealed);
  migration.role = 'preparing.starting';
  enterPreparingStarting(migration, effects);
  return false;
}

/** The next attempt sees the same request, and asks again. */
export function cancellingOnStepFailed(
  migration: Migration,
  _event: StepFailed,
  effects: StepEffects,
): boolean {
  effects.took(first.cancellingOnStepFailed);
  migration.role = 'failed';
  return false;
}
