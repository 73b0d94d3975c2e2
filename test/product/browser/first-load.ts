/** Measures how much the inspector downloads before it first renders the cluster. */

import { gzipSync } from 'node:zlib';
import type { Page, Response } from 'playwright-core';

/** Runs in the page before its own code. */
const NOTE_FIRST_SERVER_SCRIPT = `new MutationObserver((_, observer) => {
  if (document.querySelector('[data-server]') === null) return;
  window.firstServerMs = performance.now();
  observer.disconnect();
}).observe(document, { childList: true, subtree: true })`;

/** The URLs that had been requested when the first server was rendered. */
const REQUESTED_BEFORE_SCRIPT = `[
  location.href,
  ...performance
    .getEntriesByType('resource')
    .filter(({ startTime }) => startTime < window.firstServerMs)
    .map(({ name }) => name),
]`;

/** Opens the URL in a fresh page. Returns the gzipped size of each file, by URL. */
export async function firstLoad(page: Page, address: string): Promise<ReadonlyMap<string, number>> {
  const reads = new Map<string, Promise<number>>();
  page.on('response', (response) => {
    const size = gzippedSize(response);
    // Closing the page may abort a lazily loaded file.
    size.catch(() => {});
    reads.set(response.url(), size);
  });
  await page.addInitScript(NOTE_FIRST_SERVER_SCRIPT);
  await page.goto(address);
  await page.waitForSelector('[data-server=n3]');
  const before = (await page.evaluate(REQUESTED_BEFORE_SCRIPT)) as readonly string[];
  const sizes = before.map(async (file) => {
    // The page may see the response before this process is notified of it.
    const size = reads.get(file) ?? page.waitForResponse(file).then(gzippedSize);
    return [file, await size] as const;
  });
  return new Map(await Promise.all(sizes));
}

const gzippedSize = async (response: Response) => gzipSync(await response.body()).length;
