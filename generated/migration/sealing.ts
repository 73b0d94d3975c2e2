// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { SourceCancelled, SourceSealed, StepFailed } from '../../spec/migration.ts';
import { recordCancellation } from '../../spec/rules/migration.ts';
import { enterActivating } from './enter-exit.ts';
import * as first from './numbers.ts';
import type { Migration, StepEffects } from './role.ts';

/** The rows can no longer change. */
export function sealingOnSourceSealed(
  migration: Migration,
  _event: SourceSealed,
  effects: StepEffects,
): boolean {
  effects.took(first.sealingOnSourceSealed);
  migration.role = 'activating';
  enterActivating(migration, effects);
  return false;
}

/** Another leader has cancelled the migration first. */
export function sealingOnSourceCancelled(
  migration: Migration,
  event: SourceCancelled,
  effects: StepEffects,
): boolean {
  effects.took(first.sealingOnSourceCancelled);
  recordCancellation(migration, event, effects);
  migration.role = 'recording';
  return false;
}

/** The range may be sealed. The next attempt then copies it again, while clients wait. */
export function sealingOnStepFailed(migration: Migration, _event: StepFailed, effects: StepEffects): boolean {
  effects.took(first.sealingOnStepFailed);
  migration.role = 'failed';
  return false;
}
