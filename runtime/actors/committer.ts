/** The one way to change an actor: compute a step here, and commit it unless another process was first. */

import { EventEmitter } from 'node:events';
import { toObserver } from 'xstate';
import type { OpenedMachine } from '../index.ts';
import { ActorFinishedError, ActorStuckError, NoSuchActorError } from './actor-errors.ts';
import { taskKey } from './addresses.ts';
import { Batcher } from './batcher.ts';
import type { Chart } from './chart.ts';
import { Draft } from './draft.ts';
import { pause } from './environment.ts';
import type { ActorRecord, actorStore, Change, ClaimedTask, Committed, View } from './store.ts';

type Opened = OpenedMachine<typeof actorStore>;
export type Store = Opened & Pick<Opened['commands'], 'renew'>;

/** What a worker in this process offers, so that it needs no command to learn of a step. */
export interface LocalWorker {
  /** Keeps room for up to `count` tasks. Undefined if it has none. */
  reserve(count: number): Change['claim'];
  /** Frees the room that was reserved, and runs the tasks that were claimed. */
  accept(reserved: number, tasks: readonly ClaimedTask[]): void;
  cancel(key: string): void;
  isRunning(address: string): boolean;
  /** Makes it look at the queue now. */
  poll(): void;
}

/** `draft` has the snapshot, if this process has taken the step. */
export type Step = { readonly record: ActorRecord; readonly draft?: Draft };

/** May be called several times, each time with a new draft. Returns undefined to commit nothing. */
type Edit = (draft: Draft, view: View) => Change | undefined;
type Updated = { readonly draft: Draft; readonly committed?: Committed };

/** The cache is emptied whenever this much has been added. A record counts as at least 1 KiB. */
const MAX_CACHED_CHARACTERS = 8 * 1024 * 1024;
const MAX_CONFLICT_PAUSE_MS = 100;

export class Committer {
  readonly store: Store;
  readonly chart: Chart;
  /** The id of the chart's machine. */
  readonly name: string;
  readonly workers = new Set<LocalWorker>();
  /** Emits each committed `Step`, under the address of its actor. */
  readonly steps = new EventEmitter().setMaxListeners(0);
  readonly counts = { steps: 0, conflicts: 0 };
  /** New actors have their own batches, or they would use a full store's reserve along with the others. */
  readonly #batchers: Record<'starts' | 'steps', Batcher>;
  /** What this process has last committed for each actor. It may be outdated. */
  readonly #cache = new Map<string, ActorRecord>();
  #cachedCharacters = 0;
  /** The last call for each actor that has one under way. */
  readonly #turns = new Map<string, Promise<unknown>>();

