/**
 * The `save` option of `createActor`. As in the model checker, a step is one event, and all that the machines
 * of the actor then send each other. They run at once. Only what leaves them waits until the step is saved.
 */

import type { AnyActorLogic, AnyActorRef, AnyActorScope, EventObject, Snapshot } from 'xstate';
import { SETTLED } from './child-logic.ts';
import type { Definition } from './plain-state.ts';

/** The members of XState's `Actor` that its types hide. */
export type LiveActor = AnyActorRef & {
  logic: AnyActorLogic;
  readonly _actorScope: AnyActorScope;
  /** Every event reaches an actor through this, also one from another system of XState. */
  _send(event: EventObject): void;
  _stop(): void;
};

interface Step {
  /** Undefined if the step has not reached the root machine, so that there is nothing to save. */
  context?: object;
  hasThrown?: boolean;
  /** True if an action of the step has stopped the actor. */
  isLast?: boolean;
  /** For each machine that has a custom action in the step, its snapshot at the end of the step. */
  readonly snapshots: Map<LiveActor, unknown>;
  readonly effects: { readonly run: () => void; readonly isCleanup: boolean }[];
}

export class SavedSteps {
  readonly #save: (context: never) => unknown;
  /** Undefined if `save` gets the whole context. */
  readonly #disk: readonly string[] | undefined;
  readonly #stopActor: () => void;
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

  /** Runs the code as a step, or as part of the one in progress. */
  run(code: (step: Step) => void): void {
    if (this.#current !== undefined) return code(this.#current);
    const step: Step = { effects: [], snapshots: new Map() };
    this.#current = step;
    try {
      code(step);
      for (const actor of step.snapshots.keys()) step.snapshots.set(actor, actor.getSnapshot());
    } finally {
      this.#current = undefined;
    }
    if (step.context === undefined && step.effects.length === 0) return;
    this.#waiting += 1;
    // This lets `stop()` end the children before it returns, as a program that is about to exit needs.
    if (step.context === undefined && this.#waiting === 1) void this.#release(step);
    else this.#queue = this.#queue.then(() => this.#release(step));
  }

  /**
   * Runs an effect once all steps so far are saved. Otherwise it could reveal a state that a crash loses. A
   * cleanup also runs if its step is lost.
   */
  hold(run: () => void, { isCleanup = false } = {}): void {
    this.run(({ effects }) => effects.push({ run, isCleanup }));
  }

  /** The chart stops itself. Without `save`, it would not have taken the steps after that of the action. */
  discardLaterSteps(): void {
    if (this.#releasing !== undefined) this.#releasing.isLast = true;
  }

  async #release(step: Step): Promise<void> {
    const { context, hasThrown = false, effects } = step;
    // A step that has thrown has ended halfway, so it is lost, as in a crash.
    const isLost = () => hasThrown || this.#isDiscarding;
    try {
      if (context !== undefined && !isLost()) await this.#save(context as never);
    } catch (error) {
      this.#isDiscarding = true;
      this.#stopWith(error);
    }
    this.#releasing = step;
    for (const { run, isCleanup } of effects)
      try {
        if (isCleanup || !isLost()) run();
      } catch (error) {
        this.#stopWith(error);
      }
    this.#releasing = undefined;
    this.#isDiscarding ||= step.isLast === true;
    this.#waiting -= 1;
  }

  #stopWith(error: unknown): void {
    this.#stopActor();
    void Promise.reject(error);
  }

  /** Must be called for each actor of the tree before it starts, and first for the root. */
  adopt(actor: LiveActor): void {
    this.#root ??= actor;
    const [send, on] = [actor._send.bind(actor), actor.on.bind(actor)];
    actor._send = (event) => this.run(() => send(event));
    actor.on = (type, listen) => on(type, (event) => this.hold(() => listen(event)));
    const latest = actor.getSnapshot.bind(actor);
    // Later steps are not saved yet, so an action must not reveal them.
    actor.getSnapshot = () => (!this.isInStep && this.#releasing?.snapshots.get(actor)) || latest();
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

  /** An action that throws cannot undo its saved step. So the actor ends there, as in a crash. */
  #holdAction(actor: LiveActor, context: object, action: () => void): void {
    this.run(({ snapshots }) => snapshots.set(actor, undefined));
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

/** The event by which the machines learn of the next snapshot of work. */
const CHANGED = 'raftchart.changed';

/** True for the events by which XState tells a promise or an observable of its own outcome. */
const isOutcome = ({ type }: EventObject) => /^xstate\.(promise|observable)\./.test(type) || type === SETTLED;

/** Runs code of the work, and returns its next snapshot. */
type Call = (snapshot: Snapshot<unknown>) => Snapshot<unknown>;

/**
 * Splits a promise, a callback or an observable in two. For the machines, it starts and stops at once. Its
 * code gets the same calls in the same order, but each only after its step is saved.
 */
export function holdWork(actor: LiveActor, steps: SavedSteps): void {
  const { logic } = actor;
  const [send, shown] = [actor._send.bind(actor), actor.getSnapshot.bind(actor)];
  const calls: Call[] = [];
  let scope: AnyActorScope;
  /** The snapshot that the code has reached. Undefined if the step of its start was not saved. */
  let actual: Snapshot<unknown> | undefined;

  const run = (code: Call, before: Snapshot<unknown>) => {
    try {
      actual = code(before);
    } catch (error) {
      actual = { ...before, status: 'error', output: undefined, error };
    }
    if (actual === before) return;
    if (shown().status === 'active') send({ type: CHANGED, actual } as EventObject);
    // The chart has left this child. It would fail for want of an `onError`, or blame the next child.
    else if (actual.status === 'error') console.error(`The stopped actor '${actor.id}' threw:`, actual.error);
  };
  // The calls take turns, as in a mailbox, because an observable may give values while it starts.
  const call = (code: Call) => {
    if (calls.push(code) > 1) return;
    for (; calls[0] !== undefined; calls.shift()) if (actual?.status === 'active') run(calls[0], actual);
  };
  const deliver = (event: EventObject) => call((snapshot) => logic.transition(snapshot, event, scope));

  // A stopped callback cannot send. But in XState it would have responded to this call before its stop.
  actor.getSnapshot = () => (calls.length > 0 && !steps.isInStep ? actual : shown());
  actor._send = (event) => (isOutcome(event) ? deliver(event) : send(event));
  actor.logic = Object.assign(Object.create(logic), {
    start(snapshot, given) {
      scope = given;
      steps.hold(() => {
        actual = snapshot;
        call(() => logic.start?.(snapshot, scope) ?? snapshot);
      });
    },
    transition(snapshot, event) {
      if (event.type === CHANGED) return event.actual;
      const isCleanup = event.type === 'xstate.stop';
      steps.hold(() => deliver(event), { isCleanup });
      return isCleanup ? { ...snapshot, status: 'stopped' } : snapshot;
    },
  } satisfies Partial<AnyActorLogic>);
}
