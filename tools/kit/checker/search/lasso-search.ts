/**
 * Searches the state graph for a lasso: a run to a fair cycle in which a `leadsTo` property is pending. It
 * uses neither symmetry nor subsumption. To keep the graph finite, it counts the copies of a message only up
 * to a threshold. That adds runs and removes none, so each lasso is replayed with exact counts.
 */

import type { RunStep } from '../run-step.ts';
import type { Ending } from '../violation.ts';
import { movesTo, type Obstacle, Replay } from './concrete-run.ts';
import type { Control, Move } from './control-graph.ts';
import { type Component, type Edge, fairComponents, fairCycle, type Task } from './fair-cycles.ts';
import { countOf, type InFlight, includesAll, messageIn, withCount } from './links.ts';
import type { Obligation } from './obligation.ts';
import type { Reached } from './safety.ts';
import { Budget, type Limits, type Model } from './state-parts.ts';
import type { ControlEdge, ControlNode, UnfoldedGraph } from './unfolded-graph.ts';
import type { Zone } from './zones.ts';

export interface Lasso {
  readonly run: readonly RunStep[];
  readonly ending: Ending;
}

/** 'none' proves the property for the explored control graph. An obstacle made every lasso impossible. */
export type LassoResult = Lasso | 'none' | 'limit' | Obstacle;

export interface LassoOptions {
  readonly model: Model;
  readonly unfolded: UnfoldedGraph;
  readonly obligation: Obligation;
  /** The states of the safety search. */
  readonly reached: readonly Reached[];
  /** More copies of a message than this count as "many". */
  readonly threshold: number;
}

interface Position {
  readonly node: ControlNode;
  readonly inFlight: InFlight;
  readonly zone: Zone;
  readonly isPending: boolean;
}

/** A state of the safety search, with its actors renamed. */
interface Root {
  readonly state: Reached;
  readonly permutation: number;
}

interface LassoNode extends Position {
  readonly number: number;
  readonly origin: Root | { readonly parent: LassoNode; readonly move: Move };
  readonly edges: (Taken & Edge<LassoNode>)[];
  readonly tasks: readonly Task[];
}

interface Taken {
  readonly move: Move;
}

const lossLabel = { done: [], delivered: null, sent: [], isFault: true };

/** A root is added after this many explored states, so that many roots do not keep the search shallow. */
const statesPerRoot = 8;

/** The number of lassos that are replayed at each check. */
const maxCandidates = 50;

export class LassoSearch {
  readonly #options: LassoOptions;
  readonly #nodes: LassoNode[] = [];
  readonly #known = new Map<string, LassoNode>();
  /** On lossy unordered links, what a cycle does not deliver was lost before it. That needs no moves. */
  readonly #losesImplicitly: boolean;
  /**
   * On reliable unordered links, a state with fewer messages may be stuck where a larger one is not, and the
   * safety search has skipped it. On all others, the states of that search lead to every violation.
   */
  readonly #startsOver: boolean;

  constructor(options: LassoOptions) {
    const { isFifo, isLossy } = options.model.links;
    this.#options = options;
    this.#losesImplicitly = !isFifo && isLossy;
    this.#startsOver = !isFifo && !isLossy;
  }

  run(limits: Limits): LassoResult {
    const nodes = this.#nodes;
    const roots = this.#addRoots();
    const budget = new Budget(limits);
    let nextCheck = 64;
    for (let explored = 0; ; explored += 1) {
      if (explored % statesPerRoot === 0) roots.next();
      while (explored === nodes.length && roots.next().done !== true);
      if (explored === nodes.length) return this.#check();
      const mayGoOn = budget.allows(nodes.length, nodes.length - explored);
      if (!mayGoOn || explored === nextCheck) {
        const result = this.#check();
        if (result !== 'none') return result;
        if (!mayGoOn) return 'limit';
        nextCheck *= 4;
      }
      this.#explore(nodes[explored] as LassoNode);
    }
  }

  /** Adds one root each time it is resumed. */
  *#addRoots(): Generator<void> {
    const { model, unfolded, obligation, reached } = this.#options;
    const { graph, links } = model;
    for (const state of this.#startsOver ? reached.slice(0, 1) : reached) {
      for (const permutation of this.#startsOver ? [0] : graph.symmetry.permutations.keys()) {
        const node = unfolded.get(graph.renamed(state.control, permutation)) as ControlNode;
        const isPending = obligation.suspects.has(node) && obligation.becomesPending(node);
        if (!isPending && !this.#startsOver) continue;
        const inFlight = this.#saturated(links.renamed(state.inFlight, permutation));
        this.#reach({ node, inFlight, zone: state.zone, isPending }, { state, permutation });
        yield;
      }
    }
  }

