/**
 * An actor and its children in XState's own runtime, for the length of one step. Custom actions, timers and
 * asynchronous logic are disconnected; everything else, such as the order of events, is XState's.
 */

import {
  type AnyActorLogic,
  type AnyActorRef,
  type AnyActorScope,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type AnyTransitionDefinition,
  createActor,
  type EventObject,
  type ExecutableActionObject,
  type InspectionEvent,
} from 'xstate';
import { memoized } from '../../lib/cache.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import { limitMicrosteps } from '../../lib/chart/xstate-scope.ts';
import type {
  ActorState,
  ActorStep,
  ChildState,
  Delivery,
  MissingDelay,
  Owner,
  SnapshotData,
  UnrunCode,
} from './actor-state.ts';
import { trapActors } from './actor-traps.ts';
import { recordReadsOf } from './condition-reads.ts';
import { matchesOf } from './known-states.ts';
import { logicOf, srcOf } from './machine-nodes.ts';
import { type ActorPlaceholder, fromData, toData } from './plain-data.ts';
import { provideIt } from './provide-advice.ts';
import { listens, reportImpurity } from './sandbox.ts';
import { isMachine, kindOf, type LogicKind, stubLogic, withoutInput } from './stub-logic.ts';
import { TreeTimers } from './tree-timers.ts';

/** The members of XState's `Actor` that its types hide. A test compares the tree with unmodified actors. */
export type LiveActor = AnyActorRef & {
  id: string;
  sessionId: string;
  logic: AnyActorLogic;
  readonly options: { readonly systemId?: string };
  readonly _parent?: LiveActor;
  readonly _syncSnapshot?: boolean;
  readonly _actorScope: AnyActorScope;
  readonly system: { _relay: (source: unknown, target: unknown, event: EventObject) => void };
  _snapshot: AnyMachineSnapshot;
  _processingStatus: number;
};

/** XState's `ProcessingStatus`. */
const [running, stopped] = [1, 2];

interface Member {
  readonly kind: LogicKind;
  readonly src: string | number;
}

export class ActorTree {
  readonly emitted: EventObject[] = [];
  readonly taken: AnyTransitionDefinition[] = [];
  /** The types of the events that the root has sent with `sendParent`. */
  readonly toParent: string[] = [];
  /** The events that the actors of the tree were sent. */
  readonly delivered: Delivery[] = [];
  readonly timers = new TreeTimers();
  readonly notRun: UnrunCode[] = [];
  /** The ids for which `system.get` has found no actor. */
  readonly missingIds: string[] = [];
  /** The named delays that were used, and have no length. */
  readonly missingDelays: MissingDelay[] = [];
  /** The states that subscribers of the root have seen, if the step has more than one event. */
  readonly published: ActorState[] = [];
  #hasRelayed = false;
  readonly #machine: AnyStateMachine;
  /** The parent of the root. It ignores what the root sends with `sendParent`. */
  readonly #environment: LiveActor;
  /** In the order of creation, so the root is first. Includes those that have stopped. */
  readonly #members = new Map<LiveActor, Member>();
  readonly #restored = new Map<string, LiveActor>();
  #isRestoring = false;
  /** The actors that have stopped, and to which a context or an event still refers. */
  readonly #referenced = new Set<object>();

