/**
 * The `save` option of `createActor`. As in the model checker, a step is one event, and all that the machines
 * of the actor then send each other. They run at once. Only what leaves them waits until the step is saved.
 */

import type { AnyActorLogic, AnyActorRef, AnyActorScope, EventObject, Observer, Snapshot } from 'xstate';
import * as xstate from 'xstate';
import type { Definition } from './plain-state.ts';

/** The members of XState's `Actor` that its types hide. */
export type LiveActor = AnyActorRef & {
  logic: AnyActorLogic;
  readonly options: { readonly systemId?: string; readonly syncSnapshot?: boolean };
  readonly _actorScope: AnyActorScope;
  /** Every event reaches an actor through this, also one from another system of XState. */
  _send(event: EventObject): void;
  _stop(): void;
  /** Takes the next snapshot, and then runs the effects that XState has deferred. */
  update(snapshot: Snapshot<unknown>, event: EventObject): void;
  /** Added by `adopt`. Unlike `getSnapshot`, it includes steps that are not saved yet. */
  getLatest?(): Snapshot<unknown>;
};

/** The members of XState's system that read or change the system ids. */
interface Registry {
  get(id: string): unknown;
  getAll?(): unknown;
  _set(id: string, actor: LiveActor): void;
  _unregister(actor: LiveActor): void;
}

interface Step {
  /** Undefined if the step has not reached the root machine, so that there is nothing to save. */
  context?: object;
  hasThrown?: boolean;
  /** True if an action of the step has stopped the actor. */
  isLast?: boolean;
  /** The actors that the step has reached. */
  readonly actors: Set<LiveActor>;
  readonly effects: { readonly run: () => void; readonly isCleanup: boolean }[];
}

export class SavedSteps {
  readonly #save: (context: never) => unknown;
  /** Undefined if `save` gets the whole context. */
  readonly #disk: readonly string[] | undefined;
  readonly #stopActor: () => void;
  /** What references show outside a step: the snapshots as of the latest saved one. */
  readonly #snapshots = new WeakMap<LiveActor, Snapshot<unknown>>();
  #root: LiveActor | undefined;
  #current: Step | undefined;
  /** The saved step whose effects are running. */
  #releasing: Step | undefined;
  /** The number of steps whose effects have not all run, and the end of their queue. */
  #waiting = 0;
  #queue = Promise.resolve();
  #isDiscarding = false;

  constructor(save: (context: never) => unknown, disk: Definition['disk'], stopActor: () => void) {
    if (typeof disk === 'string') throw new Error(`Cannot create the actor with \`save\`: ${disk}`);
    this.#save = disk === undefined ? save : withDisk(save, disk);
    this.#disk = disk;
    this.#stopActor = stopActor;
  }

  get isInStep(): boolean {
    return this.#current !== undefined;
  }

  get isReleasing(): boolean {
    return this.#releasing !== undefined;
  }

  /** Runs the code as a step, or as part of the one in progress. */
  run(code: (step: Step) => void): void {
    if (this.#current !== undefined) return code(this.#current);
    const step: Step = { effects: [], actors: new Set() };
    let show: () => void;
    this.#current = step;
    try {
      code(step);
      show = this.#capture(step);
    } finally {
      this.#current = undefined;
    }
    if (step.actors.size === 0 && step.effects.length === 0) return;
    this.#waiting += 1;
    // This lets `stop()` end the children before it returns, as a program that is about to exit needs.
    if (step.context === undefined && this.#waiting === 1) void this.#release(step, show);
    else this.#queue = this.#queue.then(() => this.#release(step, show));
  }

  /** Records how the step has left its actors. Returns the function that lets references show that. */
  #capture({ actors }: Step): () => void {
    const views = [...actors].map((actor) => [actor, actor.getSnapshot()] as const);
    // A new actor has nothing older to show. Only the caller of `start` or `send` can reach it this early.
    for (const [actor, snapshot] of views)
      if (!this.#snapshots.has(actor)) this.#snapshots.set(actor, snapshot);
    return () => {
      // A lost step ends the actor, and code that polls its status must learn of that.
      for (const [actor, snapshot] of views)
        this.#snapshots.set(
          actor,
          this.#isDiscarding ? { ...actor.getSnapshot(), status: 'stopped' } : snapshot,
        );
    };
  }

  /**
   * Runs an effect once all steps so far are saved. Otherwise it could reveal a state that a crash loses. A
   * cleanup also runs if its step is lost.
   */
  hold(run: () => void, { isCleanup = false } = {}): void {
    this.run(({ effects }) => effects.push({ run, isCleanup }));
  }

  /** Holds an effect of a step. Other code knows only saved steps, so its effect precedes those that wait. */
  #holdIfInStep(run: () => void): void {
    if (this.isInStep) this.hold(run);
    else this.#attempt(run);
  }

