interface AnyState {
  /** The path of the active state; with parallel states, the value of XState. */
  readonly value: string | object;
  readonly context: object;
}

/** A compiled chart. */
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

/** The connection from an invoked actor to the actor that started it. */
export interface Port extends Receiver {
  /** Calls `listen` for each event that the chart sends to the invoked actor. */
  receive(listen: (event: never) => void): void;
  /** Aborted when the chart stops the invoked actor. */
  readonly signal: AbortSignal;
}

/** Implements an invoked actor. Returns a promise of its result, or a function that stops it. */
type Work = (input: never, actor: Port) => Promise<unknown> | (() => void) | void;

/** What XState's `fromPromise` and `fromCallback` return. */
interface Logic {
  readonly config?: unknown;
  readonly start?: unknown;
  readonly transition: unknown;
}

export interface Settings<State extends AnyState> {
  /** Persists the context. Emitted events are delivered only after it succeeds, and never if it fails. */
  readonly save?: (context: State['context']) => Promise<void>;
  /** The actors that the chart invokes, by their names in the chart. */
  readonly actors?: Readonly<Record<string, Work | Logic>>;
  /** The actors to which the chart sends events, by their names in `system.get()`, and the `parent`. */
  readonly system?: Readonly<Record<string, Receiver>>;
  readonly took?: (transition: number) => void;
}

/** A chart that needs no input needs no options. */
type Options<State extends AnyState, Input> = undefined extends Input
  ? [options?: Settings<State> & { readonly input?: Input }]
  : [options: Settings<State> & { readonly input: Input }];

/** Runs a compiled chart like XState's createActor(). */
export function createActor<State extends AnyState, Event, Emitted extends { type: string }, Input>(
  chart: Chart<State, Event, Emitted, Input>,
  ...[options]: Options<State, Input>
): Actor<State, Event, Emitted, Input> {
  return new Actor(chart, options?.input as Input, options ?? {});
}

interface Delivery {
  /** The id of an invoked actor is replaced by that actor as soon as it is known. */
  to: Receiver | string | undefined;
  readonly event: object;
}

/** Throws for a machine or other logic that only XState can run. */
function workOf(name: string, logic: Work | Logic, system: object): Work {
  if (typeof logic === 'function') return logic;
  // XState does not tag its logic, so only the code tells the kinds apart.
  const isCallback = String(logic.transition).includes('receivers');
  const { config: run } = logic;
  if (typeof run !== 'function' || !(isCallback || String(logic.start).includes('Promise.resolve')))
    throw new Error(`Cannot run the actor '${name}'. Pass a function, fromPromise() or fromCallback().`);
  return (input, { send, receive, signal }) => {
    const self = { _parent: { send } };
    const result = run({ input, system, self, signal, sendBack: send, receive, emit() {} });
    if (!isCallback) return Promise.resolve(result);
    return typeof result === 'function' ? result : undefined;
  };
}

/** As in XState, an error that nothing handles must not pass unnoticed, nor disturb the caller. */
function report(error: unknown): void {
  setTimeout(() => {
    throw error;
  });
}

/** An invoked actor, from its start until the chart stops it. */
class Running implements Receiver {
  readonly #id: string;
  readonly #parent: Receiver;
  readonly #controller = new AbortController();
  readonly #listeners = new Set<(event: never) => void>();
  #end: (() => void) | undefined;
  #hasEnded = false;
  #isCalled = false;
  /** The events that arrive before the actor has started; undefined afterwards. */
  #early: object[] | undefined = [];
  /** True once the chart has left its state. It still gets the events that exit actions have sent to it. */
  isDropped = false;

  constructor(id: string, parent: Receiver) {
    this.#id = id;
    this.#parent = parent;
  }

