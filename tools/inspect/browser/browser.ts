/** Starts an installed Chromium, Chrome or Edge. Installs one if the machine has none. */

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium, type LaunchOptions } from 'playwright-core';
import { installBrowser } from './install.ts';

const programNames = [
  ...['chromium-headless-shell', 'chromium', 'chromium-browser'],
  ...['google-chrome', 'google-chrome-stable', 'microsoft-edge'],
];

/** What `playwright-core install` has downloaded, and the places where Chrome and Edge install themselves. */
const knownToPlaywright: readonly LaunchOptions[] = [{}, { channel: 'chrome' }, { channel: 'msedge' }];

/** Longer than a page takes on a busy machine. */
const HUNG_MS = 240_000;

/** `flags` are added to the command line of the browser. */
export async function openBrowser(flags: readonly string[] = []): Promise<Browser> {
  const browser = await openInstalled(flags);
  if (browser !== undefined) return browser;
  await installBrowser();
  return (await openInstalled(flags)) ?? (await launch({}, flags));
}

/** The variable `CHROME_PATH` may name the program. */
async function openInstalled(flags: readonly string[]): Promise<Browser | undefined> {
  const executablePath = process.env.CHROME_PATH ?? programOnPath();
  if (executablePath !== undefined) return await launch({ executablePath }, flags);
  for (const place of knownToPlaywright) {
    try {
      return await launch(place, flags);
    } catch (error) {
      if (!/Executable doesn't exist|is not found/.test((error as Error).message)) throw error;
    }
  }
  return undefined;
}

function programOnPath(): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter);
  return programNames.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
}

const launch = (place: LaunchOptions, flags: readonly string[]) =>
  chromium.launch({
    ...place,
    args: ['--disable-gpu', ...flags],
    // Chromium sets this variable in one thread while others read the environment. That can end the process,
    // unless the variable exists already.
    env: { ...process.env, FC_FONTATIONS: '1' },
    headless: true,
    timeout: HUNG_MS,
  });
