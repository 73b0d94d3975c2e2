// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { AdmissionEffects, AdmissionState } from '../../spec/admission.ts';

/** The states without children, by their path from the root of the chart. */
export type AdmissionRole =
  | 'starting'
  | 'applicant.free.probing'
  | 'applicant.free.listening'
  | 'applicant.free.gathering'
  | 'applicant.free.founding'
  | 'applicant.free.joining'
  | 'applicant.waiting'
  | 'member'
  | 'forcing'
  | 'forced'
  | 'refused';

/** The state of the machine, with its active role. In 'forced' and 'refused' it ignores all events. */
export interface Admission extends AdmissionState {
  role: AdmissionRole;
}

/** The timers of the chart. delays.ts has their lengths. */
export type TimerName = never;

/** A timer has expired. It is ignored if no active state has started it. */
export interface Timeout {
  readonly type: 'Timeout';
  readonly timer: TimerName;
}

/** The effects of the rules, and those of the chart itself. */
export interface StepEffects extends AdmissionEffects {
  /** Starts the timer. A running timer is restarted. */
  startTimer(timer: TimerName): void;
  /** Stops the timer, if it is running. */
  cancelTimer(timer: TimerName): void;
  /** Reports that the branch with this number is taken: see branches.ts. */
  took(branch: number): void;
}

/**
 * The result of checking eventless transitions: none was enabled; one was taken that changed nothing, so
 * checking again would never end; or one was taken that may have enabled another.
 */
export type Settling = 'at rest' | 'unchanged' | 'changed';
