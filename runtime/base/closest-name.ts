/** Suggests the name that a user probably meant. */

/** Returns the edit distance: how many letters must be added, removed or changed. */
export function distance(from: string, to: string): number {
  let previous = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (let row = 1; row <= from.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= to.length; column += 1) {
      const change = (previous[column - 1] ?? 0) + (from[row - 1] === to[column - 1] ? 0 : 1);
      current.push(Math.min((previous[column] ?? 0) + 1, (current[column - 1] ?? 0) + 1, change));
    }
    previous = current;
  }
  return previous[to.length] ?? 0;
}

/** Returns the known name that is closest to the given one, or null if none is similar. */
export function closestName(given: string, known: Iterable<string>): string | null {
  let closest: string | null = null;
  let least = Math.max(2, Math.floor(given.length * 0.4)) + 1;
  for (const name of known) {
    const steps = distance(given.toLowerCase(), name.toLowerCase());
    if (steps >= least) continue;
    closest = name;
    least = steps;
  }
  return closest;
}
