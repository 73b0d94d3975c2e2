/** The page with the keyboard alone: what the tab key reaches, and in which order. */

import type { Page } from 'playwright-core';
import { beforeAll, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { openPage } from './opened-page.ts';
import { electedLeader, SimulatedPages } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

const focusedLabel = (page: Page) =>
  page.evaluate(
    `document.activeElement?.getAttribute('aria-label') ?? document.activeElement?.textContent`,
  ) as Promise<string | null>;

/** What the tab key reaches next. */
async function nextStops(page: Page, count: number): Promise<readonly (string | null)[]> {
  const stops: (string | null)[] = [];
  for (let stop = 0; stop < count; stop += 1) {
    await page.keyboard.press('Tab');
    stops.push(await focusedLabel(page));
  }
  return stops;
}

it('has one tab stop for servers, links, entries and messages each; arrow keys move within', async () => {
  const { page, errors } = await pages.open(...electedLeader, 'heartbeat n1');
  await page.locator('[data-flight]').first().waitFor();
  await page.focus('button:text-is("Help")');
  expect(await nextStops(page, 12)).toEqual([
    'n1, leader, term 1, voted for itself',
    'Kill',
    'Pause',
    'Time out now',
    'Cut off',
    'More',
    'Key and value',
    'Put',
    'Read',
    'n1, entry 1: config, term 1, committed',
    'Cut the link n1–n2',
    'AppendEntriesRequest from n1 to n2, term 1',
  ]);

  await page.focus('[data-server=n1]');
  await page.keyboard.press('ArrowDown');

  await eventually(() => focusedLabel(page)).toContain('n2, follower');
  expect(await page.getAttribute('[data-server=n2]', 'aria-pressed')).toBe('true');
  await page.focus('[data-link="n1 n2"]');
  await page.keyboard.press('ArrowUp');
  await eventually(() => focusedLabel(page)).toContain('n2–n3');
  await page.keyboard.press('Enter');
  await eventually(() => page.getAttribute('[data-link="n2 n3"]', 'data-cut')).toBe('true');
  expect(errors).toEqual([]);
});

it.each(['now', 'time'])('the first tab stop leads to the servers, in the view %s', async (view) => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=leader-crash&view=${view}`);
  await page.locator('.actions').waitFor();
  await page.locator('[data-server], .server-state').first().waitFor();

  expect(await nextStops(page, 1)).toEqual(['Skip to the servers']);
  await page.keyboard.press('Enter');

  expect(await focusedLabel(page)).toMatch(/^n1/);
  // In "Time", each server is a tab stop.
  await page.focus('.server-state:last-child button, [data-server=n1]');
  expect(await nextStops(page, 1)).toEqual(['Kill']);
  expect(errors).toEqual([]);
});

it('the requests in the view Time have one tab stop; arrow keys move within', async () => {
  const address = `${pages.address}#tour=replication&step=4&view=time`;
  const { page, errors } = await openPage(pages.browser, address);
  const requests = page.getByRole('button', { name: 'Follow put' });
  await eventually(() => requests.count()).toBe(2);

  await requests.first().focus();
  await page.keyboard.press('ArrowDown');

  await eventually(() => focusedLabel(page)).toBe('Follow put x=2');
  expect(await page.locator('.client-request[tabindex="0"]').count()).toBe(1);
  expect(errors).toEqual([]);
});
