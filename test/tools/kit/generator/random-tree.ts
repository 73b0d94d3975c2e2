/**
 * Random trees of machines, reducers and work. Each machine folds all that it sees into `context.seen`, so
 * two runs have equal contexts only if they had the same events in the same order.
 */

import {
  type AnyActorLogic,
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromCallback,
  fromEventObservable,
  fromObservable,
  fromPromise,
  fromTransition,
} from 'xstate';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

// biome-ignore lint/suspicious/noExplicitAny: The chart is assembled at run time.
type Any = any;

export const events = ['A', 'B', 'C'];
const kindsOfWork = ['promise', 'callback', 'observable', 'events'] as const;

/** A promise, a callback or an observable that has started. It does nothing unless the test says so. */
export interface Work {
  readonly kind: (typeof kindsOfWork)[number];
  readonly self: AnyActorRef;
  /** Resolves a promise, sends an event from a callback, or gives the next value of an observable. */
  advance(): void;
  fail(): void;
}

/** All that is outside the tree. */
export interface Outside {
  /** Undefined for the model checker, which has no actors outside the tree. */
  readonly peer?: { send(event: object): void };
  /** A machine has handled an event. */
  saw(line: string): void;
  effect(line: string): void;
  started(work: Work): void;
  /** A callback was sent an event. */
  received(work: Work): void;
}

/** The event that work sends to its parent. */
export const progress = { type: 'B' };

/** Events carry their distance from the cause of the step, which keeps a step finite. */
const hopsOf = ({ event }: Any): number => event.hops ?? event.input?.hops ?? event.output?.hops ?? 0;
const hash = (text: string) => [...text].reduce((sum, char) => (sum * 31 + char.charCodeAt(0)) % 999_983, 7);

/** What the code of one tree knows of the other actors in it. */
interface Directory {
  /** The ids of the work whose events no machine notices. Otherwise `ref.send` would cause a later step. */
  readonly unwatched: Set<string>;
  /** The callback that has started last. */
  last?: AnyActorRef;
}

function tell(receiver: AnyActorRef | undefined, event: object, { unwatched }: Directory): void {
  if (receiver !== undefined && unwatched.has(receiver.id)) receiver.send(event);
}

function workLogic(kind: Work['kind'], outside: Outside, directory: Directory): AnyActorLogic {
  const begin = (self: AnyActorRef, advance: () => void, fail: () => void) => {
    const work = { kind, self, advance, fail };
    outside.effect(`${self.id} starts`);
    outside.started(work);
    return { work, unsubscribe: () => outside.effect(`${self.id} stops`) };
  };
  if (kind === 'promise')
    return fromPromise(
      ({ self, signal }) =>
        new Promise((resolve, reject) => {
          signal.onabort = begin(self, resolve as () => void, reject).unsubscribe;
        }),
    );
  if (kind === 'callback')
    return fromCallback(({ self, sendBack, receive, emit }) => {
      const advance = () => sendBack(progress);
      const { work, unsubscribe } = begin(self, advance, advance);
      const neighbor = directory.last;
      directory.last = self;
      const hear = (event: object) => outside.effect(`${self.id} hears ${JSON.stringify(event)}`);
      const subscriptions = [
        self._parent?.on('*', hear),
        self._parent?.on('A', hear),
        neighbor?.on('*', hear),
      ];
      tell(neighbor, { type: 'Hello' }, directory);
      receive((event) => {
        outside.effect(`${self.id} receives ${JSON.stringify(event)}`);
        emit(event);
        if (events.includes(event.type)) tell(neighbor, { type: 'Copy' }, directory);
        outside.received(work);
      });
      return () => {
        unsubscribe();
        tell(neighbor, { type: 'Bye' }, directory);
        for (const subscription of subscriptions) subscription?.unsubscribe();
      };
    });
  const observable = ({ self }: Any) => ({
    subscribe: ({ next, error }: Any) =>
      begin(
        self,
        () => next(progress),
        () => error(1),
      ),
  });
  return kind === 'events' ? fromEventObservable(observable) : fromObservable(observable);
}

/** Each child has an id, and each timer a delay, that nothing else in the tree has. */
class TreeBuilder {
  readonly #random: SeededRandom;
  readonly #outside: Outside;
  readonly #directory: Directory = { unwatched: new Set() };
  #count = 0;

  constructor(seed: number, outside: Outside) {
    this.#random = new SeededRandom(seed, 'tree');
    this.#outside = outside;
  }

  machine(depth: number): AnyStateMachine {
    const spawned = this.#child(depth);
    const own = { depth, spawned };
    const states = { one: this.#state(own), two: this.#state(own), end: { type: 'final' } };
    const config = {
      context: ({ input }: Any) => ({ seen: input.seen ?? 0 }),
      initial: 'one',
      states,
      output: ({ context }: Any) => ({ hops: context.hops + 1 }),
    };
    return createMachine(config as Any, { actors: { [spawned.id]: spawned.src } });
  }

  #unique(): number {
    this.#count += 1;
    return this.#count;
  }

