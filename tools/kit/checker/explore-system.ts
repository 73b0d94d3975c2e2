/** Model-checks a system, and decides whether what was explored justifies a verdict. */

import { type Coverage, coverageOf } from './coverage.ts';
import { type Doubt, doubtsAbout } from './doubts.ts';
import type { InputBounds } from './input-bounds.ts';
import { inputBoundsOf } from './outside-events.ts';
import type { RunStep } from './run-step.ts';
import {
  type Counterexample,
  isExhaustive,
  type SearchResult,
  searchSystem,
} from './search/search-system.ts';
import type { Limits } from './search/state-parts.ts';
import { inventionsIn, statedBounds, untriedInputs } from './stated-bounds.ts';
import type { System } from './system.ts';
import { SystemBehaviour, type SystemStep } from './system-behaviour.ts';
import type { SystemViolation } from './violation.ts';

export interface SystemExploration {
  /** 'open' means that no violation was found, but a bound of the tool may be the reason. */
  readonly verdict: 'safe' | 'unsafe' | 'open';
  readonly violation: SystemViolation | null;
  /** The run to the violation. Empty if there is none. */
  readonly run: readonly RunStep[];
  /** False if there may be a shorter counterexample. */
  readonly isShortest: boolean;
  readonly distinct: number;
  readonly seconds: number;
  /** Why the verdict is 'open'. Otherwise empty. */
  readonly doubts: readonly Doubt[];
  /**
   * The bounds and assumptions under which no violation was found, one sentence each. For a violation, the
   * line of `values` that lists the invented values of its run.
   */
  readonly bounds: readonly string[];
  /** If no violation was found, one line for each field of which only some values were tried. */
  readonly untried?: readonly string[];
  /** Null if the search ended at a violation. */
  readonly coverage: Coverage | null;
}

/** Each combination of invented values is a step in each state, so few states can take hours. */
const maxStepsIfOpen = 20_000;

/** Deterministic. Throws a `SystemMistake` if the system cannot be explored. */
export function exploreSystem(given: System, limits: Limits): SystemExploration {
  const began = performance.now();
  const behaviour = new SystemBehaviour(given);
  const lacksValues = inputBoundsOf(given).doubts.some(({ fix }) => typeof fix !== 'string');
  const isSpent = () => lacksValues && behaviour.steps > maxStepsIfOpen;
  const found = searchSystem(given, behaviour, { ...limits, isSpent });
  const statistics = () => ({ distinct: found.distinct, seconds: (performance.now() - began) / 1000 });
  const unsafe = (counterexample: Counterexample, tried: InputBounds): SystemExploration => {
    const bounds = inventionsIn(counterexample.run, tried);
    return { verdict: 'unsafe', ...counterexample, ...statistics(), doubts: [], bounds, coverage: null };
  };
  const inputs = inputBoundsOf(given);
  if (found.counterexample !== null) return unsafe(found.counterexample, inputs);
  const coverage = coverageOf(found, inputs);
  const doubts = doubtsAbout(found, inputs, coverage, isSpent() && !isExhaustive(found));
  const missed = doubts.length === 0 && inputs.hasInventions ? searchExtremes(given, found, limits) : null;
  // The usual values are the better start for `values`. The extreme ones have shown that they matter.
  const invented = inputs.invented.map((field) => ({ ...field, isRelevant: true }));
  if (missed !== null) return unsafe({ ...missed, isShortest: false }, { ...inputs, invented });
  return {
    verdict: doubts.length === 0 ? 'safe' : 'open',
    violation: null,
    run: [],
    isShortest: false,
    ...statistics(),
    doubts,
    bounds: statedBounds(given, found, inputs),
    untried: untriedInputs(inputs),
    coverage,
  };
}

/**
 * The analysis of the source has concluded that the invented values stand for all. It can lose track of a
 * value, so this search tests the conclusion by running the code, with values far from those.
 */
function searchExtremes(given: System, { distinct }: SearchResult, limits: Limits): Counterexample | null {
  const maxStates = Math.min(limits.maxStates, 2_000 + 2 * distinct);
  const behaviour = new SystemBehaviour(given, { isExtreme: true });
  return searchSystem(given, behaviour, { ...limits, maxStates }).counterexample;
}

/** The distinct steps of actors that a search of this many states finds. The properties are ignored. */
export function exploredSteps(given: System, maxStates: number): readonly SystemStep[] {
  const { leadsTo: _, never: __, agree: ___, clocks: ____, ...rest } = given;
  const behaviour = new SystemBehaviour(given, { restartsAtOnce: true });
  const { model } = searchSystem(rest, behaviour, { maxStates, keepsDeadMessages: true });
  return model.graph.steps.list.map(({ result }) => result);
}
