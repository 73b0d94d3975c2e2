// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import {
  activateTarget,
  cancelInSource,
  copyRows,
  deleteRows,
  fenceTarget,
  sealSource,
  startAttempt,
} from '../../spec/rules/migration.ts';
import type { Migration, StepEffects } from './role.ts';

/** The leader does not know yet how far earlier attempts got. */
export function enterPreparingStarting(migration: Migration, effects: StepEffects): void {
  startAttempt(migration, undefined, effects);
}

/** The target may still accept rows from an earlier leader. */
export function enterPreparingFencing(migration: Migration, effects: StepEffects): void {
  fenceTarget(migration, undefined, effects);
}

/** The target receives the rows, and then each change to them. */
export function enterPreparingCopying(migration: Migration, effects: StepEffects): void {
  copyRows(migration, undefined, effects);
}

/** The source is asked to keep the range. A deposed leader may be asking it for the opposite. */
export function enterCancelling(migration: Migration, effects: StepEffects): void {
  cancelInSource(migration, undefined, effects);
}

/** The source is asked to give up the range. */
export function enterSealing(migration: Migration, effects: StepEffects): void {
  sealSource(migration, undefined, effects);
}

/** No shard serves the range. */
export function enterActivating(migration: Migration, effects: StepEffects): void {
  activateTarget(migration, undefined, effects);
}

/** The source still has the rows. The directory keeps it from starting another migration. */
export function enterCleaningUp(migration: Migration, effects: StepEffects): void {
  deleteRows(migration, undefined, effects);
}
