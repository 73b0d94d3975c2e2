/** The user edits the specification and sees the effect in the browser. */

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { InspectorServer } from '../../tools/inspect/serve/inspector-server.ts';
import { SpecWatch } from '../../tools/inspect/watch/spec-watch.ts';
import { believeEveryLog, CopiedSpec } from '../inspect/copied-spec.ts';
import { eventually } from './eventually.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';

let spec: CopiedSpec;
let watch: SpecWatch;
let server: InspectorServer;
let browser: Browser;

beforeAll(async () => {
  spec = new CopiedSpec();
  watch = await SpecWatch.start(spec.folder);
  const options = { port: 0, servers: [], isAlwaysOn: true, stately: false };
  server = await InspectorServer.start({ ...options, spec: watch });
  browser = await sharedBrowser();
});

afterAll(async () => {
  await leavePage(browser);
  await server.close();
  await watch.close();
  spec.remove();
});

const barOf = (page: Page) => page.locator('.edit-bar [role=status]').textContent();

it('an edit that grants every vote is announced, and shown with its source, its effect and both runs', async () => {
  const { page, errors } = await openPage(browser, `${server.url}/#simulation`);
  await page.locator('[data-server=n3]').waitFor();

  believeEveryLog(spec);

  await eventually(() => barOf(page)).toContain('Your edit does harm');
  expect(await page.locator('[data-server=n3]').count()).toBe(1);
  await page.click('.edit-bar button:text-is("Show")');
  expect(await page.locator('[data-effect]').textContent()).toMatch(
    /^\w+ now (votes for \w+|gives \w+ its pre-vote), although its own log is newer\.$/,
  );
  expect(await page.locator('.source-diff .added mark').allTextContents()).toContain(' || true');
  expect(await page.getAttribute('[data-broken]', 'data-broken')).toMatch(/^(I4|I9|I15|halt)$/);
  expect(await page.locator('[data-side=old] header').textContent()).toMatch(/ refuses /);
  expect(await page.locator('[data-side=edited] header').textContent()).toMatch(/ (votes for|gives) \w+/);
  const places = await page
    .locator('.compared-run .selected-step')
    .evaluateAll((rings) => rings.map((ring) => ring.getBoundingClientRect().x));
  expect(places).toHaveLength(2);
  expect(places[0]).toBeCloseTo(places[1] ?? 0);

  await page.click('[data-broken] button:text-is("Open this run")');

  await eventually(() => page.locator('header .title').textContent()).toContain('(with your edit)');
  expect(await page.locator('[data-server]').count()).toBeGreaterThanOrEqual(2);
  expect(errors).toEqual([]);
});

it('a rule with an endless loop is stopped and reported, and the page still works', async () => {
  const { page, errors } = await openPage(browser, 'about:blank');
  onTestFinished(() => page.close());
  // Before the page starts a timer, because this clock could not clear it.
  await page.clock.install();
  await page.goto(`${server.url}/#simulation`);
  await page.locator('[data-server=n3]').waitFor();
  const loopHasBegun = page.waitForEvent('console', (said) => said.text() === 'endless');

  const comparison = 'return event.lastLogTerm > ownTerm';
  const loop = "for (Reflect.get(globalThis, 'console').info('endless'); ownTerm >= 0; );";
  spec.edit('spec/rules/election-restriction.ts', comparison, `${loop}\n  ${comparison}`);
  await loopHasBegun;
  // The loop takes a whole processor while the page waits for it.
  await page.clock.runFor(10_000);

  await eventually(() => barOf(page)).toContain('a step never ends');
  await page.click('.edit-bar button:text-is("Show")');
  expect(await page.locator('.effect [role=alert]').textContent()).toContain('The comparison stopped in');
  await page.click('button:text-is("Back to the run")');
  await page.click('[data-server=n2]');
  expect(await page.locator('[data-server=n3]').count()).toBe(1);
  expect(errors).toEqual([]);
});

it('a mistake is shown with its place, and ends when the edit is undone', async () => {
  const { page, errors } = await openPage(browser, `${server.url}/#simulation`);
  await page.locator('[data-server=n3]').waitFor();

  spec.edit('spec/machines/candidates.ts', "entry: 'requestVotes' ", "entry: 'askForNothing' ");

  await eventually(() => barOf(page)).toContain('in spec/machines/candidates.ts:');
  await page.click('.edit-bar button:text-is("Show")');
  expect(await page.locator('.mistakes').textContent()).toContain('askForNothing');
  expect(await page.locator('[data-side]').count()).toBe(0);

  spec.restore();

  await eventually(() => page.locator('main.edit h2').textContent()).toContain('No edit');
  expect(await page.locator('.mistakes').count()).toBe(0);
  expect(errors).toEqual([]);
});
