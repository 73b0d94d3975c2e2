/**
 * The chart is the model, and the generated code is the system under test. `@xstate/test` derives a path to
 * every transition, and each path is a test.
 */

import { describe, expect, test } from 'vitest';
import { differenceFrom, notStarted } from '../../tools/paths/lockstep.ts';
import { machines } from '../../tools/paths/machines.ts';
import { Survey } from '../../tools/paths/survey.ts';
import { pathsTo } from '../../tools/paths/transition-paths.ts';
import { reportCoverage } from './chart-coverage.ts';

for (const machine of machines) {
  // A model is the chart with some events to try. The survey sees every edge that the library explores.
  const survey = new Survey(machine);
  const derived = Array.from(survey.models(), (model) => model.getShortestPaths()).flat();

  for (const chart of machine.charts) {
    describe(chart.name, () => {
      const paths = pathsTo(chart.transitions, derived);

      for (const path of paths) {
        test(path.description, () => {
          let code = notStarted;
          const send = ({ event }: { event: { type: string } }) => {
            code = machine.lockstep.take(code.live, event);
          };

          path.testSync({
            events: Object.fromEntries(path.steps.map(({ event }) => [event.type, send])),
            states: { '*': (state) => expect(differenceFrom(state, code)).toBeNull() },
          });
        });
      }

      test('these paths take every possible transition', ({ task }) => {
        expect(reportCoverage(task.meta, chart, paths, machine.impossibleTransitions)).toEqual([]);
      });
    });
  }

  describe(`the graphs of ${machine.name}`, () => {
    test('agree with the generated code on every edge', () => {
      expect(survey.difference).toBeNull();
    });

    test('take only transitions of the generated table, and none that is declared impossible', () => {
      const complaints = survey.transitions.complaints(machine.impossibleTransitions ?? []);

      expect(complaints.filter((one) => !one.startsWith('never: '))).toEqual([]);
    });

    test('show that every condition of every guard is decisive in both directions', () => {
      expect(survey.guards.problems(machine.impossibleDecisions ?? [])).toEqual([]);
    });
  });
}
