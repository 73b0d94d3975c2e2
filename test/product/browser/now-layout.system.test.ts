/** The view "Now" on screens of several sizes, and with touch. */

import { beforeAll, describe, expect, it } from 'vitest';
import { eventually } from './eventually.ts';
import { electedLeader, SimulatedPages } from './simulated-page.ts';

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

it('explains a sign where it is, with the keyboard and after a touch', async () => {
  const { page, errors } = await pages.open(...electedLeader);
  const tip = page.getByRole('tooltip');

  await page.focus('[data-log=n1] .entry');
  await eventually(() => tip.textContent()).toContain('names the members of the cluster');
  await page.keyboard.press('ArrowDown');
  await eventually(() => tip.textContent()).toContain('n2, entry 1');
  await page.keyboard.press('Escape');
  await eventually(() => tip.isVisible()).toBe(false);
  await page.locator('[data-log=n2] .mark.match').dispatchEvent('click');

  await eventually(() => tip.textContent()).toContain('the leader knows that this log equals its own');
  expect(errors).toEqual([]);
});

const POSITIONS_SCRIPT = `[...document.querySelectorAll('.actions > button')].map(
  (button) => Math.round(button.getBoundingClientRect().left),
)`;

it.each([390, 1280])(
  'keeps the buttons in their places when their names change, at %d pixels',
  async (width) => {
    const { page, errors } = await pages.open(...electedLeader);
    await page.setViewportSize({ width, height: 844 });
    const before = await page.evaluate(POSITIONS_SCRIPT);

    for (const [name, other] of [
      ['Cut off', 'Reconnect'],
      ['Pause', 'Resume'],
      ['Kill', 'Start'],
    ] as const) {
      await page.click(`.actions button:text-is("${name}")`);
      await eventually(() => page.locator(`.actions button:text-is("${other}")`).count()).toBe(1);
    }

    expect(await page.evaluate(POSITIONS_SCRIPT)).toEqual(before);
    expect(errors).toEqual([]);
  },
);

/** The text and buttons of the view that are cut off or wider than their place. */
const OVERFLOWING_SCRIPT = `(() => {
  const stage = document.querySelector('.stage').getBoundingClientRect();
  return [...document.querySelectorAll('.actions button, .actions input, .now-view :is(.server, .link b, .client, .client small, .carried, .entry, .older, .words, .mark span)')]
    .filter((part) => part.textContent !== '' || part.matches('input'))
    .map((part) => [part, part.getBoundingClientRect()])
    .filter(([, { width, left, right }]) => width > 0 && (left < stage.left - 1 || right > stage.right + 1))
    .map(([part]) => part.textContent);
})()`;

describe('a long log', () => {
  let opened: Awaited<ReturnType<SimulatedPages['open']>>;

  beforeAll(async () => {
    // More entries than any of these windows can show.
    const puts = Array.from({ length: 30 }, (_, count) => `propose n1 "colour=${count}"`);
    opened = await pages.open('cluster n1 n2 n3 n4 n5', 'elect n1', 'settle', ...puts);
  });

  // From wide to narrow, so that the log has to become shorter each time.
  it.each([1920, 1440, 1280, 1000, 390])('fits into a window of %d pixels', async (width) => {
    const { page, errors } = opened;

    await page.setViewportSize({ width, height: 900 });

    await eventually(() => page.evaluate(OVERFLOWING_SCRIPT).then(String)).toBe('');
    expect(await page.locator('[data-log=n1] .entry').count()).toBeGreaterThan(1);
    expect(errors).toEqual([]);
  });
});

it('only its panels scroll in windows of 1280, 1440 and 1920 pixels', async () => {
  const { page, errors } = await pages.open(...electedLeader);
  // What is said to screen readers lies below the page.
  await page.locator('body > [role=status]').first().waitFor({ state: 'attached' });

  for (const [key, view] of Object.entries({ 1: '.strip', 2: '.time-main' })) {
    await page.keyboard.press(key);
    await page.locator(view).first().waitFor();
    for (const width of [1280, 1440, 1920]) {
      await page.setViewportSize({ width, height: 900 });
      await eventually(() => page.evaluate('document.documentElement.scrollHeight')).toBe(900);
    }
  }

  expect(errors).toEqual([]);
});

