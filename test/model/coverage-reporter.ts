/** The reporter of `npm run test:model`, which ends with the transition coverage of every chart. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter } from 'vitest/node';
import { repository } from '../../tools/build/repository.ts';
import QuietReporter from '../reporter.ts';

const SUFFIX = '.machine.ts';
const NOT_MEASURED = 'not measured: its path test has failed or did not run.';

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default class CoverageReporter extends QuietReporter {
  override onTestRunEnd(...[files, errors, reason]: Parameters<Required<Reporter>['onTestRunEnd']>): void {
    super.onTestRunEnd(files, errors, reason);
    const tests = files.flatMap(({ children }) => [...children.allTests()]);
    const reported = new Map(tests.flatMap((test) => Object.entries(test.meta().chartCoverage ?? {})));
    // The charts come from spec/, so that one without a path test is listed too.
    const charts = readdirSync(join(repository, 'spec/machines'))
      .filter((file) => file.endsWith(SUFFIX))
      .map((file) => file.slice(0, -SUFFIX.length));
    const width = Math.max(...charts.map(({ length }) => length));
    this.log('Coverage of transitions:');
    for (const chart of charts)
      this.log(`  ${chart.padEnd(width)}  ${(reported.get(chart) ?? [NOT_MEASURED]).join('\n    ')}`);
  }
}
