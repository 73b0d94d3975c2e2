/** Runs random simulations of a system in virtual time, with the delays and faults that it defines. */

import { SeededRandom } from '../../lib/seeded-random.ts';
import type { RunStep } from './run-step.ts';
import { ControlGraph } from './search/control-graph.ts';
import { noSymmetry } from './search/interchangeable-actors.ts';
import { SimulatedRun } from './simulated-run.ts';
import type { System } from './system.ts';
import { SystemBehaviour } from './system-behaviour.ts';
import type { SystemViolation } from './violation.ts';

export interface SimulationLimits {
  readonly runs: number;
  /** The seed of the first run. It is incremented for each further run. */
  readonly seed: number;
}

export interface SystemSimulation {
  readonly violation: SystemViolation | null;
  /** The shortest run to a violation that was found. Empty if there is none. */
  readonly run: readonly RunStep[];
  /** The seed of `run`, or null if there is no violation. */
  readonly seed: number | null;
  readonly runs: number;
  readonly steps: number;
  readonly seconds: number;
}

/** After a violation, up to this many further seeds are tried in search of a shorter counterexample. */
const shorterSeeds = 300;

/** Runs share the states that they have computed, until those would take too much memory. */
const maxCachedStates = 200_000;

/** Deterministic: the same seed gives the same run. Throws a `SystemMistake` if the system cannot run. */
export function simulateSystem(given: System, { runs, seed }: SimulationLimits): SystemSimulation {
  const began = performance.now();
  const { until: _, ...unbounded } = given;
  const behaviour = new SystemBehaviour(given);
  const newGraph = () => new ControlGraph(unbounded, behaviour, noSymmetry(given));
  let graph = newGraph();
  let best: SimulatedRun | null = null;
  let steps = 0;
  let end = seed + runs;
  let current = seed;
  for (; current < end; current += 1) {
    if (graph.size > maxCachedStates) graph = newGraph();
    const run = new SimulatedRun(graph, new SeededRandom(current, 'system'));
    run.continue(best === null ? Number.POSITIVE_INFINITY : best.steps.length - 1);
    steps += run.steps.length;
    if (run.violation === null || (best !== null && run.violation.kind !== best.violation?.kind)) continue;
    if (best === null) end = Math.max(current + 1, Math.min(end, current + shorterSeeds));
    best = run;
  }
  return {
    violation: best?.violation ?? null,
    run: best?.steps ?? [],
    seed: best?.random.seed ?? null,
    runs: current - seed,
    steps,
    seconds: (performance.now() - began) / 1000,
  };
}
