/** A parsed history file: its operations, its model, and formatters for the report. */
import { judge } from '../judge.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { Illegal, Limits, Verdict } from '../verdict.ts';

export interface History {
  readonly model: string;
  readonly operations: readonly Operation[];
  /** The number of operations that certainly had no effect. They are not in `operations`. */
  readonly failed: number;
  readonly judge: (limits: Limits) => Verdict;
  readonly texts: HistoryTexts;
  /** Notes on the assumptions that an illegal verdict depends on. */
  readonly remarks: (verdict: Illegal<unknown, unknown>) => readonly string[];
}

/** Formats keys and operations for a report. */
export interface HistoryTexts {
  /** Returns '' if the history has a single register without a key. */
  readonly key: (key: string) => string;
  readonly operation: (operation: Operation) => string;
}

/** The inputs and outputs of the operations must have the types of the model. This is not checked. */
export function historyOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation[],
  texts: HistoryTexts,
): History {
  const judged = operations as readonly Operation<Input, Output>[];
  return {
    model: model.name,
    operations,
    failed: 0,
    judge: (limits) => judge(judged, model, limits),
    texts,
    remarks: () => [],
  };
}
