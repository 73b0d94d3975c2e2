// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { OutcomeRecorded, StepFailed } from '../../spec/migration.ts';
import * as first from './numbers.ts';
import type { Migration, StepEffects } from './role.ts';

/** The migration is over. */
export function recordingOnOutcomeRecorded(
  migration: Migration,
  _event: OutcomeRecorded,
  effects: StepEffects,
): boolean {
  effects.took(first.recordingOnOutcomeRecorded);
  migration.role = 'ended';
  return false;
}

/** If the directory still lists the migration, the next attempt comes to the same outcome. */
export function recordingOnStepFailed(
  migration: Migration,
  _event: StepFailed,
  effects: StepEffects,
): boolean {
  effects.took(first.recordingOnStepFailed);
  migration.role = 'failed';
  return false;
}
