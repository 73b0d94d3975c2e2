// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { RowsDeleted, StepFailed } from '../../spec/migration.ts';
import { recordCompletion } from '../../spec/rules/migration.ts';
import * as first from './numbers.ts';
import type { Migration, StepEffects } from './role.ts';

/** Nothing is left for a later leader to do. */
export function cleaningUpOnRowsDeleted(
  migration: Migration,
  event: RowsDeleted,
  effects: StepEffects,
): boolean {
  effects.took(first.cleaningUpOnRowsDeleted);
  recordCompletion(migration, event, effects);
  migration.role = 'recording';
  return false;
}

/** The next attempt finds the target active, and deletes the remaining rows. */
export function cleaningUpOnStepFailed(
  migration: Migration,
  _event: StepFailed,
  effects: StepEffects,
): boolean {
  effects.took(first.cleaningUpOnStepFailed);
  migration.role = 'failed';
  return false;
}
