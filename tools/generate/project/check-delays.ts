/** Delays: each name must be declared. XState would end such a timer at once. */

import { causeOf, nextStep } from '../mistakes/suggestions.ts';
import type { Refusals } from '../refusal.ts';
import type { ProjectChart } from './model.ts';

type Read = Pick<ProjectChart, 'chart' | 'machine'>;

export function checkDelays({ chart, machine }: Read, refusals: Refusals): void {
  const declared = Object.keys(machine.implementations.delays);
  for (const { trigger, place } of chart.states.flatMap(({ lists }) => lists)) {
    if (trigger.kind !== 'after' || /^\d/.test(trigger.timer) || declared.includes(trigger.timer)) continue;
    const { timer } = trigger;
    const problem = `The delay '${timer}' is not declared.`;
    const fix = nextStep(timer, declared, 'Declare it in setup({ delays }), or write a number');
    refusals.add(place, problem, fix, causeOf(timer));
  }
}
