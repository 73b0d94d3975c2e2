/** Durable actors: many instances of one XState machine, by id. See docs/library/actors.md. */

import type { AnyStateMachine, EventFromLogic, InputFrom, SnapshotFrom, StateValueFrom } from 'xstate';
import { matchesState } from 'xstate';
import { AbortError, type CallOptions, openMachine } from '../index.ts';
import { ActorFinishedError } from './actor-errors.ts';
import { addressIn, addressOf, idIn, isWakeKey, taskIdIn, wakeKey } from './addresses.ts';
import { type ActorsOptions, chartOf, type StoredPosition } from './chart.ts';
import { checkOptions, invalid } from './check-options.ts';
import { Committer } from './committer.ts';
import { type ActorState, Draft } from './draft.ts';
import { type ActorEnvironment, systemEnvironment } from './environment.ts';
import { follow } from './follow.ts';
import { type ActorRecord, actorStore, type View } from './store.ts';
import { decode, encode } from './values.ts';
import { type ActorWorker, encodeRejection, Worker, type WorkerOptions } from './worker.ts';

/** The state and context are as they are stored, before `migrate`. */
export type ListedActor = StoredPosition & {
  readonly id: string;
  readonly status: 'active' | 'done' | 'error' | 'stopped';
};

export interface ActorProblem {
  readonly id: string;
  /**
   * `event` is a timer, message or result, and blocks the actor. `task` is a promise, or a step's actions.
   */
  readonly kind: 'event' | 'task';
  readonly message: string;
}

export interface ActorMetrics {
  /** What the store holds, for all charts together. */
  readonly stored: Readonly<Record<'actors' | 'tasks' | 'messages' | 'problems', number>>;
  /** How long the oldest due timer, message or task of this chart has waited for a worker. */
  readonly overdueMs: number;
  /** Counted in this process since `openActors`: its commits, and those that another process has preceded. */
  readonly steps: number;
  readonly conflicts: number;
}

type SendOptions = { readonly key?: string | undefined };
type Input<Machine extends AnyStateMachine> =
  undefined extends InputFrom<Machine> ? [input?: InputFrom<Machine>] : [input: InputFrom<Machine>];

/**
 * Opens the actors of a machine, whose `id` names them in the store. `cluster` is a node, host, client or
 * test cluster whose members have `actorStore` in `machines`. Throws NotDurableError or InvalidOptionsError.
 */
export function openActors<Machine extends AnyStateMachine>(
  cluster: Parameters<typeof openMachine>[0],
  machine: Machine,
  options: ActorsOptions = {},
): Actors<Machine> {
  return openActorsIn(systemEnvironment, cluster, machine, options);
}

export function openActorsIn<Machine extends AnyStateMachine>(
  environment: ActorEnvironment,
  cluster: Parameters<typeof openMachine>[0],
  machine: Machine,
  options: ActorsOptions,
): Actors<Machine> {
  // A worker would lose its tasks if its renewals waited behind a backlog of steps.
  const { renew } = openMachine(cluster, actorStore, 'renewals').commands;
  const store = { ...openMachine(cluster, actorStore), renew };
  return new Actors(new Committer(store, chartOf(environment, machine, options)));
}

/**
 * An id has 1 to 512 bytes. The methods reject with the errors of a typed machine, whose `outcome` says
 * whether the call may have taken effect, and with ChartChangedError if the actor does not fit the chart.
 */
export class Actors<Machine extends AnyStateMachine, Snapshot = SnapshotFrom<Machine>> {
  readonly #committer: Committer;

  /** @internal Use `openActors`. */
  constructor(committer: Committer) {
    this.#committer = committer;
  }

