/** Measures a search in CPU time, which load from other processes does not change much. */

/** The number of phases between two readings of the CPU time. */
const PHASES_BETWEEN = 128;

/** Returns a function that tells the CPU time since this call, in seconds. */
export function cpuClock(): () => number {
  const start = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1e6;
  };
}

/** A `mayContinue` that ends a search after `seconds`. */
export function within(seconds: number): (phases: number) => boolean {
  const spentSeconds = cpuClock();
  let nextReading = 0;
  let isSpent = false;
  return (phases) => {
    if (phases >= nextReading) {
      nextReading = phases + PHASES_BETWEEN;
      isSpent = spentSeconds() >= seconds;
    }
    return !isSpent;
  };
}
