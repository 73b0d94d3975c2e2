/** What a generated module exports: a machine, and its steps for programs that run the effects themselves. */

import type {
  AnyActorScope,
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  EventObject,
} from 'xstate';
import * as xstate from 'xstate';
import {
  type AnyState,
  activeIn,
  type Definition,
  lineageOf,
  nodesOf,
  pathOf,
  resumableStateOf,
  snapshotOf,
} from './plain-state.ts';

export interface Chart<State extends AnyState, Event, Emitted, Input> {
  /** In milliseconds, by the name of the timer. Delays that depend on the context are not listed. */
  readonly delays: Readonly<Record<string, number>>;
  /** True if several states can be active. */
  readonly isParallel?: boolean;
  /** True if the chart has reached a top-level final state. */
  isDone?(state: State): boolean;
  start(input: Input, effects: Effects<Emitted>): State;
  /** `event` is the name of a timer that has fired, or an event. */
  step(state: State, event: Event | string, effects: Effects<Emitted>): State;
}

/** The effects that a chart requests during a step. */
export interface Effects<Emitted> {
  emit(event: Emitted): void;
  /** `delayMs` is passed if the delay is not in `delays`. */
  startTimer(timer: string, delayMs?: number): void;
  cancelTimer(timer: string): void;
  /**
   * Starts the actor `source`. Its result arrives as an event `xstate.done.actor.ID` or
   * `xstate.error.actor.ID`. If `id` is empty, the actor gets a unique one.
   */
  invoke(id: string, source: string, input: unknown): void;
  /** Stops an invoked actor, and discards its result. */
  stop(id: string): void;
  /**
   * Sends an event to another actor, or to an invoked one by its id. `cancelTimer(id)` cancels a delayed
   * event.
   */
  send(to: Receiver | string | undefined, event: object, delayMs?: number, id?: string): void;
  /** The actor that runs the chart. */
  readonly self: Receiver;
  /** The actors that the application has registered. */
  readonly system: { get(id: string): Receiver | undefined };
  /** The number of the transition that is taken, for coverage and traces. */
  took(transition: number): void;
}

/** Any actor, also one of XState. */
export interface Receiver {
  send(event: object): void;
}

/** As in XState, events without a declared type can have any fields. */
export type Loose<Event, Name = string> = EventObject extends Event ? Named<Name> : Event;
type Named<Name> = Name extends string ? AnyEventObject & { type: Name } : never;

interface TimedDefinition extends Definition {
  readonly timers: Timers;
  readonly delays: Readonly<Record<string, number>>;
}

/** `given` is a machine, or a function that creates one for each actor. */
export function chartOf<State extends AnyState, Event, Emitted, Input>(
  given: unknown,
  { isParallel = false } = {},
): Chart<State, Event, Emitted, Input> {
  const isFactory = typeof given === 'function';
  const create = (): TimedDefinition => {
    const machine: AnyStateMachine = isFactory ? given() : given;
    const timers = timersOf(machine);
    const fixed = [...timers.values()].flatMap(({ name, ms }) => (ms === undefined ? [] : [[name, ms]]));
    // XState does not read these, so a change must not seem to work.
    return { machine, isParallel, timers, delays: Object.freeze(Object.fromEntries(fixed)) };
  };
  let created: TimedDefinition | undefined;
  /** Also for the states whose own machine is unknown, because they were stored or copied. */
  const shared = () => (created ??= create());
  const define = isFactory ? create : shared;
  const definitions = new WeakMap<State, TimedDefinition>();
  const finish = (definition: TimedDefinition, snapshot: AnyMachineSnapshot) => {
    if (snapshot.status === 'error') throw snapshot.error;
    const state = resumableStateOf(definition, snapshot) as State;
    definitions.set(state, definition);
    return state;
  };
  const chart: Chart<State, Event, Emitted, Input> = {
    get delays() {
      return shared().delays;
    },
    isParallel,
    isDone: (state) => snapshotOf(definitions.get(state) ?? shared(), state).status === 'done',
    start(input, effects) {
      const definition = define();
      const { machine, timers } = definition;
      return finish(definition, machine.getInitialSnapshot(scopeOf(machine, timers, effects), input));
    },
    step(state, eventOrTimer, effects) {
      const definition = definitions.get(state) ?? shared();
      const { machine, timers } = definition;
      const snapshot = snapshotOf(definition, state);
      const event =
        typeof eventOrTimer === 'string' ? timeoutOf(eventOrTimer, timers, snapshot) : eventOrTimer;
      if (snapshot.status !== 'active' || event === undefined) return state;
      // XState's pure `transition()` would run the initial `context` and entry assignments again.
      return finish(definition, machine.transition(snapshot, event, scopeOf(machine, timers, effects)));
    },
  };
  // A copy does not get this property: `createActor` would ignore whatever the copy has replaced.
  return Object.freeze(Object.defineProperty(chart, 'definition', { get: define }));
}

/** The machine for a new actor. */
export function definitionOf(chart: object): Definition {
  if ('definition' in chart) return chart.definition as Definition;
  throw new TypeError(
    'Cannot create the actor: it needs the export of a module in generated/, not a machine or a copy. ' +
      'To vary the delays or the first context of a chart, pass them as `input`.',
  );
}

/** By the type of the timer's event. `ms` is undefined if a function computes the delay. */
type Timers = ReadonlyMap<string, { readonly name: string; readonly ms: number | undefined }>;

