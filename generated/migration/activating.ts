// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { StepFailed, TargetActivated } from '../../spec/migration.ts';
import { enterCleaningUp } from './enter-exit.ts';
import * as first from './numbers.ts';
import type { Migration, StepEffects } from './role.ts';

/** The target serves the range. */
export function activatingOnTargetActivated(
  migration: Migration,
  _event: TargetActivated,
  effects: StepEffects,
): boolean {
  effects.took(first.activatingOnTargetActivated);
  migration.role = 'cleaningUp';
  enterCleaningUp(migration, effects);
  return false;
}

/** The target's epoch tells the next attempt whether the activation took effect. */
export function activatingOnStepFailed(
  migration: Migration,
  _event: StepFailed,
  effects: StepEffects,
): boolean {
  effects.took(first.activatingOnStepFailed);
  migration.role = 'failed';
  return false;
}
