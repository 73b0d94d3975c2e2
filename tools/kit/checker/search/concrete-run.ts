/** Turns what a search found into a concrete run, and checks it without any reduction or approximation. */

import type { Message, Timer } from '../actor-state.ts';
import { type RunStep, runStepOf } from '../run-step.ts';
import type { Control, Move, Transition } from './control-graph.ts';
import { countOf, type InFlight, isMany, messageIn } from './links.ts';
import type { Step } from './numbered-steps.ts';
import type { Reached } from './safety.ts';
import type { Model } from './state-parts.ts';
import { durationOf, type Zone, Zones } from './zones.ts';

/**
 * The moves from the initial state to `last`, with the actors renamed by the permutation. Accelerated loops
 * are repeated until there are enough messages for these moves, and for those in `then`.
 */
export function movesTo(
  { graph: { steps }, links }: Model,
  last: Reached,
  permutation: number,
  then: readonly Move[],
): readonly Move[] {
  const renamed = (input: number) => steps.inputs.renamed(input, permutation);
  const backward: Move[] = [];
  /** How many copies of each message the later moves need. */
  const needed = new Map<number, number>();
  const need = (message: number) => needed.get(message) ?? 0;
  const account = ({ kind, input, step }: Move, rename: (input: number) => number) => {
    for (const message of step?.sent.map(rename) ?? []) needed.set(message, Math.max(0, need(message) - 1));
    const message = rename(input);
    needed.set(message, kind === 'duplicate' ? Math.max(1, need(message)) : need(message) + 1);
  };
  const prepend = (move: Move) => {
    account(move, renamed);
    const survivors = move.survivors && { survivors: links.renamed(move.survivors, permutation) };
    backward.push({ kind: move.kind, input: renamed(move.input), ...survivors });
  };
  for (const move of [...then].reverse()) account(move, (input) => input);
  for (let state = last; state.parent !== null; state = state.parent) {
    const { loop } = state;
    const many = state.inFlight.filter(isMany).map(messageIn);
    while (loop !== null && many.some((message) => need(renamed(message)) > countOf(loop.inFlight, message)))
      for (let inner = state; inner !== loop.start; inner = inner.parent as Reached)
        prepend(inner.move as Move);
    prepend(state.move as Move);
  }
  return backward.reverse();
}

/** What makes a run impossible: the order of an actor's timers, or the number of copies of a message. */
export type Obstacle = 'timers' | 'messages';

export class Replay {
  readonly lost: Message[] = [];
  /** Set by the first move that is impossible. Later moves are ignored. */
  obstacle: Obstacle | null = null;
  /** Null after a violation. */
  control: Control | null;
  inFlight: InFlight;
  zone: Zone;
  readonly #model: Model;
  readonly #zones: Zones;
  readonly #taken: Transition[] = [];

  constructor(model: Model) {
    const { graph, links } = model;
    this.#model = model;
    this.#zones = new Zones(graph.given.clocks ?? 'perActor', graph.starts);
    this.control = graph.initial.target;
    this.zone = this.#zones.initial;
    this.inFlight = graph.starts.reduce<InFlight>((all, { sent }) => links.with(all, sent) ?? all, []);
  }

  get length(): number {
    return this.#taken.length;
  }

  /** The steps so far, with the earliest times at which they can happen if the system has `clocks`. */
  get steps(): readonly RunStep[] {
    const { given, starts } = this.#model.graph;
    const steps = this.#taken.map(({ step, kind }) => runStepOf(step.result, kind === 'duplicate'));
    if (given.clocks === undefined) return steps;
    const all = this.#taken.map(({ step }) => step);
    const times = timesOf(starts, all, given.clocks.drift);
    return steps.map((step, index) => ({ ...step, timeMs: Math.round((times[index + 1] as number) / 1000) }));
  }

  follow(moves: readonly Move[]): this {
    for (const move of moves) this.obstacle ??= this.#take(move);
    return this;
  }

  #take({ kind, input, survivors }: Move): Obstacle | null {
    const { graph, links } = this.#model;
    const isMessage = graph.steps.eventOf(input).kind === 'message';
    if (isMessage && !links.arrivals(this.inFlight).includes(input)) return 'messages';
    if (isMessage && kind !== 'duplicate') this.inFlight = links.without(this.inFlight, input);
    if (kind === 'loss') {
      this.lost.push(graph.steps.messageOf(input));
      return null;
    }
    if (survivors !== undefined) this.#loseUnsent(graph.steps.actorOf(input), survivors);
    const transition = graph.transition(this.control as Control, input, kind);
    const zone = this.#zones.after(this.zone, transition.step);
    if (zone === null) return 'timers';
    this.zone = zone;
    this.control = transition.target;
    // Only the violating step of a run can exceed a capacity, and its messages do not matter.
    this.inFlight = links.with(this.inFlight, transition.step.sent) ?? this.inFlight;
    this.#taken.push(transition);
    return null;
  }

  /** Of each message of the actor, keeps as many copies as survive. The earliest ones do. */
  #loseUnsent(actor: number, survivors: InFlight): void {
    const { steps } = this.#model.graph;
    const kept: number[] = [];
    for (const entry of this.inFlight) {
      const message = messageIn(entry);
      const isLost =
        steps.senderOf(message) === actor && countOf(kept, message) >= countOf(survivors, message);
      if (isLost) this.lost.push(steps.messageOf(message));
      else kept.push(entry);
    }
    this.inFlight = kept;
  }
}

/** The least solution of the run's difference constraints, in microseconds. Index 0 is the start. */
function timesOf(starts: readonly Step[], steps: readonly Step[], drift: number): readonly number[] {
  /** Each says that times[later] ≥ times[earlier] + gap. */
  const constraints: (readonly [later: number, earlier: number, gap: number])[] = [];
  const running = starts.map(({ result }) => result.after.timers.map((timer) => ({ timer, since: 0 })));
  for (const [index, { actor, result }] of steps.entries()) {
    const now = index + 1;
    const { event, after, started } = result;
    const find = (id: string) => running[actor]?.find(({ timer }) => timer.id === id);
    constraints.push([now, index, 0]);
    for (const { timer, since } of running.flat())
      constraints.push([since, now, -durationOf(timer, drift)[1]]);
    const fired = event.kind === 'timer' ? find(event.id) : undefined;
    if (fired !== undefined) constraints.push([now, fired.since, durationOf(fired.timer, drift)[0]]);
    const sinceOf = ({ id }: Timer) => (started.includes(id) ? now : (find(id)?.since ?? now));
    running[actor] = after.timers.map((timer) => ({ timer, since: sinceOf(timer) }));
  }
  const times = Array<number>(steps.length + 1).fill(0);
  for (let hasChanged = true, round = 0; hasChanged && round <= steps.length; round += 1) {
    hasChanged = false;
    for (const [later, earlier, gap] of constraints) {
      const least = (times[earlier] as number) + gap;
      if (least <= (times[later] as number)) continue;
      times[later] = least;
      hasChanged = true;
    }
  }
  return times;
}
