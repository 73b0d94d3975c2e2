/** Prints progress, failures, skipped tests with their reasons, a summary, and the slowest files. */

import { MinimalReporter, type Reporter, type TestModule, type TestSpecification } from 'vitest/node';
import { StatusLine } from '../../tools/lib/terminal/status-line.ts';

const SLOWEST_FILES = 10;

/** With its imports and hooks, in which some files do most of their work. */
function secondsOf(file: TestModule): number {
  const { collectDuration, duration } = file.diagnostic();
  return (collectDuration + duration) / 1000;
}

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default class QuietReporter extends MinimalReporter {
  readonly #status = new StatusLine();
  #fileCount = 0;
  #endedCount = 0;

  override onTestRunStart(files: readonly TestSpecification[]): void {
    this.#fileCount = files.length;
    this.#endedCount = 0;
    super.onTestRunStart(files);
  }

  override onTestModuleEnd(file: TestModule): void {
    this.#endedCount += 1;
    super.onTestModuleEnd(file);
    // The details come only with the summary, which may be many minutes away.
    for (const test of file.children.allTests('failed'))
      this.log(`       ${test.result().errors?.[0]?.message.split('\n')[0]}`);
    this.#status.show(`${this.#endedCount} of ${this.#fileCount} test files: ${file.relativeModuleId}`);
  }

  override onTestRunEnd(...[files, errors, reason]: Parameters<Required<Reporter>['onTestRunEnd']>): void {
    this.#status.clear();
    for (const test of files.flatMap(({ children }) => [...children.allTests()])) {
      const result = test.result();
      // Tests that a name filter left out have no note.
      if (result.state === 'skipped' && result.note !== undefined)
        this.log(`Skipped, because ${result.note}:\n  ${test.module.relativeModuleId} > ${test.fullName}`);
    }
    super.onTestRunEnd(files, errors, reason);
    if (files.length > SLOWEST_FILES) this.#logSlowest(files);
  }

  #logSlowest(files: readonly TestModule[]): void {
    const sorted = files.toSorted((one, other) => secondsOf(other) - secondsOf(one));
    this.log('The slowest files:');
    for (const file of sorted.slice(0, SLOWEST_FILES))
      this.log(`${secondsOf(file).toFixed(1).padStart(8)} s  ${file.relativeModuleId}`);
  }

  override log(...messages: unknown[]): void {
    this.#status.clear();
    super.log(...messages);
  }
}
