/**
 * The chart is the model, and the generated code is the system under test. `@xstate/test` derives a path to
 * every transition, and each path is a test.
 */

import { beforeEach, describe, expect, test } from 'vitest';
import { machines, server } from '../../../tools/paths/machines.ts';
import { tryAllPairs } from '../../../tools/paths/pair-coverage.ts';
import { pairLines } from '../../../tools/paths/report.ts';
import type { SurveyedGraph } from '../../../tools/paths/survey.ts';
import { PathTests, testNameOf } from '../../../tools/paths/transition-paths.ts';
import { reportCoverage } from './chart-coverage.ts';
import { compareWalk } from './compare-steps.ts';
import { surveyInParallel } from './parallel-survey.ts';
import { edgesOfRun, rareRuns } from './server/rare-runs.ts';

let surveyed: Promise<readonly SurveyedGraph[]> | undefined;

for (const machine of machines) {
  const paths = new PathTests(machine);
  const { survey } = paths;

  describe(`the graphs of ${machine.name}`, () => {
    // It does not run if `-t` selects only paths. Each of those then explores just what it needs.
    beforeEach(async ({ annotate }) => {
      surveyed ??= surveyInParallel(annotate);
      paths.exploreAll(await surveyed);
    });

    test('have a path to every possible transition', ({ task }) => {
      const missed = machine.charts.flatMap((chart) =>
        reportCoverage(task.meta, chart, paths, machine.impossibleTransitions),
      );

      expect(missed).toEqual([]);
    });

    test('agree with the generated code on every edge and in every delay', () => {
      expect(survey.difference).toBeNull();
    });

    for (const chart of machine.charts)
      test(`agree with the generated code on every event in every state of ${chart.name}`, ({ task }) => {
        const pairs = tryAllPairs(machine, chart, paths.derived);
        task.meta.chartCoverage = { [chart.name]: pairLines(pairs) };

        expect(pairs.difference).toBeNull();
        expect(pairs.missing).toEqual([]);
      });

    test('take only transitions of the generated table, and none that is declared impossible', () => {
      const complaints = survey.transitions.complaints(machine.impossibleTransitions ?? []);

      expect(complaints.filter((one) => !one.startsWith('never: '))).toEqual([]);
    });

    test('show that every condition of every guard is decisive in both directions', () => {
      expect(survey.guards.problems(machine.impossibleDecisions ?? [])).toEqual([]);
    });
  });

  for (const { name, transitions } of machine.charts) {
    describe(name, () => {
      for (const transition of transitions.filter((one) => paths.isPossible(one)))
        test(testNameOf(transition), () => expect(() => paths.run(transition)).not.toThrow());
    });
  }
}

test.each(Object.entries(rareRuns))('generated code and chart agree when %s', (_, run) => {
  expect(compareWalk(server.lockstep, edgesOfRun(run))).toBeNull();
});
