/** Passes the transition coverage of a chart from its test to the reporter of `npm run test:model`. */

import type { TaskMeta } from 'vitest';
import { BranchCoverage, type Impossible } from '../../../tools/paths/branch-coverage.ts';
import { coverageRows, isMissed, summaryOf } from '../../../tools/paths/report.ts';
import type { TestedChart } from '../../../tools/paths/survey.ts';
import type { Path } from '../../../tools/paths/test-model.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** The lines of the report, by the name of the chart. */
    chartCoverage?: Record<string, readonly string[]>;
  }
}

/** Returns one line for each possible transition of the chart that none of the paths takes. */
export function reportCoverage(
  meta: TaskMeta,
  { name, transitions }: TestedChart,
  paths: readonly Path<unknown>[],
  impossible: readonly Impossible[] = [],
): readonly string[] {
  const coverage = new BranchCoverage(transitions);
  for (const { state } of paths.flatMap(({ steps }) => steps)) coverage.record(state.trace);
  const rows = coverageRows(transitions, coverage, impossible);
  const missed = rows.filter(isMissed).map(({ transition }) => `never: ${transition.name}`);
  meta.chartCoverage = { ...meta.chartCoverage, [name]: [summaryOf(rows), ...missed] };
  return missed;
}
