/** Sends random events to a chart in XState and to its compiled form. */

import type { AnyEventObject, AnyStateMachine } from 'xstate';
import {
  type AnyCompiledChart,
  compareStart,
  compareStep,
} from '../../../../tools/kit/compiler/compare-with-chart.ts';

export interface Walk {
  readonly machine: AnyStateMachine;
  readonly compiled: AnyCompiledChart;
  readonly input?: object | undefined;
  readonly events: readonly AnyEventObject[];
}

/**
 * Each choice is the number of an event, or of a timer that runs. Throws an error at the first difference.
 * Gives the numbers of the transitions that were taken.
 */
export function walkBoth(
  { machine, compiled, input, events }: Walk,
  choices: readonly number[],
): readonly number[] {
  const taken: number[] = [];
  let step = compareStart(machine, compiled, input);
  let running = step.started;
  for (const choice of choices) {
    // The result of work arrives only while the work is running.
    const isBusy = Object.keys(step.snapshot.children).length > 0;
    const possible = [...events.filter(({ type }) => isBusy || !type.startsWith('xstate.')), ...running];
    const event = possible[choice % possible.length] as AnyEventObject;
    step = compareStep(machine, compiled, step, event);
    taken.push(...step.took);
    running = running.filter(({ type }) => type !== event.type && !step.cancelled.includes(type));
    running = [...running, ...step.started];
  }
  return taken;
}
