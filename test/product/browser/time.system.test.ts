import type { Page } from 'playwright-core';
import { beforeAll, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { openPage } from './opened-page.ts';
import { electedLeader, SimulatedPages } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

const shownMoment = (page: Page) => page.getAttribute('output[data-moment]', 'data-moment');
const wordsOf = (page: Page) => page.locator('.time-view .moment-text').textContent();

/** Opens a tour with the whole run in full size. With motion, it would still be playing its first events. */
async function openRun(tour: string): Promise<Page> {
  const { page } = await openPage(pages.browser, `${pages.address}#tour=${tour}`, {
    reducedMotion: 'reduce',
  });
  await page.click('button.view-edge');
  await page.locator('.time-main .lane-name').first().waitFor();
  return page;
}

async function selectMoment(page: Page, moment: number): Promise<void> {
  await page.fill('input[aria-label=Moment]', String(moment));
  await eventually(() => shownMoment(page)).toBe(String(moment));
}

it('dragging the timeline up shows the whole run, and the moment stays', async () => {
  const { page, errors } = await openPage(pages.browser, `${pages.address}#tour=leader-crash`);
  await page.locator('[data-server=n3]').waitFor();
  await selectMoment(page, 30);

  await dragEdge(page, -150);
  await page.locator('.time-main .lane-name').first().waitFor();
  const inTime = await shownMoment(page);
  await dragEdge(page, 150);
  await page.locator('[data-server=n3]').waitFor();

  expect([inTime, await shownMoment(page)]).toEqual(['30', '30']);
  expect(errors).toEqual([]);
});

const dragEdge = (page: Page, distance: number) => drag(page, '.view-edge', [40, 6], [0, distance]);

type Pixels = readonly [x: number, y: number];

/** `start` is measured from the upper left corner of the element. */
async function drag(page: Page, selector: string, start: Pixels, [right, down]: Pixels): Promise<void> {
  const box = await page.locator(selector).boundingBox();
  const [x, y] = [(box?.x ?? 0) + start[0], (box?.y ?? 0) + start[1]];
  await page.mouse.move(x, y);
  await page.mouse.down();
  await page.mouse.move(x + right, y + down, { steps: 5 });
  await page.mouse.up();
}

it('search finds events by their words, marks them, and goes from one to the next', async () => {
  const page = await openRun('leader-crash');

  await page.fill('#search', 'no-op');
  await eventually(() => page.locator('.search output').textContent()).toContain('found');
  await page.press('#search', 'Enter');
  await eventually(() => wordsOf(page)).toContain('no-op');
  const first = Number(await shownMoment(page));
  await page.click('[aria-label="Next result"]');

  await eventually(async () => Number(await shownMoment(page))).toBeGreaterThan(first);
  expect(await wordsOf(page)).toContain('no-op');
  expect(await page.getAttribute('.search-marks', 'd')).toMatch(/M.*M/);
});

it('a search without a result says so', async () => {
  const page = await openRun('leader-crash');

  await page.fill('#search', 'zebra');

  await eventually(() => page.locator('.search output').textContent()).toBe('none found');
  expect(await page.locator('.search .results').textContent()).toContain('No event matches');
});

it('a step of a request offers to follow it, and both views show its way', async () => {
  const { page } = await openPage(pages.browser, `${pages.address}#tour=replication&step=4`);

  await page.getByRole('button', { name: 'Follow x=1' }).click();
  await eventually(() => page.locator('.strip .entry-mark.followed').count()).toBe(3);
  await page.keyboard.press('2');

  await eventually(() => page.locator('.time-main .entry-mark.followed').count()).toBe(3);
});

it('a finger drags the timeline up on a phone', async () => {
  const page = await pages.browser.newPage({
    viewport: { width: 390, height: 844 },
    hasTouch: true,
    isMobile: true,
  });
  await page.goto(`${pages.address}#tour=leader-crash`);
  const edge = page.locator('.strip .view-edge');
  await edge.scrollIntoViewIfNeeded();
  const box = await edge.boundingBox();
  const [x, y] = [(box?.x ?? 0) + 60, (box?.y ?? 0) + 20];
  const touch = await page.context().newCDPSession(page);

  await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [{ x, y }] });
  for (const distance of [20, 40, 60, 80])
    await touch.send('Input.dispatchTouchEvent', {
      type: 'touchMove',
      touchPoints: [{ x, y: y - distance }],
    });
  await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });

  await page.locator('.time-main .period').first().waitFor();
  expect(box?.height).toBeGreaterThanOrEqual(40);
  await page.close();
});

it('a selected request is followed to the log of every server', async () => {
  const page = await openRun('replication');
  const servers = await page.locator('.server-state').count();

  await page.getByRole('button', { name: 'Follow put x=2' }).click();

  await eventually(() => page.locator('.entry-mark.followed').count()).toBe(servers);
});

it('a click on one of several entries that came together follows its request', async () => {
  const page = await openRun('lagging-follower');
  const entry = page.locator('.entries .entry-mark + .entry-mark:last-child').last();
  const title = await entry.getAttribute('title');

  await entry.click();

  await eventually(() => page.locator('.entry-mark.followed').count()).toBeGreaterThan(0);
  const followed = await page.locator('.entry-mark.followed').first().getAttribute('data-index');
  expect(title).toMatch(new RegExp(`^Entry ${followed} `));
});

