/** A path to one transition of a server, from only that part of a graph which leads to it. */

import type { BootImage } from '../../../spec/boot.ts';
import { numberInAll } from '../../lib/chart/all-branches.ts';
import { show } from '../first-difference.ts';
import { eventForCode } from '../lockstep.ts';
import { type TestPath, testModelOf } from '../test-model.ts';
import { keysTaken, type Transition } from '../transitions.ts';
import { routeTo } from './core-paths.ts';
import { mainGraphs } from './graphs.ts';

/** The name of a graph, and the events to try in it. */
export type Hint = readonly [graph: string, ...events: string[]];

/** By the name of the transition. Hints from before an edit may be added: most of them still work. */
export const hints = new Map<string, Hint>();

export function shortcutTo(transition: Transition): TestPath<BootImage> | undefined {
  const { name, number, child } = transition;
  const known = followHint(transition);
  if (known !== undefined) return known;
  const route = routeTo(child === '' ? number : numberInAll(number));
  if (route === undefined) return undefined;
  const events = [{ type: 'Booted', image: route.image }, ...route.steps.map(({ event }) => event)];
  hints.set(name, [route.graph.name, ...events.map((event) => show(event))]);
  return followHint(transition);
}

/** A hint is not trusted: the graph must have its events, and the chart must take the transition. */
function followHint({ name, key }: Transition): TestPath<BootImage> | undefined {
  const [graphName, ...events] = hints.get(name) ?? [];
  const graph = mainGraphs.find((one) => one.name === graphName);
  if (graph === undefined) return undefined;
  return testModelOf(graph, {
    reachedBy: ({ after }) => keysTaken(after.trace).filter((taken) => taken === key),
    isTried: (event, { depth }) => show(eventForCode(event)) === events[depth],
  }).getShortestPaths()[0];
}
