/** `npm run picture`: takes the light and dark screenshots for the README. */

import { fileURLToPath } from 'node:url';
import { openBrowser } from '../browser/browser.ts';
import { openSite } from '../browser/static-site.ts';
import { BUILT_PAGE } from '../built-page.ts';
import { buildPage } from '../page-builder.ts';

/** Figure 8 of the paper: an old entry is on a majority, but is not committed. */
const TOUR = '#tour=figure-8&step=4';

await buildPage(BUILT_PAGE);
const site = await openSite(BUILT_PAGE);
const browser = await openBrowser();
for (const colorScheme of ['light', 'dark'] as const) {
  const page = await browser.newPage({
    colorScheme,
    reducedMotion: 'reduce',
    viewport: { width: 1280, height: 800 },
  });
  await page.goto(`${site.address}${TOUR}`);
  await page.waitForSelector('.entry[data-pointed]');
  await page.waitForSelector('.why-section li');
  const path = fileURLToPath(new URL(`./${colorScheme}.png`, import.meta.url));
  await page.screenshot({ path });
  console.log(path);
  await page.close();
}
await browser.close();
await site.close();
