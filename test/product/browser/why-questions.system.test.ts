/** The questions of a newcomer: why something does not happen. The page alone answers them. */

import type { Page } from 'playwright-core';
import { beforeAll, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { openPage } from './opened-page.ts';
import { electedLeader, SimulatedPages } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

const answer = (page: Page) => page.locator('.why-answer');

/** After that, the page shows what follows from its present state. */
const twoFrames = (page: Page) =>
  page.evaluate(
    'new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(resolve))))',
  );

it('finds out why an entry of an old term is not committed by counting replicas', async () => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=figure-8&step=4`);

  await page.locator('[data-log=S1] .entry.open', { hasText: 'a' }).click();

  await eventually(() => answer(page).locator('h2').textContent()).toBe('Why is "a" not committed?');
  await eventually(() => answer(page).textContent()).toContain(
    '3 of 5 servers have it, but it is from term 1',
  );
  await answer(page).getByRole('button', { name: 'majorityHoldsNewEntry' }).click();
  const rule = page.locator('dialog[open]');
  await eventually(() => rule.textContent()).toContain('spec/rules/commitment.ts');
  expect(await rule.textContent()).toContain('Figure 8 shows why');
  expect(errors).toEqual([]);
});

it('reads the rule of an answer in the view Time, where the answer hides the causes', async () => {
  const address = `${pages.address}#tour=figure-8&step=4&view=time`;
  const { page, errors } = await openPage(pages.browser, address, { reducedMotion: 'reduce' });

  await answer(page).getByRole('button', { name: 'majorityHoldsNewEntry' }).click();

  await eventually(() => page.locator('dialog[open]').isVisible()).toBe(true);
  expect(await page.locator('[aria-label=Causes]').isVisible()).toBe(false);
  expect(errors).toEqual([]);
});

it('finds out why a client in a minority gets no answer, with the keyboard', async () => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=leader-in-minority&step=3`);

  await page.locator('button:text-is("Why does the client get no response?")').press('Enter');

  await eventually(() => answer(page).textContent()).toContain('3 are needed');
  expect(await answer(page).locator('li', { hasText: 'cut off from A' }).count()).toBe(3);
  await page.getByRole('button', { name: 'Close the answer' }).press('Enter');
  await eventually(() => answer(page).count()).toBe(0);
  expect(errors).toEqual([]);
});

it('keeps an answer closed that was closed while the step of a tour was played', async () => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=leader-in-minority&step=3`);

  // A click would wait until nothing moves.
  await page.dispatchEvent('button:text-is("Why does the client get no response?")', 'click');
  await page.dispatchEvent('button[aria-label="Close the answer"]', 'click');
  await page.locator('.tour:not([data-playing])').waitFor();
  await twoFrames(page);

  expect(await answer(page).count()).toBe(0);
  expect(errors).toEqual([]);
});

it('finds out why there is no leader after a split vote, and sees a refusal', async () => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=split-vote&step=4`);

  await page.click('button:text-is("Why is there no leader?")');

  await eventually(() => answer(page).textContent()).toContain('n1 has 2 of 4 votes; 3 are needed.');
  await answer(page).getByRole('button', { name: 'it has voted for n2' }).click();
  await eventually(() => page.locator('.why-step.is-selected strong').textContent()).toContain('n4 refuses');
  expect(errors).toEqual([]);
});

it('offers a question while the run plays, and stops at the moment that it is about', async () => {
  const { page, errors } = await pages.open(...electedLeader, 'crash n1', 'crash n2');
  await page.getByRole('button', { name: 'Play' }).click();

  await page.getByRole('button', { name: 'Why is there no leader?' }).click();

  await eventually(() => answer(page).locator('h2').textContent()).toBe('Why is there no leader?');
  expect(await page.getByRole('button', { name: 'Play' }).count()).toBe(1);
  expect(errors).toEqual([]);
});
