/**
 * Combines the searches. They start with approximations that only add runs, and become more precise when a
 * counterexample turns out to be impossible.
 */

import type { RunStep } from '../run-step.ts';
import type { System } from '../system.ts';
import type { Behaviour } from '../system-behaviour.ts';
import type { SystemViolation } from '../violation.ts';
import { movesTo, Replay } from './concrete-run.ts';
import { ControlGraph } from './control-graph.ts';
import { DeadMessages } from './dead-messages.ts';
import { noSymmetry, type Symmetry, withSymmetry } from './interchangeable-actors.ts';
import { type LassoOptions, type LassoResult, LassoSearch } from './lasso-search.ts';
import { Links } from './links.ts';
import { Obligation } from './obligation.ts';
import { type SafetyResult, SafetySearch, type Violating } from './safety.ts';
import type { Limits, Model } from './state-parts.ts';
import { unfold } from './unfolded-graph.ts';
import { type Timing, Zones } from './zones.ts';

export interface Counterexample {
  readonly violation: SystemViolation;
  readonly run: readonly RunStep[];
  readonly isShortest: boolean;
}

export interface SearchResult {
  readonly model: Model;
  readonly counterexample: Counterexample | null;
  /** The number of states of the safety search, and of those that it did not explore. */
  readonly distinct: number;
  readonly waiting: number;
  readonly obligations: readonly Obligation[];
  /** The `leadsTo` properties that were neither proved nor refuted, and why. */
  readonly undecided: readonly { readonly title: string; readonly reason: 'limit' | 'messages' }[];
}

export interface SearchLimits extends Limits {
  /** The state limit of a first breadth-first search, which finds most violations. */
  readonly quickStates?: number;
  /** True makes the search take every step in which a message is ignored. */
  readonly keepsDeadMessages?: boolean;
  /** True keeps equal messages that follow each other on a FIFO link as one. */
  readonly mergesRepeats?: boolean;
}

/** True if every run within the bounds that the system declares is covered. */
export function isExhaustive({ model, waiting, undecided }: SearchResult): boolean {
  const isCutOff = model.links.hasOverflowed && model.graph.given.network?.capacity === undefined;
  return waiting === 0 && undecided.length === 0 && !isCutOff;
}

/** True if a more general or a more precise search cannot improve on the result. */
const isFinal = (found: SearchResult) =>
  found.counterexample !== null ||
  (isExhaustive(found) &&
    found.obligations.every(({ reachesUntil }) => !reachesUntil && !found.model.links.hasOverflowed));

export function searchSystem(given: System, behaviour: Behaviour, limits: SearchLimits): SearchResult {
  const found = searchWithTimers(given, behaviour, limits);
  if (isFinal(found) || !found.model.links.isFifo) return found;
  // Retries make FIFO queues infinite. What holds for any order of messages holds for FIFO links, too.
  const unordered = { ...given, network: { ...given.network, order: 'any' } } as const;
  const general = searchWithTimers(unordered, behaviour, limits);
  if (general.counterexample === null && isFinal(general)) return general;
  if (!found.model.links.hasOverflowed || !isExhaustive(found)) return found;
  // A message that may be duplicated at will stands for any number of retries, so this only adds runs, too.
  // The search for a lasso takes a duplicate for a fault, so only the control graph can prove `leadsTo` here.
  const repeating = { ...given, network: { ...given.network, duplicates: Number.POSITIVE_INFINITY } };
  const merged = searchWithTimers(repeating, behaviour, { ...limits, mergesRepeats: true });
  const isProved =
    merged.counterexample === null && merged.obligations.every(({ suspects }) => suspects.size === 0);
  return isProved && isFinal(merged) ? merged : found;
}

/** Zones multiply the states, so timers that fire in any order are tried first. That usually suffices. */
function searchWithTimers(given: System, behaviour: Behaviour, limits: SearchLimits): SearchResult {
  const searchWith = (timing: Timing, symmetry: Symmetry) =>
    search(modelOf(new ControlGraph(given, behaviour, symmetry), timing, limits), limits);
  const exactly = () => searchWith(given.clocks ?? 'perActor', noSymmetry(given)) as SearchResult;
  if (given.clocks !== undefined) return exactly();
  const found = withSymmetry(given, (symmetry) => searchWith('unordered', symmetry));
  if (found === 'timers') return exactly();
  // The order of two timers may be what keeps the state space finite, or a run within its bounds.
  if (isFinal(found) || !hasTwoTimers(found)) return found;
  const exact = exactly();
  return isFinal(exact) || !isExhaustive(found) ? exact : found;
}

export const hasTwoTimers = ({ model }: SearchResult): boolean =>
  model.graph.steps.list.some(({ result }) => result.after.timers.length > 1);

function modelOf(graph: ControlGraph, timing: Timing, { mergesRepeats }: SearchLimits): Model {
  const links = new Links(graph.given.network ?? {}, graph.steps, mergesRepeats);
  return { graph, links, timing, zones: new Zones(timing, graph.starts) };
}

