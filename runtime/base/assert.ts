/** Checks what the runtime relies on. Never use it for input from users or peers: that gets an error. */

import { BrokenInvariantError } from './errors.ts';

/** These see each failure, because a `catch` may discard the error. */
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
  throw error;
}

/** For a `catch` that discards the errors that it expects. A bug must not pass for one of them. */
export function rethrowIfBroken(cause: unknown): void {
  if (cause instanceof BrokenInvariantError) throw cause;
}
