/** The page never leaves the run that the user has opened, whatever the server reports about an edit. */

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { SpecEdit } from '../../tools/inspect/compare/spec-edit.ts';
import { InspectorServer } from '../../tools/inspect/serve/inspector-server.ts';
import type { SpecWatch } from '../../tools/inspect/watch/spec-watch.ts';
import { eventually } from './eventually.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';

/** Sends the edits of the test. Module 0 is the baseline, and is never loaded. */
class FakeEdits {
  readonly #listeners = new Set<(edit: SpecEdit) => void>();

  get pages(): number {
    return this.#listeners.size;
  }

  listen(listener: (edit: SpecEdit) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  moduleAt(): null {
    return null;
  }

  tell(edit: number, status: SpecEdit['status'], text: string): void {
    const files = [{ path: 'spec/rules/quorum.ts', before: 'one\n', after: 'two\n' }];
    const mistake = { place: 'spec/rules/quorum.ts:3', source: 'two', problem: 'It is wrong.', fix: null };
    const mistakes = status === 'refused' ? [mistake] : [];
    for (const listener of this.#listeners) listener({ edit, number: 0, status, text, files, mistakes });
  }
}

const edits = new FakeEdits();
let server: InspectorServer;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  const spec = edits as unknown as SpecWatch;
  server = await InspectorServer.start({ port: 0, servers: [], isAlwaysOn: true, stately: false, spec });
  browser = await sharedBrowser();
});

beforeEach(async () => {
  ({ page } = await openPage(browser, `${server.url}/#simulation`));
  await page.locator('[data-server=n3]').waitFor();
  await eventually(() => edits.pages).toBe(1);
  return async () => {
    await leavePage(browser);
    await eventually(() => edits.pages).toBe(0);
  };
});

afterAll(() => server.close());

const bar = () => page.locator('.edit-bar [role=status]').textContent();

it('an edit only announces itself above the run', async () => {
  edits.tell(1, 'working', 'The types are being checked.');
  await eventually(bar).toContain('Checking your edit of quorum.ts');

  edits.tell(1, 'refused', 'generated/ has not changed.');

  await eventually(bar).toContain('Your edit has a mistake in spec/rules/quorum.ts:3');
  expect(await page.locator('main.edit').count()).toBe(0);
  expect(await page.locator('[data-server=n3]').count()).toBe(1);
});

it('the user decides when to see an edit, and the next one replaces it there', async () => {
  edits.tell(1, 'refused', 'generated/ has not changed.');
  await page.click('.edit-bar button:text-is("Show")');
  await eventually(() => page.locator('.mistakes').textContent()).toContain('quorum.ts:3');

  edits.tell(2, 'working', 'The types are being checked.');

  await eventually(() => page.locator('main.edit [role=status]').textContent()).toContain('Checking');
  expect(await page.locator('.mistakes').count()).toBe(0);
  await page.click('button:text-is("Back to the run")');
  expect(await page.locator('[data-server=n3]').count()).toBe(1);
});

it('the view switch and another run lead from the edit, too', async () => {
  edits.tell(1, 'refused', 'generated/ has not changed.');
  await page.click('.edit-bar button:text-is("Show")');
  await page.click('.view-switch button:text-is("Now")');
  expect(await page.locator('[data-server=n3]').count()).toBe(1);

  await page.click('.edit-bar button:text-is("Show")');
  await page.click('nav >> text=Simulation');

  await eventually(() => page.locator('[data-server=n3]').count()).toBe(1);
  expect(await page.locator('main.edit').count()).toBe(0);
});

it('a server that starts again begins a new comparison, and the page keeps the run', async () => {
  edits.tell(1, 'refused', 'generated/ has not changed.');
  await eventually(bar).toContain('Your edit has a mistake');
  const port = Number(new URL(server.url).port);

  await server.close();
  await eventually(bar).toContain('The inspector has stopped');
  const spec = edits as unknown as SpecWatch;
  server = await InspectorServer.start({ port, servers: [], isAlwaysOn: true, stately: false, spec });

  await eventually(bar).toContain('Edit a file in spec/');
  expect(await page.locator('[data-server=n3]').count()).toBe(1);
});
