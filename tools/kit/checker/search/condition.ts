/** Evaluates a user's condition, and caches its results by the states of the actors that it reads. */

import type { AnyMachineSnapshot } from 'xstate';
import { messageOf } from '../actor-runner.ts';
import { withReads } from '../condition-reads.ts';
import { UnknownState } from '../known-states.ts';
import type { MissingFields } from '../missing-fields.ts';
import type { Now, System } from '../system.ts';
import { SystemMistake } from '../system-mistake.ts';

type AnyNow = Now<System['actors']>;

/** Converts the numbers of local states to what a condition receives. */
export interface Snapshots {
  readonly actors: readonly string[];
  readonly missingFields: MissingFields | undefined;
  of(local: number): AnyMachineSnapshot;
}

/** A decision tree. A pure function that has read the same states so far reads the same slot next. */
interface Decision<Result> {
  next?: { readonly slot: number; readonly branches: Map<number, Decision<Result>> };
  known?: Evaluation<Result>;
}

interface Evaluation<Result> {
  readonly result: Result;
  readonly hasReadChild: boolean;
}

export class Condition<Result> {
  readonly title: string;
  /** The indexes of the actors that any evaluation has read. */
  readonly read = new Set<number>();
  /** The fields of contexts that any evaluation has read. */
  readonly fields = new Set<PropertyKey>();
  /** True if an evaluation has read two snapshots: of different actors, or before and after a step. */
  readsSeveral = false;
  readonly #compute: (now: AnyNow, before: AnyNow) => Result;
  readonly #snapshots: Snapshots;
  readonly #reads = { fields: this.fields, hasChild: false };
  readonly #root: Decision<Result> = {};

  constructor(title: string, compute: (now: AnyNow, before: AnyNow) => Result, snapshots: Snapshots) {
    this.title = title;
    this.#compute = compute;
    this.#snapshots = snapshots;
  }

  /** `slots` has the local state of each actor, followed by those before the step if there was one. */
  in(slots: readonly number[]): Result {
    return this.#evaluationIn(slots).result;
  }

  /** Within a step, a child is ahead of its parent by its responses, so what reads one has no result. */
  withinStep(slots: readonly number[]): Result | undefined {
    try {
      const { result, hasReadChild } = this.#evaluationIn(slots);
      return hasReadChild ? undefined : result;
    } catch (cause) {
      if (this.#reads.hasChild) return undefined;
      throw cause;
    }
  }

  #evaluationIn(slots: readonly number[]): Evaluation<Result> {
    let decision: Decision<Result> | undefined = this.#root;
    while (decision?.next !== undefined)
      decision = decision.next.branches.get(slots[decision.next.slot] as number);
    return decision?.known ?? this.#evaluate(slots);
  }

  #evaluate(slots: readonly number[]): Evaluation<Result> {
    const { actors, missingFields } = this.#snapshots;
    const snapshotIn = (slot: number) => this.#snapshots.of(slots[slot] as number);
    const order = new Set<number>();
    const compute = () =>
      this.#computeWith((slot) => {
        order.add(slot);
        this.read.add(slot % actors.length);
        return snapshotIn(slot);
      });
    this.#reads.hasChild = false;
    const result = withReads(this.#reads, () => withTitle(this.title, compute));
    missingFields?.record(this.title, () =>
      this.#computeWith((slot) => missingFields.copyOf(snapshotIn(slot))),
    );
    this.readsSeveral ||= order.size > 1;
    let decision = this.#root;
    for (const slot of order) {
      decision.next ??= { slot, branches: new Map() };
      const { branches } = decision.next;
      decision = branches.get(slots[slot] as number) ?? {};
      branches.set(slots[slot] as number, decision);
    }
    decision.known = { result, hasReadChild: this.#reads.hasChild };
    return decision.known;
  }

  #computeWith(snapshotIn: (slot: number) => AnyMachineSnapshot): Result {
    const { actors } = this.#snapshots;
    const viewAt = (offset: number) => {
      const view = {};
      for (const [actor, name] of actors.entries())
        Object.defineProperty(view, name, { get: () => snapshotIn(offset + actor), enumerable: true });
      return view;
    };
    return this.#compute(viewAt(0), viewAt(actors.length));
  }
}

function withTitle<Result>(title: string, compute: () => Result): Result {
  try {
    return compute();
  } catch (cause) {
    if (cause instanceof SystemMistake) throw cause;
    if (cause instanceof UnknownState)
      throw new SystemMistake(`The condition '${title}' refers to ${cause.message}.`, cause.fix, cause);
    throw new SystemMistake(
      `The condition '${title}' throws: ${messageOf(cause)}`,
      'Make it handle every state, including the initial one, in which fields may still be empty.',
      cause,
    );
  }
}