  #child(depth: number) {
    const id = `child${this.#unique()}`;
    const kind = this.#random.pick([...kindsOfWork, 'reducer', ...Array(4 - 2 * depth).fill('machine')]);
    if (kind === 'machine') return { id, src: this.machine(depth + 1) };
    if (kind === 'reducer') return { id, src: fromTransition((count: number) => count + 1, 0) };
    this.#directory.unwatched.add(id);
    return { id, src: workLogic(kind, this.#outside, this.#directory) };
  }

  #state(own: { readonly depth: number; readonly spawned: { readonly id: string } }): object {
    const random = this.#random;
    const { id, src } = this.#child(own.depth);
    const actions = () => [
      this.#note(id),
      ...Array.from({ length: random.below(3) }, () => this.#action(own.depth, id, own.spawned.id)),
    ];
    const transition = () => ({
      guard: (given: Any) => hopsOf(given) < 4,
      ...(random.chance(0.4) && { target: random.chance(0.1) ? 'end' : random.pick(['one', 'two']) }),
      reenter: true,
      actions: actions(),
    });
    const invoke = {
      id,
      src,
      // The oldest XState does not free the system ids of grandchildren in time for a new one.
      ...(own.depth === 0 && { systemId: id }),
      input: (given: Any) => ({ hops: hopsOf(given) + 1 }),
      onDone: transition(),
      onError: { actions: actions() },
      ...(random.chance(0.3) && { onSnapshot: { actions: this.#note(id) } }),
    };
    if ('onSnapshot' in invoke) this.#directory.unwatched.delete(id);
    const on = Object.fromEntries(events.map((type) => [type, transition()]));
    const others = { [`xstate.error.actor.${own.spawned.id}`]: { actions: this.#note(id) } };
    const after = { [this.#unique()]: transition() };
    return { entry: actions(), exit: actions(), invoke, after, on: { ...on, ...others } };
  }

  #note(invoked: string) {
    return enqueueActions(({ context, event, system, enqueue }: Any) => {
      const { status, context: inner } = context.spawned?.getSnapshot() ?? {};
      const facts = [event.type, status, inner?.seen, system.get(invoked) !== undefined];
      const seen = hash(`${context.seen} ${facts}`);
      enqueue.assign({ seen, hops: hopsOf({ event }) });
      this.#outside.saw(`the parent of ${invoked} sees ${facts}`);
    });
  }

  #action(depth: number, invoked: string, spawned: string) {
    const { peer } = this.#outside;
    const type = this.#random.pick(events);
    const later = this.#random.chance(0.25)
      ? { delay: this.#unique(), id: `timer${this.#count}` }
      : undefined;
    const send = (receiverOf: (given: Any) => unknown) => (given: Any) => {
      const to = receiverOf(given);
      if (to === undefined) return;
      if (later === undefined) return given.enqueue.sendTo(to, { type, hops: hopsOf(given) + 1 });
      given.enqueue.cancel(later.id);
      given.enqueue.sendTo(to, { type }, later);
    };
    const stop = ({ context, enqueue }: Any) => context.spawned && enqueue.stopChild(context.spawned);
    const spawn = (given: Any) => {
      const input = { hops: hopsOf(given) + 1 };
      stop(given);
      given.enqueue(assign({ spawned: (inner: Any) => inner.spawn(spawned, { id: spawned, input }) }));
    };
    const report = ({ context, enqueue }: Any) => {
      enqueue.emit({ type, seen: context.seen });
      if (depth > 0 && peer) enqueue.sendTo(peer, { type });
    };
    // While a machine takes its first step, it has no snapshot that lists its children.
    const toInvoked = send(({ event, self }) =>
      event.input ? undefined : self.getSnapshot().children[invoked],
    );
    const toParent = send(({ self }) => (depth === 0 ? peer : self._parent));
    const all = [toInvoked, toInvoked, toParent, toParent, send(({ context }) => context.spawned)];
    const custom = ({ context, enqueue }: Any) =>
      enqueue(() => this.#outside.effect(`${type} ${context.seen}`));
    const byReference = ({ context, system, enqueue }: Any) =>
      enqueue(() => {
        this.#outside.effect(`${invoked} is registered: ${system.get(invoked) !== undefined}`);
        for (const receiver of [system.get(invoked), context.spawned])
          tell(receiver, { type, seen: context.seen }, this.#directory);
      });
    const action = this.#random.pick([...all, spawn, stop, report, custom, byReference, byReference]);
    return enqueueActions((given: Any) => hopsOf(given) < 3 && action(given));
  }
}

/** The same seed gives the same tree. Its input is `{ seen }`, as its only `disk` field. */
export const randomTree = (seed: number, outside: Outside): AnyStateMachine =>
  new TreeBuilder(seed, outside).machine(0);
