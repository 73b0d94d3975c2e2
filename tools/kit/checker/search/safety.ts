/**
 * Searches the reachable states for a safety violation. On unordered links this is a coverability problem: a
 * message need not arrive within a finite run, so a state can do all that one with fewer messages can.
 */

import type { Finding, Move, Transition } from './control-graph.ts';
import type { DeadMessages } from './dead-messages.ts';
import { countOf, type InFlight, includesAll, isMany, messageIn, withCount } from './links.ts';
import { Budget, initiallyInFlight, type Limits, type Model, type State } from './state-parts.ts';
import { includesZone, type Zone } from './zones.ts';

/** A state, and how the search reached it. Its actors have the names that they have in that run. */
export interface Reached extends State {
  readonly parent: Reached | null;
  readonly move: Move | null;
  readonly loop: Loop | null;
  /** True once a later state subsumes this one. */
  isSubsumed: boolean;
}

/** The moves since an ancestor, which can be repeated to put any number of some messages in flight. */
export interface Loop {
  readonly start: Reached;
  /** The messages in flight after the first pass. */
  readonly inFlight: InFlight;
}

export interface SafetyResult {
  readonly states: readonly Reached[];
  /** The number of states that were found, but not explored. */
  readonly waiting: number;
  readonly violating: Violating | null;
}

export interface Violating {
  readonly finding: Finding;
  /** Null if the initial state violates the property. */
  readonly last: { readonly source: Reached; readonly move: Move } | null;
}

/** Longer loops are not accelerated, so that a deep search does not take quadratic time. */
const maxLoopLength = 200;

/** A state whose actors are renamed to match the representative of its orbit. */
interface Visited {
  readonly inFlight: InFlight;
  readonly zone: Zone;
  readonly state: Reached;
}

/**
 * The plain search is breadth first and counts all messages, so it never ends if an actor retries. The greedy
 * one first explores the states with most messages, which subsume many others, accelerates loops (Karp and
 * Miller 1969) and drops dead messages. It ends if the control states are finite, and needs unordered links.
 */
export class SafetySearch {
  readonly #model: Model;
  readonly #isGreedy: boolean;
  readonly #dead: DeadMessages | null;
  readonly #states: Reached[] = [];
  /** The states that no other one subsumes, among those with the same key. */
  readonly #maximal = new Map<string, readonly Visited[]>();
  /** A queue for each priority, with the index of its next state. */
  readonly #queues: { readonly states: Reached[]; next: number }[] = [];
  #waiting = 0;
  #violating: Violating | null = null;

  constructor(model: Model, strategy: 'plain' | 'greedy', dead: DeadMessages | null = null) {
    this.#model = model;
    this.#isGreedy = strategy === 'greedy';
    this.#dead = dead;
  }

