/** Replays the steps of a system's actors on their compiled charts, and compares the results with XState. */

import type { AnyStateMachine } from 'xstate';
import { type AnyCompiledChart, compareStart, compareStep } from '../compiler/compare-with-chart.ts';
import { resolve } from './actor-tree.ts';
import { exploredSteps } from './explore-system.ts';
import { isPlain } from './plain-data.ts';
import { sandboxed } from './sandbox.ts';
import { inputAfterCrash, inputOf, type System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';

/** The state limit of the search. It is enough to reach every local state of a small system. */
const exploredStates = 20_000;

export interface Comparison {
  readonly compared: number;
  /** The steps that cannot be replayed: see `isReplayable`. */
  readonly skipped: number;
  /** The actors that have such steps, and of which at most the start was compared. */
  readonly uncompared: readonly string[];
}

/**
 * Throws `CompiledChartDiffers` at the first step in which a compiled chart differs from XState. Machines
 * without a compiled chart are left out.
 */
export function compareCompiled(
  given: System,
  compiled: ReadonlyMap<AnyStateMachine, AnyCompiledChart>,
): Comparison {
  const machineOf = ({ before }: SystemStep) => given.actors[before.actor] as AnyStateMachine;
  const steps = exploredSteps(given, exploredStates).filter(
    (step) => compiled.has(machineOf(step)) && step.event.kind !== 'stop',
  );
  const replayable = steps.filter(isReplayable);
  for (const step of replayable) {
    const chart = compiled.get(machineOf(step)) as AnyCompiledChart;
    sandboxed(`The compiled chart of '${step.before.actor}'`, () => compare(given, step, chart));
  }
  const skipped = steps.filter((step) => !isReplayable(step));
  const uncompared = [...new Set(skipped.map(({ before }) => before.actor))].filter((actor) =>
    replayable.every(
      ({ before, event }) => before.actor !== actor || ['start', 'crash'].includes(event.kind),
    ),
  );
  return { compared: replayable.length, skipped: skipped.length, uncompared };
}

/**
 * A compiled chart calls custom actions itself, so their side effects would be real. It leaves other actors
 * to the application, and an opaque value equals nothing.
 */
function isReplayable({ before, event, after, emitted, hasEffects }: SystemStep): boolean {
  const hasChildren = [...before.children, ...after.children].some(({ kind }) => kind !== 'promise');
  return !hasEffects && !hasChildren && isPlain([before.context, event, after.context, emitted]);
}

function compare(given: System, { before, event }: SystemStep, chart: AnyCompiledChart): void {
  const { actor, context, timers } = before;
  const machine = given.actors[actor] as AnyStateMachine;
  const timer = timers.find(({ id }) => event.kind === 'timer' && id === event.id);
  const received = 'event' in event ? event.event : timer?.event;
  if (received !== undefined) compareStep(machine, chart, resolve(machine, before), received);
  else if (event.kind === 'start') compareStart(machine, chart, inputOf(given, actor));
  else compareStart(machine, chart, inputAfterCrash(given, actor, context));
}