/** A timer has the name of its delay, and also the path of its state if another can run at the same time. */
export function timersOf({ root, implementations }: AnyStateMachine): Timers {
  const all = nodesOf(root).flatMap(({ after }) => after);
  const entries = all.map(({ source, delay, eventType }) => {
    const isShared = all.some((other) => other.delay === delay && canOverlap(source, other.source));
    const name = `${delay}`.replace(/^\d/, 'after$&') + (isShared ? ` in ${pathOf(source)}` : '');
    const ms = typeof delay === 'string' ? implementations.delays[delay] : delay;
    return [eventType, { name, ms: typeof ms === 'number' ? ms : undefined }] as const;
  });
  return new Map(entries);
}

/** True for two different states that can be active at the same time. */
function canOverlap(one: AnyStateNode, other: AnyStateNode): boolean {
  const common = lineageOf(one)
    .filter((node) => lineageOf(other).includes(node))
    .pop();
  return one !== other && (common === one || common === other || common?.type === 'parallel');
}

/** The event of the running timer with this name. */
function timeoutOf(name: string, timers: Timers, { machine, value }: AnyMachineSnapshot) {
  return activeIn(machine.root, value)
    .flatMap(({ after }) => after.map(({ eventType }) => ({ type: eventType })))
    .find(({ type }) => timers.get(type)?.name === name);
}

/** Transitions are numbered in the order in which they are written, each state before its children. */
export function watchTransitions(
  { root }: AnyStateMachine,
  { self, system }: AnyActorScope,
  took: (transition: number) => void,
): void {
  const all = nodesOf(root).flatMap(({ config, always, after, transitions, invoke, id }) => {
    const on = (...events: string[]) => events.flatMap((event) => transitions.get(event) ?? []);
    const lists: Record<string, readonly unknown[]> = {
      always: always ?? [],
      after: on(...new Set(after.map(({ eventType }) => eventType))),
      on: on(...Object.keys(config.on ?? {})),
      onDone: on(`xstate.done.state.${id}`),
      invoke: invoke.flatMap((each) =>
        ['done.actor', 'error.actor', 'snapshot'].flatMap((kind) => on(`xstate.${kind}.${each.id}`)),
      ),
    };
    return Object.keys(config).flatMap((key) => lists[key] ?? []);
  });
  system.inspect((seen) => {
    if (seen.type === '@xstate.microstep' && seen.actorRef === self)
      for (const transition of seen._transitions) took(all.indexOf(transition));
  });
}

/** By `effects.self`. A chart may send its `self` in one step, and have it compared in a later one. */
const selves = new WeakMap<object, object>();

/** A scope that runs custom actions, and hands the built-in ones to `effects`. */
function scopeOf<Emitted>(
  machine: AnyStateMachine,
  timers: Timers,
  effects: Effects<Emitted>,
): AnyActorScope {
  const parent = xstate.createEmptyActor();
  const { id, sessionId, system } = parent;
  const owner = Object(effects.self);
  const known = selves.get(owner) ?? {
    id,
    sessionId,
    toJSON: () => ({ id }),
    send: (event: object) => owner.send(event),
  };
  selves.set(owner, known);
  const self = Object.assign(known, { system, _parent: parent }) as AnyActorScope['self'];
  system.get = (name) => effects.system.get(name as string) as never;
  const builtIn = builtInActions(timers, effects, (to, targetId) => {
    if (to === parent) return effects.system.get('parent');
    return to === self ? effects.self : (targetId ?? to);
  });
  // Of XState's built-in code, only `spawn` bypasses the executor of actions.
  const refuseSpawn = () => {
    throw new Error('Cannot run spawn() in start() or step(). Use the action spawnChild, or createActor().');
  };
  const scope: AnyActorScope = {
    self,
    id,
    sessionId,
    system,
    logger: console.log,
    defer: refuseSpawn,
    emit: refuseSpawn,
    stopChild: refuseSpawn,
    actionExecutor({ type, info, params, exec }) {
      const run = type.startsWith('xstate.') ? builtIn[type] : undefined;
      if (run === undefined) exec?.(info, params);
      else run(params);
    },
  };
  watchTransitions(machine, scope, (transition) => effects.took(transition));
  return scope;
}

function builtInActions<Emitted>(
  timers: Timers,
  effects: Effects<Emitted>,
  receiverOf: (to: Receiver, targetId?: string) => Receiver | string | undefined,
  // biome-ignore lint/suspicious/noExplicitAny: XState does not export the types of these parameters.
): Record<string, (params: any) => void> {
  return {
    'xstate.emit': ({ event }) => effects.emit(event),
    'xstate.cancel': ({ sendId }) => effects.cancelTimer(timers.get(sendId)?.name ?? sendId),
    'xstate.stopChild': (child) => child && effects.stop(child.id),
    'xstate.sendTo': ({ to, targetId, event, delay, id }) =>
      effects.send(receiverOf(to, targetId), event, delay, id),
    'xstate.spawnChild'({ id = '', actorRef, src, input }) {
      if (actorRef === undefined) throw new Error(`Cannot start '${src}'. Declare it in setup({ actors }).`);
      const resolved = typeof id === 'function' ? actorRef.id : id;
      const isInline = typeof src !== 'string' || src.startsWith('xstate.invoke.');
      effects.invoke(resolved, isInline ? resolved : src, input);
    },
    'xstate.raise'({ event, delay, id }) {
      const timer = timers.get(event.type);
      if (timer !== undefined) effects.startTimer(timer.name, timer.ms === undefined ? delay : undefined);
      else if (delay !== undefined) effects.send(effects.self, event, delay, id);
    },
  };
}
