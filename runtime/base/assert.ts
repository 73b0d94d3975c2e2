/** Checks what the runtime relies on. Never use it for input from users or peers: that gets an error. */

import { BrokenInvariantError } from './errors.ts';

/** The simulator and the tests listen here, because a `catch` may discard the error. */
export const assertionListeners = new Set<(error: BrokenInvariantError) => void>();

export function assert(holds: boolean, invariant: string): asserts holds {
  if (!holds) fail(invariant);
}

/** Returns a value that cannot be missing, such as the item at a known index or the entry of a known key. */
export function defined<Value>(value: Value | null | undefined): Value {
  return value ?? fail('a value that must exist is missing');
}

function fail(invariant: string): never {
  const error = new BrokenInvariantError(`An assertion of raftchart failed: ${invariant}. Please report it.`);
  for (const listener of assertionListeners) listener(error);
  if (assertionListeners.size === 0) warnOnce(error);
  throw error;
}

const warnedOf = new Set<string>();

/** A background task has no caller to receive the error. It retries, and would stall without a trace. */
function warnOnce({ message, stack = message }: BrokenInvariantError): void {
  // All calls of `defined` have one message. Their caller follows it, `fail` and `defined` in the stack.
  const callSite = stack.split('\n', 4).join();
  if (warnedOf.has(callSite)) return;
  warnedOf.add(callSite);
  // Browsers have no `process`.
  const { process } = globalThis as { process?: { emitWarning?(message: string, options: object): void } };
  process?.emitWarning?.(message, { type: 'RaftchartWarning', detail: stack });
}

/** For a `catch` that discards the errors that it expects. A bug must not pass for one of them. */
export function rethrowIfBroken(cause: unknown): void {
  if (cause instanceof BrokenInvariantError) throw cause;
}
