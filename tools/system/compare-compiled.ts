/** Replays every step of a system's actors on their compiled charts, and compares the results with XState. */

import type { AnyStateMachine } from 'xstate';
import { explore } from '../explore/explore.ts';
import { type AnyCompiledChart, compareStart, compareStep } from '../generate/compare-with-chart.ts';
import { inputAfterCrash, inputOf } from './actor-input.ts';
import { snapshotOf } from './actor-state.ts';
import { outsideEventsOf } from './outside-events.ts';
import type { System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';
import { knowledgeOf, withSymmetryFallback } from './system-knowledge.ts';

/** The state limit of the search. It is enough to reach every local state of a small system. */
const exploredStates = 20_000;

/**
 * Returns the number of compared steps. Throws `CompiledChartDiffers` at the first step in which a compiled
 * chart differs from XState. Machines without a compiled chart are skipped.
 */
export function compareCompiled(
  given: System,
  compiled: ReadonlyMap<AnyStateMachine, AnyCompiledChart>,
): number {
  // The properties are irrelevant here.
  const { leadsTo: _, never: __, agree: ___, ...rest } = given;
  const outside = outsideEventsOf(given);
  const knowledge = withSymmetryFallback((named) => {
    const found = knowledgeOf(rest, { outside, named, clock: null });
    explore(found, { maxStates: exploredStates, leavesOutCovered: true });
    return found;
  });
  const { locals, actors } = knowledge.space;
  let count = 0;
  for (const { actor, before, steps } of knowledge.actions.list) {
    const name = actors[actor] as string;
    const machine = given.actors[name] as AnyStateMachine;
    const chart = compiled.get(machine);
    if (chart === undefined) continue;
    const { event } = steps[0] as SystemStep;
    const local = locals.valueOf(before);
    if (event.kind === 'time') continue;
    count += 1;
    if (event.kind === 'start') compareStart(machine, chart, inputOf(given, name));
    else if (event.kind === 'crash')
      compareStart(machine, chart, inputAfterCrash(given, name, local.context));
    else {
      const received =
        event.kind === 'timer' ? local.timers.find(({ id }) => id === event.id)?.event : event.event;
      compareStep(machine, chart, snapshotOf(local, machine), received ?? { type: event.kind });
    }
  }
  return count;
}
