/** The budget of a search in CPU time, so that load from other processes does not shorten it. */

/** The number of phases between two readings of the CPU time. */
const PHASES_BETWEEN = 128;

/** On a busy machine, compiling the code can take most of the CPU time. A verdict needs this many phases. */
export const VERDICT_PHASES = 25_000;

/** Returns a function that tells the CPU time since this call, in seconds. */
export function cpuClock(): () => number {
  const start = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1e6;
  };
}

/**
 * A `mayContinue` that ends a search after `seconds`, but not before `minPhases`. `onProgress` gets the
 * fraction that is spent.
 */
export function within(
  seconds: number,
  minPhases = 0,
  onProgress?: (fraction: number) => void,
): (phases: number) => boolean {
  const spentSeconds = cpuClock();
  let nextReading = 0;
  let fraction = 0;
  return (phases) => {
    if (phases >= nextReading) {
      nextReading = phases + PHASES_BETWEEN;
      fraction = Math.min(1, spentSeconds() / seconds, minPhases === 0 ? 1 : phases / minPhases);
      onProgress?.(fraction);
    }
    return fraction < 1;
  };
}
