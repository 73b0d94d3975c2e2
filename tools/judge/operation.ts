/** One operation of a history, as its client observed it. */

/** The output of an operation if it is unknown whether it took effect. */
export const UNKNOWN: unique symbol = Symbol('unknown');

export type Unknown = typeof UNKNOWN;

export interface Operation<Input = unknown, Output = unknown> {
  /** Only for the report. A client may have several operations in progress. */
  readonly client: string | number;
  /**
   * Plain JSON data. Two operations with unknown outcomes are interchangeable if their inputs have the same
   * JSON.
   */
  readonly input: Input;
  /**
   * The result, or {@link UNKNOWN}. An operation with an unknown output may take effect at any time after
   * `call`, or never, whatever `return` is. Leave an operation out of the history if it certainly had no
   * effect.
   */
  readonly output: Output | Unknown;
  /** The time of the call: a finite number in any unit, from one clock for the whole history. */
  readonly call: number;
  /**
   * The time of the response, with `call <= return`. Null only if the output is unknown. Two operations are
   * concurrent if one is called at exactly the time at which the other returns.
   */
  readonly return: number | null;
}

/** Returns why the timestamps of an operation are invalid, or undefined. `shown` formats a timestamp. */
export function faultOf(operation: Operation, shown: (time: number) => string = String): string | undefined {
  if (!Number.isFinite(operation.call)) return `its call is ${operation.call}: give a finite time`;
  if (operation.return === null) {
    return operation.output === UNKNOWN ? undefined : 'it has an output but no return: say when it returned';
  }
  if (operation.return >= operation.call) return undefined;
  const [end, call] = [shown(operation.return), shown(operation.call)];
  return `it returns at ${end}, before its call at ${call}: use one clock for both`;
}
