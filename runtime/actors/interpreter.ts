/**
 * Runs one step of a stored actor and its children in XState's own interpreter, and records the effects
 * instead of executing them. This is the only file that relies on internals of XState 5.
 */

import type { AnyActor, AnyActorLogic, AnyActorScope, AnyEventObject, AnyMachineSnapshot } from 'xstate';
import { type AnyStateMachine, type AnyStateNode, createActor, type InspectionEvent } from 'xstate';
import { ChartChangedError, NotDurableError } from './actor-errors.ts';
import { addressOf, chartIn, idIn } from './addresses.ts';
import type { ActorEnvironment } from './environment.ts';
import { isPlain, Reference } from './values.ts';

export type Outcome = { status: 'done'; output?: unknown } | { status: 'error'; error?: unknown };

/** A machine or a promise. This format is ours, so that it outlasts XState's persisted snapshots. */
export interface StoredActor {
  status: 'active' | 'done' | 'error' | 'stopped';
  output?: unknown;
  error?: unknown;
  value?: AnyMachineSnapshot['value'];
  context?: unknown;
  /** By the id of a history state, the ids of the states that it remembers. */
  history?: Record<string, string[]> | undefined;
  /** With parallel states: the ids of the active states. XState takes `always` transitions in this order. */
  order?: string[] | undefined;
  children?: Record<string, StoredActor> | undefined;
  /** For a child: its name in the parent's `actors`. */
  src?: string | undefined;
  systemId?: string | undefined;
  /** A state has invoked this child. Otherwise it was spawned. */
  isInvoked?: true;
  /** For a running promise: the id of its task. */
  task?: string | undefined;
}

export interface Timer {
  id?: string | undefined;
  delayMs: number;
  /** Undefined until the step that has started the timer is committed. */
  sinceMs?: number | undefined;
  event: AnyEventObject;
  /** The actor that has started it, which also gets the event unless `to` is set. */
  from: AnyActor;
  to?: AnyActor | Reference | undefined;
  /** An `after` that has fired while its state stays active. It is kept so that it is not started again. */
  isSpent?: true | undefined;
}

/** `source` has the names in `actors` that lead from the root machine to the logic of `self`. */
type Origin = { readonly self: Reference; readonly source: readonly string[] };
export type PromiseCall = Origin & { input: unknown };
export type ActionCall = Origin & { type: string; params: unknown; context: unknown; event: unknown };

/** Converts what an earlier version has stored for one machine. */
export type Convert = (stored: StoredActor, machineId: string) => StoredActor;

type Member = Origin & { readonly logic: AnyActorLogic };
type Action = Parameters<AnyActorScope['actionExecutor']>[0];

const AFTER = 'xstate.after.';
const SETTLE = 'raftchart.settle';
/** XState's `ProcessingStatus` of an actor that was started and not stopped. */
const RUNNING = 1;
const USES_SNAPSHOTS = 'uses onSnapshot or syncSnapshot. Let the child send an event instead.';

/** An actor with its descendants, for one step. After a method has thrown, it must be discarded. */
export class ActorTree {
  timers: Timer[] = [];
  readonly calls: ActionCall[] = [];
  readonly messages: { to: Reference; event: AnyEventObject }[] = [];
  /** What an inspector may see once the step is committed: the restored actors, and the step itself. */
  readonly inspected = { restored: [] as InspectionEvent[], step: [] as InspectionEvent[] };
  readonly #environment: ActorEnvironment;
  readonly #address: string;
  readonly #members = new Map<AnyActor, Member>();
  readonly #root: AnyActor;
  readonly #convert: Convert | undefined;
  /** XState turns a throw into the status `error`, which would end the actor for good. */
  #failure: { error: unknown } | undefined;

