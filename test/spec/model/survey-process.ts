/** A program that surveys each graph whose name it is sent. */

import { getOrInsert } from '../../../tools/lib/cache.ts';
import { show } from '../../../tools/paths/first-difference.ts';
import { machines } from '../../../tools/paths/machines.ts';
import { Survey, type SurveyedGraph, type TestedMachine } from '../../../tools/paths/survey.ts';

process.on('message', (name: string) => {
  const owner = machines.find(({ graphs }) => graphs.some((graph) => graph.name === name));
  if (owner === undefined) throw new Error(`No machine has the graph "${name}".`);
  process.send?.(surveyGraph(owner, name));
});

function surveyGraph(machine: TestedMachine, name: string): SurveyedGraph {
  const graphs = machine.graphs.filter((graph) => graph.name === name);
  const survey = new Survey({ ...machine, graphs, fallbacks: [] });
  const steps = new Map<string, (readonly [string, string])[]>();
  for (const path of Array.from(survey.models(), (model) => model.getShortestPaths()).flat())
    for (const [position, { state }] of path.steps.entries()) {
      const { event } = path.steps[position + 1] ?? {};
      if (event !== undefined) getOrInsert(steps, state.key, () => []).push([event.type, show(event)]);
    }
  const { edgeCounts, difference, transitions, guards } = survey;
  const edgeCount = edgeCounts.get(name) ?? 0;
  return { name, edgeCount, difference, transitions: transitions.counts, decisions: guards.seen, steps };
}
