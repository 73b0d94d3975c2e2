/** Shrinks a counterexample by removing the actions that its violation does not need. */

/**
 * `repeat` returns the run if it still violates the same property, and otherwise null. The result is minimal:
 * removing any single action makes the violation disappear.
 */
export function shorten<Finding extends { readonly actions: readonly unknown[] }>(
  finding: Finding,
  repeat: (fewer: Finding) => Finding | null,
): Finding {
  let shortest = finding;
  for (let size = Math.max(1, shortest.actions.length >> 1); size >= 1; ) {
    const before = shortest.actions.length;
    for (let from = before - size; from >= 0; from -= size) {
      shortest = repeat({ ...shortest, actions: shortest.actions.toSpliced(from, size) }) ?? shortest;
      from = Math.min(from, shortest.actions.length);
    }
    if (size > 1) size >>= 1;
    else if (shortest.actions.length === before) break;
  }
  return shortest;
}