  constructor(store: Store, chart: Chart) {
    const { commit } = store.commands;
    this.store = store;
    this.chart = chart;
    this.name = chart.machine.id;
    this.#batchers = {
      starts: new Batcher(chart.environment, commit),
      steps: new Batcher(chart.environment, commit),
    };
  }

  async load(address: string): Promise<View> {
    const view = await this.store.queries.load(address);
    // A test has moved the clock, and should not have to wait for the next poll.
    if ((view.record?.dueMs ?? Number.POSITIVE_INFINITY) <= view.nowMs)
      for (const worker of this.workers) worker.poll();
    return view;
  }

  /** Does nothing if the actor exists. */
  async start(address: string, input: unknown): Promise<Draft> {
    const edit: Edit = (draft, { record }) => (record ? undefined : draft.toChange(() => draft.start(input)));
    const guess = { nowMs: 0, isGuess: true };
    return (await this.#inTurn(address, () => this.#update(address, edit, guess))).draft;
  }

  /** Changes an actor, unless it has finished. Resolves with true if it then has a message or timer due. */
  async change(address: string, step: (draft: Draft, view: View) => void): Promise<boolean> {
    const edit: Edit = (draft, view) => {
      if (view.record === undefined) throw new NoSuchActorError(address);
      return view.record.isFinished ? undefined : draft.toChange(() => step(draft, view));
    };
    return (await this.#inTurn(address, () => this.#update(address, edit))).committed?.isDue === true;
  }

  /** Delivers the message after those that were pending, unless an earlier one had the same `key`. */
  deliver(address: string, message: string, key?: string): Promise<Draft> {
    /** What becomes due after the first read may wait, or a busy mailbox would starve this call. */
    let untilMs: number | undefined;
    let pending: ReturnType<Draft['pending']>;
    const edit: Edit = (draft, { record, nowMs, problem, isParked, isGuess }) => {
      pending = undefined;
      if (record === undefined) throw new NoSuchActorError(address);
      if (key !== undefined && draft.hasKey(key)) return undefined;
      if (record.isFinished) throw new ActorFinishedError('send to', address);
      // The event that has killed the workers would kill this process too.
      if (isParked) throw new ActorStuckError(address, problem);
      if (!isGuess) untilMs ??= nowMs;
      pending = draft.pending(untilMs ?? nowMs);
      if (pending === undefined) return draft.toChange(() => draft.deliver(message, key));
      try {
        return draft.toChange(pending);
      } catch (error) {
        throw new ActorStuckError(address, error);
      }
    };
    return this.#inTurn(address, async () => {
      for (let record = this.#cache.get(address); ; record = undefined) {
        const guess = record && { record, nowMs: record.atMs, isGuess: true };
        const { draft } = await this.#update(address, edit, guess);
        if (pending === undefined) return draft;
      }
    });
  }

  /** The calls of this process for one actor run in order, so they do not conflict with each other. */
  #inTurn<Result>(address: string, run: () => Promise<Result>): Promise<Result> {
    const result = this.#turns.get(address)?.then(run, run) ?? run();
    const forget = () => this.#turns.get(address) === result && this.#turns.delete(address);
    this.#turns.set(address, result);
    result.then(forget, forget);
    return result;
  }

  /** A `guess` saves the read. Only a commit confirms it, so any other outcome is computed again. */
  async #update(address: string, edit: Edit, guess?: View): Promise<Updated> {
    for (let conflicts = 0, view = guess ?? (await this.load(address)); ; view = await this.load(address)) {
      const draft = new Draft(this.chart, address, view);
      let change: Change | undefined;
      try {
        change = edit(draft, view);
        if (change === undefined && !view.isGuess) return { draft };
      } catch (error) {
        if (!view.isGuess) throw error;
      }
      const committed = change && (await this.#commit(change, draft));
      if (committed) return { draft, committed };
      const { environment } = this.chart;
      if (++conflicts > 2)
        await pause(environment, environment.random() * Math.min(2 ** conflicts, MAX_CONFLICT_PAUSE_MS));
    }
  }

  async #commit(change: Change, draft: Draft): Promise<Committed | null> {
    const { address, added } = change;
    const [worker] = this.workers;
    const claim = worker?.reserve(added.length);
    const isKnown = this.#cache.delete(address);
    let committed: Committed | null = null;
    try {
      const batcher = this.#batchers[change.expected === undefined ? 'starts' : 'steps'];
      committed = await batcher.commit({ claim, ...change });
    } finally {
      const claimed = committed === null ? [] : added.slice(0, claim?.count ?? 0);
      const tasks = claimed.map(({ id, work }) => ({ key: taskKey(address, id), work, failures: 0 }));
      if (claim !== undefined) worker?.accept(claim.count, tasks);
    }
    this.counts[committed === null ? 'conflicts' : 'steps'] += 1;
    if (committed === null) return null;
    const isFinished = change.retainMs === undefined ? undefined : true;
    const record = { etag: change.etag, state: change.state, atMs: committed.atMs, isFinished } as const;
    if (!isFinished) this.#remember(address, record);
    this.steps.emit(address, { record, draft } satisfies Step);
    for (const id of change.removed) for (const each of this.workers) each.cancel(taskKey(address, id));
    const { inspect } = this.chart;
    // In a microtask, so that an inspector that throws cannot make a committed call fail.
    for (const event of inspect ? draft.inspected(isKnown) : [])
      queueMicrotask(() => toObserver(inspect).next?.(event));
    return committed;
  }

  #remember(address: string, record: ActorRecord): void {
    this.#cachedCharacters += Math.max(record.state.length, 1024);
    if (this.#cachedCharacters > MAX_CACHED_CHARACTERS) {
      this.#cache.clear();
      this.#cachedCharacters = 0;
    }
    this.#cache.set(address, record);
  }
}
