// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { MigrationEvent, MigrationState } from '../../spec/migration.ts';
import { dispatch } from './dispatch.ts';
import { enterPreparingStarting } from './enter-exit.ts';
import type { Migration, MigrationRole, StepEffects, Timeout } from './role.ts';

/**
 * Enters the initial state and takes all eventless transitions. From now on the machine changes the given
 * state in place.
 */
export function start(state: MigrationState, effects: StepEffects): Migration {
  const role: MigrationRole = 'preparing.starting';
  const migration = Object.assign(state, { role });
  enterPreparingStarting(migration, effects);
  return migration;
}

/**
 * Processes one event completely: the enabled branch, the eventless transitions after it, and the same
 * event again if a branch raises it. A timer that no active state has started is ignored.
 */
export function step(migration: Migration, event: MigrationEvent | Timeout, effects: StepEffects): void {
  dispatch(migration, event, effects);
}