it('a click on a lane selects a step of that server, and shows all states', async () => {
  const page = await openRun('leader-crash');
  const leader = page.locator('.period.leader').first();
  const box = await leader.boundingBox();

  await page.mouse.click((box?.x ?? 0) + 1, (box?.y ?? 0) + 10);

  await eventually(() => wordsOf(page)).toContain('n1 leads term 1');
  expect(await page.locator('[aria-label="State of n1"]').textContent()).toContain('leader');
});

it('the slider tells a screen reader the time and the event', async () => {
  const page = await openRun('leader-crash');
  await page.fill('#search', 'n1 is killed');
  await page.press('#search', 'Enter');

  const slider = page.getByRole('slider', { name: 'Moment' });

  await eventually(() => slider.getAttribute('aria-valuetext')).toContain('n1 is killed');
  expect(await slider.getAttribute('aria-valuetext')).toMatch(/^\d+\.\d{3} s: /);
});

it('the wheel zooms, and the ends of the window over the whole run change with it', async () => {
  const page = await openRun('leader-crash');
  const end = page.getByRole('slider', { name: 'End of the visible range' });
  const before = Number(await end.getAttribute('aria-valuenow'));
  const box = await page.locator('.time-main .lanes').boundingBox();

  await page.mouse.move((box?.x ?? 0) + 300, (box?.y ?? 0) + 200);
  await page.mouse.wheel(0, -600);

  await eventually(async () => Number(await end.getAttribute('aria-valuenow')) < before).toBe(true);
});

it('drags move the window over the whole run, one of its ends, and the moment', async () => {
  const page = await openRun('leader-crash');
  const endOf = async (name: string) => Number(await page.getAttribute(`.handle.${name}`, 'aria-valuenow'));
  const isAfter = (name: string, before: number) => async () => (await endOf(name)) > before;
  const [from, to, moment] = [await endOf('from'), await endOf('to'), await shownMoment(page)];

  await drag(page, '.handle.to', [12, 12], [-100, 0]);
  await eventually(async () => to - (await endOf('to'))).toBeGreaterThan(0);
  expect(await endOf('from')).toBe(from);
  await drag(page, '.window', [30, 12], [30, 0]);
  await eventually(isAfter('from', from)).toBe(true);
  const moved = await endOf('from');
  await drag(page, '.time-main .lanes', [700, 200], [-100, 0]);
  await eventually(isAfter('from', moved)).toBe(true);
  expect(await shownMoment(page)).toBe(moment);
  await drag(page, '.time-main .lanes', [300, 10], [200, 0]);

  await eventually(() => shownMoment(page)).not.toBe(moment);
});

it('on a phone, the state of each server stands above its lane', async () => {
  const { page } = await openPage(pages.browser, `${pages.address}#tour=leader-crash`);
  await page.setViewportSize({ width: 390, height: 844 });
  await page.click('.view-edge');

  const states = page.locator('.server-state header');
  const lanes = page.locator('.time-main .period:last-of-type');
  const topsOf = async (all: typeof states) =>
    all.evaluateAll((each) => each.map((one) => one.getBoundingClientRect().top));

  const [tops, below] = [await topsOf(states), await topsOf(lanes)];
  expect(tops.flatMap((top, position) => [top, below[position]])).toEqual(
    [...tops, ...below].toSorted((one, other) => one - other),
  );
  expect(await page.evaluate<number>('document.documentElement.scrollWidth')).toBe(390);
});

it('a run that plays stands still when the user looks elsewhere', async () => {
  const page = await openRun('leader-crash');
  const begin = page.getByRole('slider', { name: 'Start of the visible range' });
  const box = await page.locator('.time-main .lanes').boundingBox();
  await page.mouse.move((box?.x ?? 0) + 700, (box?.y ?? 0) + 200);
  await page.mouse.wheel(0, -900);
  await page.keyboard.press('Home');
  await eventually(async () => Number(await begin.getAttribute('aria-valuenow')) < 5).toBe(true);
  await page.getByRole('button', { name: 'Play' }).click();

  await page.mouse.move((box?.x ?? 0) + 700, (box?.y ?? 0) + 200);
  await page.mouse.wheel(1200, 0);

  await page.getByRole('button', { name: 'Play' }).waitFor();
  expect(Number(await begin.getAttribute('aria-valuenow'))).toBeGreaterThan(10);
  expect(Number(await shownMoment(page))).toBeLessThan(100);
});

it('the states at the right edge name their moment, and a line leads from it to them', async () => {
  const page = await openRun('leader-crash');
  await selectMoment(page, 30);

  const time = await page.textContent('.time-main .selected-time');
  const line = await page.locator('.time-main .selected-line').boundingBox();
  const states = await page.locator('.state-edge').boundingBox();
  expect(await page.textContent('.moment time')).toBe(time);
  expect((line?.x ?? 0) + (line?.width ?? 0)).toBeCloseTo(states?.x ?? 0, 0);
});

it('a refused put does not look like a committed one, in both sizes of the timeline', async () => {
  const puts = ['propose n1 "x=1"', 'settle', 'propose n2 "x=2"', 'settle', 'propose n3 "x=3"'];
  const { page, errors } = await pages.open(...electedLeader, ...puts);
  const countIn = async (path: string) => (await page.getAttribute(path, 'd'))?.match(/M/g)?.length ?? 0;

  await eventually(() => countIn('.strip .client-put.failed')).toBe(2);
  expect(await countIn('.strip .client-put.done')).toBe(1);
  await page.keyboard.press('2');

  // Each request is a line to the server, and one back.
  await eventually(() => countIn('.time-main .client-put.failed')).toBe(4);
  expect(await countIn('.time-main .client-put.done')).toBe(2);
  expect(errors).toEqual([]);
});
