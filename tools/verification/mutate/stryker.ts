/** Installs and runs Stryker. It is not in package.json, because it would add 167 packages to `npm ci`. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repository } from '../../build/repository.ts';

const VERSION = '9.6.1';
const CORE = '@stryker-mutator/core';
const RUNNER = '@stryker-mutator/vitest-runner';
const FOLDER = join(repository, '.cache', 'stryker', VERSION);

export interface StrykerSettings {
  readonly workers: number;
  /** The file for the JSON report. */
  readonly json?: string;
}

interface StrykerModule {
  readonly Stryker: new (options: object) => { runMutationTest(): Promise<readonly { status: string }[]> };
}

/** `code` lists files, and ranges such as `path:3-9`. Stryker prints its progress and the survivors. */
export async function runStryker(code: readonly string[], { workers, json }: StrykerSettings) {
  install();
  const { resolve } = createRequire(join(FOLDER, 'package.json'));
  const { Stryker }: StrykerModule = await import(pathToFileURL(resolve(CORE)).href);
  const sandboxes = mkdtempSync(join(repository, '.cache', 'mutate-'));
  // On a signal, Stryker exits without removing its instrumented copy of the sources.
  process.on('exit', () => rmSync(sandboxes, { recursive: true, force: true, maxRetries: 3 }));
  console.error('Running the tests once without a mutant.');
  const results = await new Stryker({
    mutate: code,
    plugins: [resolve(RUNNER), join(import.meta.dirname, 'ignore-branch-numbers.mjs')],
    ignorers: ['branch-numbers'],
    testRunner: 'vitest',
    vitest: { configFile: 'tools/verification/mutate/protocol-project.mjs', related: false },
    concurrency: workers,
    // A timeout counts as a kill, so a busy machine must not cause one. Loops have a limit of their own.
    timeoutMS: 60_000,
    tempDirName: sandboxes,
    ignorePatterns: [
      '/*',
      '!/spec',
      '!/generated',
      '!/runtime',
      '!/tools',
      '!/test',
      '!/vitest.config.ts',
      '!/package.json',
    ],
    // The sandbox is inside the repository, so its imports find node_modules.
    symlinkNodeModules: false,
    // Stryker would rewrite tsconfig.json with an API that TypeScript 7 does not have.
    tsconfigFile: 'none',
    disableTypeChecks: false,
    logLevel: 'warn',
    allowConsoleColors: process.stdout.isTTY === true,
    reporters: ['progress', 'clear-text', ...(json === undefined ? [] : ['json'])],
    clearTextReporter: { reportTests: false, logTests: false, skipFull: true },
    ...(json !== undefined && { jsonReporter: { fileName: json } }),
  }).runMutationTest();
  const survivors = results.filter(({ status }) => status === 'Survived' || status === 'NoCoverage');
  return {
    mutants: results.filter(({ status }) => status !== 'Ignored').length,
    survivors: survivors.length,
  };
}

function install(): void {
  // It is written last, so that an interrupted installation is repeated.
  const marker = join(FOLDER, 'installed');
  if (existsSync(marker)) return;
  console.error(`Installing Stryker ${VERSION} (64 MB) from the npm registry into ${FOLDER}.`);
  rmSync(FOLDER, { recursive: true, force: true });
  mkdirSync(FOLDER, { recursive: true });
  const dependencies = { [CORE]: VERSION, [RUNNER]: VERSION };
  writeFileSync(join(FOLDER, 'package.json'), JSON.stringify({ private: true, dependencies }));
  // Without its peer dependency, the runner uses the repository's vitest.
  const flags = ['--legacy-peer-deps', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
  const { status, error } = spawnSync('npm', ['install', ...flags], {
    cwd: FOLDER,
    stdio: ['ignore', 2, 2],
    shell: process.platform === 'win32',
  });
  if (status !== 0) {
    const reason = error?.message ?? 'npm install failed';
    throw new Error(
      `Cannot install Stryker: ${reason}. Check the access to the npm registry, and try again.`,
    );
  }
  writeFileSync(marker, '');
}
