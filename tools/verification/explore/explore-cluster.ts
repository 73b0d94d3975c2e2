/** Explores every state that a cluster of the generated core can reach within bounds. */

import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import { type Invariant, invariants } from '../../../spec/properties/invariants.ts';
import { type Bounds, checkBounds } from './bounds.ts';
import { Cluster } from './cluster.ts';
import { DeadMessages } from './engine/dead-messages.ts';
import { type ExploreOptions, explore as exploreModel } from './engine/explore.ts';
import { Judgement } from './engine/judgement.ts';
import { Actions } from './engine/memoized-steps.ts';
import type { SearchModel } from './engine/successors.ts';
import { collisionProbability } from './engine/visited-states.ts';
import { counterexampleOf, linesOfTrace } from './violating-run.ts';

export interface ClusterExploreOptions extends ExploreOptions {
  /** Default: the generated core. */
  readonly core?: ServerCore;
  /** Default: all invariants of the specification. */
  readonly invariants?: readonly Invariant[];
}

export type Exploration = ReturnType<typeof explore>;

/**
 * Deterministic: the same bounds and options give the same result. Throws an Error if the bounds are
 * wrong.
 */
export function explore(bounds: Bounds, options: ClusterExploreOptions = {}) {
  checkBounds(bounds);
  const { core = generatedCore } = options;
  const model = modelOf(bounds, core, options.invariants);
  const { cluster, actions, judgement } = model;
  const result = exploreModel(model, options);
  const counterexample = counterexampleOf(cluster, result.counterexample);
  return {
    ...result,
    counterexample,
    /** The counterexample as lines of a trace, which `raftchart trace` draws. Empty if there is none. */
    traceLines: counterexample === null ? [] : linesOfTrace(bounds, core, counterexample),
    /** The numbers of different local states, messages and histories. */
    locals: cluster.locals.size,
    messages: cluster.messages.size,
    histories: cluster.histories.size,
    /** The number of steps that the core executed. All other steps were served from the cache. */
    coreSteps: actions.executedSteps,
    /** How often the invariants were evaluated. All other results were served from the cache. */
    evaluations: judgement.evaluations,
    /** The probability that two distinct states had the same fingerprint, so that one was not explored. */
    collisionProbability: collisionProbability(result.distinct),
  };
}

export function modelOf(bounds: Bounds, core: ServerCore, checked = invariants): SearchModel {
  const cluster = new Cluster(bounds);
  const actions = new Actions(cluster, core);
  const judgement = new Judgement(cluster, checked);
  return { cluster, actions, judgement, deadMessages: new DeadMessages(cluster, actions) };
}