  /** Starts or restores the actor. Takes ownership of `from`. Throws what the chart throws. */
  constructor(
    environment: ActorEnvironment,
    address: string,
    machine: AnyStateMachine,
    from: { input: unknown } | Restored,
  ) {
    this.#environment = environment;
    this.#address = address;
    this.#convert = 'input' in from ? undefined : from.convert;
    const options = 'input' in from ? from : { snapshot: from.actor };
    this.#root = createActor(machine, { id: idIn(address), inspect: this.#inspect, ...options } as never);
    // Without this observer, XState throws the error of a failed actor from a timer.
    this.#root.subscribe({ error: () => {} });
    this.#root.start();
    this.#throwIfFailed();
    if ('input' in from) return;
    this.inspected.restored = this.inspected.step.splice(0).filter(({ type }) => type === '@xstate.actor');
    this.timers = this.#link(from.timers);
    for (const actor of this.#members.keys()) this.#link(actor.getSnapshot().context);
    for (const [actor, { logic }] of this.#members)
      if (isMachine(logic) && actor.getSnapshot().status === 'active') this.#fitTimers(actor, logic);
  }

  /** Ends the step. The children in the snapshot are for reading, since nothing would store their events. */
  finalSnapshot(): AnyMachineSnapshot {
    for (const [actor, { self }] of this.#members) actor.send = () => self.send();
    return this.#root.getSnapshot();
  }

  /** An event for a child that no longer exists is dropped, as in XState. */
  send(event: AnyEventObject, path: readonly string[] = []): void {
    this.#deliver(this.#find(path), this.#link(event));
  }

  /** Does nothing if the promise is no longer awaited. */
  settle(task: string, outcome: Outcome): void {
    const promise = [...this.#members.keys()].find((actor) => actor.getSnapshot().task === task);
    this.#deliver(promise, { type: SETTLE, outcome: this.#link(outcome) });
  }

  endTimer(timer: Timer, { isDiscarded = false }): void {
    const { id, event, from, to = from } = timer;
    if (id?.startsWith(AFTER)) timer.isSpent = true;
    else this.#removeTimers((other) => other === timer);
    if (isDiscarded) return;
    if (to instanceof Reference) this.messages.push({ to, event });
    else this.#deliver(to, event);
  }

  /** `addTask` is called for each promise that has started, and returns the id of its task. */
  save(addTask: (call: PromiseCall) => string): StoredActor {
    for (const [actor, { source }] of this.#members)
      if (Reflect.get(actor, '_processingStatus') === RUNNING && this.locate(actor)?.address === '')
        this.#refuse(
          `spawns "${source.at(-1)}" without an id, or with that of a running child. Change the id.`,
        );
    this.#throwIfFailed();
    return this.#save(this.#root, addTask);
  }

  /** A child that was stopped has no address, or a later child with its id would get its events. */
  readonly locate = (value: object): Reference | undefined => {
    const self = this.#members.get(value as AnyActor)?.self;
    return self === undefined || this.#find(self.path) === value ? self : new Reference('', self.path);
  };

  #save(actor: AnyActor, addTask: (call: PromiseCall) => string): StoredActor {
    const { logic, source, self } = this.#members.get(actor) as Member;
    const snapshot = actor.getSnapshot();
    const { status, output, error, value, context, task, input } = snapshot;
    const stored = { status, output, error, value, context, src: source.at(-1), systemId: actor.systemId };
    if (status !== 'active') return stored;
    if (!isMachine(logic)) return Object.assign(stored, { task: task ?? addTask({ source, self, input }) });
    const idsOf = (nodes: AnyStateNode[]) => nodes.map(({ id }) => id);
    const isParallel = snapshot._nodes.some(({ type }: AnyStateNode) => type === 'parallel');
    const order = isParallel ? idsOf(snapshot._nodes) : undefined;
    const children = mapValues(snapshot.children, (child: AnyActor) => this.#save(child, addTask));
    for (const { id } of invokesOf(snapshot._nodes)) if (children?.[id]) children[id].isInvoked = true;
    return Object.assign(stored, { history: mapValues(snapshot.historyValue, idsOf), order, children });
  }

  #deliver(actor: AnyActor | undefined, event: AnyEventObject): void {
    if (actor?.getSnapshot().status === 'active') actor.send(event);
    this.#throwIfFailed();
  }

  #refuse(reason: string): void {
    this.#failure ??= { error: new NotDurableError(`Cannot run ${this.#address}: it ${reason}`) };
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #removeTimers(isRemoved: (timer: Timer) => boolean): void {
    this.timers = this.timers.filter((timer) => !isRemoved(timer));
  }

  readonly #inspect = (event: InspectionEvent): void => {
    if (event.type === '@xstate.actor') this.#adopt(event.actorRef as AnyActor);
    this.inspected.step.push(event);
  };

  /** XState announces each actor before it first uses the logic, so this reaches inline `invoke`s too. */
  #adopt(actor: AnyActor): void {
    const parent = this.#members.get(actor._parent as AnyActor);
    // XState's default id comes from a counter, which another process would repeat.
    if (parent !== undefined && actor.id === actor.sessionId) actor.id = this.#environment.randomUUID();
    const self = new Reference(this.#address, parent && [...parent.self.path, actor.id]);
    const source = parent ? [...parent.source, actor.src as string] : [];
    const member = { self, source, logic: actor.logic };
    this.#members.set(actor, member);
    actor.sessionId = [this.#address, ...self.path].join('/');
    actor.logic = isMachine(member.logic) ? this.#machineLogic(member.logic, member) : promiseLogic;
    if (parent === undefined) this.#adoptSystem(actor.system);
    else if (typeof actor.src !== 'string')
      this.#refuse('spawns inline logic, which another process cannot find. Name it in setup({ actors }).');
    else if (Reflect.get(actor.options, 'syncSnapshot')) this.#refuse(USES_SNAPSHOTS);
  }

  #adoptSystem(system: AnyActor['system']): void {
    const { get, _relay } = system as typeof system & { _relay(...parameters: unknown[]): void };
    Object.assign(system, {
      // XState's own function copies each event, which takes a twentieth of a step's time.
      _sendInspectionEvent: this.#inspect,
      get: (id: string) => get(id) ?? referenceTo(id),
      _relay: (from: unknown, to: unknown, event: AnyEventObject) =>
        to instanceof Reference ? this.messages.push({ to, event }) : _relay(from, to, event),
      scheduler: {
        schedule: (...[from, to, event, delay, id]: Scheduled) =>
          this.timers.push({ id, delayMs: wholeMs(delay), event, from, to: to === from ? undefined : to }),
        cancel: (from: unknown, id: string) =>
          this.#removeTimers((one) => one.from === from && one.id === id),
        cancelAll: (from: unknown) => this.#removeTimers((one) => one.from === from),
      },
    });
  }

  #machineLogic(machine: AnyStateMachine, member: Member): AnyActorLogic {
    const guarded = (compute: () => AnyMachineSnapshot) => {
      try {
        return compute();
      } catch (error) {
        this.#failure ??= { error };
        throw error;
      }
    };
    // XState still decides when each action runs, so the order is its own.
    const recording = (scope: AnyActorScope): AnyActorScope => ({
      ...scope,
      actionExecutor: (action) =>
        scope.actionExecutor({ ...action, exec: () => this.#record(action, member) }),
    });
    return {
      config: machine.config,
      getInitialSnapshot: (scope, input) => {
        const snapshot = guarded(() => machine.getInitialSnapshot(recording(scope), input));
        if (snapshot.status === 'error') this.#failure ??= { error: snapshot.error };
        return snapshot;
      },
      restoreSnapshot: (stored, scope) => guarded(() => this.#restore(machine, stored, scope)),
      transition: (before, event, scope) =>
        guarded(() => machine.transition(before, event, recording(scope))),
      start: machine.start,
      getPersistedSnapshot: machine.getPersistedSnapshot,
    };
  }

  #record({ type, params, info, exec }: Action, { logic, source, self }: Member): void {
    // The child has already stopped.
    if (type === 'xstate.stopChild' && params instanceof Reference) return;
    if (type.startsWith('xstate.') && type !== 'xstate.emit') return exec?.(info, params);
    const reason = whyNotDurable(logic as AnyStateMachine, type, exec);
    if (reason !== undefined) this.#refuse(reason);
    this.calls.push({ source, self, type, params, context: info.context, event: info.event });
  }

  #restore(machine: AnyStateMachine, before: StoredActor, scope: AnyActorScope): AnyMachineSnapshot {
    const { status, output, error, context, order, ...stored } =
      this.#convert?.(before, machine.id) ?? before;
    try {
      // This also completes a value that lacks the initial states of new regions and new substates.
      const { value, _nodes, status: resolved } = machine.resolveState({ value: stored.value, context });
      if (status === 'active' && resolved === 'done')
        throw new Error('only a transition can finish an actor');
      const fitted = status === 'active' ? this.#fitChildren(machine, _nodes, stored.children ?? {}) : {};
      const children = mapValues(fitted, (child) => ({ snapshot: child, ...child })) ?? {};
      const historyValue = mapValues(stored.history, (ids) => ids.map((id) => ({ id })));
      const persisted = { status, output, error, value, context: {}, historyValue, children };
      const snapshot: AnyMachineSnapshot = machine.restoreSnapshot(persisted as never, scope);
      // XState would replace any data in the context that looks like one of its own persisted references.
      snapshot.context = context;
      if (order) snapshot._nodes.sort((one, other) => order.indexOf(one.id) - order.indexOf(other.id));
      return snapshot;
    } catch (cause) {
      if (cause instanceof ChartChangedError) throw cause;
      throw new ChartChangedError(
        `Cannot restore ${this.#address} in the state ${JSON.stringify(stored.value)}: ${(cause as Error).message}. Undo that change of the chart, or raise the option version and convert the state in migrate.`,
      );
    }
  }

  /** The event of an `after` contains its delay, so after an edit the stored timer would match nothing. */
  #fitTimers(from: AnyActor, machine: AnyStateMachine): void {
    const { _nodes, context } = from.getSnapshot() as AnyMachineSnapshot;
    const afters = new Map(_nodes.flatMap(({ after }) => after).map((after) => [after.eventType, after]));
    const own = this.timers.filter((timer) => timer.from === from && timer.id?.startsWith(AFTER));
    const obsolete = own.filter(({ id }) => !afters.has(id as string));
    this.#removeTimers((timer) => obsolete.includes(timer));
    for (const [id, { delay, source }] of afters) {
      const declared = typeof delay === 'string' ? machine.implementations.delays[delay] : delay;
      const timer = own.find((one) => one.id === id);
      if (timer !== undefined && typeof declared === 'number') timer.delayMs = wholeMs(declared);
      if (timer !== undefined || declared === undefined) continue;
      const event = { type: id };
      const ms = typeof declared === 'number' ? declared : declared({ context, event } as never, undefined);
      // Either the delay was edited, or the state was renamed.
      const at = obsolete.findIndex((old) => old.id?.endsWith(`.${source.id}`) || old.delayMs === ms);
      const [replaced] = at < 0 ? [] : obsolete.splice(at, 1);
      this.timers.push({ ...replaced, id, event, from, delayMs: wholeMs(ms) });
    }
    for (const { id } of obsolete) this.#checkMayDrop(`the timer "${id}"`);
  }