  /** The chart stops itself. Without `save`, it would not have taken the steps after that of the action. */
  discardLaterSteps(): void {
    if (this.#releasing !== undefined) this.#releasing.isLast = true;
  }

  async #release(step: Step, show: () => void): Promise<void> {
    const { context, hasThrown = false, effects } = step;
    // A step that has thrown has ended halfway, so it is lost, as in a crash.
    this.#isDiscarding ||= hasThrown;
    try {
      if (context !== undefined && !this.#isDiscarding) await this.#save(context as never);
    } catch (error) {
      this.#isDiscarding = true;
      this.#stopWith(error);
    }
    show();
    this.#releasing = step;
    for (const { run, isCleanup } of effects) if (isCleanup || !this.#isDiscarding) this.#attempt(run);
    this.#releasing = undefined;
    this.#isDiscarding ||= step.isLast === true;
    this.#waiting -= 1;
  }

  #attempt(effect: () => void): void {
    try {
      effect();
    } catch (error) {
      this.#stopWith(error);
    }
  }

  #stopWith(error: unknown): void {
    this.#stopActor();
    void Promise.reject(error);
  }

  /** Must be called for each actor of the tree before it starts, and first for the root. */
  adopt(actor: LiveActor): void {
    this.#root ??= actor;
    for (const name of ['start', '_send', '_stop'] as const) {
      const method: (event: EventObject) => void = actor[name].bind(actor);
      actor[name] = (event?: EventObject) => {
        this.run(({ actors }) => actors.add(actor) && method(event as EventObject));
        return actor;
      };
    }
    this.#hideUnsavedSteps(actor);
    if (actor === this.#root) this.#holdSystemIds(actor.system as unknown as Registry);
    this.#holdObservers(actor);
    this.#holdEmittedEvents(actor);
    if (actor === this.#root || isPure(actor.logic)) this.#reportLostEvents(actor);
    const { _actorScope: scope } = actor;
    const execute = scope.actionExecutor;
    scope.actionExecutor = (action) => {
      const { type, exec } = action;
      // XState binds its own actions. The name alone would also admit a custom action called 'xstate.emit'.
      if (!exec || (type.startsWith('xstate.') && exec.name.startsWith('bound '))) execute(action);
      else
        execute({
          ...action,
          exec: (info, params) => this.#holdAction(actor, info.context, () => exec(info, params)),
        });
    };
  }

  /** Code outside a step may confirm whatever it reads, so it must not read what a crash would lose. */
  #hideUnsavedSteps(actor: LiveActor): void {
    const latest = actor.getSnapshot.bind(actor);
    actor.getLatest = latest;
    actor.getSnapshot = () => (!this.isInStep && this.#snapshots.get(actor)) || latest();
    actor.getPersistedSnapshot = (options?: unknown) =>
      actor.logic.getPersistedSnapshot(actor.getSnapshot(), options);
  }

  /** An id changes at its position among the effects, so an exit action still finds its state's child. */
  #holdSystemIds(system: Registry): void {
    const { get, getAll, _set: set, _unregister: unregister } = system;
    const saved = new Map<string, LiveActor>();
    system.get = (id) => (this.isInStep ? get(id) : saved.get(id));
    if (getAll) system.getAll = () => (this.isInStep ? getAll() : Object.fromEntries(saved));
    system._set = (id, actor) => {
      set(id, actor);
      this.hold(() => saved.set(id, actor));
    };
    system._unregister = (actor) => {
      const id = actor.options.systemId;
      unregister(actor);
      if (id !== undefined) this.hold(() => saved.get(id) === actor && saved.delete(id));
    };
  }

  /** An observer gets all that follows the latest saved step. `waitFor` would miss the steps that wait. */
  #holdObservers(actor: LiveActor): void {
    const [subscribe, start] = [actor.subscribe.bind(actor), actor.start];
    const observers = new Set<Observer<unknown>>();
    const forward = (kind: keyof Observer<unknown>) => (value?: unknown) => {
      const notify = () => {
        for (const observer of observers) observer[kind]?.(value);
        if (kind !== 'next') actor.subscribe = subscribe;
      };
      // The stop that an action has asked for is discarded with the later steps, but it does happen.
      this.hold(notify, { isCleanup: kind === 'complete' && this.#releasing?.isLast === true });
    };
    const subscribeToSaved = (...given: Parameters<typeof xstate.toObserver<unknown>>) => {
      const observer = xstate.toObserver(...given);
      observers.add(observer);
      return { unsubscribe: () => void observers.delete(observer) };
    };
    subscribe({ next: forward('next'), error: forward('error'), complete: forward('complete') });
    actor.subscribe = subscribeToSaved;
    // For `onSnapshot`, `start` first subscribes on behalf of the parent, which must not wait.
    if (actor.options.syncSnapshot)
      actor.start = () => {
        const before = actor.subscribe;
        actor.subscribe = (observer: object) => {
          actor.subscribe = before;
          return subscribe(observer);
        };
        start();
        // XState starts the children of an initial state twice, and does not subscribe the second time.
        actor.subscribe = before;
        return actor;
      };
  }

  /** The listeners are chosen when an event is released, because held code adds its own only then. */
  #holdEmittedEvents(actor: LiveActor): void {
    const listeners = new Set<{ readonly type: string; readonly listen: (event: EventObject) => void }>();
    const listenersOf = (type: string) => [...listeners].filter((each) => each.type === type);
    actor.on = (type, listen) => {
      const listener = { type, listen };
      this.#holdIfInStep(() => listeners.add(listener));
      return { unsubscribe: () => this.#holdIfInStep(() => listeners.delete(listener)) };
    };
    actor._actorScope.emit = (event) =>
      this.#holdIfInStep(() => {
        for (const { listen } of [...listenersOf(event.type), ...listenersOf('*')]) listen(event);
      });
    actor.subscribe({ complete: () => listeners.clear(), error: () => listeners.clear() });
  }

