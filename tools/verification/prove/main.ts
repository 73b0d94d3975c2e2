/** `npm run prove`. It reads spec/proof/ of the working directory. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reportFailure, scriptCommand, wholeNumber } from '../../lib/script-command.ts';
import { StatusLine } from '../../lib/terminal/status-line.ts';
import { negation, type Step, stepsOf } from './obligations.ts';
import { Untranslatable } from './proof-syntax.ts';
import { firstFailure } from './prove.ts';
import { brokenAxiom } from './run-axioms.ts';
import { openSolver } from './solver.ts';
import { readTexts, Theory } from './theory.ts';

const command = scriptCommand('prove')
  .description('Proves the guarantees of spec/proof/model.ts. Exit code 0: proved; 1: not proved; 2: error.')
  .option('--save <dir>', 'write each obligation as SMT-LIB; any solver should respond "unsat"')
  .option('--limit <steps>', "time limit per obligation, in Z3's steps", wholeNumber(1, 2 ** 31), 2_000_000);

function save(steps: readonly Step[], folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const { name, script, obligations } of steps)
    for (const [at, one] of obligations.entries()) {
      const path = join(folder, `${name.replace(/\W/g, '-')}-${at + 1}.smt2`);
      writeFileSync(path, `(set-logic UF)\n${script}${negation(one)}(check-sat)\n`);
    }
}

try {
  const options = command.parse().opts<{ save?: string; limit: number }>();
  const theory = new Theory(readTexts('.'));
  const steps = stepsOf(theory);
  if (options.save !== undefined) save(steps, options.save);
  const status = new StatusLine();
  // The axioms take a moment, and the solver many seconds.
  const failure =
    (await brokenAxiom(theory)) ??
    firstFailure(steps, await openSolver(options.limit), (step) =>
      status.show(`Proving ${steps.indexOf(step) + 1} of ${steps.length}: ${step.name}`),
    );
  status.clear();
  const count = steps.flatMap(({ obligations }) => obligations).length;
  const success = [
    `PROVED of spec/proof/model.ts, for any number of servers, terms and entries (${count} obligations):`,
    ...steps.filter(({ kind }) => kind === 'guarantee').map(({ name }) => `  ${name}`),
  ];
  console.log((failure ?? success).join('\n'));
  process.exitCode = failure ? 1 : 0;
} catch (cause) {
  if (cause instanceof Untranslatable) {
    console.log(
      `NOT PROVED: ${cause.message}\nRewrite it. docs/spec/proof.md lists the constructs that can be translated.`,
    );
    process.exitCode = 1;
  } else reportFailure(command, cause);
}
