/** The programs that `npm run check` and `npm run verify` run. */

import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { delimiter, join } from 'node:path';

export interface Step {
  readonly name: string;
  /** The question that this step answers. */
  readonly question: string;
  /** The program and its arguments. Programs of packages are found as npm finds them. */
  readonly command: readonly [string, ...string[]];
  /** Environment variables for the program, unless the user has set them. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Runs alone before the others. If it fails, they are skipped. */
  readonly isPrerequisite?: boolean;
}

/**
 * The compiler's threads repeat much of each other's work, so it gets only half of the cores, and at most its
 * default of 4. The other steps run beside it.
 */
const checkers = Math.min(4, Math.ceil(availableParallelism() / 2));

/** The `tsx` command would start a second process. */
const generator = [process.execPath, '--import', 'tsx', 'tools/generate/main.ts'] as const;

const types: Step = {
  name: 'types',
  question: 'Does the code compile?',
  command: ['tsc', '-b', '--checkers', String(checkers)],
  // The compiler is a Go program. Collecting garbage less often saves a fifth of its time.
  environment: { GOGC: '400' },
};
const lint: Step = {
  name: 'lint and format',
  question: 'Does the code follow the rules for style and format?',
  command: ['biome', 'check'],
};
const unusedCode: Step = {
  name: 'unused code',
  question: 'Is every file, export and dependency used, and does no import form a cycle?',
  command: ['knip', '--cache', '--cache-location', '.cache/knip'],
};

/** `npm run check`: runs no Raft code. */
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

/** Compiles the specification. It reports type errors and errors in the charts. */
export const generate: Step = {
  name: 'generate',
  question: 'Is the specification valid?',
  command: generator,
};

export const simulation: Step = {
  name: 'simulation',
  question: 'Do larger clusters stay safe under faults, and recover?',
  command: [
    'tsx',
    'tools/cluster/simulate/main.ts',
    '--runs',
    '24',
    '--workers',
    '1',
    '--only-harm',
    '--shrink',
    '--json',
  ],
};

const coverage: Step = {
  name: 'coverage',
  question: 'Does a path test take every transition?',
  command: ['tsx', 'tools/paths/main.ts'],
};

/** Projects created from the Raft template lack the packages that some tools need. */
const protocolTypes: Step = { ...types, command: ['tsc', '-b', 'spec/machines', 'generated'] };

/** The other files are unchanged, and checking all of them takes longer than the search. */
const protocolStyle: Step = { ...lint, command: ['biome', 'check', 'spec', 'generated'] };

/**
 * The checks behind the verdict `untidy`. Projects created from the Raft template have their own style. Path
 * coverage changes only if a chart or a guard was edited.
 */
export function qualityChecks(root: string, changesPaths: boolean): readonly Step[] {
  const steps = existsSync(join(root, '.biome.json')) ? [types, protocolStyle, unusedCode] : [protocolTypes];
  return changesPaths ? [coverage, ...steps] : steps;
}

/** The environment in which the programs of this repository's packages are found. */
export function withPrograms(environment: NodeJS.ProcessEnv, root: string): NodeJS.ProcessEnv {
  return { ...environment, PATH: `${root}/node_modules/.bin${delimiter}${environment.PATH ?? ''}` };
}