/** The entries on messages that cover each other. */
const COVERED_SCRIPT = `(() => {
  const boxes = [...document.querySelectorAll('.carried')].map((rect) => rect.getBoundingClientRect());
  const isOver = (one, other) =>
    one.left < other.right && one.right > other.left && one.top < other.bottom && one.bottom > other.top;
  const covered = boxes.filter((one) => boxes.some((other) => other !== one && isOver(one, other)));
  return boxes.length + ' shown, ' + covered.length + ' covered';
})()`;

it('shows the entry of messages that were just sent without covering another', async () => {
  const { page, errors } = await pages.open(
    'cluster n1 n2 n3 n4 n5',
    'elect n1',
    'settle',
    'propose n1 "x=1"',
  );

  await page.setViewportSize({ width: 1440, height: 900 });

  await eventually(() => page.evaluate(COVERED_SCRIPT).then(String)).toBe('2 shown, 0 covered');
  expect(errors).toEqual([]);
});

const SMALL_TARGETS_SCRIPT = `[...document.querySelectorAll('.server, .actions button, .actions input')]
  .map((target) => [target, target.getBoundingClientRect()])
  .filter(([, { width, height }]) => width > 0 && (width < 40 || height < 40))
  .map(([target]) => target.textContent)`;

it('has touch targets of at least 40 pixels on a phone', async () => {
  const { page, errors } = await pages.open(...electedLeader);

  await page.setViewportSize({ width: 390, height: 844 });

  await eventually(() => page.evaluate(SMALL_TARGETS_SCRIPT).then(String)).toBe('');
  expect(errors).toEqual([]);
});

it('closes the menu of a phone when a tour is chosen', async () => {
  const { page, errors } = await pages.open(...electedLeader);
  await page.setViewportSize({ width: 390, height: 844 });
  await page.click('.menu-button');
  await page.click('[data-tours]');

  await page.click('[data-tour=figure-8]');

  await eventually(() => page.getAttribute('.menu-button', 'aria-expanded')).toBe('false');
  expect(await page.locator('[data-tours]').isVisible()).toBe(false);
  expect(errors).toEqual([]);
});

const PLAYER_SCRIPT = `(() => {
  const boxes = [...document.querySelectorAll('.player button')].map((one) => one.getBoundingClientRect());
  const { bottom } = document.querySelector('.time-view').getBoundingClientRect();
  return [bottom <= innerHeight, ...boxes.map(({ left, top, width }) => [left, top, width].join())].join(' ');
})()`;

it('keeps the play buttons of a phone in their places, on the first screen', async () => {
  const { page, errors } = await pages.open(
    'cluster n1 n2 n3 n4 n5',
    'elect n1',
    'settle',
    'propose n1 "x=1"',
    'settle',
  );
  await page.setViewportSize({ width: 390, height: 844 });
  await page.locator('.moment .why-link').first().waitFor();
  const positions = new Set<unknown>();

  for (let count = 0; count < 20; count += 1) {
    positions.add(await page.evaluate(PLAYER_SCRIPT));
    await page.keyboard.press('ArrowLeft');
  }

  expect([...positions]).toEqual([expect.stringMatching(/^true /)]);
  expect(errors).toEqual([]);
});

it('leads from the selected step to its explanation on a phone', async () => {
  const { page, errors } = await pages.open(...electedLeader);
  await page.setViewportSize({ width: 390, height: 600 });
  const isSeen = () =>
    page.evaluate(`document.querySelector('.why-section h2')?.getBoundingClientRect().bottom < innerHeight`);
  await eventually(() => page.locator('.why-section h2').count()).toBe(1);
  expect(await isSeen()).toBe(false);

  await page.click('.moment button:text-is("Why?")');

  await eventually(isSeen).toBe(true);
  expect(errors).toEqual([]);
});

/** All keys arrive before the page can render. */
const TYPE_AT_ONCE_SCRIPT = `for (const key of '/x=1')
  document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));`;

