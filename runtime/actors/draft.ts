/** Computes one step of one actor from what the store has, as a `Change`. It does no I/O. */

import { createHash } from 'node:crypto';
import type { AnyEventObject, AnyMachineSnapshot, InspectionEvent } from 'xstate';
import { ChartChangedError, NotDurableError } from './actor-errors.ts';
import type { Chart } from './chart.ts';
import type { ActionCall, Convert, Outcome, PromiseCall, StoredActor, Timer } from './interpreter.ts';
import { ActorTree } from './interpreter.ts';
import { type Change, NEVER, type View } from './store.ts';
import { decode, encode } from './values.ts';

/** The `state` of an actor's record. */
export interface ActorState {
  /** The option `version` of the process that has written it. */
  version: number;
  /** Random. With `taskCount`, it makes the ids of tasks unique. */
  seed: string;
  taskCount: number;
  /** Digests of the latest keys of `send`. */
  keys?: string[] | undefined;
  actor: StoredActor;
  timers: Timer[];
}

/** An event for the actor or the descendant at `path`, or the result of a promise. */
export type Message =
  | { event: AnyEventObject; path?: readonly string[] }
  | { task: string; outcome: Outcome };
export type Work = { promise: PromiseCall } | { actions: ActionCall[] };

const REMEMBERED_KEYS = 100;
/** These keep the command of a step short, and within the limit of an argument. */
const MAX_EFFECTS = 500;
const MAX_EFFECT_BYTES = 1024 * 1024;

const digestOf = (text: string, length: number) =>
  createHash('sha256').update(text).digest('hex').slice(0, length);

const dueMsOf = ({ isSpent, sinceMs, delayMs }: Timer) =>
  isSpent || sinceMs === undefined ? NEVER : sinceMs + delayMs;

const tasksIn = ({ task, children = {} }: StoredActor): string[] =>
  task === undefined ? Object.values(children).flatMap(tasksIn) : [task];

export class Draft {
  readonly #chart: Chart;
  readonly #address: string;
  readonly #view: View;
  readonly #state: ActorState;
  readonly #tasksBefore: readonly string[];
  #tree: ActorTree | undefined;
  #takesMail = false;

