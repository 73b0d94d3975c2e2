/** The reporter of `npm run test:model`. It lists the tests, and then the coverage of every chart. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter, TestCase, TestModule, TestSpecification } from 'vitest/node';
import { repository } from '../../../tools/build/repository.ts';
import QuietReporter from '../../setup/reporter.ts';

const SUFFIX = '.machine.ts';
const NOT_MEASURED = 'not measured: its test of coverage did not run.';
const FIX = 'Fix: correct the guard, or see "Cover a new transition" in docs/spec/model-based-tests.md.';

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default class CoverageReporter extends QuietReporter {
  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files);
    this.log('@xstate/test explores the charts.\n');
  }

  onTestCaseAnnotate(_test: TestCase, { message }: { readonly message: string }): void {
    this.log(message);
  }

  override onTestModuleEnd(file: TestModule): void {
    for (const test of file.children.allTests('passed')) this.log(`✓ ${test.fullName}`);
    super.onTestModuleEnd(file);
  }

  override onTestRunEnd(...[files, errors, reason]: Parameters<Required<Reporter>['onTestRunEnd']>): void {
    super.onTestRunEnd(files, errors, reason);
    const tests = files.flatMap(({ children }) => [...children.allTests()]);
    const reported = tests.flatMap((test) => Object.entries(test.meta().chartCoverage ?? {}));
    const isUncovered = (test: TestCase) =>
      test.result().errors?.some(({ diff }) => diff?.includes('never: '));
    // The charts come from spec/, so that one without a path test is listed too.
    const charts = readdirSync(join(repository, 'spec/machines'))
      .filter((file) => file.endsWith(SUFFIX))
      .map((file) => file.slice(0, -SUFFIX.length));
    const width = Math.max(...charts.map(({ length }) => length));
    if (reason === 'passed' && tests.every((test) => test.result().state === 'skipped')) {
      this.log('No test has this name. Use a state or an event, as in generated/transitions.md.');
      process.exitCode = 1;
    }
    // A run that selects tests by name measures nothing.
    if (reported.length === 0 && reason === 'passed') return;
    this.log('Coverage:');
    for (const chart of charts) {
      const [first = NOT_MEASURED, ...others] = reported.flatMap(([name, lines]) =>
        name === chart ? lines : [],
      );
      this.log(`  ${chart.padEnd(width)}  ${first}`);
      for (const line of others) this.log(`  ${''.padEnd(width)}  ${line}`);
    }
    if (tests.some(isUncovered)) this.log(FIX);
  }
}
