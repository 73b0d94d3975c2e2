/** Model-checks a system: explores every state that it can reach within its bounds. */

import { explore } from '../explore/explore.ts';
import type { Progress } from '../explore/search.ts';
import { clockOf } from './clock.ts';
import { type Growth, growthIn } from './growth.ts';
import { outsideEventsOf } from './outside-events.ts';
import { type RunStep, runOf } from './run-step.ts';
import type { System } from './system.ts';
import type { SystemViolation } from './system-judge.ts';
import { type Assumptions, knowledgeOf, withSymmetryFallback } from './system-knowledge.ts';

export interface ExplorationLimits {
  /** The exploration stops after this number of states. */
  readonly maxStates: number;
  /** Called after every 65,536 explored states. */
  readonly onProgress?: (progress: Progress) => void;
}

export interface SystemExploration {
  /** 'open' means that no violation was found, but some states were not explored. */
  readonly verdict: 'safe' | 'unsafe' | 'open';
  readonly violation: SystemViolation | null;
  /** The run to the violation. Empty if there is none. */
  readonly run: readonly RunStep[];
  /** False if there may be a shorter counterexample. */
  readonly isShortest: boolean;
  readonly distinct: number;
  readonly transitions: number;
  /** The number of states that were found, but not explored. */
  readonly waiting: number;
  /** The number of steps that XState executed. All others came from the cache. */
  readonly executedSteps: number;
  readonly seconds: number;
  /** True if `until` held in some state, whose successors were therefore not explored. */
  readonly hasEnded: boolean;
  /** The `leadsTo` properties whose first condition never held, so that they are vacuously true. */
  readonly vacuous: readonly string[];
  /** The context field that probably makes the state space infinite. */
  readonly growth: Growth | null;
}

/** Deterministic. Throws a `SystemMistake` if the system cannot be explored. */
export function exploreSystem(given: System, limits: ExplorationLimits): SystemExploration {
  const began = performance.now();
  const outside = outsideEventsOf(given);
  const found = withSymmetryFallback((named) => exploreWith(given, limits, { outside, named }));
  return { ...found, seconds: (performance.now() - began) / 1000 };
}

/**
 * The state limits of the searches that learn which messages are dead. They are low, because a small search
 * already reaches most local states of an actor.
 */
export const learningRounds = [2_000, 20_000, 200_000];

function exploreWith(
  given: System,
  { maxStates, onProgress }: ExplorationLimits,
  assumptions: Pick<Assumptions, 'outside' | 'named'>,
): Omit<SystemExploration, 'seconds'> {
  const clock = clockOf(given);
  const knowledge = knowledgeOf(given, { ...assumptions, clock });
  const { space, actions, judge, liveness } = knowledge;
  const found = explore(knowledge, {
    maxStates,
    leavesOutCovered: true,
    learningRounds,
    ...(onProgress && { onProgress }),
  });
  const { counterexample, closed, isShortest, distinct, transitions, waiting } = found;
  const safe = closed ? 'safe' : 'open';
  return {
    verdict: counterexample === null ? safe : 'unsafe',
    violation: counterexample?.violation ?? null,
    run: counterexample === null ? [] : runOf(space, counterexample, clock?.unitMs ?? null),
    isShortest,
    distinct,
    transitions,
    waiting,
    executedSteps: actions.executedSteps,
    hasEnded: judge.hasEnded,
    vacuous: Object.keys(given.leadsTo ?? {}).filter((title) => liveness?.due.has(title) !== true),
    growth: closed ? null : growthIn(space),
  };
}
