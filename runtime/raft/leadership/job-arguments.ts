/** Validates the arguments of a call that runs a job, before the call can affect other processes. */

import { invalidArgument } from '../../base/option-checks.ts';
import { kindOf } from '../../base/value-kinds.ts';

/** Throws InvalidOptionsError. `call` is the name of the method, for the message. */
export function validateJob(call: string, job: unknown): void {
  if (typeof job === 'function') return;
  throw invalidArgument(`Cannot run ${call}: the job is ${kindOf(job)}. Pass a function.`);
}

/** Throws InvalidOptionsError. The signal is optional. */
export function validateSignal(call: string, signal: unknown): void {
  const isSignal = typeof (signal as AbortSignal | undefined)?.addEventListener === 'function';
  if (isSignal || signal === undefined || signal === null) return;
  throw invalidArgument(
    `Cannot run ${call}: its signal is ${kindOf(signal)}. Pass the signal of an AbortController.`,
  );
}
