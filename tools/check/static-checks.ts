/** Runs the static checks: types, style, unused code and generated files. */

import { type Outcome, runSteps, stepRunner } from './run-steps.ts';
import type { Step } from './static-steps.ts';

/** The number of lines that are shown of a failed step's output. */
const SHOWN_LINES = 60;

function lineOf({ name, isPassed, seconds }: Outcome): string {
  const result = isPassed === null ? 'skipped' : isPassed ? 'passed' : 'FAILED';
  return `${name.padEnd(25)} ${result.padEnd(8)} ${seconds.toFixed(1).padStart(6)} s`;
}

function printFailure({ name, output }: Outcome): void {
  const lines = output.trimEnd().split('\n');
  const cut = lines.length > SHOWN_LINES ? `(the last ${SHOWN_LINES} of ${lines.length} lines)\n` : '';
  console.log(`\n── ${name} ${'─'.repeat(60)}\n${cut}${lines.slice(-SHOWN_LINES).join('\n')}`);
}

/** Prints the outcomes, and sets the exit code if one has failed. */
export async function runStaticChecks(root: string, checks: readonly Step[], json: boolean): Promise<void> {
  const began = performance.now();
  const print = json ? console.error : console.log;
  const report = (outcome: Outcome) => print(lineOf(outcome));
  // Start all steps at once. A step that started late would finish alone, while the other cores are idle.
  const outcomes = await runSteps(checks, stepRunner(root), report, checks.length);
  const seconds = (performance.now() - began) / 1000;
  const failed = outcomes.filter(({ isPassed }) => isPassed === false);
  if (failed.length > 0) process.exitCode = 1;
  if (json) return console.log(JSON.stringify({ seconds, outcomes }));
  for (const outcome of failed) printFailure(outcome);
  const verdict =
    failed.length === 0 ? 'All steps passed.' : `Failed: ${failed.map(({ name }) => name).join(', ')}.`;
  console.log(`\n${verdict} ${seconds.toFixed(0)} s`);
}
