/** Decides whether a history is linearizable. */
import { Budget } from './budget.ts';
import { Search, type SearchFailure } from './linearize.ts';
import type { Model } from './model.ts';
import { faultOf, type Operation } from './operation.ts';
import { shrink } from './shrink-history.ts';
import type { Limit, Limits, Verdict } from './verdict.ts';

/**
 * The maximum steps per operation in the first round. Keys that need more wait for the second round, so that
 * a hard key does not delay the search in the others.
 */
const FIRST_ROUND_STEPS = 50;

const DEFAULT_SHRINK_MILLISECONDS = 10_000;

interface Partition<Input, Output> {
  readonly key: string;
  readonly operations: readonly Operation<Input, Output>[];
}

interface IllegalPartition<Input, Output> {
  readonly partition: Partition<Input, Output>;
  readonly failure: SearchFailure<Input, Output>;
}

/**
 * Searches for a linearization of each key. The verdict is 'illegal' as soon as a key has none, and 'ok' if
 * every key has one.
 *
 * @throws RangeError if the times of an operation are impossible, see {@link Operation}.
 */
export function judge<State, Input, Output>(
  history: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: Limits = {},
): Verdict<Input, Output> {
  const judgement = new Judgement(partitionsOf(history, model), model, limits);
  const illegal =
    judgement.searchUndecided(FIRST_ROUND_STEPS) ?? judgement.searchUndecided(Number.POSITIVE_INFINITY);
  const figures = { operations: history.length, keys: judgement.keys, steps: judgement.steps };
  if (illegal !== undefined) {
    const { key, operations } = illegal.partition;
    const shrunk = shrink(operations, model, limits.shrinkMilliseconds ?? DEFAULT_SHRINK_MILLISECONDS);
    return { verdict: 'illegal', ...figures, key, ...illegal.failure, shrunk };
  }
  if (judgement.undecided.length === 0) return { verdict: 'ok', ...figures };
  return {
    verdict: 'undecided',
    ...figures,
    limit: judgement.limit,
    undecidedKeys: judgement.undecided.map(({ key }) => key),
  };
}

class Judgement<State, Input, Output> {
  readonly keys: number;
  /** The partitions without a verdict, from the smallest to the largest. */
  undecided: readonly Partition<Input, Output>[];
  /** The limit that ended the latest search without a verdict. */
  limit: Limit = 'time';
  readonly #model: Model<State, Input, Output>;
  readonly #budget: Budget;
  readonly #report: (steps: number) => void;

  constructor(
    partitions: readonly Partition<Input, Output>[],
    model: Model<State, Input, Output>,
    limits: Limits,
  ) {
    this.keys = partitions.length;
    this.undecided = [...partitions].sort((one, other) => one.operations.length - other.operations.length);
    this.#model = model;
    this.#report = (steps) =>
      limits.progress?.({ keysDone: this.keys - this.undecided.length, keys: this.keys, steps });
    this.#budget = new Budget(limits, this.#report);
  }

  get steps(): number {
    return this.#budget.steps;
  }

  /** Searches all undecided partitions. Returns the first one that is not linearizable. */
  searchUndecided(stepsPerOperation: number): IllegalPartition<Input, Output> | undefined {
    const undecided = new Set(this.undecided);
    for (const partition of undecided) {
      const { operations } = partition;
      const child = this.#budget.child(stepsPerOperation * operations.length);
      const search = new Search(operations, this.#model, child);
      const verdict = search.run();
      this.#budget.addStepsOf(child);
      if (verdict === 'illegal') return { partition, failure: search.failure };
      if (verdict === 'ok') undecided.delete(partition);
      this.limit = child.exhausted ?? this.limit;
    }
    this.undecided = [...undecided];
    this.#report(this.steps);
    return undefined;
  }
}

function partitionsOf<State, Input, Output>(
  history: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
): readonly Partition<Input, Output>[] {
  const partitions = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    const fault = faultOf(operation);
    if (fault !== undefined) {
      throw new RangeError(
        `Cannot judge ${JSON.stringify(operation.input)} of ${operation.client}: ${fault}.`,
      );
    }
    const key = model.partition(operation.input);
    const partition = partitions.get(key);
    if (partition === undefined) partitions.set(key, [operation]);
    else partition.push(operation);
  }
  return [...partitions].map(([key, operations]) => ({ key, operations }));
}
