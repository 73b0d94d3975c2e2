/** The operations of one partition, sorted and numbered for the search. */

import { type Operation, UNKNOWN } from './operation.ts';

export interface Timeline<Input, Output> {
  /** The operations with a known outcome, in call order. The search identifies them by their index. */
  readonly known: readonly Operation<Input, Output>[];
  /** The calls (i) and returns (count + i) of `known`, in time order. On a tie, calls come before returns. */
  readonly order: Int32Array;
  /**
   * The operations with an unknown outcome, in groups with the same input, and in call order. The search
   * tries only the first unused operation of a group: it was called first and never returns, so it can
   * replace any other one of the group.
   */
  readonly unknown: readonly Operation<Input, Output>[];
  /** The index in `unknown` of the first operation of each group, and the length of `unknown` at the end. */
  readonly groups: readonly number[];
}

export function timelineOf<Input, Output>(
  operations: readonly Operation<Input, Output>[],
): Timeline<Input, Output> {
  const byCall = [...operations].sort((one, other) => one.call - other.call);
  const known = byCall.filter(({ output }) => output !== UNKNOWN);
  const grouped = groupsOf(byCall.filter(({ output }) => output === UNKNOWN));
  return { known, order: orderOf(known), unknown: grouped.flat(), groups: startsOf(grouped) };
}

function groupsOf<Input, Output>(operations: readonly Operation<Input, Output>[]) {
  const groups = new Map<string, Operation<Input, Output>[]>();
  for (const operation of operations) {
    const name = JSON.stringify(operation.input);
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [operation]);
    else group.push(operation);
  }
  return [...groups.values()];
}

function startsOf(groups: readonly (readonly unknown[])[]): readonly number[] {
  const starts = [0];
  let end = 0;
  for (const group of groups) {
    end += group.length;
    starts.push(end);
  }
  return starts;
}

function orderOf(known: readonly Operation[]): Int32Array {
  const count = known.length;
  const ends = known.map((operation) => operation.return ?? Number.POSITIVE_INFINITY);
  const byReturn = Array.from(ends.keys()).sort(
    (one, other) => (ends[one] as number) - (ends[other] as number),
  );
  const order = new Int32Array(2 * count);
  let call = 0;
  let end = 0;
  for (const operation of byReturn) {
    const time = ends[operation] as number;
    while (call < count && (known[call] as Operation).call <= time) order[end++] = call++;
    order[end++] = count + operation;
  }
  return order;
}

/** A state in which the search tries the next known operation, and the unknown operations that led to it. */
export interface StartState {
  /** The number of the state. */
  readonly state: number;
  /** All unknown operations that are placed, in ascending order. */
  readonly used: readonly number[];
  /** The unknown operation that led to this state. Undefined if a known operation did. */
  readonly added: number | undefined;
  /** The state before `added`. */
  readonly previous: StartState | undefined;
}

/** The state after a known operation. */
export const startAt = (state: number, used: readonly number[]): StartState => ({
  state,
  used,
  added: undefined,
  previous: undefined,
});

/**
 * Operations with an unknown outcome are optional, so the search places one only if no known operation is
 * legal without it. Returns the first one of the group that is not placed yet; undefined if it was called
 * after `time`.
 */
export function firstUnused(
  { groups, unknown }: Timeline<unknown, unknown>,
  group: number,
  used: readonly number[],
  time: number,
): number | undefined {
  const start = groups[group] as number;
  const end = groups[group + 1] as number;
  let operation = start;
  for (const other of used) if (other >= start && other < end) operation += 1;
  return operation < end && (unknown[operation] as Operation).call <= time ? operation : undefined;
}

export function insert(used: readonly number[], operation: number): readonly number[] {
  let at = used.length;
  while (at > 0 && (used[at - 1] as number) > operation) at -= 1;
  return [...used.slice(0, at), operation, ...used.slice(at)];
}

/** The unknown operations that were placed since the last known one, in order. */
export function addedBefore(start: StartState | undefined): readonly number[] {
  return start?.added === undefined ? [] : [...addedBefore(start.previous), start.added];
}
