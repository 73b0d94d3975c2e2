/**
 * Compares chart and generated code on every edge of the bounded graphs, which together take every
 * transition. `@xstate/test` derives the paths to the transitions, and replays them.
 */

import { beforeAll, describe, expect, test } from 'vitest';
import type { BootImage } from '../../../spec/boot.ts';
import { BranchCoverage } from '../../../tools/paths/branch-coverage.ts';
import { derivePaths, type TestPath } from '../../../tools/paths/derive-paths.ts';
import { mainGraphs } from '../../../tools/paths/server/graphs.ts';
import { impossibleDecisions, impossibleTransitions } from '../../../tools/paths/server/impossible.ts';
import {
  generatedServer,
  type ServerSubject,
  serverLockstep,
  serverTransitions,
} from '../../../tools/paths/server/server-model.ts';
import { Survey, type Surveyed } from '../../../tools/paths/server/survey.ts';
import { beforeBoot, type Traced } from '../../../tools/paths/traced-chart.ts';
import { reportCoverage } from '../chart-coverage.ts';
import { walkerOf } from '../compare-steps.ts';
import { breakStep } from './planted-faults.ts';

const survey = new Survey({ isChecking: true });

test.each(mainGraphs)('generated code and chart agree on every edge: $name', (graph) => {
  const { difference, edgeCount } = survey.of(graph);

  expect(difference).toBeNull();
  expect(edgeCount).toBeGreaterThan(2500);
});

describe('the graphs together', () => {
  let graphs: readonly Surveyed[];
  beforeAll(() => {
    graphs = [...survey.all()];
  });

  test('agree with generated code on events that are generated from their types', () => {
    expect(graphs.filter(({ difference }) => difference !== null)).toEqual([]);
  });

  test('take every possible transition of both charts', () => {
    expect(survey.transitions.complaints(impossibleTransitions)).toEqual([]);
  });

  test('show that every condition of every guard is decisive in both directions', () => {
    expect(survey.guards.problems(impossibleDecisions)).toEqual([]);
  });

  test('have at least 25,000 edges', () => {
    const edgeCount = graphs.reduce((sum, each) => sum + each.edgeCount, 0);
    const stateCount = graphs.reduce((sum, each) => sum + each.stateCount, 0);

    console.info(`${edgeCount} edges from ${stateCount} states, ${serverTransitions.length} transitions`);
    expect(edgeCount).toBeGreaterThan(25_000);
  });
});

describe('the paths that are derived from the graphs', () => {
  let paths: readonly TestPath<BootImage>[];
  beforeAll(() => {
    paths = [...survey.all()].flatMap(({ graph, paths: found }) => derivePaths(graph.model, found));
  });

  test('take every possible transition of both charts', ({ task }) => {
    const coverage = new BranchCoverage(serverTransitions);

    for (const { steps } of paths) for (const { state } of steps) coverage.record(state.trace);

    for (const [name, child] of Object.entries({ server: '', 'follower-progress': 'follower' })) {
      const transitions = serverTransitions.filter((transition) => transition.child === child);
      reportCoverage(task.meta, { name, transitions, coverage, impossible: impossibleTransitions });
    }
    expect(coverage.complaints(impossibleTransitions)).toEqual([]);
  });

  test('are the same for generated code and chart', () => {
    for (const path of paths) replay(path, generatedServer);

    expect(paths.length).toBeGreaterThan(serverTransitions.length);
  });

  test('are reported step by step where generated code and chart differ', () => {
    const forgetful = breakStep((effects) => effects.filter((effect) => effect.type !== 'apply'));
    const replayAll = () => {
      for (const path of paths) replay(path, forgetful);
    };

    expect(replayAll).toThrow(
      /× \w+: effect \d+: apply\(.*\) in the chart, .* in generated code[\s\S]*Path:[\s\S]*State: /,
    );
  });
});

/** Each step of the path is taken by the chart and by the generated code, and compared. */
function replay(path: TestPath<BootImage>, subject: ServerSubject): void {
  const compare = walkerOf(serverLockstep(subject));
  let before: Traced = beforeBoot;
  const take = (step: TestPath<BootImage>['steps'][number]) => {
    const difference = compare({ before, event: step.event, after: step.state });
    before = step.state;
    if (difference !== null) throw new Error(difference);
  };
  path.testSync({ events: Object.fromEntries(path.steps.map(({ event }) => [event.type, take])) });
}
