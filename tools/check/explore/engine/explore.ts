/** Bounded model checking: explores every state that a system can reach within its bounds. */

import { SeededRandom } from '../../../lib/seeded-random.ts';
import { initialState, type Progress, Search, type SearchResult } from './breadth-first.ts';
import { maxStateLength } from './packed-state.ts';
import { type SearchModel, Successors, type Visitor } from './successors.ts';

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

export interface Exploration<Step, Violation> extends SearchResult<Step, Violation> {
  /** The number of transitions, including those of the searches for dead messages. */
  readonly searched: number;
}

const defaultLearningRounds = [20_000, 200_000, 2_000_000, 20_000_000];

/** Deterministic: the same system and options give the same result. */
export function explore<Step, Violation>(
  knowledge: SearchModel<Step, Violation>,
  options: ExploreOptions,
): Exploration<Step, Violation> {
  const { maxStates = Number.POSITIVE_INFINITY, onProgress = () => undefined } = options;
  let searched = 0;
  let { symmetry = true } = options;
  const search = (stateLimit: number): SearchResult<Step, Violation> => {
    const result = new Search(knowledge, { onProgress, symmetry, maxStates: stateLimit }).run();
    searched += result.transitions;
    if (!symmetry || !result.isSymmetryUnsound) return result;
    symmetry = false;
    return search(stateLimit);
  };
  const lessons = (options.learningRounds ?? defaultLearningRounds).filter((few) => few < maxStates);
  const result =
    options.forgetDead === false
      ? search(maxStates)
      : searchAndLearn(knowledge, search, [...lessons, maxStates]);
  return { ...result, searched };
}

type SearchUpTo<Step, Violation> = (maxStates: number) => SearchResult<Step, Violation>;

/**
 * Repeats the search with growing state limits, and recomputes the dead messages after each round. A search
 * without a violation is valid only if the transitions that it found confirm that the dropped messages are
 * dead. A counterexample is always valid, because dropping a message is the same as never delivering it.
 */
function searchAndLearn<Step, Violation>(
  knowledge: SearchModel<Step, Violation>,
  search: SearchUpTo<Step, Violation>,
  rounds: readonly number[],
): SearchResult<Step, Violation> {
  const { deadMessages } = knowledge;
  const first = search(rounds[0] as number);
  if (first.counterexample !== null || first.closed || rounds.length === 1) return first;
  walkAtRandom(knowledge, initialState(knowledge).state);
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
function walkAtRandom<Step, Violation>(knowledge: SearchModel<Step, Violation>, initial: Int32Array): void {
  const walker = new Walker(knowledge);
  for (let walk = 0; walk < walkCount; walk += 1) walker.walk(initial);
}

class Walker<Step, Violation> implements Visitor<Violation> {
  readonly #successors: Successors<Step, Violation>;
  readonly #state = new Int32Array(maxStateLength);
  readonly #next = new Int32Array(maxStateLength);
  #nextLength = 0;
  #choices = 0;
  readonly #random = new SeededRandom(1, 'random walks');

  constructor(knowledge: SearchModel<Step, Violation>) {
    this.#successors = new Successors(knowledge);
  }

  walk(initial: Int32Array): void {
    this.#state.set(initial);
    let length = initial.length;
    for (let step = 0; step < maxWalkSteps; step += 1) {
      this.#choices = 0;
      this.#successors.visit(this.#state, length, this);
      if (this.#choices === 0) return;
      length = this.#nextLength;
      this.#state.set(this.#next.subarray(0, length));
    }
  }

  /** Picks a successor uniformly at random, by reservoir sampling. */
  onState(state: Int32Array, length: number, isBeyond: boolean): void {
    if (isBeyond) return;
    this.#choices += 1;
    if (this.#random.below(this.#choices) !== 0) return;
    this.#next.set(state.subarray(0, length));
    this.#nextLength = length;
  }

  /** Ignored: the search will find a shorter run to the violation. */
  onViolation(): void {}
}