  /** XState names an `invoke` after its state and position, so after an edit an id may mean another child. */
  #fitChildren(machine: AnyStateMachine, nodes: AnyStateNode[], stored: Record<string, StoredActor>) {
    const invokes = invokesOf(nodes);
    const isOrphan = ([name, child]: [string, StoredActor]) =>
      child.isInvoked && !invokes.some(({ id, src }) => id === name && src === child.src);
    const orphans = Object.entries(stored).filter(isOrphan);
    const children = Object.fromEntries(Object.entries(stored).filter((entry) => !isOrphan(entry)));
    for (const { id, src } of invokes.filter((invoke) => !Object.hasOwn(children, invoke.id))) {
      const at = orphans.findIndex(([, child]) => child.src === src);
      const [moved] = at < 0 ? [] : orphans.splice(at, 1);
      if (moved === undefined) throw new Error(`that now invokes "${src}", which the actor has not started`);
      children[id] = moved[1];
    }
    for (const [, { src }] of orphans) this.#checkMayDrop(`an invoke of "${src}"`);
    for (const { src, value } of Object.values(children)) {
      const logic = childLogic(machine, src as string);
      if (logic === undefined || isMachine(logic) !== (value !== undefined))
        throw new Error(`its child "${src}" was removed, or is of another kind`);
    }
    return children;
  }

  /** Only a higher version tells a chart that has removed it from an older one, during a rolling deploy. */
  #checkMayDrop(what: string): void {
    if (this.#convert === undefined)
      throw new ChartChangedError(
        `Cannot restore ${this.#address}: it has ${what}, which this process's chart lacks. Deploy the newer chart here or, to drop it, raise the option version.`,
      );
  }

  #find(path: readonly string[]): AnyActor | undefined {
    return path.reduce((actor, id) => actor?.getSnapshot().children?.[id], this.#root);
  }

  /** Replaces the references to actors of this tree by the actors, in place. */
  #link<Value>(value: Value): Value {
    if (value instanceof Reference)
      return ((value.address === this.#address && this.#find(value.path)) || value) as Value;
    if (typeof value === 'object' && value !== null && isPlain(value))
      for (const [key, child] of Object.entries(value)) Reflect.set(value, key, this.#link(child));
    return value;
  }
}

type Restored = { actor: StoredActor; timers: Timer[]; convert: Convert | undefined };
type Scheduled = [from: AnyActor, to: AnyActor, event: AnyEventObject, delay: number, id?: string];

/** Stands in for a promise, which a worker runs. */
const promiseLogic: AnyActorLogic = {
  getInitialSnapshot: (_scope, input) => ({ status: 'active', input }),
  transition(snapshot, event) {
    if (event.type === SETTLE) return event.outcome;
    return event.type === 'xstate.stop' ? { status: 'stopped' } : snapshot;
  },
  getPersistedSnapshot: (snapshot) => snapshot,
};

const invokesOf = (nodes: AnyStateNode[]) => nodes.flatMap(({ invoke }) => invoke);

const wholeMs = (ms: number) => Math.min(Math.max(Math.ceil(ms) || 0, 0), Number.MAX_SAFE_INTEGER);

/** Returns undefined instead of an empty object, which keeps the stored state small. */
function mapValues<From, To>(record: Record<string, From> | undefined, convert: (value: From) => To) {
  const entries = Object.entries(record ?? {}).map(([key, value]) => [key, convert(value)] as const);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Another durable actor is `system.get('chart/id')`. */
const referenceTo = (id: string) =>
  id.includes('/') ? new Reference(addressOf(chartIn(id), idIn(id))) : undefined;

/** The chart may come from another copy of XState, so `instanceof` would not do. */
export const isMachine = (logic: unknown): logic is AnyStateMachine => '__xstatenode' in Object(logic);

/** XState 5 does not mark the kinds of logic, so this tries whether it resolves like a promise. */
function isPromise(logic: AnyActorLogic): boolean {
  if (typeof logic.config !== 'function' || logic.start === undefined) return false;
  try {
    const resolved = logic.transition({ status: 'active' }, { type: 'xstate.promise.resolve' }, {} as never);
    return resolved.status === 'done';
  } catch {
    return false;
  }
}

/** `src` is a name in `actors`, or XState's name for the inline source of an `invoke`. */
function childLogic(machine: AnyStateMachine, src: string): AnyActorLogic | undefined {
  const [, index, stateId] = /^xstate\.invoke\.(\d+)\.(.*)/.exec(src) ?? [];
  if (stateId === undefined) return machine.implementations.actors[src] as AnyActorLogic | undefined;
  const node = statesOf(machine.root).find(({ id }) => id === stateId);
  return [node?.config.invoke].flat()[Number(index)]?.src as AnyActorLogic | undefined;
}

function statesOf(node: AnyStateNode): AnyStateNode[] {
  return [node, ...Object.values(node.states).flatMap(statesOf)];
}

/** Returns a function that runs the promise or action. `key` becomes `self.sessionId`. */
export function functionFor(root: AnyStateMachine, call: PromiseCall | ActionCall, key: string) {
  let logic: AnyActorLogic | undefined = root;
  for (const src of call.source) logic = isMachine(logic) ? childLogic(logic, src) : undefined;
  const [name, run, params] =
    'type' in call
      ? [call.type, isMachine(logic) && logic.implementations.actions[call.type], call.params]
      : [call.source.at(-1), logic?.config];
  if (typeof run !== 'function')
    throw new ChartChangedError(`Cannot run "${name}": the chart no longer has it. Add it, or call skip().`);
  Object.assign(call.self, { sessionId: key });
  return (signal: AbortSignal): unknown =>
    run({ signal, system: { get: referenceTo }, emit: () => {}, ...call }, params);
}

/** `exec` is the function that XState would call for an action that it does not interpret itself. */
function whyNotDurable(machine: AnyStateMachine, type: string, exec: unknown): string | undefined {
  if (type === 'xstate.emit') return 'uses emit, which has no durable listener. Use a named action instead.';
  if (exec === undefined) return `uses the action "${type}", which has no implementation. Provide one.`;
  if (exec === machine.implementations.actions[type]) return undefined;
  return 'has an inline action, which another process cannot find. Name it in setup({ actions }).';
}

function actionObstacles(machine: AnyStateMachine, node: AnyStateNode, isRoot: boolean): string[] {
  const transitions = [...node.transitions.values(), node.always ?? [], node.initial].flat();
  return [...node.entry, ...node.exit, ...transitions.flatMap(({ actions }) => actions)].flatMap((action) => {
    const name = typeof action === 'string' ? action : ((action as { type?: string }).type ?? '');
    const exec = typeof action === 'function' ? action : machine.implementations.actions[name];
    // XState's own actions are functions with these properties.
    const { type = name, to, resolve } = Object(exec);
    if (isRoot && to === '#_parent') return 'uses sendParent, but has no parent. Open the parent instead.';
    return resolve !== undefined && type !== 'xstate.emit' ? [] : (whyNotDurable(machine, type, exec) ?? []);
  });
}

/** Says what is not durable, as far as that can be seen without running the chart. */
export function obstaclesIn(machine: AnyStateMachine, seen = new Set<unknown>()): string[] {
  if (seen.has(machine)) return [];
  const isRoot = seen.add(machine).size === 1;
  const inChild = (src: string) => {
    const logic = childLogic(machine, src);
    const child = `The actor "${src}" of "${machine.id}"`;
    if (logic === undefined) return `${child} has no implementation. Provide one.`;
    if (isMachine(logic)) return obstaclesIn(logic, seen);
    if (isPromise(logic)) return [];
    return `${child} is a callback, an observable or other logic that lives in one process. Use fromPromise or a machine, or send its events from outside.`;
  };
  const inState = (node: AnyStateNode) => {
    const reasons = actionObstacles(machine, node, isRoot);
    if (node.invoke.some(({ onSnapshot }) => onSnapshot !== undefined)) reasons.push(USES_SNAPSHOTS);
    return reasons.map((reason) => `The state "${node.id}" ${reason}`);
  };
  const states = statesOf(machine.root);
  const invoked = invokesOf(states).map(({ src }) => src as string);
  const children = [...Object.keys(machine.implementations.actors), ...invoked];
  return [...states.flatMap(inState), ...children.flatMap(inChild)];
}

/** The names in `actors` of the machine and its descendants. */
export function actorNames(root: AnyStateMachine): string[] {
  const machines = new Set([root]);
  for (const { implementations } of machines)
    for (const logic of Object.values(implementations.actors)) if (isMachine(logic)) machines.add(logic);
  return [...machines].flatMap(({ implementations }) => Object.keys(implementations.actors));
}
