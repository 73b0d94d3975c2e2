/** Controls a live cluster from a real browser, with keys and the mouse. */

import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { RARE_HEARTBEATS, ShownCluster, type ShownPage, termOf } from './shown-cluster.ts';

let cluster: ShownCluster;

beforeAll(async () => {
  cluster = await ShownCluster.start('--allow-faults', ...RARE_HEARTBEATS);
});

afterAll(() => cluster.end());

const roleOf = (page: Page, id: string) => page.locator(`[data-server=${id}]`).getAttribute('data-role');
const wordsOf = (page: Page, id: string) => page.locator(`[data-log=${id}] .role`).textContent();
const committedWith = (page: Page, text: string) =>
  page.locator('[data-log] .entry.committed', { hasText: text });
const otherLeaders = (page: Page, id: string) => page.locator(`[data-role=leader]:not([data-server=${id}])`);

/** A deposed leader has a newer term. Its role proves nothing, because it may be elected again at once. */
const awaitNewerTerm = ({ page, leader, term }: ShownPage) =>
  eventually(() => termOf(page, leader)).toBeGreaterThan(term);

describe('a live cluster that allows faults', () => {
  it('keeps a killed process down until the user starts it', async () => {
    const shown = await cluster.open();
    const { page, errors, leader } = shown;
    const before = cluster.pidsOf(leader);

    await page.keyboard.press('x');
    await eventually(() => roleOf(page, leader)).toBe('down');
    await eventually(() => otherLeaders(page, leader).count()).toBe(1);
    // A process that dies by itself restarts. By then, the killed one would have restarted, too.
    await cluster.replaceProcess(leader === 'n1' ? 'n2' : 'n1');
    expect([await roleOf(page, leader), cluster.pidsOf(leader)]).toEqual(['down', before]);
    await page.click('button:text-is("Start")');
    await awaitNewerTerm(shown);

    expect(cluster.pidsOf(leader)).toHaveLength(before.length + 1);
    expect(errors).toEqual([]);
  });

  it('elects another leader while the leader is paused, and the old one steps down', async () => {
    const shown = await cluster.open();
    const { page, errors, leader } = shown;

    await page.keyboard.press('z');
    await eventually(() => wordsOf(page, leader)).toContain('paused');
    await eventually(() => otherLeaders(page, leader).count()).toBe(1);
    await page.reload();
    await eventually(() => wordsOf(page, leader)).toBe('leader, paused');
    await page.click(`[data-server=${leader}]`);
    await page.click('button:text-is("Resume")');

    await awaitNewerTerm(shown);
    expect(errors).toEqual([]);
  });

  it('cuts links in one or both directions, and restores them', async () => {
    const shown = await cluster.open();
    const { page, errors, leader } = shown;
    const cuts = page.locator('[data-link][data-cut=true]');

    await page.keyboard.press('o');
    await eventually(() => cuts.count()).toBe(2);
    await eventually(() => otherLeaders(page, leader).count()).toBe(1);
    await page.keyboard.press('h');
    await eventually(() => cuts.count()).toBe(0);
    await awaitNewerTerm(shown);
    await page.click('button:text-is("Cut off")');
    await eventually(() => roleOf(page, leader)).toBe('preCandidate');
    await page.click('button:text-is("Reconnect")');
    await eventually(() => roleOf(page, leader)).toMatch(/^(follower|leader)$/);

    expect(errors).toEqual([]);
  });

  it('transfers leadership, starts an election, and accepts a put and a read', async () => {
    const { page, errors, leader } = await cluster.open();

    await page.keyboard.press('t');
    await eventually(() => otherLeaders(page, leader).count()).toBe(1);
    await page.keyboard.press('e');
    await eventually(() => roleOf(page, leader)).toBe('leader');
    await page.fill('[aria-label="Key and value"]', 'colour=blue');
    await page.click('button:text-is("Put")');

    await eventually(() => committedWith(page, 'colour').count()).toBe(3);
    await page.click('button:text-is("Read")');
    await eventually(() => page.locator('.client-answer').textContent()).toBe(
      `read colour on ${leader}: "blue"`,
    );
    expect(errors).toEqual([]);
  });

  it('takes no shortcut for a server in Health, where none is selected', async () => {
    const { page } = await cluster.open();
    await page.getByRole('button', { name: /^Health/ }).click();
    const request = page.waitForRequest('**/commands');

    await page.keyboard.press('z');
    await page.keyboard.press('1');
    await page.keyboard.press('v');

    expect((await request).postData()).toMatch(/^heartbeat/);
  });

  it('explains why unsynced writes cannot be lost', async () => {
    const { page } = await cluster.open();

    await page.keyboard.press('X');

    await eventually(() => page.getByRole('alert').textContent()).toContain(
      'only a power failure loses them',
    );
  });
});
