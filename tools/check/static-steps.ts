/** The programs that `npm run check` runs. `npm run verify` shares some of them. */

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';

export interface Step {
  readonly name: string;
  /** The question that this step answers. */
  readonly question: string;
  /** The program and its arguments. The program may be the script of a package: see `commandIn`. */
  readonly command: readonly [string, ...string[]];
  /** Environment variables for the program, unless the user has set them. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Runs alone before the others. If it fails, they are skipped. */
  readonly isPrerequisite?: boolean;
}

/**
 * The number of type-checker threads: half of the cores, and at most the compiler's default of 4. These
 * threads repeat much of each other's work, so the remaining cores are better spent on the other steps.
 */
const checkers = Math.min(4, Math.ceil(availableParallelism() / 2));

/** Runs the generator. The `tsx` command would start a second process, and scan the compiler's source. */
export const generator = [process.execPath, '--import', 'tsx/esm', 'tools/generate/main.ts'] as const;

export const types: Step = {
  name: 'types',
  question: 'Does the code compile?',
  command: ['tsc', '-b', '--checkers', String(checkers)],
  // The compiler is a Go program. Collecting garbage less often saves a fifth of its time.
  environment: { GOGC: '400' },
};
export const lint: Step = {
  name: 'lint and format',
  question: 'Does the code follow the rules for style and format?',
  command: ['biome', 'check'],
};
export const unusedCode: Step = {
  name: 'unused code',
  question: 'Is every file, export and dependency used, and does no import form a cycle?',
  command: ['knip', '--cache', '--cache-location', '.cache/knip'],
};

/** The steps of `npm run check`. All of them are static checks; none runs the protocol. */
export const checks: readonly Step[] = [
  {
    name: 'generated',
    question: 'Does generated/ match the specification?',
    command: [...generator, '--check'],
    // An error in the specification makes the other steps fail, too.
    isPrerequisite: true,
  },
  lint,
  unusedCode,
  types,
];

/** Node runs these itself. On Windows, those in `node_modules/.bin` are batch files, which need a shell. */
const scripts: Readonly<Record<string, string>> = {
  biome: '@biomejs/biome/bin/biome',
  knip: 'knip/bin/knip.js',
  tsc: 'typescript/bin/tsc',
  tsx: 'tsx/dist/cli.mjs',
  vitest: 'vitest/vitest.mjs',
};

/** The command of a step, with the packages of `root`. */
export function commandIn(root: string, { command }: Step): Step['command'] {
  const [program, ...words] = command;
  const script = scripts[program];
  if (script === undefined) return command;
  const folders = createRequire(join(root, 'package.json')).resolve.paths(script) ?? [];
  const path = folders.map((folder) => join(folder, script)).find(existsSync);
  return path === undefined ? command : [process.execPath, path, ...words];
}
