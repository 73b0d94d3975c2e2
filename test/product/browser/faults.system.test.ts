/** The user acts on servers, links and messages of a simulation. */

import type { Page } from 'playwright-core';
import { beforeAll, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { electedLeader, roleOf, SimulatedPages, stepUntil } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

const cuts = (page: Page) => page.locator('[data-link][data-cut=true]').count();
const isPaused = (page: Page, id: string) => page.locator(`[data-server=${id}]`).getAttribute('data-paused');
const messages = (page: Page, link: string) => page.locator(`[data-flight^="${link}"]`);

it('kills and starts a server, and a killed leader is not shown as leader', async () => {
  const { page, errors } = await pages.open(...electedLeader);
  await page.click('[data-server=n1]');

  await page.click('button:text-is("Kill")');

  await eventually(() => roleOf(page, 'n1')).toBe('down');
  expect(await page.locator('[data-log=n1] .words').textContent()).toContain('down');
  expect(await page.locator('[data-role=leader]').count()).toBe(0);
  await page.click('button:text-is("Start")');
  await eventually(() => roleOf(page, 'n1')).toBe('follower');
  expect(errors).toEqual([]);
});

it('draws no messages to a stopped server', async () => {
  const { page, errors } = await pages.open(...electedLeader, 'crash n2');

  await page.click('[data-server=n1]');
  for (let count = 0; count < 5; count += 1) await page.keyboard.press('v');

  await eventually(() => messages(page, 'n1->n3').count()).toBeGreaterThan(0);
  expect(await messages(page, 'n1->n2').count()).toBe(0);
  expect(errors).toEqual([]);
});

it('pauses a server by key, and resumes it by mouse', async () => {
  const { page, errors } = await pages.open(...electedLeader);
  await page.click('[data-server=n2]');

  await page.keyboard.press('z');

  await eventually(() => isPaused(page, 'n2')).toBe('true');
  expect(await page.locator('button:text-is("Time out now")').isDisabled()).toBe(true);
  await page.click('button:text-is("Resume")');
  await eventually(() => isPaused(page, 'n2')).toBe('false');
  expect(errors).toEqual([]);
});

it('cuts and restores a link with a click', async () => {
  const { page, errors } = await pages.open(...electedLeader);
  const link = page.locator('[data-link="n1 n3"]');
  expect(await link.getAttribute('aria-label')).toBe('Cut the link n1–n3');

  await clickMiddle(page, '[data-link="n1 n3"] .hit');

  await eventually(() => cuts(page)).toBe(1);
  expect(await link.getAttribute('aria-label')).toBe('Restore the link n1–n3');
  await link.press('Enter');
  await eventually(() => cuts(page)).toBe(0);
  expect(errors).toEqual([]);
});

/** A line has no area, so its box cannot be clicked. */
async function clickMiddle(page: Page, line: string): Promise<void> {
  const box = await page.locator(line).boundingBox();
  if (box === null) throw new Error(`There is no ${line}.`);
  await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
}

it('restores one link of a partition, and the others stay cut', async () => {
  const { page, errors } = await pages.open('cluster n1 n2 n3 n4 n5', 'partition n1 n2 | n3 n4 n5');
  expect(await cuts(page)).toBe(6);

  await page.locator('[data-link="n1 n3"]').press('Enter');

  await eventually(() => cuts(page)).toBe(5);
  expect(await page.locator('[data-link="n1 n3"]').getAttribute('data-cut')).toBe('false');
  expect(errors).toEqual([]);
});

it('cuts off one server after the other, and reconnects one', async () => {
  const { page, errors } = await pages.open('cluster n1 n2 n3 n4 n5');

  for (const id of ['n1', 'n2']) {
    await page.click(`[data-server=${id}]`);
    await page.click('button:text-is("Cut off")');
    await page.locator('button:text-is("Reconnect")').waitFor();
  }
  expect(await cuts(page)).toBe(7);
  await page.click('button:text-is("Reconnect")');

  await eventually(() => cuts(page)).toBe(3);
  await page.keyboard.press('i');
  await eventually(() => cuts(page)).toBe(7);
  await page.keyboard.press('h');
  await eventually(() => cuts(page)).toBe(0);
  expect(errors).toEqual([]);
});

it('cuts off several marked servers together', async () => {
  const { page, errors } = await pages.open('cluster n1 n2 n3 n4 n5');

  for (const id of ['n2', 'n3']) await page.click(`[data-server=${id}]`, { modifiers: ['Shift'] });
  expect(await page.locator('.marked').count()).toBe(2);
  await page.click('button:text-is("Cut off n2 n3")');

  await eventually(() => cuts(page)).toBe(6);
  expect(await page.locator('[data-link="n2 n3"]').getAttribute('data-cut')).toBe('false');
  expect(errors).toEqual([]);
});

it('holds, releases, duplicates, delivers and drops a message', async () => {
  const { page, errors } = await pages.open(...electedLeader, 'heartbeat n1');
  const heartbeat = messages(page, 'n1->n2');
  const act = async (name: string) => {
    await heartbeat.first().press('Enter');
    await page.click(`.message-actions:popover-open button:text-is("${name}")`);
  };
  expect(await heartbeat.count()).toBe(1);

  await act('Hold');
  await eventually(() => heartbeat.getAttribute('aria-label')).toContain('held');
  await act('Release');
  await act('Duplicate');
  await eventually(() => heartbeat.count()).toBe(2);
  await act('Deliver now');
  await eventually(() => messages(page, 'n2->n1').count()).toBe(1);
  await act('Drop');

  await eventually(() => heartbeat.count()).toBe(0);
  expect(errors).toEqual([]);
});

it('draws each vote as a line to the candidate', async () => {
  const { page, errors } = await pages.open('cluster n1 n2 n3', 'elect n1');

  await stepUntil(page, async () => (await page.locator('[data-vote="n2->n1"]').count()) === 1);

  expect(await roleOf(page, 'n1')).toBe('candidate');
  await stepUntil(page, async () => (await roleOf(page, 'n1')) === 'leader');
  expect(await page.locator('[data-vote]').count()).toBe(0);
  expect(errors).toEqual([]);
});
