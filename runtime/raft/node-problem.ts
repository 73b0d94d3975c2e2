/** Problems of one server that it reports: with user code, or with its disk. The server goes on. */

import { ignoreRejection } from './effects/machine-answer.ts';
import { formatThrown } from './format-value.ts';

export interface NodeProblem {
  /**
   * `slowStateMachine`: the state machine has blocked the event loop, so votes and heartbeats were late.
   * `snapshotRefused`: the state machine did not return a snapshot, so the log cannot be compacted.
   * `incompleteStateMachine`: it has only one half of an optional feature, such as snapshot() without restore().
   * `commandSkipped`: a committed command was written for another kind of state machine.
   * `callbackFailed`: a callback has thrown, or its promise has rejected.
   * `diskFull`: the disk lacks space for entries or for a snapshot. `diskHasRoom`: it has space again.
   * `damagedPart`: a host cannot read its replica of a shard and replaces it, or the replica has stopped itself.
   */
  readonly kind:
    | 'slowStateMachine'
    | 'snapshotRefused'
    | 'incompleteStateMachine'
    | 'commandSkipped'
    | 'callbackFailed'
    | 'diskFull'
    | 'diskHasRoom'
    | 'damagedPart';
  /** The problem is not about another server. */
  readonly peer: null;
  /** One or two sentences: what happened, and what to do. */
  readonly detail: string;
}

export type ReportProblem = (problem: NodeProblem) => void;

/**
 * The same function, but it never throws, and its promise never rejects: both errors are reported. `name` is
 * the name of the option. Errors of `report` itself are lost.
 */
export function guardedCallback<Arguments extends readonly unknown[]>(
  name: string,
  callback: ((...args: Arguments) => unknown) | undefined,
  report: ReportProblem = () => {},
): (...args: Arguments) => void {
  const onThrown = (cause: unknown) => {
    const detail = `${name} has thrown ${formatThrown(cause)}. The server goes on. Correct ${name}.`;
    report({ kind: 'callbackFailed', peer: null, detail });
  };
  return (...args) => {
    try {
      ignoreRejection(callback?.(...args), onThrown);
    } catch (cause) {
      onThrown(cause);
    }
  };
}
