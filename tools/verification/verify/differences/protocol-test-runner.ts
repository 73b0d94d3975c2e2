/**
 * The vitest runner for `test/spec/paper` and `test/spec/scenarios`: see `runner` in vitest.config.ts. A test with
 * an accepted failure must fail exactly as recorded. Other failures are described for `findDifferences`.
 */

import { relative } from 'node:path';
import { expect, type RunnerTestCase, type RunnerTestSuite, TestRunner } from 'vitest';
import { SafetyViolationError } from '../../scenario/scenario-observer.ts';
import { equalFields } from '../equal-fields.ts';
import {
  ACCEPTED_FAILURES,
  type AcceptedFailures,
  formatChange,
  readAcceptedFailures,
  testKey,
} from './accepted-failures.ts';
import { type DescribedFailure, describeFailure, type ExpectationError } from './describe-failure.ts';
import type { FailureDifference, OutdatedDifference, ScenarioDifference } from './difference.ts';

/** The details of a failed test, which `findDifferences` turns into a `Difference` of the same `kind`. */
export type TestFailure =
  | ({ readonly kind: 'test'; readonly isSafety: boolean } & DescribedFailure)
  | Pick<ScenarioDifference, 'kind' | 'before' | 'after'>
  | Pick<FailureDifference, 'kind' | 'isViolation' | 'message'>
  | Pick<OutdatedDifference, 'kind'>;

declare module 'vitest' {
  interface TaskMeta {
    failure?: TestFailure;
  }
}

const SCENARIO_TESTS = 'test/spec/scenarios/scenarios.test.ts';
const hint = 'If this is intended, run `npm run verify -- --accept`.';

function failureOf(path: string, isSafety: boolean, error: ExpectationError): TestFailure {
  if (path !== SCENARIO_TESTS) return { kind: 'test', isSafety, ...describeFailure(error) };
  const { expected, actual, message, cause } = error;
  // A changed transcript fails a comparison of two strings. Any other error means that the scenario aborted.
  if (typeof expected === 'string' && typeof actual === 'string')
    return { kind: 'scenario', before: expected, after: actual };
  return { kind: 'failure', isViolation: cause instanceof SafetyViolationError, message };
}

/** The titles of the test and of the blocks around it. */
export function testNameOf(task: RunnerTestCase): string {
  const titles = [task.name];
  for (let { suite } = task as { suite?: RunnerTestSuite | undefined }; suite; suite = suite.suite)
    titles.unshift(suite.name);
  return titles.join(' ').trim();
}

expect.addEqualityTesters([equalFields]);

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default class ProtocolTestRunner extends TestRunner {
  readonly #accepted: AcceptedFailures = readAcceptedFailures(this.config.root);

  async runTask(test: RunnerTestCase): Promise<void> {
    const path = relative(this.config.root, test.file.filepath);
    const key = testKey(path, testNameOf(test));
    const isSafety = test.tags?.includes('safety') ?? false;
    // The file may have been edited by hand.
    const accepted = isSafety ? undefined : this.#accepted.get(key)?.join('\n');
    const error = await errorOf(TestRunner.getTestFn(test));
    if (error === null) {
      if (accepted === undefined) return;
      test.meta.failure = { kind: 'outdated' };
      throw new Error(`This test passes, but ${ACCEPTED_FAILURES} lists it as failing. ${hint}`);
    }
    const failure = failureOf(path, isSafety, error);
    const now = failure.kind === 'test' ? failure.changes.map(formatChange).join('\n') : null;
    if (accepted !== undefined && now === accepted) return;
    test.meta.failure = failure;
    if (accepted === undefined) throw error;
    const message = `This test fails differently than recorded in ${ACCEPTED_FAILURES}. ${hint}`;
    throw new Error(`${message}\nRecorded: ${accepted}\nNow: ${now}`, { cause: error });
  }
}

async function errorOf(run: () => unknown): Promise<Error | null> {
  try {
    await run();
    return null;
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}
