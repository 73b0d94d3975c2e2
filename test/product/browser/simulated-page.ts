/** A page with a simulation, and the actions of a user on it. */

import { deflateRawSync } from 'node:zlib';
import type { Browser, Page } from 'playwright-core';
import { openSite } from '../../../tools/inspect/browser/static-site.ts';
import { BUILT_PAGE } from '../../../tools/inspect/built-page.ts';
import { openPage, sharedBrowser } from './opened-page.ts';

/** The part of an address that opens a cluster in which these commands have run. */
export const runWith = (...commands: readonly string[]) =>
  `#run=${deflateRawSync(commands.join('\n')).toString('base64url')}`;

/** The built page on a static web server, and a browser. All test files of a process share them. */
export class SimulatedPages {
  static #started: Promise<SimulatedPages> | undefined;
  readonly browser: Browser;
  readonly address: string;

  private constructor(browser: Browser, address: string) {
    this.browser = browser;
    this.address = address;
  }

  static start(): Promise<SimulatedPages> {
    SimulatedPages.#started ??= Promise.all([sharedBrowser(), openSite(BUILT_PAGE)]).then(
      ([browser, { address }]) => new SimulatedPages(browser, address),
    );
    return SimulatedPages.#started;
  }

  /** Opens a cluster in which these commands have run. It stands still until a test acts. */
  async open(...commands: readonly string[]) {
    const { page, errors } = await openPage(this.browser, this.address + runWith(...commands));
    await page.locator('[data-server]').first().waitFor();
    await page.locator('.actions').waitFor();
    return { page, errors };
  }
}

export const electedLeader = ['cluster n1 n2 n3', 'elect n1', 'settle', 'heartbeat n1', 'settle'] as const;

export const roleOf = (page: Page, id: string) =>
  page.locator(`[data-server=${id}]`).getAttribute('data-role');

export const numberShown = async (page: Page) =>
  Number(await page.locator('output[data-moment]').first().getAttribute('data-moment'));

/** Runs scheduled events until the condition is true. */
export async function stepUntil(page: Page, isSo: () => Promise<boolean>): Promise<void> {
  for (let count = 0; count < 200; count += 1) {
    if (await isSo()) return;
    await page.keyboard.press('l');
  }
  throw new Error('The condition is still false after 200 steps.');
}
