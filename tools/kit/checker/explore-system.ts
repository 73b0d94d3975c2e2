/** Model-checks a system, and decides whether what was explored justifies a verdict. */

import { type Coverage, coverageOf } from './coverage.ts';
import type { InputBounds, OpenReason } from './input-bounds.ts';
import { MissingFields } from './missing-fields.ts';
import { openReasonsOf } from './open-reasons.ts';
import { analysisOf, inputBoundsOf } from './outside-events.ts';
import type { RunStep } from './run-step.ts';
import { gapsOf } from './sample-gaps.ts';
import {
  type Counterexample,
  isExhaustive,
  type SearchResult,
  searchSystem,
} from './search/search-system.ts';
import type { Limits } from './search/state-parts.ts';
import { searchWithWitnesses } from './search/witnesses.ts';
import { inventionsIn, statedBounds } from './stated-bounds.ts';
import type { System } from './system.ts';
import { type Behaviour, SystemBehaviour, type SystemStep } from './system-behaviour.ts';
import { SystemMistake } from './system-mistake.ts';
import type { SystemViolation } from './violation.ts';

export interface SystemExploration {
  /**
   * 'safe' is exhaustive within the bounds. 'sampled' means that values were invented, that code was not
   * run, or that a `leadsTo` was cut off by a bound or never triggered. 'open' means that the search did not
   * finish, or that the system is incomplete.
   */
  readonly verdict: 'safe' | 'sampled' | 'unsafe' | 'open';
  readonly violation: SystemViolation | null;
  /** The run to the violation. Empty if there is none. */
  readonly run: readonly RunStep[];
  /** False if there may be a shorter counterexample. */
  readonly isShortest: boolean;
  readonly distinct: number;
  readonly seconds: number;
  /** Why the verdict is 'open'. Otherwise empty. */
  readonly openReasons: readonly OpenReason[];
  /**
   * The bounds and assumptions under which no violation was found, one sentence each. For a violation, the
   * line of `values` that lists the invented values of its run.
   */
  readonly bounds: readonly string[];
  /** If no violation was found, what was only sampled. Empty if the verdict is 'safe'. */
  readonly gaps: readonly OpenReason[];
  /** Null if the search ended at a violation. */
  readonly coverage: Coverage | null;
}

/** Deterministic. Throws a `SystemMistake` if the system cannot be explored. */
export function exploreSystem(given: System, limits: Limits): SystemExploration {
  const began = performance.now();
  const behaviour = new SystemBehaviour(given, {
    missingFields: new MissingFields(Object.keys(given.actors)),
  });
  const found = search(given, behaviour, limits);
  const statistics = () => ({ distinct: found.distinct, seconds: (performance.now() - began) / 1000 });
  const unsafe = (counterexample: Counterexample, tried: InputBounds): SystemExploration => {
    const bounds = inventionsIn(counterexample.run, tried);
    return {
      verdict: 'unsafe',
      ...counterexample,
      ...statistics(),
      openReasons: [],
      gaps: [],
      bounds,
      coverage: null,
    };
  };
  const inputs = inputBoundsOf(given);
  if (found.counterexample !== null) {
    // A goal that reads a missing field never holds. Only the search for a cycle has seen all states.
    if (found.counterexample.violation.kind === 'leadsTo' && found.waiting === 0)
      reject(missingFieldsIn(found, behaviour));
    return unsafe(found.counterexample, inputs);
  }
  const coverage = coverageOf(found, inputs);
  const others = openReasonsOf(found, inputs, coverage);
  const missing = missingFieldsIn(found, behaviour);
  // Otherwise a state that the search has not reached may have the field.
  if (others.length === 0) reject(missing);
  const openReasons = [...missing, ...others];
  const second = inputs.hasOtherValues && isExhaustive(found) ? searchExtremes(given, found, limits) : null;
  if (second?.counterexample) {
    // The usual values are the better start for `values`. The extreme ones have shown that they matter.
    const invented = inputs.invented.map((field) => ({ ...field, isRelevant: true }));
    return unsafe({ ...second.counterexample, isShortest: false }, { ...inputs, invented });
  }
  const gaps = gapsOf(given, found, second);
  return {
    verdict: openReasons.length > 0 ? 'open' : gaps.length > 0 ? 'sampled' : 'safe',
    violation: null,
    run: [],
    isShortest: false,
    ...statistics(),
    openReasons,
    bounds: statedBounds(given, found, inputs),
    gaps,
    coverage,
  };
}

function missingFieldsIn({ model: { graph } }: SearchResult, behaviour: Behaviour): readonly OpenReason[] {
  function* snapshots() {
    for (const local of new Set(graph.steps.list.flatMap(({ after, passed }) => [after, ...passed])))
      yield behaviour.snapshotOf(graph.steps.locals.valueOf(local));
  }
  return behaviour.missingFields?.openReasons(snapshots(), analysisOf(graph.given)) ?? [];
}

function reject([first]: readonly OpenReason[]): void {
  if (first !== undefined) throw new SystemMistake(first.problem, first.fix);
}

/** Each combination of invented values is a step in each state, so few states could take hours. */
const sampledStepsPerState = 10;

function search(given: System, behaviour: SystemBehaviour, limits: Limits): SearchResult {
  const maxSteps =
    inputBoundsOf(given).invented.length > 0 ? sampledStepsPerState * limits.maxStates : Infinity;
  return searchWithWitnesses(given, behaviour, { ...limits, isSpent: () => behaviour.steps > maxSteps });
}

/**
 * The analysis of the source can lose track of a value, so a second search tries values far from the usual
 * ones: very large, zero, negative, long and empty.
 */
function searchExtremes(given: System, { distinct }: SearchResult, limits: Limits): SearchResult {
  const maxStates = Math.min(limits.maxStates, 2_000 + 2 * distinct);
  return searchWithWitnesses(given, new SystemBehaviour(given, { isExtreme: true }), {
    ...limits,
    maxStates,
  });
}

/** The distinct steps of actors that a search of this many states finds. The properties are ignored. */
export function exploredSteps(given: System, maxStates: number): readonly SystemStep[] {
  const { leadsTo: _, never: __, agree: ___, clocks: ____, ...rest } = given;
  const behaviour = new SystemBehaviour(given, { restartsAtOnce: true, omitsUnhandled: true });
  const { model } = searchSystem(rest, behaviour, { maxStates, keepsDeadMessages: true });
  return model.graph.steps.list.map(({ result }) => result);
}
