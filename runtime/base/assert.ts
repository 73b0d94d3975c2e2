/** Checks what the runtime relies on. Never use it for input from users or peers: that gets an error. */

import { BrokenInvariantError } from './errors.ts';

/** The simulator and the tests listen here, because a `catch` may discard the error. */
export const assertionListeners = new Set<(error: BrokenInvariantError) => void>();

export function assert(holds: boolean, invariant: string): asserts holds {
  if (holds) return;
  const error = new BrokenInvariantError(`An assertion of raftchart failed: ${invariant}. Please report it.`);
  for (const listener of assertionListeners) listener(error);
  throw error;
}
