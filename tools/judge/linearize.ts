/**
 * Searches for a linearization of one partition, with the algorithm of Wing and Gong and Lowe's cache of
 * visited configurations. It linearizes ("places") one operation at a time. A candidate must have been called
 * before any remaining operation returned. If no candidate is legal, the search backtracks. An operation is
 * called "known" or "unknown" according to whether its outcome is known.
 */
import type { Budget } from './budget.ts';
import { EntryList } from './entry-list.ts';
import { LinearizedSet } from './linearized-set.ts';
import type { Model, Nature } from './model.ts';
import { type Operation, UNKNOWN } from './operation.ts';
import { Relevance } from './relevance.ts';
import {
  addedBefore,
  firstUnused,
  insert,
  type StartState,
  startAt,
  type Timeline,
  timelineOf,
} from './sorted-operations.ts';
import { ILLEGAL, StateTable } from './state-table.ts';
import { Visited } from './visited.ts';

/** Why a partition has no linearization. */
export interface SearchFailure<Input, Output> {
  /** The longest legal order that was found. */
  readonly longest: readonly Operation<Input, Output>[];
  /** The remaining operation that returns first. It cannot follow `longest`. */
  readonly unplaceable: Operation<Input, Output>;
}

/** Sentinel values of a frame's cursor: nothing has been tried yet, or nothing is left to try. */
const START = -1;
const DONE = -2;

const NONE = -1;

/** The lookahead of `#isDeadEnd`, in entries. A longer one would cost time and rarely prune more. */
const MAX_ENTRIES_AHEAD = 100;

export class Search<State, Input, Output> {
  readonly #timeline: Timeline<Input, Output>;
  readonly #budget: Budget;
  readonly #states: StateTable<State, Input, Output>;
  readonly #natures: readonly Nature[];
  readonly #relevance: Relevance<Input, Output>;
  readonly #list: EntryList;
  readonly #placed: LinearizedSet;
  readonly #visited: Visited;
  // The search stack has one frame per placed known operation, plus one for the next. For each frame, these
  // arrays hold its operation, the next entry to try, its start states, and the index of the current start
  // state.
  readonly #frameOperations: Int32Array;
  readonly #cursors: Int32Array;
  readonly #startStates: StartState[][] = [[startAt(0, [])]];
  readonly #startIndexes: Int32Array;
  readonly #canPreclude: boolean;
  /** The number of placed known operations. */
  #depth = 0;
  #maxDepth = -1;
  #failure: SearchFailure<Input, Output> | undefined;

  constructor(
    operations: readonly Operation<Input, Output>[],
    model: Model<State, Input, Output>,
    budget: Budget,
  ) {
    this.#timeline = timelineOf(operations);
    this.#budget = budget;
    this.#states = new StateTable(model);
    const { known, order } = this.#timeline;
    this.#natures = known.map(({ input, output }) => model.nature(input, output));
    this.#relevance = new Relevance(this.#timeline, model, this.#natures);
    this.#canPreclude =
      model.precludes !== undefined &&
      this.#timeline.unknown.every(({ input, output }) => model.nature(input, output) !== 'overwrites');
    this.#list = new EntryList(order);
    this.#placed = new LinearizedSet(known.length);
    this.#visited = new Visited(budget.bytes);
    this.#frameOperations = new Int32Array(known.length + 1);
    this.#cursors = new Int32Array(known.length + 1).fill(START);
    this.#startIndexes = new Int32Array(known.length + 1);
  }