it('takes keys typed right after "/" into the search, not as commands for the cluster', async () => {
  const { page, errors } = await pages.open(...electedLeader, 'propose n1 "x=1"', 'settle');
  await page.click('[data-server=n1]');

  await page.evaluate(TYPE_AT_ONCE_SCRIPT);

  await eventually(() => page.locator('#search').inputValue()).toBe('x=1');
  await page.keyboard.type('x');
  expect(await page.locator('#search').inputValue()).toBe('x=1x');
  await page.keyboard.press('Escape');
  await page.keyboard.press('1');
  expect(await page.getAttribute('[data-server=n1]', 'data-role')).toBe('leader');
  expect(errors).toEqual([]);
});

/** How far the list of tours is from the lower left corner of its button. */
const MENU_POSITION_SCRIPT = `(() => {
  const [button, menu] = ['[data-tours]', '#tours'].map((one) =>
    document.querySelector(one).getBoundingClientRect(),
  );
  return [menu.left - button.left, menu.top - button.bottom].map(Math.round).join();
})()`;

it.each([860, 1280])('opens the list of tours below its button, at %d pixels', async (width) => {
  const { page, errors } = await pages.open(...electedLeader);
  await page.setViewportSize({ width, height: 800 });
  if (width <= 860) await page.click('.menu-button');

  await page.click('button:text-is("Tours")');

  await eventually(() => page.locator('[data-tour]').count()).toBeGreaterThan(5);
  expect(await page.evaluate(MENU_POSITION_SCRIPT)).toBe('0,8');
  expect(errors).toEqual([]);
});

/** The messages, and how many of them cover another one, a server, its log or the client. */
const COVERING_SCRIPT = `(() => {
  const boxesOf = (selector) =>
    [...document.querySelectorAll(selector)].map((one) => one.getBoundingClientRect());
  const isOver = (one, other) =>
    one.left < other.right && one.right > other.left && one.top < other.bottom && one.bottom > other.top;
  const middleOf = ({ left, top, width, height }) => [left + width / 2, top + height / 2];
  const distance = (one, other) => Math.hypot(...middleOf(one).map((at, axis) => at - middleOf(other)[axis]));
  // An arrow is 12 pixels long.
  const arrows = boxesOf('.message .head, .arrival .head');
  const [servers, others] = [boxesOf('.server'), boxesOf('[data-log], .client')];
  const covering = arrows.filter(
    (arrow, place) =>
      arrows.slice(place + 1).some((other) => distance(arrow, other) < 14) ||
      servers.some((server) => distance(arrow, server) < server.width / 2 + 6) ||
      others.some((other) => isOver(arrow, other)),
  );
  return [arrows.length, covering.length];
})()`;

it.each([3, 5, 7])('keeps messages of %d servers apart on a phone', async (count) => {
  const ids = Array.from({ length: count }, (_, position) => `n${position + 1}`);
  const leader = ids[Math.floor(count / 2)];
  const { page, errors } = await pages.open(
    `cluster ${ids.join(' ')}`,
    `elect ${leader}`,
    'settle',
    `propose ${leader} "x=1"`,
    `propose ${leader} "y=2"`,
    `heartbeat ${leader}`,
  );
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.setViewportSize({ width: 390, height: 844 });
  await page.locator('.is-slim .message').first().waitFor();
  let most = 0;

  for (let step = 0; step < 25; step += 1) {
    const [messages, covering] = (await page.evaluate(COVERING_SCRIPT)) as [number, number];
    expect(covering).toBe(0);
    most = Math.max(most, messages);
    await page.keyboard.press('l');
  }

  expect(most).toBeGreaterThan(count - 1);
  expect(errors).toEqual([]);
});

it('draws an entry as committed in both views as soon as the leader has committed it (§5.3)', async () => {
  // The followers have the entry, and the next heartbeat tells them that it is committed.
  const { page, errors } = await pages.open(...electedLeader, 'propose n1 "x=1"', 'settle');
  expect(await page.locator('[data-log] .entry.committed').count()).toBe(6);

  await page.keyboard.press('2');

  await eventually(() => page.locator('.state-edge .entry-mark').count()).toBe(6);
  expect(await page.locator('.time-main .entry-mark.open').count()).toBe(0);
  expect(errors).toEqual([]);
});
