// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { MigrationEffects, MigrationState } from '../../spec/migration.ts';

/** The states without children, by their path from the root of the chart. */
export type MigrationRole =
  | 'preparing.starting'
  | 'preparing.fencing'
  | 'preparing.copying'
  | 'cancelling'
  | 'sealing'
  | 'activating'
  | 'cleaningUp'
  | 'recording'
  | 'ended'
  | 'failed';

/** The state of the machine, with its active role. In 'ended' and 'failed' it ignores all events. */
export interface Migration extends MigrationState {
  role: MigrationRole;
}

/** The timers of the chart. delays.ts has their lengths. */
export type TimerName = never;

/** A timer has expired. It is ignored if no active state has started it. */
export interface Timeout {
  readonly type: 'Timeout';
  readonly timer: TimerName;
}

/** The effects of the rules, and those of the chart itself. */
export interface StepEffects extends MigrationEffects {
  /** Starts the timer. A running timer is restarted. */
  startTimer(timer: TimerName): void;
  /** Stops the timer, if it is running. */
  cancelTimer(timer: TimerName): void;
  /** Reports that the branch with this number is taken: see branches.ts. */
  took(branch: number): void;
}