  constructor(machine: AnyStateMachine) {
    this.#machine = machine;
    this.#environment = createActor(stubLogic) as unknown as LiveActor;
    const { system } = this.#environment;
    const { get, _relay: relay } = system;
    system.scheduler = this.timers;
    // While a project is loaded, only such systems may start actors: see tools/kit/commands/load-system.ts.
    Object.assign(system, { isDisconnected: true });
    system.inspect((event) => this.#inspect(event));
    system.inspect = () => listens('system.inspect');
    system._relay = (source, target, event) => {
      if (this.#isRestoring) return;
      if (target === this.#environment && !event.type.startsWith('xstate.')) this.toParent.push(event.type);
      this.#hasRelayed ||= source !== undefined && target !== this.#environment;
      this.delivered.push({ receiver: (target as LiveActor).logic, type: event.type });
      relay(source, target, event);
    };
    system.get = (id) => {
      if (get(id) === undefined) this.missingIds.push(String(id));
      return get(id);
    };
  }

  get root(): LiveActor {
    return this.#members.keys().next().value as LiveActor;
  }

  /** What the machines of the tree have thrown, even if a parent has handled it. */
  get errors(): readonly unknown[] {
    // An actor has no snapshot if XState refused to create it, as it does for a `systemId` that is in use.
    return [...this.#members]
      .filter(([{ _snapshot: snapshot }, { kind }]) => kind === 'machine' && snapshot?.status === 'error')
      .map(([{ _snapshot: snapshot }]) => snapshot.error);
  }

  start(input: unknown): void {
    const options = { id: this.#machine.id, parent: this.#environment, input };
    createActor(this.#machine, options).start();
  }

  restore(state: ActorState): this {
    this.#isRestoring = true;
    const root = this.#create(this.#machine, { id: this.#machine.id, parent: this.#environment });
    this.#restored.set('', root);
    for (const child of state.children) {
      const { address, parent: above, id, src, systemId, syncSnapshot, status, neverRuns } = child;
      const parent = this.at(above);
      const logic = logicOf(parent.logic as AnyStateMachine, src) as AnyActorLogic;
      const registered = status === 'active' && !neverRuns && systemId !== null ? { systemId } : {};
      const options = { id, parent, src: typeof src === 'string' ? src : logic, syncSnapshot, ...registered };
      this.#restored.set(address, this.#create(logic, options));
    }
    // Contexts may refer to any actor of the tree, so they are filled in after all have been created.
    this.#fill('', state, state);
    for (const child of state.children) {
      this.#fill(child.address, child, state);
      if (child.neverRuns) this.at(child.address)._processingStatus = stopped;
    }
    this.timers.restore(state.timers, (address) => this.at(address));
    this.#isRestoring = false;
    return this;
  }

  /** The actor that had this address in the restored state. */
  at(address: string): LiveActor {
    return this.#restored.get(address) as LiveActor;
  }

  fromData<Value>(data: Value): Value {
    return fromData(data, ({ $actor, isStopped }) =>
      isStopped ? createActor(stubLogic, { id: $actor }).stop() : this.at($actor),
    );
  }

  /** The state after the step, and the events that the root has emitted, as plain data. */
  capture(actor: string): Pick<ActorStep, 'after' | 'started' | 'emitted'> {
    const addresses = this.#addresses();
    const referenced = this.#referenced.size;
    const placeholderOf = (live: object): ActorPlaceholder => {
      const address = addresses.get(live as LiveActor);
      if (address === undefined && this.#members.has(live as LiveActor)) this.#referenced.add(live);
      return address === undefined
        ? { $actor: (live as LiveActor).id, isStopped: true }
        : { $actor: address };
    };
    const data = <Value>(value: Value) => toData(value, placeholderOf);
    const children = [...addresses].slice(1).map(([child, address]): ChildState => {
      const parent = child._parent as LiveActor;
      return {
        address,
        parent: addresses.get(parent) as string,
        id: child.id,
        key: keyOf(child),
        ...(this.#members.get(child) as Member),
        systemId: child.options.systemId ?? null,
        syncSnapshot: child._syncSnapshot === true,
        ...dataOf(child, data),
        ...(child._snapshot.status === 'active' &&
          child._processingStatus !== running && { neverRuns: true }),
      };
    });
    const { timers, started } = this.timers.capture(addresses, data);
    const after: ActorState = { actor, ...dataOf(this.root, data), timers, children };
    // The last snapshot of a stopped actor can still be read through a reference.
    if (this.#referenced.size > referenced) return this.capture(actor);
    const restored = new Set(this.#restored.values());
    const promises = [...addresses.keys()]
      .filter((child) => !restored.has(child) && this.#members.get(child)?.kind === 'promise')
      .map(({ id }) => `xstate.done.actor.${id}`);
    return { after, started: [...started, ...promises], emitted: this.emitted.map(data) };
  }

  /** Numbers the actors anew in each state, so that it does not depend on those that have stopped. */
  #addresses(): ReadonlyMap<LiveActor, string> {
    const addresses = new Map([[this.root, '']]);
    const members = [...this.#members.keys()].filter(({ _snapshot: snapshot }) => snapshot !== undefined);
    for (const [parent, above] of addresses) {
      const isActive = parent._snapshot.status === 'active';
      // A chart can iterate over its children, so their order is kept.
      const keyed = Object.values<LiveActor>(parent._snapshot.children ?? {});
      const children = new Set([...keyed, ...members.filter((child) => child._parent === parent)]);
      for (const child of children) {
        const isRunning = child._snapshot.status === 'active' && child._processingStatus !== stopped;
        const isReadable = keyOf(child) !== null || this.#referenced.has(child);
        if (isRunning ? !isActive : !isReadable) continue;
        addresses.set(
          child,
          unusedName(above === '' ? child.id : `${above}/${child.id}`, addresses.values()),
        );
      }
    }
    return addresses;
  }

  /** Starts an actor with an empty snapshot, so that none of its code runs. */
  #create(logic: AnyActorLogic, options: object): LiveActor {
    const actor = createActor(logic, options) as unknown as LiveActor;
    actor.start();
    return actor;
  }

  #fill(address: string, data: SnapshotData, { children: all }: ActorState): void {
    const actor = this.at(address);
    const { status } = data;
    if (status !== 'active') actor._processingStatus = stopped;
    const { context, output, error } = this.fromData({
      context: data.context,
      output: data.output,
      error: data.error,
    });
    if (!isMachine(actor.logic)) {
      actor._snapshot = withoutInput({ status, context, output, error }) as AnyMachineSnapshot;
      return;
    }
    const own = all.filter(({ parent, key }) => parent === address && key !== null);
    const children = Object.fromEntries(own.map((child) => [child.key, this.at(child.address)]));
    actor._snapshot = Object.assign(resolve(actor.logic, { ...data, context, output }), { children, error });
  }

  #inspect(event: InspectionEvent): void {
    if (event.type === '@xstate.microstep') this.taken.push(...event._transitions);
    else if (event.type === '@xstate.actor') this.#disconnect(event.actorRef as LiveActor);
    else if (event.type === '@xstate.snapshot' && event.actorRef === this.root && this.#hasRelayed)
      this.published.push(this.capture('').after);
  }

  /** XState reports a new actor before it calls any of the actor's logic, which can thus be replaced. */
  #disconnect(actor: LiveActor): void {
    const { logic, _actorScope: scope } = actor;
    trapActors(Object.getPrototypeOf(actor));
    const kind = kindOf(logic);
    if (kind === null) reportImpurity('starts custom actor logic', useKnownLogic);
    // XState's ids come from a global counter, and would make equal states differ.
    const others = [...this.#members.keys()];
    if (actor.id === actor.sessionId) actor.id = unusedName('child', idsOf(others, 'id'));
    actor.sessionId = unusedName(actor.id, idsOf(others, 'sessionId'));
    const isRoot = this.#members.size === 0;
    const src = isRoot ? '' : srcOf(actor.src, kind === 'machine' || kind === 'reducer');
    this.#members.set(actor, { kind: kind ?? 'callback', src });
    if (isMachine(logic)) this.#watchMachine(logic, actor);
    else if (kind !== 'reducer') this.#replaceLogic(actor, kind ?? 'callback');
    if (this.#isRestoring)
      Object.assign(actor, { _initState: () => Object.assign(actor, { _snapshot: emptySnapshot }) });
    const execute = scope.actionExecutor;
    scope.actionExecutor = (action) => {
      if (this.#isInternal(action, actor)) execute(action);
    };
    scope.emit = (emitted) => {
      // A child's events reach only those who listen to the child.
      if (isRoot) this.emitted.push(emitted);
      else if ('to' in emitted) reportImpurity(`emits the message '${emitted.type}' in a child`, emitInRoot);
    };
  }

  /** XState takes an unknown delay for none, and only its lookup of the name reveals that. */
  #watchMachine(machine: AnyStateMachine, actor: LiveActor): void {
    limitMicrosteps(machine);
    const delays = { ...machine.implementations.delays };
    machine.implementations.delays = new Proxy(delays, {
      get: (_, name: string) => {
        if (delays[name] === undefined) this.missingDelays.push({ name, owners: this.#ownersOf(actor) });
        return delays[name];
      },
    });
  }

  #replaceLogic(actor: LiveActor, kind: LogicKind): void {
    if (!this.#isRestoring) {
      const owners = this.#ownersOf(actor._parent);
      this.notRun.push({ kind, name: nameOf(actor), code: actor.logic.config, owners });
    }
    actor.logic = stubLogic;
  }

  /** The child machines from the root down to this one. */
  #ownersOf(machine: LiveActor | undefined): readonly Owner[] {
    if (machine === undefined || machine === this.root) return [];
    const name = nameOf(machine);
    const owner = { name: name ?? (machine.logic as AnyStateMachine).id, isNamed: name !== null };
    return [...this.#ownersOf(machine._parent), owner];
  }

  /** True for the actions that affect only the tree. */
  #isInternal({ type, params, exec }: ExecutableActionObject, actor: LiveActor): boolean {
    // XState binds its own actions. The name alone would also admit a custom action called 'xstate.emit'.
    const isBuiltIn = type.startsWith('xstate.') && exec?.name.startsWith('bound execute') === true;
    if (!isBuiltIn) {
      const isNamed = (actor.logic as AnyStateMachine).implementations.actions[type] === exec;
      const owners = this.#ownersOf(actor);
      this.notRun.push({ kind: 'custom action', name: isNamed ? type : null, code: exec, owners });
    }
    const { to, src, actorRef } = (params ?? {}) as Readonly<Record<string, unknown>>;
    if (type === 'xstate.spawnChild' && actorRef === undefined)
      reportImpurity(`starts the actor '${src}', which has no logic`, provideIt('actors', String(src)));
    // XState would deliver the event to the sender itself.
    if (type === 'xstate.sendTo' && to === actor && this.missingIds.length > 0)
      reportImpurity(`sends to '${this.missingIds.at(-1)}', which is not one of its children`, sendAsMessage);
    return isBuiltIn && type !== 'xstate.log';
  }
}

const useKnownLogic = 'Replace it with a promise or a callback, by machine.provide({ actors }) in system.ts.';

const emitInRoot = "The actor's listeners do not get it. Pass it up with sendParent(), and emit it there.";

export const sendAsMessage =
  "Check the machine that starts both. Or write emit({ type: '…', to: 'server' }), and name the receiver " +
  'in `actors`.';

/** The name of an actor's logic in its parent's `setup()`. Null if it is written in place. */
const nameOf = ({ src }: LiveActor) => (typeof src === 'string' && !src.startsWith('xstate.') ? src : null);

const emptySnapshot = { status: 'active', children: {} };

const idsOf = (actors: readonly LiveActor[], key: 'id' | 'sessionId') => actors.map((actor) => actor[key]);

function unusedName(name: string, names: Iterable<string>): string {
  const used = new Set(names);
  let unused = name;
  for (let number = 2; used.has(unused); number += 1) unused = `${name}#${number}`;
  return unused;
}

function keyOf(child: LiveActor): string | null {
  const siblings = Object.entries(child._parent?._snapshot.children ?? {});
  return siblings.find(([, sibling]) => sibling === child)?.[0] ?? null;
}

function dataOf(
  { _snapshot: snapshot, logic }: LiveActor,
  data: <Value>(value: Value) => Value,
): SnapshotData {
  const { value = null, status, historyValue = {}, _nodes: nodes = [] } = snapshot;
  const remembered = Object.entries(historyValue as Record<string, readonly { readonly id: string }[]>);
  const history = Object.fromEntries(remembered.map(([id, states]) => [id, states.map((node) => node.id)]));
  const order = isMachine(logic) && dependsOnOrder(logic) ? { order: nodes.map(({ id }) => id) } : {};
  const error = status === 'error' ? { error: data(snapshot.error) } : {};
  return {
    value,
    context: data(snapshot.context),
    status,
    output: data(snapshot.output),
    history,
    ...order,
    ...error,
  };
}

/** XState takes the eventless transitions of parallel regions in the order in which they were entered. */
const dependsOnOrder = memoized((machine: AnyStateMachine): boolean => {
  const hasSeveral = (region: AnyStateMachine['root']) =>
    region.type === 'parallel' &&
    Object.values(region.states).filter((child) => nodesOf(child).some(({ always }) => always)).length > 1;
  return nodesOf(machine.root).some(hasSeveral);
});

/** The snapshot of a machine, without its children. */
export function resolve(machine: AnyStateMachine, data: SnapshotData): AnyMachineSnapshot {
  const { value, context, status, output, history, order } = data;
  const nodesNamed = (ids: readonly string[]) =>
    ids.map((id) => nodesOf(machine.root).find((node) => node.id === id));
  const historyValue = Object.fromEntries(Object.entries(history).map(([id, ids]) => [id, nodesNamed(ids)]));
  const snapshot = machine.resolveState({
    value: value ?? {},
    context,
    status,
    output,
    historyValue,
  } as never);
  // The value is kept as it was, because the order of its keys is the order in which regions react.
  return Object.assign(snapshot, value !== null && { value }, order && { _nodes: nodesNamed(order) });
}

const snapshots = new WeakMap<ActorState, AnyMachineSnapshot>();

/** The XState snapshot that properties see. */
export function snapshotOf(state: ActorState, machine: AnyStateMachine): AnyMachineSnapshot {
  const known = snapshots.get(state);
  if (known !== undefined) return known;
  const tree = new ActorTree(machine).restore(state);
  for (const address of ['', ...state.children.map((child) => child.address)]) {
    const { logic, _snapshot: snapshot } = tree.at(address);
    if (isMachine(logic)) snapshot.matches = matchesOf(logic);
  }
  recordReadsOf(
    tree.root._snapshot,
    state.children.map(({ address }) => tree.at(address)),
  );
  snapshots.set(state, tree.root._snapshot);
  return tree.root._snapshot;
}
