import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { guidedTours } from '../../../tools/inspect/playground/tour-titles.ts';
import { eventually } from './eventually.ts';
import { type OpenedPage, openPage } from './opened-page.ts';
import { numberShown, SimulatedPages } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

/** Does not play the events between two sentences: drawing them takes a third of the processor time. */
const openStill = (fragment: string) =>
  openPage(pages.browser, `${pages.address}${fragment}`, { reducedMotion: 'reduce' });

const fractionOf = (page: Page) => page.locator('.tour .turn span').textContent();
const captionIn = (page: Page) => page.locator('.tour .story').textContent();
const roleOf = (page: Page, id: string) => page.getAttribute(`[data-server=${id}]`, 'data-role');
const taskOf = (page: Page) => page.getAttribute('.tour', 'data-task');

/** Runs in the page: draws all frames, and notes the moment that each one shows. */
const RECORD_MOMENTS_SCRIPT = `
  framePauseMs = 0;
  shownMoments = new Set();
  (function note() {
    shownMoments.add(document.querySelector('output[data-moment]').dataset.moment);
    requestAnimationFrame(note);
  })();
  null`;

/** Runs in the page: selects the moment that is shown, and returns it. */
const SELECT_SHOWN_MOMENT_SCRIPT = `
  slider = document.querySelector('[aria-label=Moment]');
  slider.dispatchEvent(new Event('input', { bubbles: true }));
  Number(slider.value)`;

