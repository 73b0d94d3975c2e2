/**
 * Returns a function that runs `work`, never twice at once. Each call gets the result of a run that begins
 * after it, and the calls that arrive during a run share the next one.
 */
export function coalesced<Result>(work: () => Promise<Result>): () => Promise<Result> {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<Result> | null = null;
  return () => {
    next ??= last.then(() => {
      next = null;
      return work();
    });
    last = Promise.allSettled([next]);
    return next;
  };
}
