// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  AttemptStarted,
  CancelRequested,
  OutcomeRecorded,
  RowsCopied,
  RowsDeleted,
  SourceCancelled,
  SourceSealed,
  TargetActivated,
  TargetFenced,
} from '../../spec/migration.ts';
import * as first from './numbers.ts';
import type { Migration, StepEffects } from './role.ts';

export function migrationOnCancelRequested(
  _migration: Migration,
  _event: CancelRequested,
  effects: StepEffects,
): boolean {
  // The source is deciding the outcome, or has done so.
  effects.took(first.migrationOnCancelRequested);
  return false;
}

export function migrationOnAttemptStarted(
  _migration: Migration,
  _event: AttemptStarted,
  effects: StepEffects,
): boolean {
  // No attempt is being started.
  effects.took(first.migrationOnAttemptStarted);
  return false;
}

export function migrationOnTargetFenced(
  _migration: Migration,
  _event: TargetFenced,
  effects: StepEffects,
): boolean {
  // The target is not being fenced.
  effects.took(first.migrationOnTargetFenced);
  return false;
}

export function migrationOnRowsCopied(
  _migration: Migration,
  _event: RowsCopied,
  effects: StepEffects,
): boolean {
  // No rows are being copied.
  effects.took(first.migrationOnRowsCopied);
  return false;
}

export function migrationOnSourceSealed(
  _migration: Migration,
  _event: SourceSealed,
  effects: StepEffects,
): boolean {
  // The source was not asked for a decision.
  effects.took(first.migrationOnSourceSealed);
  return false;
}

export function migrationOnSourceCancelled(
  _migration: Migration,
  _event: SourceCancelled,
  effects: StepEffects,
): boolean {
  // The source was not asked for a decision.
  effects.took(first.migrationOnSourceCancelled);
  return false;
}

export function migrationOnTargetActivated(
  _migration: Migration,
  _event: TargetActivated,
  effects: StepEffects,
): boolean {
  // The target is not being activated.
  effects.took(first.migrationOnTargetActivated);
  return false;
}

export function migrationOnRowsDeleted(
  _migration: Migration,
  _event: RowsDeleted,
  effects: StepEffects,
): boolean {
  // No rows are being deleted.
  effects.took(first.migrationOnRowsDeleted);
  return false;
}

export function migrationOnOutcomeRecorded(
  _migration: Migration,
  _event: OutcomeRecorded,
  effects: StepEffects,
): boolean {
  // There is no outcome yet.
  effects.took(first.migrationOnOutcomeRecorded);
  return false;
}
