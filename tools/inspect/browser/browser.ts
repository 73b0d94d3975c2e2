/** Starts an installed Chromium, Chrome or Edge. Installs one if the machine has none. */

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium, type LaunchOptions } from 'playwright-core';
import { installBrowser } from './install.ts';

const executableNames = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
  'microsoft-edge',
];

/** Playwright's own download, and the default install locations of Chrome and Edge. */
const knownToPlaywright: readonly LaunchOptions[] = [{}, { channel: 'chrome' }, { channel: 'msedge' }];

/** Generous, so that only a hung browser exceeds it, even on a busy machine. */
const LAUNCH_TIMEOUT_MS = 240_000;

/** `flags` are added to the command line of the browser. */
export async function openBrowser(flags: readonly string[] = []): Promise<Browser> {
  const browser = await openInstalled(flags);
  if (browser !== undefined) return browser;
  await installBrowser();
  return (await openInstalled(flags)) ?? (await launch({}, flags));
}

/** `CHROME_PATH` overrides the search for the executable. */
async function openInstalled(flags: readonly string[]): Promise<Browser | undefined> {
  const executablePath = process.env.CHROME_PATH ?? executableOnPath();
  if (executablePath !== undefined) return await launch({ executablePath }, flags);
  for (const options of knownToPlaywright) {
    try {
      return await launch(options, flags);
    } catch (error) {
      if (!/Executable doesn't exist|is not found/.test((error as Error).message)) throw error;
    }
  }
  return undefined;
}

function executableOnPath(): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter);
  return executableNames.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
}

const launch = (options: LaunchOptions, flags: readonly string[]) =>
  chromium.launch({
    ...options,
    args: ['--disable-gpu', ...flags],
    // Chromium sets this variable in one thread while others read the environment, which can crash it.
    // Setting it in advance avoids the race.
    env: { ...process.env, FC_FONTATIONS: '1' },
    headless: true,
    timeout: LAUNCH_TIMEOUT_MS,
  });
