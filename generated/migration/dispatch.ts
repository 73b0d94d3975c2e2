// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  AttemptStarted,
  CancelRequested,
  MigrationEvent,
  OutcomeRecorded,
  RowsCopied,
  RowsDeleted,
  SourceCancelled,
  SourceSealed,
  StepFailed,
  TargetActivated,
  TargetFenced,
} from '../../spec/migration.ts';
import { activatingOnStepFailed, activatingOnTargetActivated } from './activating.ts';
import {
  cancellingOnSourceCancelled,
  cancellingOnSourceSealed,
  cancellingOnStepFailed,
} from './cancelling.ts';
import { cleaningUpOnRowsDeleted, cleaningUpOnStepFailed } from './cleaning-up.ts';
import {
  migrationOnAttemptStarted,
  migrationOnCancelRequested,
  migrationOnOutcomeRecorded,
  migrationOnRowsCopied,
  migrationOnRowsDeleted,
  migrationOnSourceCancelled,
  migrationOnSourceSealed,
  migrationOnTargetActivated,
  migrationOnTargetFenced,
} from './migration.ts';
import {
  preparingCopyingOnRowsCopied,
  preparingFencingOnTargetFenced,
  preparingOnCancelRequested,
  preparingOnStepFailed,
  preparingStartingOnAttemptStarted,
} from './preparing.ts';
import { recordingOnOutcomeRecorded, recordingOnStepFailed } from './recording.ts';
import type { Migration, StepEffects, Timeout } from './role.ts';
import { sealingOnSourceCancelled, sealingOnSourceSealed, sealingOnStepFailed } from './sealing.ts';

/** Calls the handler of the active state. Returns true if the same event must be processed again. */
export function dispatch(
  migration: Migration,
  event: MigrationEvent | Timeout,
  effects: StepEffects,
): boolean {
  switch (event.type) {
    case 'AttemptStarted':
      return dispatchAttemptStarted(migration, event, effects);
    case 'TargetFenced':
      return dispatchTargetFenced(migration, event, effects);
    case 'RowsCopied':
      return dispatchRowsCopied(migration, event, effects);
    case 'SourceSealed':
      return dispatchSourceSealed(migration, event, effects);
    case 'SourceCancelled':
      return dispatchSourceCancelled(migration, event, effects);
    case 'TargetActivated':
      return dispatchTargetActivated(migration, event, effects);
    case 'RowsDeleted':
      return dispatchRowsDeleted(migration, event, effects);
    case 'OutcomeRecorded':
      return dispatchOutcomeRecorded(migration, event, effects);
    case 'CancelRequested':
      return dispatchCancelRequested(migration, event, effects);
    case 'StepFailed':
      return dispatchStepFailed(migration, event, effects);
    case 'Timeout':
      return false;
  }
}

function dispatchAttemptStarted(migration: Migration, event: AttemptStarted, effects: StepEffects): boolean {
  switch (migration.role) {
    case 'preparing.starting':
      return preparingStartingOnAttemptStarted(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnAttemptStarted(migration, event, effects);
  }
}

function dispatchTargetFenced(migration: Migration, event: TargetFenced, effects: StepEffects): boolean {
  switch (migration.role) {
    case 'preparing.fencing':
      return preparingFencingOnTargetFenced(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnTargetFenced(migration, event, effects);
  }
}

function dispatchRowsCopied(migration: Migration, event: RowsCopied, effects: StepEffects): boolean {
  switch (migration.role) {
    case 'preparing.copying':
      return preparingCopyingOnRowsCopied(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnRowsCopied(migration, event, effects);
  }
}

function dispatchSourceSealed(migration: Migration, event: SourceSealed, effects: StepEffects): boolean {
  switch (migration.role) {
    case 'cancelling':
      return cancellingOnSourceSealed(migration, event, effects);
    case 'sealing':
      return sealingOnSourceSealed(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnSourceSealed(migration, event, effects);
  }
}

function dispatchSourceCancelled(
  migration: Migration,
  event: SourceCancelled,
  effects: StepEffects,
): boolean {
  switch (migration.role) {
    case 'cancelling':
      return cancellingOnSourceCancelled(migration, event, effects);
    case 'sealing':
      return sealingOnSourceCancelled(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnSourceCancelled(migration, event, effects);
  }
}

function dispatchTargetActivated(
  migration: Migration,
  event: TargetActivated,
  effects: StepEffects,
): boolean {
  switch (migration.role) {
    case 'activating':
      return activatingOnTargetActivated(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnTargetActivated(migration, event, effects);
  }
}

function dispatchRowsDeleted(migration: Migration, event: RowsDeleted, effects: StepEffects): boolean {
  switch (migration.role) {
    case 'cleaningUp':
      return cleaningUpOnRowsDeleted(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnRowsDeleted(migration, event, effects);
  }
}

function dispatchOutcomeRecorded(
  migration: Migration,
  event: OutcomeRecorded,
  effects: StepEffects,
): boolean {
  switch (migration.role) {
    case 'recording':
      return recordingOnOutcomeRecorded(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnOutcomeRecorded(migration, event, effects);
  }
}

function dispatchCancelRequested(
  migration: Migration,
  event: CancelRequested,
  effects: StepEffects,
): boolean {
  switch (migration.role) {
    case 'preparing.starting':
    case 'preparing.fencing':
    case 'preparing.copying':
      return preparingOnCancelRequested(migration, event, effects);
    case 'ended':
    case 'failed':
      return false;
    default:
      return migrationOnCancelRequested(migration, event, effects);
  }
}

function dispatchStepFailed(migration: Migration, event: StepFailed, effects: StepEffects): boolean {
  switch (migration.role) {
    case 'preparing.starting':
    case 'preparing.fencing':
    case 'preparing.copying':
      return preparingOnStepFailed(migration, event, effects);
    case 'cancelling':
      return cancellingOnStepFailed(migration, event, effects);
    case 'sealing':
      return sealingOnStepFailed(migration, event, effects);
    case 'activating':
      return activatingOnStepFailed(migration, event, effects);
    case 'cleaningUp':
      return cleaningUpOnStepFailed(migration, event, effects);
    case 'recording':
      return recordingOnStepFailed(migration, event, effects);
    default:
      return false;
  }
}
