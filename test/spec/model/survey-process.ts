/** A program that surveys each graph whose name it is sent. */

import { getOrInsert } from '../../../tools/lib/cache.ts';
import { show } from '../../../tools/paths/first-difference.ts';
import type { Decision } from '../../../tools/paths/guard-coverage.ts';
import { machines } from '../../../tools/paths/machines.ts';
import { Survey, type SurveyedGraph, type TestedMachine } from '../../../tools/paths/survey.ts';

/** The decisions of earlier graphs. Guards whose outcomes are all known need not be evaluated again. */
const known = new Map<TestedMachine, ReadonlyMap<string, Decision>>();

process.on('message', (name: string) => {
  const owner = machines.find(({ graphs }) => graphs.some((graph) => graph.name === name));
  if (owner === undefined) throw new Error(`No machine has the graph "${name}".`);
  process.send?.(surveyGraph(owner, name));
});

function surveyGraph(machine: TestedMachine, name: string): SurveyedGraph {
  const graphs = machine.graphs.filter((graph) => graph.name === name);
  const survey = new Survey({ ...machine, graphs, fallbacks: [] });
  for (const [title, decision] of known.get(machine) ?? []) survey.guards.seen.set(title, decision);
  known.set(machine, survey.guards.seen);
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
