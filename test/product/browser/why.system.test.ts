/** The tasks of a user who asks why something happened. */

import { deflateRawSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { beforeAll, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { openPage } from './opened-page.ts';
import { SimulatedPages } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

/** n1 is killed. n2 and n3 have an entry that n4 lacks, so they refuse to vote for it; n5 votes. */
const rejection = [
  'cluster n1 n2 n3 n4 n5',
  'elect n1',
  'settle',
  'partition n1 n2 n3 | n4 n5',
  'propose n1 "x=1"',
  'settle',
  'heal',
  'crash n1',
  'elect n4',
  'saved n4',
  'deliver n4->n2 RequestVoteRequest',
  'deliver n4->n3 RequestVoteRequest',
  'deliver n4->n5 RequestVoteRequest',
];

const open = (commands: readonly string[]) =>
  openPage(
    pages.browser,
    `${pages.address}#run=${deflateRawSync(commands.join('\n')).toString('base64url')}`,
  );

const selected = (page: Page) => page.locator('.why-step.is-selected strong');
const causes = (page: Page) => page.locator('[aria-label=Causes]');

it('finds out why n4 leads, back to the crash of the old leader', async () => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=leader-crash`);
  await page.locator('[data-server=n4]').waitFor();
  await page.keyboard.press('End');

  await page.click('button:text-is("Why does n4 lead term 2?")');

  await eventually(() => selected(page).textContent()).toBe('n4 leads term 2');
  await eventually(() => causes(page).textContent()).toContain('n3 votes for n4');
  await eventually(() => causes(page).textContent()).toContain('n1 is killed');
  const guard = page.locator('.guards tr', { hasText: 'majorityGranted' });
  await eventually(() => guard.textContent()).toContain('n2, n3, n4: 3 of 4');
  await page.click('button:text-is("n1 is killed")');
  await eventually(() => selected(page).textContent()).toBe('n1 is killed');
  expect(errors).toEqual([]);
});

it('finds out why n3 refused its vote, and reads the rule', async () => {
  const { page, errors } = await open(rejection);

  await page.click('button:text-is("Why does n3 refuse?")');

  await eventually(() => selected(page).textContent()).toContain('n3 refuses its vote');
  const guard = page.locator('.guards tr', { hasText: 'logIsUpToDate' });
  await eventually(() => guard.textContent()).toContain('message says 1 in term 1');
  expect(await guard.textContent()).toContain('n3 has 2 in term 1');
  expect(await guard.textContent()).toContain('does not hold');
  await guard.locator('.guard button').click();
  const rule = page.locator('dialog[open]');
  await eventually(() => rule.textContent()).toContain('spec/rules/election-restriction.ts');
  expect(await rule.textContent()).toContain('export function logIsUpToDate');
  expect(await rule.getByRole('link').first().textContent()).toBe('paper §5.4.1');
  expect(errors).toEqual([]);
});

it('explains the last step of the server that is selected, and that of the step after it', async () => {
  const { page, errors } = await open(rejection);
  await eventually(() => selected(page).textContent()).toBe('n5 votes for n4');

  await page.click('[data-server=n2]');

  const chart = page.locator('.chart-section h2');
  await eventually(() => chart.textContent()).toBe('Chart of n2');
  await eventually(() => selected(page).textContent()).toContain('n2 refuses its vote');
  const earlier = page.locator('.why-earlier');
  expect(await earlier.textContent()).toBe('The last event of n2 before the selected moment:');

  await page.keyboard.press('j');

  await eventually(() => chart.textContent()).toBe('Chart of n3');
  await eventually(() => selected(page).textContent()).toContain('n3 refuses its vote');
  // The selected moment is a command. The one before it is the step itself.
  expect(await earlier.textContent()).toBe('The last event of n3 before the selected moment:');

  await page.keyboard.press('j');

  await eventually(() => earlier.count()).toBe(0);
  expect(await selected(page).textContent()).toContain('n3 refuses its vote');
  expect(errors).toEqual([]);
});

it('shows the active role and the last transition, and none for a server that is down', async () => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=leader-crash`);
  await page.locator('[data-server=n4]').waitFor();
  await page.keyboard.press('End');

  await page.click('[data-server=n4]');
  const chart = page.locator('.chart-section');
  await eventually(() => chart.locator('[data-active]').getAttribute('data-active')).toBe('leader');
  await eventually(() => chart.locator('[data-taken="candidate leader"]').count()).toBe(1);
  const crashed = await open(['cluster n1 n2 n3', 'crash n2']);
  await crashed.page.click('[data-server=n2]');

  await eventually(() => crashed.page.locator('.chart-status').textContent()).toBe('n2 is down');
  expect(await crashed.page.locator('.chart-section [data-active]').count()).toBe(0);
  expect([...errors, ...crashed.errors]).toEqual([]);
});

it('tells a screen reader the chart and the guards in sentences', async () => {
  const { page, errors } = await open(rejection);

  await page.click('button:text-is("Why does n3 refuse?")');

  const guard = 'logIsUpToDate does not hold. The message says 1 in term 1, n3 has 2 in term 1';
  await eventually(() => page.getByRole('row', { name: guard }).count()).toBe(1);
  expect(await page.getAttribute('.role-chart', 'aria-label')).toBe(
    'n3 is a follower. The selected step handles RequestVoteRequest, and keeps the role.',
  );
  expect(errors).toEqual([]);
});

it('asks why a transition was not taken, with the keyboard', async () => {
  const { page, errors } = await open(rejection);
  await page.click('[data-server=n5]');
  await page.click('button:text-is("all transitions")');
  await page.locator('dialog[open] [data-branch]').first().waitFor();

  await page.getByRole('button', { name: 'Close' }).focus();
  while ((await page.locator('[name=branch]:focus').count()) === 0) await page.keyboard.press('Tab');
  await page.keyboard.press('ArrowDown');

  const answer = page.locator('dialog[open] aside');
  await eventually(() => answer.locator('h3').count()).toBe(1);
  expect(await answer.textContent()).toContain('n5 votes for n4');
  await eventually(() => page.locator('dialog[open] [data-chosen]').count()).toBeGreaterThan(0);
  // All transitions are one tab stop.
  await page.keyboard.press('Tab');
  expect(await page.locator('[name=branch]:focus').count()).toBe(0);
  await page.keyboard.press('Escape');
  await eventually(() => page.locator('dialog[open]').count()).toBe(0);
  expect(errors).toEqual([]);
});

it('selects a transition in the picture, and on a phone in the list', async () => {
  const { page, errors } = await open(rejection);
  await page.click('button:text-is("all transitions")');
  const answer = page.locator('dialog[open] aside');

  await page.locator('dialog[open] [data-taken] text', { hasText: 'grantVote' }).click();

  await eventually(() => answer.textContent()).toContain('This step has taken it.');
  expect(await page.locator('label:has([name=branch]:checked)').textContent()).toContain('grantVote');

  await page.setViewportSize({ width: 390, height: 844 });
  await page.getByRole('radio', { name: 'always [committedIsUnapplied]' }).click();

  await eventually(() => answer.textContent()).toContain('committedIsUnapplied does not hold');
  expect(await page.locator('dialog[open] svg').count()).toBe(0);
  expect(errors).toEqual([]);
});

it('stops a running simulation at the step that answers a question', async () => {
  const { page, errors } = await openPage(pages.browser, pages.address);

  await page.getByRole('button', { name: /^Why does \w+ lead term/ }).click();

  await page.getByRole('button', { name: 'Play' }).waitFor();
  await eventually(() => page.locator('.why-path').textContent()).toContain('3 of 5');
  expect(errors).toEqual([]);
});
