/** Runs once before the tests of the page: builds the page, and looks for a browser or installs one. */

import { openBrowser } from '../../../tools/inspect/browser/browser.ts';
import { BUILT_PAGE } from '../../../tools/inspect/built-page.ts';
import { buildPage } from '../../../tools/inspect/page-builder.ts';

export async function setup(): Promise<void> {
  const [browser] = await Promise.all([openBrowser(), buildPage(BUILT_PAGE)]);
  await browser.close();
}