  #explore(source: LassoNode): void {
    const { links } = this.#options.model;
    const arrivals = links.arrivals(source.inFlight);
    for (const edge of source.node.edges) {
      const { delivered } = edge.label;
      if (delivered !== null && !arrivals.includes(delivered)) continue;
      const isConsumed = delivered !== null && edge.kind === 'step';
      for (const rest of isConsumed ? this.#without(source.inFlight, delivered) : [source.inFlight])
        this.#take(source, edge, rest);
      for (const survivors of links.afterLoss(source.inFlight, edge.step, this.#options.threshold))
        this.#take(source, { ...edge, survivors }, survivors);
    }
    if (!this.#losesImplicitly) this.#lose(source, arrivals);
  }

  #lose(source: LassoNode, arrivals: readonly number[]): void {
    const { links } = this.#options.model;
    for (const input of arrivals) {
      if (!links.mayLose(source.node.control, input)) continue;
      const move = { kind: 'loss', input } as const;
      for (const inFlight of this.#without(source.inFlight, input)) {
        const target = this.#reach({ ...source, inFlight }, { parent: source, move });
        source.edges.push({ move, label: lossLabel, target });
      }
    }
  }

  #take(source: LassoNode, move: ControlEdge, rest: InFlight): void {
    const { model, obligation } = this.#options;
    const { step, label, target: node } = move;
    const isPending =
      obligation.suspects.has(node) &&
      (obligation.becomesPending(node) || (source.isPending && obligation.staysPending(source.node, step)));
    if (!isPending && !this.#startsOver) return;
    const zone = model.zones.after(source.zone, step);
    const all = zone === null ? null : model.links.with(rest, step.sent);
    if (zone === null || all === null) return;
    const inFlight = step.sent.length === 0 ? all : this.#saturated(all);
    const target = this.#reach({ node, inFlight, zone, isPending }, { parent: source, move });
    if (!isPending) return;
    if (!source.isPending || !obligation.synchrony.isPremature(source.node, source.inFlight, step))
      source.edges.push({ move, label, target });
    // The timer is not premature in the run in which these messages were lost.
    else if (this.#losesImplicitly) this.#reach({ ...source, inFlight: [] }, source.origin);
  }

  #reach({ node, inFlight, zone, isPending }: Position, origin: LassoNode['origin']): LassoNode {
    const key = [node.control.number, zone.number, isPending, inFlight].join();
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const tasks = this.#losesImplicitly ? node.tasks : node.tasks.concat(inFlight.map(messageIn));
    const added = { node, inFlight, zone, isPending, number: this.#nodes.length, origin, edges: [], tasks };
    this.#known.set(key, added);
    this.#nodes.push(added);
    return added;
  }

  #saturated(inFlight: InFlight): InFlight {
    const { model, threshold } = this.#options;
    if (model.links.isFifo) return inFlight;
    return inFlight
      .filter((entry, at) => inFlight[at + threshold] === entry)
      .reduce((all, entry) => withCount(all, messageIn(entry), Number.POSITIVE_INFINITY), inFlight);
  }

  /**
   * One less than "many" is still many, or exactly the threshold. With implicit loss, more is never worse,
   * unless a timer waits for the last message.
   */
  #without(inFlight: InFlight, message: number): readonly InFlight[] {
    const { model, threshold, obligation } = this.#options;
    const rest = model.links.without(inFlight, message);
    const isMoreBetter = this.#losesImplicitly && !obligation.synchrony.holds;
    if (isMoreBetter || Number.isFinite(countOf(inFlight, message))) return [rest];
    return [withCount(inFlight, message, threshold), rest];
  }

  /** Tries the fair components that were found first, since they tend to have the shortest lassos. */
  #check(): Exclude<LassoResult, 'limit'> {
    const candidates = fairComponents<LassoNode, Taken>(this.#nodes.filter(({ isPending }) => isPending))
      .map((component) => {
        const start = [...component.keys()].reduce((one, other) => (other.number < one.number ? other : one));
        return { component, start };
      })
      .sort((one, other) => one.start.number - other.start.number);
    let result: 'none' | Obstacle = 'none';
    for (const { component, start } of candidates.slice(0, maxCandidates)) {
      const lasso = this.#replay(component, start);
      if (typeof lasso !== 'string') return lasso;
      if (result !== 'timers') result = lasso;
    }
    return result;
  }

  #replay(component: Component<LassoNode, Taken>, start: LassoNode): Lasso | Obstacle {
    const { model, obligation } = this.#options;
    const { graph, links } = model;
    const cycle = fairCycle(component, start).map(({ move }) => move);
    const replay = new Replay(model).follow(this.#movesTo(start, cycle));
    const { inFlight, length } = replay;
    const left = inFlight.map(messageIn).filter((message) => cycle.every(({ input }) => input !== message));
    if (replay.follow(cycle).obstacle !== null) return replay.obstacle as Obstacle;
    // On FIFO links nothing is approximated, so the cycle has restored the queues.
    const canRepeat = links.isFifo || includesAll(replay.inFlight, inFlight);
    // Messages that pile up would be overtaken by the timer.
    const mustDrain = cycle.some(({ step }) => step !== undefined && obligation.synchrony.waits(step));
    if (mustDrain && String(replay.inFlight) !== String(inFlight)) return 'messages';
    if (!canRepeat || (left.length > 0 && !this.#losesImplicitly)) return 'messages';
    const { steps, lost, control } = replay;
    if (model.timing === 'unordered' && !keepsTime(replay, cycle)) return 'timers';
    return {
      run: steps.slice(0, length),
      ending: {
        steps: steps.slice(length),
        lost: [...lost, ...left.map((message) => graph.steps.messageOf(message))],
        states: (control as Control).locals.map((local) => graph.steps.locals.valueOf(local)),
      },
    };
  }

  #movesTo(last: LassoNode, cycle: readonly Move[]): readonly Move[] {
    const { model } = this.#options;
    const stem: Move[] = [];
    let { origin } = last;
    for (; 'parent' in origin; origin = origin.parent.origin) stem.push(origin.move);
    stem.reverse();
    return [...movesTo(model, origin.state, origin.permutation, [...stem, ...cycle]), ...stem];
  }
}

/** True if the timers allow the cycle to repeat forever: its zone recurs after a few passes. */
function keepsTime(replay: Replay, cycle: readonly Move[]): boolean {
  const zones = new Set<Zone>();
  while (replay.obstacle === null && zones.size < 10) {
    if (zones.has(replay.zone)) return true;
    zones.add(replay.zone);
    replay.follow(cycle);
  }
  return false;
}
