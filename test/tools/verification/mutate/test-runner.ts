/**
 * A minimal stand-in for vitest. It runs test/spec/paper and test/spec/scenarios in one process with vitest's
 * assertions, and avoids vitest's startup time for every named bug.
 */

import { addCustomEqualityTesters, JestAsymmetricMatchers, JestChaiExpect } from '@vitest/expect';
import { use } from 'chai';
import { resetRounds } from '../../../../tools/verification/bugs/loop-limit.ts';
import { equalFields } from '../../../../tools/verification/verify/equal-fields.ts';

export const { expect } = use(JestChaiExpect).use(JestAsymmetricMatchers);

type Body = (...given: readonly never[]) => unknown;

interface Test {
  readonly title: string;
  readonly run: () => unknown;
}

const tests: Test[] = [];

export function describe(_title: string, body: Body): void {
  body();
}

describe.each =
  (table: readonly unknown[]) =>
  (_title: string, body: Body): void => {
    for (const given of rowsOf(table)) body(...given);
  };

type Definition = readonly [Body] | readonly [options: object, Body];

export function test(title: string, ...definition: Definition): void {
  tests.push({ title, run: definition.at(-1) as () => unknown });
}

test.each =
  (table: readonly unknown[]) =>
  (title: string, ...definition: Definition): void => {
    const body = definition.at(-1) as Body;
    for (const given of rowsOf(table))
      tests.push({ title: titleFor(title, given), run: () => body(...given) });
  };

/** The arguments for each row. A row that is not a list is the only argument. */
function rowsOf(table: readonly unknown[]): readonly (readonly never[])[] {
  return table.map((row) => (Array.isArray(row) ? (row as readonly unknown[]) : [row]) as readonly never[]);
}

function titleFor(title: string, given: readonly unknown[]): string {
  let index = 0;
  return title.replace(/%[a-z]/g, () => {
    const value = given[index];
    index += 1;
    return typeof value === 'string' ? value : (JSON.stringify(value) ?? 'undefined');
  });
}

/** A loader for each test file, by path. */
type TestFiles = Readonly<Record<string, () => Promise<unknown>>>;

export interface Failure {
  readonly file: string;
  readonly title: string;
  readonly message: string;
}

/** Runs the files in order, and returns the first failure; null if all tests pass. */
export async function runTests(files: TestFiles): Promise<Failure | null> {
  for (const [file, load] of Object.entries(files)) {
    tests.length = 0;
    const loadFailure = await failureOf(load);
    if (loadFailure !== null) return { file, title: file, message: loadFailure };
    for (const { title, run } of tests) {
      const message = await failureOf(run);
      if (message !== null) return { file, title, message };
    }
  }
  return null;
}

/** Called by the entry point of the bundle. Sends the result to the parent process. */
export async function runAndReport(files: TestFiles): Promise<void> {
  addCustomEqualityTesters([equalFields]);
  process.send?.({ failure: await runTests(files) }, () => process.exit());
}

async function failureOf(run: () => unknown): Promise<string | null> {
  resetRounds();
  try {
    await run();
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
