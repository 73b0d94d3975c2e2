/**
 * Finds the behaviour that an edit changes, by running the single-server tests and the scenarios.
 *
 *     const differences = await findDifferences(root, { onProgress: (share) => print(share) });
 *     print(reportDifferences(root, differences));
 *     if (accept) acceptDifferences(root, differences);
 */

import { fork } from 'node:child_process';
import { join } from 'node:path';
import { readAcceptedFailures, testKey } from './accepted-failures.ts';
import type { Difference } from './difference.ts';
import type { FailedTest, FileOutcome } from './outcome-reporter.ts';

export interface FindOptions {
  /** Called with the fraction of the tests that have finished, from 0 to 1. */
  readonly onProgress?: (share: number) => void;
}

const vitestArguments = [
  'run',
  '--project=protocol',
  '--maxWorkers=1',
  '--reporter=./tools/verification/verify/differences/outcome-reporter.ts',
];

/**
 * Runs the tests of `test/spec/paper` and `test/spec/scenarios`, and returns each difference between what they expect
 * and what happens. The result is empty for the unedited specification, and after `acceptDifferences`.
 * `generated/` must match the specification. Rejects if the tests cannot run.
 */
export async function findDifferences(
  root: string,
  { onProgress }: FindOptions = {},
): Promise<readonly Difference[]> {
  const outcomes = await runTests(root, ({ progress }) => onProgress?.(progress));
  const existing = new Set(
    outcomes.flatMap(({ path, testNames }) => testNames.map((one) => testKey(path, one))),
  );
  const missing = [...readAcceptedFailures(root).keys()].filter((key) => !existing.has(key));
  return [...outcomes.flatMap(differencesIn), ...missing.map(outdated)];
}

/** Runs only the scenarios, and returns those that end in a safety violation. */
export async function findViolatedScenarios(root: string): Promise<readonly Difference[]> {
  const outcomes = await runTests(root, () => undefined, ['test/spec/scenarios/scenarios']);
  return outcomes.flatMap(differencesIn).filter((one) => one.kind === 'failure' && one.isViolation);
}

function outdated(key: string): Difference {
  const [path = '', ...rest] = key.split(': ');
  return { kind: 'outdated', path, testName: rest.join(': ') };
}

function runTests(
  root: string,
  onOutcome: (outcome: FileOutcome) => void,
  filters: readonly string[] = [],
): Promise<readonly FileOutcome[]> {
  return new Promise((resolve, reject) => {
    const outcomes: FileOutcome[] = [];
    const vitest = join(root, 'node_modules/vitest/vitest.mjs');
    const child = fork(vitest, [...vitestArguments, ...filters], { cwd: root, execArgv: [], silent: true });
    const output: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (chunk: Buffer) => output.push(chunk));
    child.on('message', (outcome: FileOutcome) => {
      outcomes.push(outcome);
      onOutcome(outcome);
    });
    child.once('error', reject);
    child.once('close', () => {
      if (outcomes.at(-1)?.progress === 1) return resolve(inOrder(outcomes));
      reject(new Error(`The protocol tests did not complete:\n${Buffer.concat(output)}`));
    });
  });
}

/** Sorts by path, because the order of completion varies between runs. */
function inOrder(outcomes: readonly FileOutcome[]): readonly FileOutcome[] {
  return [...outcomes].sort((one, other) => (one.path < other.path ? -1 : 1));
}

function differencesIn({ path, failed, errors }: FileOutcome): readonly Difference[] {
  return [
    ...errors.map(
      (message): Difference => ({ kind: 'failure', path, title: path, isViolation: false, message }),
    ),
    ...failed.map((test) => differenceOf(path, test)),
  ];
}

function differenceOf(path: string, { testName, failure, message }: FailedTest): Difference {
  const [, title = testName, scenario] = /^scenarios (.*) \[(.*)\]$/.exec(testName) ?? [];
  const own = scenario === undefined ? path : `test/spec/scenarios/${scenario}`;
  if (failure === undefined) return { kind: 'failure', path: own, title, isViolation: false, message };
  if (failure.kind === 'scenario' || failure.kind === 'failure') return { path: own, title, ...failure };
  return { path, testName, ...failure };
}