  start(work: Work, input: unknown): void {
    if (this.isDropped || this.#hasEnded) return;
    // With `save`, the stop waits for the disk. Meanwhile, the state that was left must not get new events.
    const send = (event: object) => {
      if (!this.#hasEnded && (!this.isDropped || this.#isCalled)) this.#parent.send(event);
    };
    const receive = (listen: (event: never) => void) => void this.#listeners.add(listen);
    this.#guarded(() => {
      const result = work(input as never, { send, receive, signal: this.#controller.signal });
      if (typeof result === 'function') this.#end = result;
      else if (result)
        Promise.resolve(result).then(
          (output) => this.isDropped || this.#finish('done', { output }),
          (error) => this.isDropped || this.#finish('error', { error }),
        );
    });
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const event of early) this.send(event);
  }

  send(event: object): void {
    if (this.#early !== undefined) this.#early.push(event);
    else if (!this.#hasEnded)
      this.#guarded(() => {
        for (const listen of this.#listeners) listen(event as never);
      });
  }

  stop(): void {
    if (this.#hasEnded) return;
    this.#controller.abort();
    this.#guarded(() => this.#end?.());
    this.#hasEnded = true;
  }

  #guarded(run: () => void): void {
    this.#isCalled = true;
    try {
      run();
    } catch (error) {
      this.#finish('error', { error });
    }
    this.#isCalled = false;
  }

  #finish(kind: 'done' | 'error', result: object): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#parent.send({ type: `xstate.${kind}.actor.${this.#id}`, ...result, actorId: this.#id });
  }
}

class Actor<State extends AnyState, Event, Emitted, Input> implements Receiver {
  readonly #chart: Chart<State, Event, Emitted, Input>;
  readonly #input: Input;
  readonly #options: Settings<State>;
  readonly #timers = new Map<string, ReturnType<typeof setTimeout>>();
  readonly #work: ReadonlyMap<string, Work>;
  /** By its id, the actor that was invoked last. An earlier one with that id goes on, as in XState. */
  readonly #running = new Map<string, Running>();
  /** The actors whose stop is in an outbox, which is lost if its step or its `save` fails. */
  readonly #stopping = new Set<Running>();
  #startCount = 0;
  readonly #listeners = new Set<(event: Emitted) => void>();
  readonly #queue: (Event | string)[] = [];
  /** The outgoing effects of the current step, which are held back until the context is saved. */
  #outbox: (() => void)[] = [];
  /** The events that the current step has sent. */
  readonly #deliveries: Delivery[] = [];
  #nextId = 0;
  #hasReacted = false;
  #saved = Promise.resolve();
  #state: State | undefined;
  /** Events wait until the actor is started, and until a step has ended. */
  #isWaiting = true;
  #isStopped = false;

  readonly #effects: Effects<Emitted> = {
    emit: (event) => {
      this.#outbox.push(() => {
        for (const listen of [...this.#listeners])
          try {
            listen(event);
          } catch (error) {
            report(error);
          }
      });
    },
    startTimer: (timer, delayMs = this.#chart.delays[timer]) => {
      this.#timers.set(timer, setTimeout(this.#receive, delayMs, timer));
    },
    cancelTimer: (timer) => {
      clearTimeout(this.#timers.get(timer));
      this.#timers.delete(timer);
    },
    invoke: (id, source, input) => this.#invoke(id || `x:${this.#nextId++}`, source, input),
    stop: (id) => {
      const running = this.#running.get(id);
      this.#running.delete(id);
      if (running === undefined) return;
      running.isDropped = true;
      this.#stopping.add(running);
      this.#outbox.push(() => {
        this.#stopping.delete(running);
        running.stop();
      });
    },
    send: (to, event, delayMs, id) => this.#send({ to: this.#addressed(to), event }, delayMs, id),
    self: this,
    system: { get: (id) => this.#options.system?.[id] },
    took: (transition) => {
      this.#hasReacted = true;
      this.#options.took?.(transition);
    },
  };

  constructor(chart: Chart<State, Event, Emitted, Input>, input: Input, options: Settings<State>) {
    this.#chart = chart;
    this.#input = input;
    this.#options = options;
    const actors = Object.entries(options.actors ?? {});
    this.#work = new Map(actors.map(([name, logic]) => [name, workOf(name, logic, this.#effects.system)]));
  }

