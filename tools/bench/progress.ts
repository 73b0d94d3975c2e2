/** Runs the rounds of a benchmark, and shows its progress. */

/** Prints to stderr what is being measured. */
export function progress(text: string): void {
  process.stderr.write(`measuring: ${text}\n`);
}

/**
 * Measures each subject once per round, and returns the results of each. The subjects take turns, so that a
 * slow period affects all of them.
 */
export async function inTurns<Subject, Result>(
  title: string,
  rounds: number,
  subjects: readonly Subject[],
  measure: (subject: Subject) => Promise<Result>,
) {
  const all = subjects.map((subject) => ({ subject, results: [] as Result[] }));
  for (let round = 1; round <= rounds; round += 1) {
    progress(`${title}, round ${round} of ${rounds}`);
    // The order alternates, because the machine may get slower during a round.
    for (const { subject, results } of round % 2 === 1 ? all : all.toReversed())
      results.push(await measure(subject));
  }
  return all.map(({ results }) => results);
}

/** A round counts as faster if it needs less than this share of the best one so far. */
const FASTER_SHARE = 0.95;
/** One round without a gain may just have met a garbage collection or a snapshot. */
const STEADY_ROUNDS = 2;

/** Repeats a measurement until its cost has stopped falling, which it does while V8 optimizes the code. */
export async function warmUp(measureCost: () => Promise<number>): Promise<void> {
  let best = Number.POSITIVE_INFINITY;
  for (let steadyRounds = 0; steadyRounds < STEADY_ROUNDS; ) {
    const cost = await measureCost();
    steadyRounds = cost < best * FASTER_SHARE ? 0 : steadyRounds + 1;
    best = Math.min(best, cost);
  }
}