/** Returns 'timers' if a counterexample fires the timers of an actor in an impossible order. */
function search(model: Model, limits: SearchLimits): SearchResult | 'timers' {
  const { quick, last, isShortest } = searchSafety(model, limits);
  const { states, waiting, violating } = last;
  const result = { model, distinct: states.length, waiting, obligations: [], undecided: [] };
  if (violating === null) {
    const liveness = searchLiveness(model, quick === last ? [last] : [quick, last], limits);
    return liveness === 'timers' ? liveness : { ...result, ...liveness };
  }
  const { obstacle, steps } = replayOf(model, violating);
  if (obstacle === 'messages') throw new Error('A counterexample delivers a message that is not in flight.');
  const counterexample = { violation: violating.finding.violation, run: steps, isShortest };
  return obstacle ?? { ...result, counterexample };
}

const isDecided = ({ waiting, violating }: SafetyResult) => waiting === 0 || violating !== null;

function searchSafety(model: Model, limits: SearchLimits) {
  const plain = (maxStates: number) => new SafetySearch(model, 'plain').run({ ...limits, maxStates });
  const quickStates = Math.min(limits.quickStates ?? 2_000, limits.maxStates);
  const quick = plain(model.links.isFifo ? limits.maxStates : quickStates);
  if (isDecided(quick) || model.links.isFifo) return { quick, last: quick, isShortest: true };
  const all = searchGreedily(model, quickStates, limits);
  if (all.waiting === 0 && all.violating === null) return { quick, last: all, isShortest: true };
  // In an infinite state space, the greedy search may also have passed by a shallow violation.
  const shortest = plain(limits.maxStates);
  const isShortest = shortest.violating !== null || all.violating === null;
  return { quick, last: isShortest ? shortest : all, isShortest };
}

/** Repeats the search with growing limits. Each round shows more messages to be dead, or fewer. */
function searchGreedily(model: Model, firstLimit: number, limits: SearchLimits): SafetyResult {
  if (limits.keepsDeadMessages === true) return new SafetySearch(model, 'greedy').run(limits);
  const dead = new DeadMessages(model.graph);
  for (let limit = firstLimit; ; limit *= 10) {
    const maxStates = Math.min(limit, limits.maxStates);
    const result = new SafetySearch(model, 'greedy', dead).run({ ...limits, maxStates });
    // A counterexample needs no confirmation: dropping a message is the same as not delivering it.
    if (result.violating !== null || (result.waiting > 0 && maxStates === limits.maxStates)) return result;
    if (dead.learn() && result.waiting === 0) return result;
  }
}

function replayOf(model: Model, { finding: { permutation }, last }: Violating): Replay {
  const replay = new Replay(model);
  if (last === null) return replay;
  const { steps } = model.graph;
  const move = { kind: last.move.kind, input: steps.inputs.renamed(last.move.input, permutation) };
  return replay.follow([...movesTo(model, last.source, permutation, [move]), move]);
}

/** A control state takes less memory than a state, so this many times more of them are allowed. */
const unfoldingFactor = 5;

/** `searches` are tried in order as sources of runs. Only the last one need be complete. */
function searchLiveness(model: Model, searches: readonly SafetyResult[], limits: Limits) {
  const { leadsTo } = model.graph.properties;
  const unfolded = leadsTo.length === 0 ? null : unfold(model, unfoldingFactor * limits.maxStates);
  if (unfolded === null) {
    const undecided = leadsTo.map(({ trigger: { title } }) => ({ title, reason: 'limit' }) as const);
    return { counterexample: null, undecided };
  }
  const obligations = leadsTo.map((property) => new Obligation(property, unfolded, model.graph));
  const undecided: SearchResult['undecided'][number][] = [];
  for (const obligation of obligations.filter(({ suspects }) => suspects.size > 0)) {
    const { title } = obligation;
    let result: LassoResult = 'none';
    for (const { states: reached } of model.links.isLossy ? searches : searches.slice(-1)) {
      result = searchLasso({ model, unfolded, obligation, reached }, limits);
      if (result === 'timers') return result;
      if (typeof result === 'string') continue;
      const violation = { kind: 'leadsTo', title, values: [], ending: result.ending } as const;
      return { counterexample: { violation, run: result.run, isShortest: false } };
    }
    if (result === 'limit' || result === 'messages') undecided.push({ title, reason: result });
  }
  return { counterexample: null, obligations, undecided };
}

/** Up to how many copies of a message are counted exactly, in successive attempts. */
const thresholds = [1, 2, 4, 16];

function searchLasso(options: Omit<LassoOptions, 'threshold'>, limits: Limits): LassoResult {
  for (const threshold of thresholds) {
    const result = new LassoSearch({ ...options, threshold }).run(limits);
    if (result !== 'messages') return result;
  }
  return 'messages';
}
