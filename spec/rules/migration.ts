/**
 * Migrates a key range between two replicated state machines that share a table. Any leader of the source may
 * crash, or keep running after it was replaced, so each step is a conditional command.
 */

import type { AttemptStarted, MigrationEffects, MigrationState } from '../migration.ts';

/** An earlier leader has activated the target, and then failed. */
export function targetIsActive({ number }: MigrationState, { targetEpoch }: AttemptStarted): boolean {
  return targetEpoch >= number;
}

/** A deposed leader may not know that it was replaced. Its fencing token is lower. */
export function startAttempt(_migration: MigrationState, _event: unknown, effects: MigrationEffects): void {
  effects.startAttempt();
}

/** From now on the target rejects the delayed writes of earlier leaders. */
export function fenceTarget(_migration: MigrationState, _event: unknown, effects: MigrationEffects): void {
  effects.fenceTarget();
}

/** The source keeps serving the range meanwhile. */
export function copyRows(_migration: MigrationState, _event: unknown, effects: MigrationEffects): void {
  effects.copyRows();
}

/** The source's log orders the seal among the writes of clients, and the cancellation. */
export function sealSource(_migration: MigrationState, _event: unknown, effects: MigrationEffects): void {
  effects.sealSource();
}

/** The source's log decides between the cancellation and a seal that another leader has sent. */
export function cancelInSource(_migration: MigrationState, _event: unknown, effects: MigrationEffects): void {
  effects.cancelInSource();
}

/** One command has the last changes and the new range, so clients see both or neither. */
export function activateTarget(_migration: MigrationState, _event: unknown, effects: MigrationEffects): void {
  effects.activateTarget();
}

/** Until the target is active, the source has the only complete copy. */
export function deleteRows(_migration: MigrationState, _event: unknown, effects: MigrationEffects): void {
  effects.deleteRows();
}

/** Clients then go straight to the target. */
export function recordCompletion(
  _migration: MigrationState,
  _event: unknown,
  effects: MigrationEffects,
): void {
  effects.recordOutcome('completed');
}

/** Both shards can then take part in another migration. */
export function recordCancellation(
  _migration: MigrationState,
  _event: unknown,
  effects: MigrationEffects,
): void {
  effects.recordOutcome('cancelled');
}
