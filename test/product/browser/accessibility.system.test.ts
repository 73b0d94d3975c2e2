import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { openPage } from './opened-page.ts';
import { runWith, SimulatedPages } from './simulated-page.ts';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const desk = { width: 1280, height: 800 };
const phone = { width: 390, height: 844 };

let pages: SimulatedPages;

beforeAll(async () => {
  pages = await SimulatedPages.start();
});

/** Seven servers with cut links. One is down and has an entry of its own, and one is a candidate. */
const faults = runWith(
  'cluster n1 n2 n3 n4 n5 n6 n7',
  'elect n1',
  'settle',
  'cut n1->n2',
  'partition n1 | n2 n3 n4 n5 n6 n7',
  'propose n1 "x=1"',
  'settle',
  'crash n1',
  'pause n5',
  'elect n3',
);

interface Shown {
  readonly name: string;
  readonly address: string;
  readonly viewport: typeof desk;
  act?(page: Page): Promise<void>;
}

const shown: readonly Shown[] = [
  { name: 'the view Now', address: '#view=now', viewport: desk },
  { name: 'the view Time', address: '#view=time', viewport: desk },
  { name: 'a tour', address: '#tour=leader-crash&step=4', viewport: desk },
  { name: 'the view Now on a phone', address: '#tour=leader-crash&step=4', viewport: phone },
  { name: 'the view Time on a phone', address: '#view=time', viewport: phone },
  { name: 'a cluster with faults', address: faults, viewport: desk },
  { name: 'a cluster with faults on a tablet', address: faults, viewport: { width: 768, height: 1024 } },
  {
    name: 'an error',
    address: '#run=broken',
    viewport: phone,
    act: (page) => page.getByRole('alert').waitFor(),
  },
  {
    name: 'the help',
    address: faults,
    viewport: phone,
    async act(page) {
      await page.keyboard.press('?');
      await page.locator('dialog[open]').waitFor();
    },
  },
  {
    name: 'the explanation of an entry',
    address: faults,
    viewport: desk,
    async act(page) {
      await page.focus('[data-log=n1] .entry');
      await page.keyboard.press('ArrowDown');
      await page.getByRole('tooltip').waitFor();
    },
  },
];

describe.each(shown)('$name', ({ address, viewport, act }) => {
  let page: Page;

  beforeAll(async () => {
    const display = { viewport, reducedMotion: 'reduce' } as const;
    ({ page } = await openPage(pages.browser, pages.address + address, display));
    // The explanation loads last.
    await page.locator('.why-section li').first().waitFor({ state: 'attached' });
    await act?.(page);
    await page.evaluate(axe);
  });

  // The page stays open, and only its colours change.
  it.each([
    ['light', '{}'],
    ['dark', "{ runOnly: ['color-contrast'] }"],
  ] as const)('has no serious problem of accessibility: %s', async (colorScheme, rules) => {
    await page.emulateMedia({ colorScheme });

    const { violations } = (await page.evaluate(
      `axe.run({ resultTypes: ['violations'], ...${rules} })`,
    )) as AxeResults;

    const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
    expect(
      serious.flatMap(({ id, nodes }) =>
        nodes.map(({ target, failureSummary }) => `${id}: ${target} ${failureSummary}`),
      ),
    ).toEqual([]);
    // A phone scrolls down, and never to the side.
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width);
  });
});