  run(limits: Limits): SafetyResult {
    const { target: control, finding } = this.#model.graph.initial;
    const inFlight = initiallyInFlight(this.#model);
    if (finding !== null) this.#violating = { finding, last: null };
    if (control !== null && inFlight !== null)
      this.#reach({ control, inFlight, zone: this.#model.zones.initial }, null, null);
    const budget = new Budget(limits);
    while (
      this.#violating === null &&
      this.#waiting > 0 &&
      budget.allows(this.#states.length, this.#waiting)
    ) {
      const state = this.#next();
      // A subsumed state may be closer to the initial one, so a search for the shortest run needs it.
      if (!state.isSubsumed || !this.#isGreedy) this.#explore(state);
    }
    return { states: this.#states, waiting: this.#waiting, violating: this.#violating };
  }

  #explore(state: Reached): void {
    const { graph, links, zones } = this.#model;
    const { control, inFlight, zone } = state;
    for (const input of graph.enabledIn(control)) {
      // The step must not be judged if its timer cannot fire yet.
      const step = graph.steps.of(control.locals[graph.steps.actorOf(input)] as number, input);
      if (zones.after(zone, step) === null) continue;
      const move = graph.transition(control, input);
      this.#take(state, move, inFlight);
      // On unordered links, the state with all messages subsumes the others.
      for (const survivors of links.isFifo ? links.afterLoss(inFlight, step) : [])
        this.#take(state, { ...move, survivors }, survivors);
    }
    for (const input of links.arrivals(inFlight)) {
      const rest = links.without(inFlight, input);
      this.#take(state, graph.transition(control, input), rest);
      if (graph.mayDuplicate(control))
        this.#take(state, graph.transition(control, input, 'duplicate'), inFlight);
      if (links.isFifo && links.mayLose(control, input))
        this.#reach({ control, inFlight: rest, zone }, state, { kind: 'loss', input });
    }
  }

  #take(source: Reached, move: Transition, rest: InFlight): void {
    const { links, zones } = this.#model;
    const { step, target: control, finding } = move;
    if (finding !== null) this.#violating ??= { finding, last: { source, move } };
    const zone = zones.after(source.zone, step) as Zone;
    // The most frequent case: the step has no effect, so the source subsumes its result.
    const isIdle = control === source.control && zone === source.zone && step.sent.length === 0;
    if (isIdle && (!links.isFifo || rest === source.inFlight)) return;
    const all = control === null ? null : links.with(rest, step.sent);
    if (control === null || all === null) return;
    this.#reach({ control, inFlight: this.#dead?.withoutDead(control, all) ?? all, zone }, source, move);
  }

  #reach(found: State, parent: Reached | null, move: Move | null): void {
    const { graph, links } = this.#model;
    const { control, zone } = found;
    const orbit = graph.orbitOf(control);
    const variants = orbit.permutations.map((permutation) => links.renamed(found.inFlight, permutation));
    // On a FIFO link, an extra message blocks those behind it, so only equal queues are comparable.
    const key = links.isFifo ? `${orbit.key} ${variants.map(String).sort()[0]}` : orbit.key;
    const known = this.#maximal.get(key) ?? [];
    if (variants.some((inFlight) => known.some((other) => this.#subsumes(other, { inFlight, zone })))) return;
    const { inFlight, loop } = accelerated(found, this.#isGreedy && known.length > 0 ? parent : null);
    const state = { control, inFlight, zone, parent, move, loop, isSubsumed: false };
    const visited = { inFlight: links.renamed(inFlight, orbit.permutations[0] as number), zone, state };
    for (const other of known) other.state.isSubsumed = this.#subsumes(visited, other);
    this.#maximal.set(key, [...known.filter((other) => !other.state.isSubsumed), visited]);
    this.#enqueue(state);
  }

  #subsumes(larger: Omit<Visited, 'state'>, smaller: Omit<Visited, 'state'>): boolean {
    const hasAll = this.#model.links.isFifo || includesAll(larger.inFlight, smaller.inFlight);
    return hasAll && includesZone(larger.zone, smaller.zone);
  }

  #enqueue(state: Reached): void {
    const { inFlight } = state;
    const priority = this.#isGreedy ? inFlight.length + inFlight.filter(isMany).length : 0;
    while (this.#queues.length <= priority) this.#queues.push({ states: [], next: 0 });
    this.#queues[priority]?.states.push(state);
    this.#states.push(state);
    this.#waiting += 1;
  }

  #next(): Reached {
    for (;;) {
      const queue = this.#queues.at(-1) as { readonly states: Reached[]; next: number };
      if (queue.next === queue.states.length) {
        this.#queues.pop();
        continue;
      }
      this.#waiting -= 1;
      queue.next += 1;
      return queue.states[queue.next - 1] as Reached;
    }
  }
}

/**
 * If the state has grown out of an ancestor only by gaining messages, the same moves can gain them again and
 * again. "Many" copies of them are therefore reachable: this is exact, not an approximation.
 */
function accelerated(found: State, parent: Reached | null): Pick<Reached, 'inFlight' | 'loop'> {
  const { control, inFlight, zone } = found;
  let start = parent;
  for (let length = 0; start !== null && length < maxLoopLength; length += 1, start = start.parent) {
    if (start.control !== control || !includesAll(inFlight, start.inFlight)) continue;
    if (!includesZone(zone, start.zone)) continue;
    const earlier = start.inFlight;
    const gained = inFlight
      .filter((entry) => !isMany(entry))
      .map(messageIn)
      .filter((message) => countOf(inFlight, message) > countOf(earlier, message));
    if (gained.length === 0) continue;
    const many = gained.reduce((all, message) => withCount(all, message, Number.POSITIVE_INFINITY), inFlight);
    return { inFlight: many, loop: { start, inFlight } };
  }
  return { inFlight, loop: null };
}