describe('a tour', () => {
  it('leads from a ready cluster to a solved task with the mouse', async () => {
    const { page, errors } = await openStill('');
    await page.click('button:text-is("Tours")');
    await page.click('[data-tour=normal-election]');
    await eventually(() => fractionOf(page)).toBe('1 of 7');
    expect(await page.locator('[data-server]').count()).toBe(3);
    expect(await roleOf(page, 'n1')).toBe('follower');

    for (let position = 2; position <= 7; position += 1) {
      await page.click('.tour button:text-is("Next")');
      await eventually(() => fractionOf(page)).toBe(`${position} of 7`);
    }

    expect(await captionIn(page)).toContain('make n2 the leader');
    expect(await roleOf(page, 'n1')).toBe('leader');
    expect(await taskOf(page)).toBe('open');
    await page.click('.tour button:text-is("Hint")');
    await eventually(() => captionIn(page)).toContain('Time out now');
    await page.click('[data-server=n2]');
    await page.click('button:text-is("Time out now")');
    await eventually(() => taskOf(page)).toBe('solved');
    expect(await captionIn(page)).toContain('a majority has voted for it');
    await page.click('.tour button:text-is("Next tour")');
    await eventually(() => page.locator('header .title').textContent()).toBe('Two candidates split the vote');
    expect(errors).toEqual([]);
  });

  it('leads to a solved task with the keyboard', async () => {
    const { page, errors } = await openStill('#tour=replication');
    await eventually(() => fractionOf(page)).toBe('1 of 8');
    await page.keyboard.press('ArrowRight');
    await eventually(() => fractionOf(page)).toBe('2 of 8');
    await page.keyboard.press('ArrowLeft');
    await eventually(() => fractionOf(page)).toBe('1 of 8');

    for (let position = 2; position <= 8; position += 1) {
      await page.keyboard.press('ArrowRight');
      await eventually(() => fractionOf(page)).toBe(`${position} of 8`);
    }
    while ((await page.locator('[data-server=n3][aria-pressed=true]').count()) === 0)
      await page.keyboard.press('s');
    await page.keyboard.press('x');
    await eventually(() => roleOf(page, 'n3')).toBe('down');
    await page.fill('[aria-label="Key and value"]', 'x=5');
    await page.keyboard.press('Enter');

    await eventually(() => taskOf(page)).toBe('solved');
    expect(errors).toEqual([]);
  });

  it('plays the events between two sentences, and marks what they are about', async () => {
    const { page } = await openPage(pages.browser, `${pages.address}#tour=leader-crash&step=3`);
    await eventually(() => page.locator('output[data-moment]').count()).toBe(1);
    await eventually(() => roleOf(page, 'n4')).toBe('preCandidate');
    await page.evaluate(RECORD_MOMENTS_SCRIPT);

    await page.keyboard.press('ArrowRight');
    await eventually(() => roleOf(page, 'n4')).toBe('leader');

    expect(await page.evaluate('shownMoments.size')).toBeGreaterThan(3);
    await eventually(() => page.locator('[data-server=n4][data-pointed]').count()).toBe(1);
  });

  it('stops playing when the user selects the moment that is shown', async () => {
    const { page } = await openPage(pages.browser, `${pages.address}#tour=leader-crash&step=3`);
    await eventually(() => roleOf(page, 'n4')).toBe('preCandidate');
    await page.locator('[aria-label=Moment]').waitFor();
    await page.clock.install();
    await page.keyboard.press('ArrowRight');
    await page.clock.runFor(300);
    const shown = await page.evaluate(SELECT_SHOWN_MOMENT_SCRIPT);

    await page.clock.runFor(5_000);

    expect(await numberShown(page)).toBe(shown);
    await page.close();
  });

  it('takes an action after its last step as the beginning of the task', async () => {
    const { page } = await openStill('#tour=normal-election&step=6');
    await eventually(() => fractionOf(page)).toBe('6 of 7');
    await eventually(() => page.locator('[data-link="n1 n2"][data-pointed]').count()).toBeGreaterThan(0);

    await page.click('[data-server=n2]');
    await page.click('button:text-is("Time out now")');

    await eventually(() => fractionOf(page)).toBe('7 of 7');
    await eventually(() => taskOf(page)).toBe('solved');
  });

  it('answers why copies on a majority do not commit an entry of an old term (§5.4.2)', async () => {
    const { page } = await openStill('#tour=figure-8&step=4');
    const explanation = page.locator('[aria-label=Why]');

    await eventually(() => explanation.textContent()).toContain(
      '3 of 5 servers have it, but it is from term 1',
    );
    await eventually(() => page.locator('.entry[data-pointed]').count()).toBe(3);
    await page.click('.tour button:text-is("Next")');

    await eventually(() => page.locator('h2:has-text("not committed?")').count()).toBe(0);
  });

  it('says what is missing in a task, and begins it again', async () => {
    const { page } = await openStill('#tour=leader-crash&step=7');
    await eventually(() => fractionOf(page)).toBe('7 of 7');
    await page.click('.tour button:text-is("Hint")');
    await eventually(() => captionIn(page)).toContain('Select n4, and press "Kill"');

    await page.fill('[aria-label="Key and value"]', 'x=5');
    await page.click('button:text-is("Put")');
    await eventually(() => captionIn(page)).toContain('n4 has x=5 already. Start again');
    await page.click('.tour button:text-is("Start again")');
    await eventually(() => captionIn(page)).toContain('Select n4, and press "Kill"');
    await page.click('[data-server=n4]');
    await page.click('button:text-is("Kill")');
    await eventually(() => captionIn(page)).toContain('Put x=5');
    await page.fill('[aria-label="Key and value"]', 'x=5');
    await page.click('button:text-is("Put")');

    await eventually(() => taskOf(page)).toBe('solved');
    expect(await captionIn(page)).toContain('Three of four servers are left');
  });

  it('can be left for an own run, and continues where it was', async () => {
    const { page } = await openStill('#tour=leader-crash&step=2');
    await eventually(() => roleOf(page, 'n1')).toBe('down');

    await page.click('[data-server=n2]');
    await page.click('button:text-is("Kill")');

    await eventually(() => captionIn(page)).toContain('your own run');
    await eventually(() => roleOf(page, 'n2')).toBe('down');
    await page.click('button:text-is("Back to the tour")');
    await eventually(() => fractionOf(page)).toBe('2 of 7');
    await eventually(() => roleOf(page, 'n2')).toBe('follower');
  });
});