  constructor(chart: Chart, address: string, view: View) {
    const { record } = view;
    this.#chart = chart;
    this.#address = address;
    this.#view = view;
    const empty = () => ({
      version: chart.version,
      seed: chart.environment.randomUUID(),
      taskCount: 0,
      timers: [],
    });
    this.#state = record ? decode(record.state) : { actor: { status: 'active' }, ...empty() };
    // Only the store knows the time of a commit, at which the step's timers start.
    for (const timer of this.#state.timers) timer.sinceMs ??= record?.atMs;
    this.#tasksBefore = tasksIn(this.#state.actor);
  }

  /** Call it after the step. Throws ChartChangedError. */
  finalSnapshot(): AnyMachineSnapshot {
    return this.#restored().finalSnapshot();
  }

  start(input: unknown): void {
    this.#tree = new ActorTree(this.#chart.environment, this.#address, this.#chart.machine, { input });
  }

  /** Throws what the chart throws. */
  deliver(text: string, key?: string): void {
    const state = this.#state;
    if (key !== undefined) state.keys = [...(state.keys ?? []), digestOf(key, 24)].slice(-REMEMBERED_KEYS);
    const message = decode<Message>(text);
    if ('task' in message) this.#restored().settle(message.task, message.outcome);
    else this.#restored().send(message.event, message.path);
  }

  /** If a message or timer was due by `untilMs`, returns the step that delivers or discards the first. */
  pending(untilMs: number, { isDiscarded = false } = {}): (() => void) | undefined {
    const tree = this.#restored();
    const { mail } = this.#view;
    const firstMs = Math.min(...tree.timers.map(dueMsOf));
    const timer = tree.timers.find((one) => dueMsOf(one) === firstMs);
    if (timer !== undefined && firstMs <= Math.min(untilMs, mail?.atMs ?? NEVER))
      return () => tree.endTimer(timer, { isDiscarded });
    if (mail === undefined || mail.atMs > untilMs) return undefined;
    return () => {
      this.#takesMail = true;
      if (!isDiscarded) this.deliver(mail.message);
    };
  }

  hasKey(key: string): boolean {
    return this.#state.keys?.includes(digestOf(key, 24)) === true;
  }

  /** This needs no chart, so it works for an actor that no longer fits its own. */
  stop(): void {
    const { value = {}, context } = this.#state.actor;
    this.#state.actor = { status: 'stopped', value, context };
    this.#state.timers = [];
  }

  /** Takes the step, and returns its change. Call it once. Throws NotDurableError or the chart's error. */
  toChange(step: () => void): Change {
    step();
    const state = this.#state;
    const { added = [], messages = [] } = this.#tree ? this.#save(this.#tree) : {};
    const tasks = new Set(tasksIn(state.actor));
    const starting = state.timers.filter(({ sinceMs, isSpent }) => sinceMs === undefined && !isSpent);
    return {
      address: this.#address,
      expected: this.#view.record?.etag,
      isGuess: this.#view.isGuess === true,
      etag: this.#chart.environment.randomUUID(),
      state: encode('state', state, this.#tree?.locate),
      dueMs: Math.min(NEVER, ...state.timers.map(dueMsOf)),
      delayMs: Math.min(NEVER, ...starting.map(({ delayMs }) => delayMs)),
      retainMs: state.actor.status === 'active' ? undefined : this.#chart.retainMs,
      takesMail: this.#takesMail,
      messages,
      added,
      removed: this.#tasksBefore.filter((task) => !tasks.has(task)),
    };
  }

  /** `isKnown` says that the inspector has seen an earlier step, and so the actors that were restored. */
  inspected(isKnown: boolean): InspectionEvent[] {
    const { restored = [], step = [] } = this.#tree?.inspected ?? {};
    return [...(isKnown ? [] : restored), ...step].map((event) => ({ ...event, rootId: this.#address }));
  }

  #save(tree: ActorTree): Pick<Change, 'added' | 'messages'> {
    const state = this.#state;
    const added: { id: string; work: string }[] = [];
    const addTask = (task: Work) => {
      const work = encode('task', task, tree.locate);
      // The id is the idempotency key. It is not random, so a step that is repeated after the restore of a
      // backup has the same keys as before, unless its effects differ.
      const id = digestOf(`${state.seed} ${state.taskCount++} ${work}`, 32);
      added.push({ id, work });
      return id;
    };
    if (tree.calls.length > 0) addTask({ actions: tree.calls });
    state.actor = tree.save((promise) => addTask({ promise }));
    state.timers = tree.timers;
    const messages = tree.messages
      .filter(({ to }) => to.address !== '')
      .map(({ to: { address, path }, event }) => ({
        address,
        message: encode('event', { event, path } satisfies Message, tree.locate),
      }));
    const texts = [...added.map(({ work }) => work), ...messages.map(({ message }) => message)];
    const bytes = texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0);
    if (texts.length <= MAX_EFFECTS && bytes <= MAX_EFFECT_BYTES) return { added, messages };
    throw new NotDurableError(
      `Cannot store a step of ${this.#address}: it has ${texts.length} tasks and messages of ${bytes} bytes, and the limits are ${MAX_EFFECTS} and ${MAX_EFFECT_BYTES}. Spread them over several steps, for example with after.`,
    );
  }

  #restored(): ActorTree {
    if (this.#tree !== undefined) return this.#tree;
    const { machine, version, migrate = (position) => position } = this.#chart;
    const { version: stored, actor, timers } = this.#state;
    if (stored > version)
      throw new ChartChangedError(
        `Cannot restore ${this.#address}: version ${stored} of the chart has written it, and this process has version ${version}. Deploy the newer version here.`,
      );
    const convert: Convert = (before, machineId) => {
      const position = { value: before.value ?? {}, context: before.context };
      const { value, context } = Object(migrate(position, { version: stored, machineId }));
      if (value !== undefined && context !== undefined) return { ...before, value, context };
      throw new ChartChangedError(
        `Cannot restore ${this.#address}: migrate has returned no value or no context for "${machineId}". Return { value, context }, and not a promise.`,
      );
    };
    const from = { actor, timers, convert: stored < version ? convert : undefined };
    this.#tree = new ActorTree(this.#chart.environment, this.#address, machine, from);
    this.#state.version = version;
    return this.#tree;
  }
}
