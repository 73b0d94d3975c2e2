/** `npm run verify` checks an edit of `spec/` for violations. `npm run check` runs the static checks. */

import { fileURLToPath } from 'node:url';
import { reportFailure, scriptCommand } from '../../build/script-command.ts';
import { StatusLine } from '../../terminal/status-line.ts';
import { type Outcome, runSteps, stepRunner } from './run-steps.ts';
import { checks } from './steps.ts';
import { verify } from './verify.ts';

const command = scriptCommand('verify')
  .description(
    'Searches for safety and liveness violations in an edited specification, and reports changed behaviour. ' +
      'Exit code 0: no violation was found, and all tests pass. 1: any other verdict. ' +
      '2: verify itself failed.',
  )
  .option('--accept', 'record the differences as intended, so that the tests expect them')
  .option('--check', 'run only the steps of `npm run check`: types, style, unused code, generated files')
  .option('--self-check', 'plant known bugs in the specification, and report which of them the search finds')
  .option('--induction', 'test whether the lemmas are inductive, and list the gaps')
  .option('--json', 'print one JSON object instead of text');

/** The number of lines that are shown of a failed step's output. */
const SHOWN_LINES = 60;
const root = fileURLToPath(new URL('../../..', import.meta.url));

function lineOf({ name, isPassed, seconds }: Outcome): string {
  const result = isPassed === null ? 'skipped' : isPassed ? 'passed' : 'FAILED';
  return `${name.padEnd(25)} ${result.padEnd(8)} ${seconds.toFixed(1).padStart(6)} s`;
}

function printFailure({ name, output }: Outcome): void {
  const lines = output.trimEnd().split('\n');
  const cut = lines.length > SHOWN_LINES ? `(the last ${SHOWN_LINES} of ${lines.length} lines)\n` : '';
  console.log(`\n── ${name} ${'─'.repeat(60)}\n${cut}${lines.slice(-SHOWN_LINES).join('\n')}`);
}

interface Flags {
  readonly accept?: true;
  readonly check?: true;
  readonly induction?: true;
  readonly json?: true;
  readonly selfCheck?: true;
}

async function check(json: boolean): Promise<void> {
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

async function main(words: readonly string[]): Promise<void> {
  const flags = command.parse(words, { from: 'user' }).opts<Flags>();
  const json = flags.json === true;
  if (flags.check === true) return check(json);
  if (flags.induction === true) return (await import('./report-induction.ts')).reportInduction(json);
  if (flags.selfCheck === true) {
    const { selfCheck } = await import('./self-check/self-check.ts');
    process.exitCode = (await selfCheck(json)) ? 0 : 1;
    return;
  }
  const began = performance.now();
  const lines: string[] = [];
  const status = new StatusLine();
  const print = (line: string) => {
    status.clear();
    if (json) lines.push(line);
    else console.log(line);
  };
  const verdict = await verify({
    root,
    accepts: flags.accept === true,
    print,
    printProgress: (line) => status.show(line),
  });
  status.clear();
  const seconds = (performance.now() - began) / 1000;
  if (verdict !== 'unchanged' && verdict !== 'no difference') process.exitCode = 1;
  console.log(
    json ? JSON.stringify({ verdict, seconds, text: lines.join('\n') }) : `\n${seconds.toFixed(0)} s`,
  );
}

await main(process.argv.slice(2)).catch((cause: unknown) => reportFailure(command, cause));
