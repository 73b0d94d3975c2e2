/** One random run. All randomness comes from its seed. */

import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { type RunStep, runStepOf } from './run-step.ts';
import type { Control, ControlGraph } from './search/control-graph.ts';
import type { Step } from './search/numbered-steps.ts';
import type { SystemViolation } from './violation.ts';

/** A scheduled event. A timer may be cancelled before it is due. */
type Planned =
  | { readonly kind: 'message'; readonly message: number }
  | { readonly kind: 'timer'; readonly id: string }
  | { readonly kind: 'outside' | 'crash' | 'start' };

interface PlannedEvent {
  readonly atMs: number;
  readonly actor: number;
  readonly planned: Planned;
}

const defaultDelay: readonly [number, number] = [1, 100];

/** A run lasts this many times the longest timer or network delay. */
const runLengthFactor = 20;

/** Ends a run in which short timers repeat beside a long one, or in which no time passes. */
const maxEvents = 10_000;

/** Ends a run in which timers pile up, because each of its steps is new and slower than the last. */
const maxTimers = 16;

export class SimulatedRun {
  readonly steps: RunStep[] = [];
  readonly random: SeededRandom;
  violation: SystemViolation | null;
  readonly #graph: ControlGraph;
  #control: Control | null;
  /** The scheduled events. Of those that are due at the same time, the one added first runs first. */
  readonly #planned = new Set<PlannedEvent>();
  /** On each FIFO link, when the last message arrives. */
  readonly #lastArrivals = new Map<number, number>();
  /** For each actor, the real duration of one millisecond on its clock. */
  readonly #rates: readonly number[];
  /** The mean interval between external events at one actor. */
  readonly #paceMs: number;
  readonly #endMs: number;
  #duplicates: number;
  #nowMs = 0;

  constructor(graph: ControlGraph, random: SeededRandom) {
    const { given, symmetry, initial, starts } = graph;
    const { actors } = symmetry;
    this.#graph = graph;
    this.random = random;
    this.#control = initial.target;
    this.violation = initial.finding?.violation ?? null;
    const drift = given.clocks?.drift ?? 0;
    this.#rates = actors.map(() => 1 + random.pick([-drift, 0, drift]));
    this.#duplicates = random.between(0, Math.min(given.network?.duplicates ?? 0, maxEvents));
    const times = [this.#delayMs[1], ...Object.values(given.actors).flatMap(timesOf)];
    // Vary the rate, so that external events are rare in some runs and interrupt everything in others.
    this.#paceMs = random.pick(times) * random.pick([0.3, 1, 3]);
    this.#endMs = Math.max(...times) * runLengthFactor;
    for (const start of starts) this.#follow(start);
    for (const actor of actors.keys())
      this.#plan(actor, random.fraction() * this.#paceMs, { kind: 'outside' });
    for (let crash = random.between(0, given.crashes ?? 0); crash > 0; crash -= 1)
      this.#plan(random.below(actors.length), random.fraction() * this.#endMs, { kind: 'crash' });
  }

  /** Runs until a violation, the time limit or the step limit. */
  continue(maxSteps: number): void {
    for (let events = 0; events < maxEvents && this.steps.length < maxSteps; events += 1) {
      const next = this.#next();
      if (next === null || this.#control === null) return;
      this.#planned.delete(next);
      this.#nowMs = next.atMs;
      this.#execute(this.#control, next);
    }
  }

  get #delayMs(): readonly [number, number] {
    return this.#graph.given.network?.delayMs ?? defaultDelay;
  }

  #next(): PlannedEvent | null {
    let next: PlannedEvent | null = null;
    for (const one of this.#planned) if (next === null || one.atMs < next.atMs) next = one;
    return next === null || next.atMs > this.#endMs ? null : next;
  }

  #plan(actor: number, delayMs: number, planned: Planned): void {
    this.#planned.add({ atMs: this.#nowMs + delayMs, actor, planned });
  }

  #execute(control: Control, { actor, planned }: PlannedEvent): void {
    const { steps } = this.#graph;
    if (planned.kind === 'outside') this.#plan(actor, this.random.fraction() * 2 * this.#paceMs, planned);
    const isPlanned = (input: number) => {
      const event = steps.eventOf(input);
      if (event.kind === 'timer') return planned.kind === 'timer' && planned.id === event.id;
      return planned.kind === (event.kind === 'stop' ? 'crash' : event.kind);
    };
    const inputs =
      planned.kind === 'message'
        ? [planned.message]
        : steps.enabledIn(control.locals[actor] as number).filter(isPlanned);
    if (inputs.length > 0) this.#take(control, this.random.pick(inputs));
  }

  #take(control: Control, input: number): void {
    const { step, target, finding } = this.#graph.transition(control, input);
    const { event, emitted } = step.result;
    if (target !== control || emitted.length > 0 || event.kind !== 'outside')
      this.steps.push({ ...runStepOf(step.result), timeMs: Math.round(this.#nowMs) });
    this.violation = finding?.violation ?? null;
    this.#control = step.result.after.timers.length > maxTimers ? null : target;
    this.#follow(step);
  }

  /** Schedules the deliveries and timers that result from a step. */
  #follow({ actor, sent, result: { event, after, started } }: Step): void {
    for (const one of this.#planned) {
      if (one.actor !== actor || one.planned.kind !== 'timer') continue;
      const { id } = one.planned;
      if (started.includes(id) || after.timers.every((timer) => timer.id !== id)) this.#planned.delete(one);
    }
    for (const { id, delayMs } of after.timers.filter((timer) => started.includes(timer.id)))
      this.#plan(actor, delayMs * (this.#rates[actor] as number), { kind: 'timer', id });
    for (const message of sent) this.#send(message);
    if (after.restart !== undefined && event.kind === 'crash')
      this.#plan(actor, this.random.fraction() * this.#paceMs, { kind: 'start' });
  }

  #send(message: number): void {
    if (!this.random.chance(this.#graph.given.network?.loss ?? 0)) this.#planArrival(message);
    if (this.#duplicates === 0 || !this.random.chance(0.1)) return;
    this.#duplicates -= 1;
    this.#planArrival(message);
  }

  #planArrival(message: number): void {
    const { steps, given } = this.#graph;
    const [least, most] = this.#delayMs;
    const link = steps.linkOf(message);
    const dueMs = this.#nowMs + least + this.random.fraction() * (most - least);
    const atMs = Math.max(dueMs, this.#lastArrivals.get(link) ?? 0);
    if (given.network?.order === 'fifo') this.#lastArrivals.set(link, atMs);
    this.#planned.add({ atMs, actor: steps.actorOf(message), planned: { kind: 'message', message } });
  }
}

/** The timer durations that are constants. */
const timesOf = ({ root, implementations }: AnyStateMachine): readonly number[] =>
  nodesOf(root)
    .flatMap((node) => node.after)
    .map(({ delay }): unknown => (typeof delay === 'string' ? implementations.delays[delay] : delay))
    .filter((length): length is number => typeof length === 'number' && length > 0);