  /** Creates the actor, unless the id is taken, and resolves with its snapshot. It is safe to retry. */
  async start(id: string, ...[input]: Input<Machine>): Promise<Snapshot> {
    return (await this.#committer.start(this.#addressOf(id), input)).finalSnapshot() as Snapshot;
  }

  /**
   * Resolves with the snapshot after the event, once that is durable. If the chart throws, so does this call,
   * and the event has no effect. A call with one of the actor's latest 100 keys has none either, so it is
   * safe to retry. Rejects with NoSuchActorError, ActorFinishedError, ActorStuckError or NotDurableError.
   */
  async send(id: string, event: EventFromLogic<Machine>, options: SendOptions = {}): Promise<Snapshot> {
    checkOptions('send', options, { key: 'string' });
    // A missing header or field would otherwise make all later events look like retries.
    if (options.key === '') throw invalid('Cannot use an empty key in send. Pass a unique one, or none.');
    // Such an event could pose as a timer or as the result of a promise.
    if (typeof event?.type !== 'string' || /^xstate\.(?!route$)/.test(event.type))
      throw invalid('Cannot send the event. Give it a string as its type, without the prefix "xstate.".');
    const draft = await this.#committer.deliver(this.#addressOf(id), encode('event', { event }), options.key);
    return draft.finalSnapshot() as Snapshot;
  }

  /** A linearizable read. Resolves with undefined if there is no such actor. */
  async getSnapshot(id: string): Promise<Snapshot | undefined> {
    const { record } = await this.#committer.load(this.#addressOf(id));
    return record && this.#snapshotOf(id, record);
  }

  /**
   * Yields the current snapshot and later ones, until the actor finishes or `signal` is aborted. It may skip
   * snapshots that are soon replaced. Rejects with NoSuchActorError or NodeStoppedError.
   */
  async *watch(id: string, options: CallOptions = {}): AsyncGenerator<Snapshot, void, undefined> {
    checkOptions('watch', options, { signal: 'object' });
    for await (const { record, draft } of follow(this.#committer, this.#addressOf(id), options.signal))
      yield (draft?.finalSnapshot() as Snapshot) ?? this.#snapshotOf(id, record);
  }

  /**
   * Resolves with the first snapshot of `watch` that satisfies the predicate, so wait only for states in
   * which the actor stays. Rejects like `watch`, and with ActorFinishedError or AbortError.
   */
  async waitFor(id: string, predicate: (snapshot: Snapshot) => boolean, options: CallOptions = {}) {
    for await (const snapshot of this.watch(id, options))
      if (predicate(snapshot)) return snapshot as Snapshot;
    if (options.signal?.aborted) throw new AbortError(options.signal.reason, 'refused');
    throw new ActorFinishedError('wait for another state of', this.#addressOf(id));
  }

  /**
   * Yields the actors in the order of their ids: all, or those that match `state`. It reads all, in pages.
   */
  async *list(options: { state?: StateValueFrom<Machine> } = {}): AsyncGenerator<ListedActor> {
    checkOptions('list', options, { state: 'string or object' });
    for await (const { key, text } of this.#pages('actors', `${this.#committer.name}/`)) {
      const { value, context, status } = decode<ActorState>(text).actor;
      if (options.state === undefined || matchesState(options.state, value))
        yield { id: idIn(key), value, context, status };
    }
  }

  /** Ends the actor with its children, promises and timers. It works even if the chart no longer fits. */
  async stop(id: string): Promise<void> {
    await this.#committer.change(this.#addressOf(id), (draft) => draft.stop());
  }

  /** Fires timers, delivers messages, and runs promises and actions in this process, until it is closed. */
  work(options: WorkerOptions = {}): ActorWorker {
    return new Worker(this.#committer, options);
  }

  /** Yields the events and tasks whose last attempt has failed. */
  async *problems(): AsyncGenerator<ActorProblem> {
    for await (const { key, text } of this.#pages('problems', `${this.#committer.name}/`))
      yield { id: idIn(addressIn(key)), kind: isWakeKey(key) ? 'event' : 'task', message: text };
  }

  /** Has a worker retry the actor's problems now, and apply new and edited delays. */
  async resume(id: string): Promise<void> {
    const { resume } = this.#committer.store.commands;
    await resume(wakeKey(this.#addressOf(id)));
    for await (const { key } of this.#pages('problems', `${this.#addressOf(id)}\0`)) await resume(key);
  }

  /** Gives up the actor's problems: it discards such an event or actions, and rejects such a promise. */
  async skip(id: string): Promise<void> {
    const discard = (draft: Draft, { problem, nowMs }: View) =>
      problem !== undefined && draft.pending(nowMs, { isDiscarded: true })?.();
    for await (const { key, text } of this.#pages('problems', `${this.#addressOf(id)}\0`)) {
      const message = encodeRejection(taskIdIn(key), new Error(`The task was skipped. ${text}`));
      if (isWakeKey(key)) await this.#committer.change(addressIn(key), discard);
      else await this.#committer.store.commands.finish({ key, message });
    }
  }

  async metrics(): Promise<ActorMetrics> {
    const { store, name, counts } = this.#committer;
    const [stored, { wake, work }] = await Promise.all([store.queries.count(), store.queries.dueInMs(name)]);
    return { stored, overdueMs: Math.max(0, -wake, -work), ...counts };
  }

  async *#pages(map: 'actors' | 'problems', prefix: string) {
    let after: string | undefined;
    do {
      const items = await this.#committer.store.queries.list({ map, prefix, after });
      yield* items as readonly { key: string; text: string }[];
      after = items.at(-1)?.key;
    } while (after !== undefined);
  }

  #snapshotOf(id: string, record: ActorRecord): Snapshot {
    const draft = new Draft(this.#committer.chart, this.#addressOf(id), { record, nowMs: record.atMs });
    return draft.finalSnapshot() as Snapshot;
  }

  #addressOf(id: string): string {
    return addressOf(this.#committer.name, id);
  }
}
