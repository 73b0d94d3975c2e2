/**
 * Runs a child machine in XState inside the actions of its parent. Each command changes the parent's copy of
 * the state and returns when it is done. One XState machine serves all children of a kind.
 */

import {
  type AnyActorScope,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  createMachine,
  type EventObject,
  type InspectionEvent,
} from 'xstate';
import { createEmptyActor } from 'xstate/actors';
import type { ChildCommands } from '../children.ts';
import { initialRole, roleOfValue, valueOfRole } from './role-path.ts';

/** `meta.childOf` of a child machine: the id of its parent, and the names for all children and for one. */
export interface ChildOf {
  readonly parent: string;
  readonly all: string;
  readonly one: string;
}

/** The context of a child machine. */
export interface ChildContext<Own, Parent> {
  readonly own: Own;
  readonly parent: Parent;
}

/** An effect of a child, as data. `took` has the name of the child, its id and the transition of XState. */
export interface ChildEffect {
  readonly type: string;
  readonly given: readonly unknown[];
}

/** Called whenever a child selects a branch. `event` is null for eventless transitions. */
export type ChildObserver = (snapshot: AnyMachineSnapshot, event: EventObject | null) => void;

interface LiveChild {
  readonly id: string;
  role: string;
}

type Parent = Readonly<Record<string, unknown>>;
type Commands = ChildCommands<{ readonly id: string }, EventObject, string>;
type Run = { readonly child: LiveChild; readonly note: (note: ChildEffect) => void };

/** A step with more microsteps has an endless loop of eventless branches. */
const fuse = 1000;
const closing = '(closing)';

export class ChildChart {
  readonly machine: AnyStateMachine;
  readonly childOf: ChildOf;
  observe: ChildObserver | undefined;
  readonly #first: string;
  /**
   * The same states without eventless transitions, and with a final state. It runs only entry and exit
   * actions.
   */
  readonly #gates: AnyStateMachine;
  readonly #scope: AnyActorScope;
  /** A snapshot per role, without its context. */
  readonly #atRest = new Map<string, AnyMachineSnapshot>();
  #run: Run | undefined;
  #pending: ChildEffect[] = [];

  constructor(machine: AnyStateMachine) {
    machine.options = { ...machine.options, maxIterations: fuse };
    this.machine = machine;
    this.childOf = machine.root.meta.childOf;
    this.#first = initialRole(machine);
    this.#gates = gatesOf(machine);
    this.#scope = this.#scopeOf((inspected) => this.#inspect(inspected));
  }

  /** The commands for an action of the parent. `parent` is the copy of the state that the action changes. */
  commandsOn(parent: object, note: (note: ChildEffect) => void): Commands {
    const children = (parent as Parent)[this.childOf.all] as Map<string, LiveChild>;
    const find = (id: string, command: string) => {
      const child = children.get(id);
      if (child === undefined) throw this.#misuse(command, id, 'there is none under this id');
      return child;
    };
    return {
      open: (id, state) => {
        if (children.has(id)) throw this.#misuse('open', id, 'it is open already');
        const child = { id, ...state, role: this.#first };
        children.set(id, child);
        this.#enter({ child, note }, parent);
      },
      tell: (id, event) => this.#take({ child: find(id, 'tell'), note }, parent, event),
      expire: (id, timer) => {
        const child = children.get(id);
        if (child !== undefined) this.#expire({ child, note }, parent, timer);
      },
      close: (id) => {
        this.#leave({ child: find(id, 'close'), note }, parent);
        children.delete(id);
      },
    };
  }

  #enter(run: Run, parent: object): void {
    const context = { own: run.child, parent };
    this.#within(run, () => this.#gates.getInitialSnapshot(this.#scope, context));
    this.#flush();
    // XState treats this event as the initial one, and takes only eventless transitions.
    this.#take(run, parent, { type: 'xstate.init' });
  }

