/** A vitest reporter that sends the outcome of each test file to the parent process. */

import type { Reporter, TestCase, TestModule, TestSpecification } from 'vitest/node';
import type { TestFailure } from './protocol-test-runner.ts';

export interface FailedTest {
  readonly testName: string;
  /** Absent if the test failed outside its own code. */
  readonly failure: TestFailure | undefined;
  readonly message: string;
}

export interface FileOutcome {
  readonly path: string;
  /** The fraction of the files that have finished, from 0 to 1. */
  readonly progress: number;
  /** The titles of all tests. */
  readonly testNames: readonly string[];
  readonly failed: readonly FailedTest[];
  /** Why the file could not be loaded. */
  readonly errors: readonly string[];
}

const testNameOf = ({ fullName }: TestCase) => fullName.replaceAll(' > ', ' ');

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default class OutcomeReporter implements Reporter {
  #fileCount = 0;
  #doneCount = 0;

  onTestRunStart(specifications: readonly TestSpecification[]): void {
    this.#fileCount = specifications.length;
  }

  onTestModuleEnd(module: TestModule): void {
    this.#doneCount += 1;
    const tests = [...module.children.allTests()];
    const outcome: FileOutcome = {
      path: module.relativeModuleId,
      progress: this.#doneCount / this.#fileCount,
      testNames: tests.map(testNameOf),
      failed: tests.filter((test) => test.result().state === 'failed').map(failedTest),
      errors: module.errors().map(({ message }) => message),
    };
    process.send?.(outcome);
  }
}

function failedTest(test: TestCase): FailedTest {
  const message = test.result().errors?.[0]?.message ?? '';
  return { testName: testNameOf(test), failure: test.meta().failure, message };
}
