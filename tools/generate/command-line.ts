/** The command line of `npm run generate`. */

import type { Command } from 'commander';
import { scriptCommand } from '../lib/script-command.ts';

export type GenerateSettings = ReturnType<typeof readCommandLine>;

export function generateCommand(): Command {
  return scriptCommand('generate')
    .description('Generates the code in generated/ from the charts, rules and messages in spec/.')
    .option('--check', 'write nothing, and fail if generated/ does not match spec/')
    .option('--stately', 'also write each chart to dist/stately as one file for the editor of stately.ai')
    .option('--watch', 'generate now, and again after each change in spec/');
}

/** Throws an Error that names the invalid flag. */
export function readCommandLine(words: readonly string[], command = generateCommand()) {
  const {
    check = false,
    stately = false,
    watch = false,
  } = command
    .parse(words, { from: 'user' })
    .opts<{ readonly check?: true; readonly stately?: true; readonly watch?: true }>();
  return { isCheck: check as boolean, isStately: stately as boolean, isWatch: watch as boolean };
}
