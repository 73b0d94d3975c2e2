/** The programs that `npm run verify` runs. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { checks, generator, lint, type Step, types, unusedCode } from '../../check/static-steps.ts';

/** Compiles the specification. It reports type errors and errors in the charts. */
export const generate: Step = {
  name: 'generate',
  question: 'Is the specification valid?',
  command: generator,
};

/** The bundle that search-program.ts writes. */
export const SIMULATOR = '.cache/search/simulate.mjs';

/** They save a fifth of the time of a few seeds: see tools/verification/simulate/batch.ts. */
const SHORT_RUN_V8_OPTIONS = [
  '--max-semi-space-size=32',
  '--max-inlined-bytecode-size-cumulative=200',
  '--no-lazy-feedback-allocation',
];

export const simulation: Step = {
  name: 'simulation',
  question: 'Do larger clusters stay safe under faults, and recover?',
  command: [
    process.execPath,
    ...SHORT_RUN_V8_OPTIONS,
    SIMULATOR,
    '--runs',
    '24',
    '--workers',
    '1',
    '--only-harm',
    '--shrink',
    '--json',
  ],
};

/** Runs these test files. */
export const testStep = (paths: readonly string[]): Step => ({
  name: `tests (${paths.join(', ')})`,
  question: 'Does the code that no lemma covers pass its tests?',
  command: ['vitest', 'run', '--reporter=dot', ...paths],
});

export const proof: Step = {
  name: 'proof',
  question: 'Does the model keep its guarantees?',
  command: [process.execPath, '--import', 'tsx', 'tools/verification/prove/main.ts'],
};

/**
 * Type-checks only the protocol. It is used in projects created from the Raft template, which lack the
 * packages that some of the tools import.
 */
const protocolTypes: Step = { ...types, command: ['tsc', '-b', 'spec/machines', 'generated'] };

/**
 * Lints only spec/ and generated/. An edit of the spec changes no other files, and linting the whole
 * repository would take longer than the search.
 */
const protocolStyle: Step = { ...lint, command: ['biome', 'check', 'spec', 'generated'] };

/**
 * The checks whose failure gives the verdict `untidy`. Style and unused code are not checked in projects
 * created from the Raft template, which have their own conventions.
 */
export function qualityChecks(root: string): readonly Step[] {
  return isRaftProject(root) ? [protocolTypes] : [types, protocolStyle, unusedCode];
}

/** The steps of `verify --check`. */
export function staticChecks(root: string): readonly Step[] {
  return isRaftProject(root) ? [...checks.filter((step) => step.isPrerequisite), protocolTypes] : checks;
}

/** True in a project created from the Raft template. It has neither the linters nor `npm test`. */
export const isRaftProject = (root: string): boolean => !existsSync(join(root, '.biome.json'));
