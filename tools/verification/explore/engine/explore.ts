/** Bounded model checking: explores every state that a cluster can reach within its bounds. */

import { SeededRandom } from '../../../lib/seeded-random.ts';
import { initialState, type Progress, Search, type SearchResult } from './breadth-first.ts';
import { type SearchModel, Successors } from './successors.ts';

export interface ExploreOptions {
  /** The search stops after this many states, in which case `closed` is false. */
  readonly maxStates?: number;
  /** False disables symmetry reduction. */
  readonly symmetry?: boolean;
  /** False keeps dead messages, which increases the number of states. */
  readonly forgetDead?: boolean;
  /**
   * The state limits of the preliminary searches that learn which messages are dead. The more dead messages
   * are known, the fewer states the final search has.
   */
  readonly learningRounds?: readonly number[];
  /** Called after every 65,536 explored states. */
  readonly onProgress?: (progress: Progress) => void;
}

export interface Exploration extends SearchResult {
  /** The number of transitions, including those of the searches for dead messages. */
  readonly searched: number;
}

const defaultLearningRounds = [20_000, 200_000, 2_000_000, 20_000_000];

/** Deterministic: the same model and options give the same result. */
export function explore(model: SearchModel, options: ExploreOptions): Exploration {
  const { maxStates = Number.POSITIVE_INFINITY, onProgress = () => undefined } = options;
  let searched = 0;
  let { symmetry = true } = options;
  const search = (stateLimit: number): SearchResult => {
    const result = new Search(model, { onProgress, symmetry, maxStates: stateLimit }).run();
    searched += result.transitions;
    if (!symmetry || !result.isSymmetryUnsound) return result;
    symmetry = false;
    return search(stateLimit);
  };
  const lessons = (options.learningRounds ?? defaultLearningRounds).filter((few) => few < maxStates);
  const result =
    options.forgetDead === false ? search(maxStates) : searchAndLearn(model, search, [...lessons, maxStates]);
  return { ...result, searched };
}

type SearchUpTo = (maxStates: number) => SearchResult;

/**
 * Repeats the search with growing state limits, and recomputes the dead messages after each round. A search
 * without a violation is valid only if the transitions that it found confirm that the dropped messages are
 * dead. A counterexample is always valid, because dropping a message is the same as never delivering it.
 */
function searchAndLearn(model: SearchModel, search: SearchUpTo, rounds: readonly number[]): SearchResult {
  const { deadMessages } = model;
  const first = search(rounds[0] as number);
  if (first.counterexample !== null || first.closed || rounds.length === 1) return first;
  walkAtRandom(model, initialState(model).state);
  deadMessages.learn();
  for (let round = 1; ; round += 1) {
    const isLast = round >= rounds.length - 1;
    const result = search(rounds[Math.min(round, rounds.length - 1)] as number);
    if (result.counterexample !== null || (isLast && !result.closed)) return result;
    if (deadMessages.learn() && result.closed) return result;
  }
}

const walkCount = 1500;
/** The maximum length of a random walk. Most walks reach a state without successors earlier. */
const maxWalkSteps = 80;

/** Takes random walks with a fixed seed, to discover local states far from the initial state. */
function walkAtRandom(model: SearchModel, initial: Int32Array): void {
  const steps = new Successors(model);
  const random = new SeededRandom(1, 'random walks');
  for (let walk = 0; walk < walkCount; walk += 1) {
    let state: Int32Array | undefined = initial;
    for (let step = 0; step < maxWalkSteps && state !== undefined; step += 1) {
      // Violations are ignored: the search will find a shorter run to them.
      const { successors } = steps.listOf(state);
      const choices = successors.filter(({ isBeyond }) => !isBeyond);
      // Picks one uniformly at random, by reservoir sampling.
      state = choices.filter((_, before) => random.below(before + 1) === 0).at(-1)?.state;
    }
  }
}
