/** Passes the transition coverage of a chart from its test to the reporter of `npm run test:model`. */

import type { TaskMeta } from 'vitest';
import type { BranchCoverage, Impossible } from '../../tools/paths/branch-coverage.ts';
import { coverageRows, isMissed, summaryOf } from '../../tools/paths/report.ts';
import type { Transition } from '../../tools/paths/transitions.ts';

declare module 'vitest' {
  interface TaskMeta {
    /** The lines of the report, by the name of the chart. */
    chartCoverage?: Record<string, readonly string[]>;
  }
}

interface CoveredChart {
  readonly name: string;
  readonly transitions: readonly Transition[];
  readonly coverage: BranchCoverage;
  readonly impossible?: readonly Impossible[];
}

/** Call this before the assertion, so that the report also names the transitions that fail it. */
export function reportCoverage(meta: TaskMeta, chart: CoveredChart): void {
  const { name, transitions, coverage, impossible = [] } = chart;
  const rows = coverageRows(transitions, coverage, impossible);
  const missed = rows.filter(isMissed).map(({ transition }) => `never: ${transition.title}`);
  meta.chartCoverage = { ...meta.chartCoverage, [name]: [summaryOf(rows), ...missed] };
}
