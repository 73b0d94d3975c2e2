/** A background task has no caller to receive a failed assertion. It retries, and would stall silently. */

import { assertionListeners } from '../../base/assert.ts';

const warnedOf = new Set<string>();

/** From now on, the first failure of each assertion emits a process warning. Idempotent. */
export function warnOfFailedAssertions(): void {
  assertionListeners.add(warnOnce);
}

function warnOnce({ message, stack = message }: Error): void {
  // All calls of `defined` have one message. The stack goes on with `fail`, `defined` and the caller.
  const callSite = stack.split('\n', 4).join();
  if (warnedOf.has(callSite)) return;
  warnedOf.add(callSite);
  process.emitWarning(message, { type: 'RaftchartWarning', detail: stack });
}