  start(): void {
    if (this.#state !== undefined || this.#isStopped) return;
    this.#step(() => this.#chart.start(this.#input, this.#effects));
    this.#takeSteps();
  }

  send(event: Event & object): void {
    this.#receive(event);
  }

  /** Calls `listen` for each emitted event. */
  on(_every: '*', listen: (event: Emitted) => void): void {
    this.#listeners.add(listen);
  }

  /** Undefined until the actor is started. */
  getSnapshot(): State | undefined {
    return this.#state;
  }

  /** Handles no more events, cancels all timers, and stops the invoked actors. */
  stop(): void {
    this.#halt();
    for (const child of [...this.#stopping, ...this.#running.values()]) child.stop();
  }

  #halt(): void {
    this.#isStopped = true;
    for (const timer of this.#timers.keys()) this.#effects.cancelTimer(timer);
  }

  readonly #receive = (event: Event | string): void => {
    if (!this.#isStopped) this.#queue.push(event);
    if (!this.#isWaiting) this.#takeSteps();
  };

  #takeSteps(): void {
    this.#isWaiting = true;
    while (this.#queue.length > 0 && !this.#isStopped) {
      const event = this.#queue.shift() as Event | string;
      this.#step(() => {
        this.#hasReacted = false;
        const state = this.#chart.step(this.#state as State, event, this.#effects);
        const { type, error } = event as { readonly type?: string; readonly error?: unknown };
        if (!this.#hasReacted && type?.startsWith('xstate.error.actor.')) throw error;
        return state;
      });
    }
    this.#isWaiting = false;
  }

  /** As in XState, an error of the chart, or one that no transition handles, ends the actor. */
  #step(compute: () => State): void {
    try {
      this.#finish(compute());
    } catch (error) {
      this.stop();
      report(error);
    }
  }

  /**
   * Runs the outgoing effects of a step in order, after the context is saved. Otherwise another actor could
   * see a state that a crash then loses.
   */
  #finish(state: State): void {
    const { save } = this.#options;
    for (const { to, event } of this.#deliveries.splice(0))
      if (to === undefined || typeof to === 'string')
        throw new Error(
          `The chart sends ${JSON.stringify(event)} to ${to ?? 'an actor'}, which does not run.`,
        );
    if (this.#chart.isDone?.(state)) {
      this.#halt();
      for (const id of this.#running.keys()) this.#effects.stop(id);
    }
    const outbox = this.#outbox;
    this.#state = state;
    this.#outbox = [];
    const flush = () => {
      for (const effect of outbox) effect();
    };
    if (save === undefined) flush();
    else this.#saved = this.#saved.then(() => save(state.context)).then(flush);
  }

  #invoke(id: string, source: string, input: unknown): void {
    const work = this.#work.get(source);
    if (work === undefined) throw new Error(`createActor() needs the option actors: { '${source}': … }.`);
    const running = new Running(id, this);
    this.#running.set(id, running);
    // Entry actions run before the actors of their state are invoked, and may send events to them.
    for (const delivery of this.#deliveries) if (delivery.to === id) delivery.to = running;
    // XState starts the first children before it runs any other effect.
    const position = this.#state === undefined ? this.#startCount++ : this.#outbox.length;
    this.#outbox.splice(position, 0, () => running.start(work, input));
  }

  /** Resolves the special targets of XState: '#_parent', '#_internal', and '#_' before an id. */
  #addressed(to: Delivery['to']): Delivery['to'] {
    const { parent } = this.#options.system ?? {};
    if (to === '#_parent') return parent;
    if (to === '#_internal') return this;
    return typeof to === 'string' ? to.replace(/^#_/, '') : to;
  }

  #send(delivery: Delivery, delayMs?: number, id = `send ${this.#nextId++}`): void {
    if (typeof delivery.to === 'string') delivery.to = this.#running.get(delivery.to) ?? delivery.to;
    this.#deliveries.push(delivery);
    const deliver = () => (delivery.to as Receiver).send(delivery.event);
    const expire = () => {
      this.#timers.delete(id);
      deliver();
    };
    if (delayMs === undefined) this.#outbox.push(deliver);
    else this.#timers.set(id, setTimeout(expire, delayMs));
  }
}
