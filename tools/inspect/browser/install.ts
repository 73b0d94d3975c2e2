/** Installs a browser from Debian's packages or from Playwright's download site. */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';

export interface Installer {
  readonly name: string;
  /** Programs with their arguments. */
  readonly commands: readonly (readonly [string, ...string[]])[];
}

const playwright = join(createRequire(import.meta.url).resolve('playwright-core/package.json'), '..');

const download: Installer = {
  name: "Playwright's download",
  commands: [[process.execPath, join(playwright, 'cli.js'), 'install', '--only-shell', 'chromium']],
};

/** No font package is listed, because the browser's package already depends on one. */
const debian: Installer = {
  name: 'apt-get',
  commands: [
    ['apt-get', 'update'],
    ['apt-get', 'install', '--yes', '--no-install-recommends', 'chromium-headless-shell'],
  ],
};

const mayUsePackages = existsSync('/usr/bin/apt-get') && process.getuid?.() === 0;

/** Tries one installer after another. */
export async function installBrowser(
  installers: readonly Installer[] = mayUsePackages ? [debian, download] : [download],
): Promise<void> {
  const failures: string[] = [];
  for (const { name, commands } of installers) {
    console.error(`Installing a browser with ${name}, because this machine has none.`);
    try {
      for (const [program, ...words] of commands) await run(program, words);
      return;
    } catch (error) {
      failures.push(`${name}: ${(error as Error).message.trim()}`);
    }
  }
  throw new Error(
    [
      'Cannot install a browser, and this machine has none:',
      ...failures,
      'Install Chromium, Chrome or Edge, or set CHROME_PATH to the executable. Then try again.',
    ].join('\n'),
  );
}

const run = (program: string, words: readonly string[]) =>
  promisify(execFile)(program, words, { env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } });
