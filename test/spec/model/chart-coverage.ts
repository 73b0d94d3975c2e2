/** Passes the transition coverage of a chart from its test to the reporter of `npm run test:model`. */

import type { TaskMeta } from 'vitest';
import { BranchCoverage, type Impossible } from '../../../tools/paths/branch-coverage.ts';
import { coverageRows, missedLines, summaryOf } from '../../../tools/paths/report.ts';
import type { TestedChart } from '../../../tools/paths/survey.ts';
import type { PathTests } from '../../../tools/paths/transition-paths.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** The lines of the report, by the name of the chart. */
    chartCoverage?: Record<string, readonly string[]>;
  }
}

/** Returns the lines about the possible transitions of the chart that none of the paths takes. */
export function reportCoverage(
  meta: TaskMeta,
  { name, transitions }: TestedChart,
  tests: PathTests,
  impossible: readonly Impossible[] = [],
): readonly string[] {
  const coverage = new BranchCoverage(transitions);
  for (const { state } of tests.derived.flatMap(({ steps }) => steps)) coverage.record(state.trace);
  const rows = coverageRows(transitions, coverage, impossible);
  const missed = missedLines(rows, tests.survey.guards);
  meta.chartCoverage = { ...meta.chartCoverage, [name]: [summaryOf(rows), ...missed] };
  return missed;
}
