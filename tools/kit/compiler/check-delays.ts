/** Checks that each named delay is declared. XState would fire an undeclared one immediately. */

import { fixForUndeclared, undeclaredName } from '../../generate/diagnostics/suggestions.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { isNumeric, type ProjectChart } from './project-chart.ts';

type Read = Pick<ProjectChart, 'chart' | 'machine'>;

export function checkDelays({ chart, machine }: Read, refusals: Refusals): void {
  const declared = Object.keys(machine.implementations.delays);
  for (const { trigger, location } of chart.states.flatMap(({ lists }) => lists)) {
    if (trigger.kind !== 'after' || isNumeric(trigger.timer) || declared.includes(trigger.timer)) continue;
    const { timer } = trigger;
    const problem = `The delay '${timer}' is not declared.`;
    const fix = fixForUndeclared(timer, declared, 'Declare it in setup({ delays }), or write a number');
    refusals.add(location, problem, fix, undeclaredName(timer));
  }
}
