/** The tours, which are the files of test/spec/scenarios. */

import { type PlayedStep, playTour } from '../../playground/played-tour.ts';
import { Playground } from '../../playground/playground.ts';
import { readTour } from '../../playground/tours.ts';
import { showTour } from '../tours/tour-state.ts';
import { openSimulation } from './open-simulation.ts';

const files = import.meta.glob<string>('../../../../test/spec/scenarios/*.scenario.txt', {
  query: '?raw',
  import: 'default',
});

/** Such as 'figure-8'. */
export const scenarioNames = Object.keys(files).map((path) => path.replace(/^.*\/|\.scenario\.txt$/g, ''));

/** Plays the whole tour at once, and shows it from this step on. Rejects if there is no tour of that name. */
export async function takeTour(name: string, step: number): Promise<void> {
  const load = Object.values(files)[scenarioNames.indexOf(name)];
  if (load === undefined)
    throw new Error(`There is no tour "${name}". Choose one of: ${scenarioNames.join(', ')}.`);
  const tour = readTour(name, await load());
  let played: readonly PlayedStep[] = [];
  openSimulation({ kind: 'tour', title: tour.title, tour }, (onMoment, timeline) => {
    const playground = new Playground({ onMoment, isPaced: true });
    played = playTour(tour, playground, timeline);
    return playground;
  });
  showTour(played, step);
}