  /** A machine runs ahead of held code. So it may have ended although XState would still deliver to it. */
  #reportLostEvents(actor: LiveActor): void {
    const [send, update] = [actor.send, actor.update.bind(actor)];
    /** True once the effects before its end have run. XState, too, drops the events of later ones. */
    let isOver = false;
    const end = () => {
      isOver = true;
    };
    actor.subscribe({ error: end });
    actor.update = (snapshot, event) => {
      if (snapshot.status !== 'active') this.hold(end);
      update(snapshot, event);
    };
    actor.send = (event) => {
      if (this.isInStep || this.#isDiscarding || isOver || actor.getLatest?.().status === 'active')
        return send(event);
      const error = new Error(
        `Cannot send '${event.type}' to '${actor.id}': it ended while the sender waited for \`save\`. ` +
          'Send the event with sendTo() in the chart, or with sendBack() in a callback.',
      );
      // After the end of the root, a failure would only end the process before its last steps are saved.
      if (this.#root?.getLatest?.().status !== 'active') console.error(error);
      else this.#stopWith(error);
    };
  }

  /** An action that throws cannot undo its saved step. So the actor ends there, as in a crash. */
  #holdAction(actor: LiveActor, context: object, action: () => void): void {
    this.hold(() => {
      // The action has the context of its place in the step, which a later assignment may have copied.
      const saved = new Set([this.#releasing?.context ?? {}, ...(actor === this.#root ? [context] : [])]);
      try {
        const checks = [...saved].flatMap((each) => watchFields(each, this.#disk));
        action();
        for (const throwIfChanged of checks) throwIfChanged();
      } catch (error) {
        this.#isDiscarding = true;
        throw error;
      }
    });
  }
}

/**
 * Lets `save` see only the `disk` fields. Any other field that came back after a restart, such as a flag for
 * a request in progress, would make a state that the model checker has not seen.
 */
function withDisk(save: (context: never) => unknown, disk: readonly string[]): (context: object) => unknown {
  const refuse = (field: string) => () => {
    throw new Error(
      `\`save\` reads '${field}'. Add it to \`disk\` in system.ts, and run: npx raftchart verify`,
    );
  };
  return (context) => {
    const saved = Object.fromEntries(Object.entries(context).filter(([field]) => disk.includes(field)));
    // Otherwise a program that names such a field would store `undefined` over its data.
    for (const field of Object.keys(context).filter((each) => !disk.includes(each)))
      Object.defineProperty(saved, field, { get: refuse(field) });
    return save(saved as never);
  };
}

/** Returns a check for each saved field. What follows a change in place would reveal what the disk lacks. */
function watchFields(context: object, disk: readonly string[] | undefined): readonly (() => void)[] {
  // A whole context may also hold actors and connections, which change all the time.
  const isData = (value: object) => disk !== undefined || containers.has(Object.getPrototypeOf(value));
  return (disk ?? Object.keys(context)).map((field) => {
    const before = contentsOf(Reflect.get(context, field), isData);
    return () => {
      const after = contentsOf(Reflect.get(context, field), isData);
      if (after.length === before.length && after.every((part, at) => Object.is(part, before[at]))) return;
      throw new Error(`A custom action has changed '${field}' after it was saved. Change it with assign().`);
    };
  });
}

const containers = new Set([null, Object.prototype, Array.prototype, Map.prototype, Set.prototype]);

/** The value, followed by all keys and values within it. */
function contentsOf(value: unknown, isData: (value: object) => boolean): readonly unknown[] {
  const contents = [value];
  const seen = new Set<object>();
  for (const part of contents) {
    if (typeof part !== 'object' || part === null || seen.has(part) || !isData(part)) continue;
    seen.add(part);
    const entries = part instanceof Map || part instanceof Set ? [...part.entries()] : Object.entries(part);
    contents.push(part instanceof Date ? part.getTime() : entries.length);
    for (const entry of entries) contents.push(...entry);
  }
  return contents;
}

/** True for a machine, and for the logic of `fromTransition`. The model checker runs only these. */
export const isPure = (logic: AnyActorLogic) =>
  'root' in logic || (logic.start === undefined && typeof logic.config === 'function');
