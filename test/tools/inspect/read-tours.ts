/** Reads all tours: first the guided ones, in their order. */

import { guidedTours } from '../../../tools/inspect/playground/tour-titles.ts';
import { readTour, type Tour } from '../../../tools/inspect/playground/tours.ts';

/** Takes the texts of scenarios by path. Throws ScenarioError if a text is not a scenario. */
export function readTours(texts: Readonly<Record<string, string>>): readonly Tour[] {
  const tours = Object.entries(texts).map(([path, text]) => readTour(path, text));
  const rankOf = ({ name }: Tour) =>
    guidedTours.includes(name) ? guidedTours.indexOf(name) : guidedTours.length;
  return tours.sort((one, other) => rankOf(one) - rankOf(other) || (one.name < other.name ? -1 : 1));
}
