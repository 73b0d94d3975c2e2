/** Refuses wrong arguments of a call that runs a job, before the call has an effect on other processes. */

import { invalidArgument } from '../option-checks.ts';
import { kindOf } from '../value-kinds.ts';

/** Throws InvalidOptionsError. `call`: what the program has called. */
export function refuseJob(call: string, job: unknown): void {
  if (typeof job === 'function') return;
  throw invalidArgument(`Cannot run ${call}: the job is ${kindOf(job)}. Pass a function.`);
}

/** Throws InvalidOptionsError. A signal may be left out. */
export function refuseSignal(call: string, signal: unknown): void {
  const isFit = typeof (signal as AbortSignal | undefined)?.addEventListener === 'function';
  if (isFit || signal === undefined || signal === null) return;
  throw invalidArgument(
    `Cannot run ${call}: its signal is ${kindOf(signal)}. Pass the signal of an AbortController.`,
  );
}
