import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { firstLoad } from './first-load.ts';
import { openPage } from './opened-page.ts';
import { electedLeader, numberShown, roleOf, SimulatedPages, stepUntil } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

const clientText = (page: Page) => page.locator('.client').textContent();

describe('a simulation in the view "Now"', () => {
  it('downloads at most 80 kB, compressed, before it is shown', async () => {
    const page = await pages.browser.newPage();

    const files = await firstLoad(page, pages.address);

    expect(files.size).toBeGreaterThan(2);
    expect([...files.values()].reduce((sum, bytes) => sum + bytes, 0)).toBeLessThan(80_000);
    await page.close();
  });

  it('shows a put as a request, as an entry on a message, in the logs, and as an answer', async () => {
    const { page, errors } = await pages.open(...electedLeader);
    const committed = page.locator('[data-log] .entry.committed.command');

    await page.fill('[aria-label="Key and value"]', 'colour=blue');
    await page.click('button:text-is("Put")');

    await eventually(() => clientText(page)).toContain('colour=blue');
    expect(await page.locator('[data-log=n1] .entry.open').textContent()).toContain('colour=blue');
    await stepUntil(page, async () => (await page.locator('.message .carried').count()) > 0);
    expect(await page.locator('.message .carried').first().textContent()).toBe('colour=blue');
    await stepUntil(page, async () => (await committed.count()) === 3);
    expect(await clientText(page)).toContain('put colour=blue on n1: done');
    expect(errors).toEqual([]);
  });

  it('puts another value each time, by button and by key', async () => {
    const { page, errors } = await pages.open(...electedLeader);
    const entries = page.locator('[data-log=n1] .entry.open');

    await page.click('button:text-is("Put")');
    await page.keyboard.press('p');

    await eventually(() => entries.count()).toBe(2);
    expect(await entries.allTextContents()).toEqual(['x=1', 'x=2']);
    expect(errors).toEqual([]);
  });

  it('reads the key that the user types, and finds and shows a long command in full', async () => {
    const key = '/registry/pods/kube-system/coredns-5d78c9869d-abcde';
    const value = `${'v'.repeat(700)}<b>\\u202eend`;
    const { page, errors } = await pages.open(...electedLeader, `propose n1 "${key}=${value}"`, 'settle');
    const response = () => page.locator('.client-answer').textContent();

    await page.fill('[aria-label="Key and value"]', key);
    await page.click('button:text-is("Read")');
    await stepUntil(page, async () => (await response())?.endsWith('waiting') === false);

    expect(await response()).toBe(`read ${key} on n1: "${value}"`);
    await page.keyboard.press('/');
    await page.fill('#search', 'gets abcde <b>\u202eend');
    await page.keyboard.press('Enter');
    await eventually(() => page.locator('.step-commands').textContent()).toBe(`${key}=${value}`);
    expect(errors).toEqual([]);
  });

  it('starts a new run when the user acts in the past, and offers the way back', async () => {
    const { page, errors } = await pages.open(...electedLeader);
    const end = await numberShown(page);
    const note = page.locator('.actions .note');
    await page.keyboard.press('j');
    await eventually(() => note.textContent()).toContain('An action starts a new run from here.');

    await page.click('button:text-is("Back to the newest moment")');
    expect(await numberShown(page)).toBe(end);
    await page.keyboard.press('Home');
    await stepUntil(page, async () => (await page.locator('[data-server=n3]').count()) === 1);
    await page.click('[data-server=n3]');
    await page.click('button:text-is("Time out now")');

    await eventually(() => roleOf(page, 'n3')).toBe('leader');
    expect(await roleOf(page, 'n1')).toBe('follower');
    expect(errors).toEqual([]);
  });

  it('warns that an action in the past starts a new run, below the introduction, too', async () => {
    const { page, errors } = await openPage(pages.browser, pages.address);

    await page.getByRole('button', { name: /^Why does \w+ lead term/ }).click();

    await eventually(() => page.locator('.actions .note').isVisible()).toBe(true);
    expect(await page.getByRole('region', { name: 'Introduction' }).isVisible()).toBe(true);
    expect(errors).toEqual([]);
  });

  it('warns of it in a run that has left a tour, but not in the tour, which shows only the past', async () => {
    const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=leader-crash&step=4`);
    const note = page.locator('.actions .note');
    await page.click('.actions button:text-is("Kill")');
    await eventually(() => page.locator('.tour .story').textContent()).toContain('This is your own run.');
    expect(await note.count()).toBe(0);

    await page.keyboard.press('Home');

    await eventually(() => note.isVisible()).toBe(true);
    expect(errors).toEqual([]);
  });

  it('shows the error of a command, and still works', async () => {
    const { page } = await pages.open(...electedLeader);

    await page.click('button:text-is("More")');
    await page.fill('[aria-label=Command]', 'deliver n1->n2');
    await page.click('button:text-is("Run")');

    await eventually(() => page.getByRole('alert').textContent()).toContain('No such message is in flight');
    await page.click('button:text-is("Kill")');
    await eventually(() => roleOf(page, 'n1')).not.toBe('leader');
  });

  it('goes on after an action, also for users who prefer reduced motion', async () => {
    const { page } = await openPage(pages.browser, pages.address, { reducedMotion: 'reduce' });
    const leader = page.locator('[data-role=leader]');
    const first = (await leader.getAttribute('data-server')) ?? '';

    await page.click('button:text-is("Kill")');

    await eventually(() => roleOf(page, first)).toBe('down');
    await eventually(() => leader.count()).toBe(1);
    // For screen readers.
    await eventually(() => page.locator('p[role=status]').textContent()).toContain('leads term');
  });

  it('stores a run and the selected server in its address, until another source is chosen', async () => {
    const { page } = await pages.open(...electedLeader);
    await page.keyboard.press('v');
    await page.click('[data-server=n2]');
    const before = page.url();
    await page.click('button:text-is("Share")');
    await eventually(() => page.url()).not.toBe(before);
    const address = page.url();
    await page.getByRole('button', { name: /^Copied|in the address bar/ }).waitFor();

    const again = await openPage(pages.browser, address);

    await eventually(() => roleOf(again.page, 'n1')).toBe('leader');
    await page.getByRole('heading', { name: 'Chart of n2' }).waitFor();
    await page.click('button:text-is("Simulation")');
    expect(page.url()).not.toContain('#');
  });

  it('says what is wrong with a step that is no number, and with dropped text', async () => {
    const { page } = await openPage(pages.browser, `${pages.address}#tour=figure-8&step=abc`);
    const alert = () => page.getByRole('alert').textContent();
    await eventually(alert).toContain('step must be a whole number, not "abc"');

    await page.dispatchEvent('body', 'drop');

    await eventually(alert).toContain('it is not a file');
  });
});