  #take(run: Run, parent: object, event: EventObject): void {
    const snapshot = this.#at(this.machine, run.child, parent);
    if (snapshot.status !== 'active') return;
    this.observe?.(snapshot, event.type === 'xstate.init' ? null : event);
    this.#within(run, () => this.machine.transition(snapshot, event, this.#scope));
  }

  #expire(run: Run, parent: object, timer: string): void {
    for (const node of this.#at(this.machine, run.child, parent)._nodes) {
      for (const type of node.transitions.keys())
        if (timerOf(type) === timer) return this.#take(run, parent, { type });
    }
  }

  #leave(run: Run, parent: object): void {
    const snapshot = this.#at(this.#gates, run.child, parent);
    if (snapshot.status !== 'active') return;
    this.#within(run, () => this.#gates.transition(snapshot, { type: closing }, this.#scope));
    this.#flush();
  }

  #within(run: Run, take: () => AnyMachineSnapshot): void {
    this.#run = run;
    this.#pending = [];
    const { status, error } = take();
    if (status === 'error') throw error;
  }

  #at(machine: AnyStateMachine, own: LiveChild, parent: object): AnyMachineSnapshot {
    const key = `${machine === this.machine} ${own.role}`;
    let snapshot = this.#atRest.get(key);
    if (snapshot === undefined) {
      snapshot = machine.resolveState({ value: valueOfRole(own.role), context: {} });
      this.#atRest.set(key, snapshot as AnyMachineSnapshot);
    }
    return { ...(snapshot as AnyMachineSnapshot), context: { own, parent } };
  }

  /** XState reports a microstep when it is over, so the branch is recorded here, before its effects. */
  #inspect(inspected: InspectionEvent): void {
    if (inspected.type !== '@xstate.microstep' || this.#run === undefined) return;
    const { child, note } = this.#run;
    const snapshot = inspected.snapshot as AnyMachineSnapshot;
    if (snapshot.machine !== this.machine) return;
    for (const transition of inspected._transitions)
      note({ type: 'took', given: [this.childOf.one, child.id, transition] });
    this.#flush();
    child.role = roleOfValue(snapshot.value);
    if (snapshot.status === 'active') this.observe?.(snapshot, null);
  }

  #flush(): void {
    const pending = this.#pending;
    this.#pending = [];
    for (const each of pending) this.#run?.note(each);
  }

  #scopeOf(inspect: (inspected: InspectionEvent) => void): AnyActorScope {
    const self = createEmptyActor();
    self.system.inspect(inspect);
    return {
      self,
      system: self.system,
      id: this.machine.id,
      sessionId: this.machine.id,
      logger: () => {},
      defer: () => {},
      emit: () => {},
      stopChild: () => {},
      actionExecutor: (action) => this.#pending.push(...this.#notesOf(action)),
    };
  }

  /** XState starts and stops the timers of a state by `raise` with a delay and `cancel`. */
  #notesOf(action: { readonly type: string; readonly params: unknown }): readonly ChildEffect[] {
    const params = action.params as { event?: unknown; delay?: number; sendId?: string };
    const id = this.#run?.child.id;
    if (action.type === 'xstate.emit') return [params.event as ChildEffect];
    if (action.type === 'xstate.cancel')
      return [{ type: 'cancelTimer', given: [timerOf(params.sendId ?? ''), id] }];
    if (params.delay === undefined) return [];
    return [{ type: 'startTimer', given: [timerOf((params.event as EventObject).type), id] }];
  }

  #misuse(command: string, id: string, fact: string): Error {
    const { one, all } = this.childOf;
    const next = `The rules of ${this.childOf.parent} must check its ${all} before they give this command.`;
    return new InvalidChildCommand(`Cannot ${command} ${one} ${id}: ${fact}. ${next}`);
  }
}

/** A rule of the parent gave a command that the child cannot follow. This is a fault of the chart. */
class InvalidChildCommand extends Error {
  override readonly name = 'InvalidChildCommand';
}

/** 'probeRetry' of 'xstate.after.probeRetry.followerProgress.probe'; undefined of any other event. */
function timerOf(type: string): string | undefined {
  return type.startsWith('xstate.after.') ? type.split('.')[2] : undefined;
}

/** The commands for all kinds of children, by their names. */
export function commandsOn(
  charts: readonly ChildChart[],
  parent: object,
  note: (note: ChildEffect) => void,
): Readonly<Record<string, Commands>> {
  return Object.fromEntries(charts.map((chart) => [chart.childOf.all, chart.commandsOn(parent, note)]));
}

interface States {
  readonly states?: Readonly<Record<string, States>>;
  readonly always?: unknown;
}

/** A chart without states has nothing to enter. The generator rejects it. */
function gatesOf(machine: AnyStateMachine): AnyStateMachine {
  const { config, implementations } = machine;
  if (machine.root.type === 'atomic') return machine;
  const { states, ...root } = withoutAlways(config as States) as States & { on?: object };
  const withLast = {
    ...root,
    on: { ...root.on, [closing]: { target: `.${closing}` } },
    states: { ...states, [closing]: { type: 'final' } },
  };
  return createMachine(withLast as never, implementations as never) as unknown as AnyStateMachine;
}

function withoutAlways({ always: _, ...config }: States): States {
  if (config.states === undefined) return config;
  const states = Object.entries(config.states).map(([key, state]) => [key, withoutAlways(state)] as const);
  return { ...config, states: Object.fromEntries(states) };
}