describe('the opening page', () => {
  /** Its sentence, once it contains this text. */
  async function told(page: Page, text: string): Promise<string> {
    await eventually(() => captionIn(page)).toContain(text);
    return (await captionIn(page)) ?? '';
  }

  it('leads a newcomer with its own suggestions to the answers', async () => {
    const { page, errors } = await openPage(pages.browser, pages.address);

    // Who leads, and why?
    const [leader = ''] = (await told(page, 'because a majority has voted for it')).split(' ');
    expect(await roleOf(page, leader)).toBe('leader');
    expect(await page.getAttribute(`[data-server=${leader}]`, 'aria-pressed')).toBe('true');
    await page.click('button:text-is("Kill")');

    // What happens when the leader stops?
    await told(page, `${leader} has stopped`);
    expect(await roleOf(page, leader)).toBe('down');
    const [next = ''] = (await told(page, 'leads now')).split(' ');
    expect(await roleOf(page, next)).toBe('leader');

    // Why can a minority not commit?
    const [, one = '', other = ''] = /Kill (n\d) and (n\d)/.exec((await captionIn(page)) ?? '') ?? [];
    // The suggested server is marked. The buttons still act on the one that the user has selected.
    await eventually(() => page.locator(`[data-server=${one}][data-pointed]`).count()).toBe(1);
    expect(await page.getAttribute(`[data-server=${leader}]`, 'aria-pressed')).toBe('true');
    expect(await page.locator('.actions .switch').first().textContent()).toBe('Start');
    await page.click(`[data-server=${one}]`);
    await page.click('button:text-is("Kill")');
    await eventually(() => roleOf(page, one)).toBe('down');
    await page.click(`[data-server=${other}]`);
    await page.click('button:text-is("Kill")');
    await told(page, 'two of five are not a majority');
    await told(page, 'they can neither elect a leader nor commit');
    await page.click(`[data-server=${leader}]`);
    await page.click('button:text-is("Start")');

    // Why is an entry of an old term not committed by counting replicas?
    await told(page, 'does not commit an entry of an old term');
    await page.click('.tour button:text-is("See why")');
    await eventually(() => page.locator('header .title').textContent()).toContain('Figure 8');
    expect(errors).toEqual([]);
  });

  it('closes its introduction', async () => {
    const { page } = await openPage(pages.browser, pages.address);
    await page.click('[aria-label="Close the introduction"]');

    await eventually(() => page.locator('.tour').count()).toBe(0);
  });
});

it('an entry of a cut-off leader is not committed if the others have another one in a snapshot', async () => {
  const { page } = await openStill('#tour=snapshot-longer-log&step=3');

  await eventually(() => page.locator('[data-log=n1]').textContent()).toContain('snapshot to 3');

  expect(await page.locator('[data-log=n3] .entry.open').count()).toBe(4);
  expect(await page.locator('[data-log=n3] .entry.committed').count()).toBe(1);
  expect(await page.locator('[data-log=n2] .entry.committed').count()).toBe(3);
  await page.locator('[data-log=n3] .entry', { hasText: /^a$/ }).click();
  await eventually(() => page.locator('.why-answer').textContent()).toContain('this one never will be');
});

describe('a link that is followed in an open page', () => {
  let opened: OpenedPage;

  beforeAll(async () => {
    opened = await openStill('#simulation');
    await opened.page.locator('[data-server=n3]').waitFor();
  });

  it.each(guidedTours)('opens the tour %s, which plays to its task', async (name) => {
    const { page, errors } = opened;
    await page.goto(`${pages.address}#tour=${name}`);
    await eventually(() => fractionOf(page)).toContain('1 of ');
    const count = Number((await fractionOf(page))?.split(' ').at(-1));

    for (let position = 2; position <= count; position += 1) await page.keyboard.press('ArrowRight');

    await eventually(() => fractionOf(page)).toBe(`${count} of ${count}`);
    expect(await taskOf(page)).toBe('open');
    expect(errors).toEqual([]);
  });
});