  /** Call it once. Returns 'undecided' if a limit of the budget was reached. */
  run(): 'ok' | 'illegal' | 'undecided' {
    while (this.#depth < this.#list.count) {
      const isPlaced = this.#placeNext();
      if (this.#budget.exhausted !== undefined) return 'undecided';
      if (isPlaced) continue;
      if (this.#depth > this.#maxDepth) this.#recordFailure();
      if (this.#depth === 0) return 'illegal';
      this.#removeLast();
    }
    return 'ok';
  }

  /** Available after `run` has returned 'illegal'. */
  get failure(): SearchFailure<Input, Output> {
    if (this.#failure === undefined)
      throw new RangeError('Cannot explain a failure: the search has not failed.');
    return this.#failure;
  }

  /** Places one more known operation. Returns false if every possible one has been tried. */
  #placeNext(): boolean {
    const depth = this.#depth;
    const startStates = this.#startStates[depth] as StartState[];
    for (;;) {
      const start = startStates[this.#startIndexes[depth] as number];
      if (start === undefined) return false;
      if (this.#cursors[depth] === START) this.#cursors[depth] = this.#list.first;
      else if (this.#tryCalls(start)) return true;
      else {
        if (this.#cursors[depth] !== DONE) this.#placeUnknown(start, startStates);
        this.#startIndexes[depth] = (this.#startIndexes[depth] as number) + 1;
        this.#cursors[depth] = START;
        continue;
      }
      const observer = this.#legalObserver(start);
      if (observer === NONE) continue;
      this.#cursors[depth] = DONE;
      if (this.#place(observer, start.state, start.used)) return true;
    }
  }

  /**
   * Finds a read-only operation that is legal now. Any linearization can be reordered to have it at this
   * position, so no other candidate needs to be tried.
   */
  #legalObserver(start: StartState): number {
    const { known } = this.#timeline;
    for (let entry = this.#list.first; entry < this.#list.count; entry = this.#list.after(entry)) {
      if (this.#natures[entry] !== 'observes') continue;
      const { input, output } = known[entry] as Operation<Input, Output>;
      this.#budget.countStep();
      if (this.#states.step(start.state, input, output) !== ILLEGAL) return entry;
    }
    return NONE;
  }

  #tryCalls(start: StartState): boolean {
    const depth = this.#depth;
    const { known } = this.#timeline;
    let entry = this.#cursors[depth] as number;
    if (entry < 0 || entry >= this.#list.count) return false;
    const unseen = this.#unseenWrite();
    while (entry < this.#list.count) {
      const operation = entry;
      entry = this.#list.after(entry);
      const nature = this.#natures[operation];
      if (nature === 'observes') continue;
      if (nature === 'overwrites' && unseen !== NONE && unseen !== operation) continue;
      this.#budget.countStep();
      const { input, output } = known[operation] as Operation<Input, Output>;
      const state = this.#states.step(start.state, input, output);
      this.#cursors[depth] = entry;
      if (state === ILLEGAL || this.#isDeadEnd(state, operation)) continue;
      if (this.#place(operation, state, start.used)) return true;
    }
    return false;
  }

  /**
   * True if this state makes a remaining read impossible to place. Only an overwrite that is called before
   * the read returns can precede it. If the read depends on none of those, it must be explained by this
   * state, and `precludes` reports whether that is impossible.
   */
  #isDeadEnd(state: number, operation: number): boolean {
    if (!this.#canPreclude) return false;
    const { count } = this.#list;
    const { known } = this.#timeline;
    const overwriting: Operation<Input, Output>[] = [];
    let entry = this.#list.first;
    for (
      let ahead = 0;
      ahead < MAX_ENTRIES_AHEAD && entry < 2 * count;
      ahead++, entry = this.#list.after(entry)
    ) {
      const nature = this.#natures[entry < count ? entry : entry - count];
      if (entry < count && nature === 'overwrites' && entry !== operation)
        overwriting.push(known[entry] as Operation<Input, Output>);
      if (entry < count || nature !== 'observes') continue;
      const observer = known[entry - count] as Operation<Input, Output>;
      if (overwriting.some((cause) => this.#states.dependsOn(observer, cause))) continue;
      if (this.#states.precludes(state, observer)) return true;
    }
    return false;
  }

  /**
   * Finds a candidate write whose value no operation returns. Such a write is unobservable if another write
   * follows it directly. So if several writes are candidates, it is placed first, and the others need not be
   * tried at this position.
   */
  #unseenWrite(): number {
    let found = NONE;
    let overwriting = 0;
    for (let entry = this.#list.first; entry < this.#list.count; entry = this.#list.after(entry)) {
      if (this.#natures[entry] !== 'overwrites') continue;
      overwriting += 1;
      if (found === NONE && this.#relevance.isUnseen(entry)) found = entry;
    }
    return overwriting > 1 ? found : NONE;
  }

  /** Places an operation. Returns false if the new configuration was visited before, or cannot be stored. */
  #place(operation: number, state: number, used: readonly number[]): boolean {
    this.#placed.add(operation);
    const entered = this.#visited.add(this.#placed, state, used);
    if (entered !== 'new') {
      if (entered === 'full') this.#budget.exhaust('memory');
      this.#placed.delete(operation);
      return false;
    }
    this.#list.remove(operation);
    this.#frameOperations[this.#depth] = operation;
    this.#depth += 1;
    this.#startStates[this.#depth] = [startAt(state, used)];
    this.#startIndexes[this.#depth] = 0;
    this.#cursors[this.#depth] = START;
    return true;
  }

  #removeLast(): void {
    this.#depth -= 1;
    const operation = this.#frameOperations[this.#depth] as number;
    this.#list.restore(operation);
    this.#placed.delete(operation);
  }

  /**
   * Appends the states that one more unknown operation leads to. Appending makes this breadth-first: states
   * that need fewer unknown operations are tried first.
   */
  #placeUnknown(start: StartState, startStates: StartState[]): void {
    const { unknown } = this.#timeline;
    if (unknown.length === 0) return;
    const next: number[] = [];
    for (let entry = this.#list.first; entry < this.#list.count; entry = this.#list.after(entry))
      next.push(entry);
    const time = this.#firstToReturn().return ?? Number.POSITIVE_INFINITY;
    for (const group of this.#relevance.groupsFor(next)) {
      const operation = firstUnused(this.#timeline, group, start.used, time);
      if (operation === undefined) continue;
      const { input } = unknown[operation] as Operation<Input, Output>;
      this.#budget.countStep();
      const state = this.#states.step(start.state, input, UNKNOWN);
      if (state === ILLEGAL || state === start.state) continue;
      const used = insert(start.used, operation);
      const entered = this.#visited.add(this.#placed, state, used);
      if (entered === 'full') this.#budget.exhaust('memory');
      if (entered === 'new') startStates.push({ state, used, added: operation, previous: start });
    }
  }

  /**
   * The remaining operation that returns first. No operation that is called after this return can come before
   * it.
   */
  #firstToReturn(): Operation<Input, Output> {
    let entry = this.#list.first;
    while (entry < this.#list.count) entry = this.#list.after(entry);
    return this.#timeline.known[entry - this.#list.count] as Operation<Input, Output>;
  }

  #recordFailure(): void {
    const { known, unknown } = this.#timeline;
    this.#maxDepth = this.#depth;
    const longest: Operation<Input, Output>[] = [];
    for (let depth = 0; depth < this.#depth; depth++) {
      const start = this.#startStates[depth]?.[this.#startIndexes[depth] as number];
      for (const added of addedBefore(start)) longest.push(unknown[added] as Operation<Input, Output>);
      longest.push(known[this.#frameOperations[depth] as number] as Operation<Input, Output>);
    }
    this.#failure = { longest, unplaceable: this.#firstToReturn() };
  }
}
