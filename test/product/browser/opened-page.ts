/** Opens pages for tests, and collects their errors. */

import type { Browser, Page } from 'playwright-core';
import { openBrowser } from '../../../tools/inspect/browser/browser.ts';
import { HUNG_MS } from '../server/eventually.ts';

export interface OpenedPage {
  readonly page: Page;
  /** The errors in the console of the page. */
  readonly errors: readonly string[];
}

interface Display {
  /** Default: a small desktop. */
  readonly viewport?: { readonly width: number; readonly height: number };
  readonly colorScheme?: 'light' | 'dark';
  readonly reducedMotion?: 'reduce';
}

/** A browser ignores the options that its V8 does not know. */
const v8Options = [
  // A page of a test lives too briefly to repay the optimization of most of its code.
  '--invocation-count-for-maglev=10000',
  '--invocation-count-for-turbofan=30000',
  // With more room for objects, V8 collects less often.
  '--min-semi-space-size=32',
  '--initial-old-space-size=256',
];

let shared: Promise<Browser> | undefined;

/**
 * The browser of this process. All test files that run here share it, because the first pages of a new one
 * take two seconds of processor time. It ends with the process.
 */
export function sharedBrowser(): Promise<Browser> {
  shared ??= openBrowser([`--js-flags=${v8Options.join()}`]);
  return shared;
}

/** Closes the connections of the page. To be called before its server ends. */
export async function leavePage(browser: Browser): Promise<void> {
  const page = openedPages.get(browser)?.page;
  if (page?.isClosed() === false) await page.goto('about:blank');
}

/** The page of each browser, and the errors since its last address was opened. */
const openedPages = new WeakMap<Browser, { readonly page: Page; errors: string[] }>();

/** Changes the address, too, because another fragment of the same one would not load the page anew. */
const FORGET_SCRIPT = `if (origin !== 'null') {
  localStorage.clear();
  history.replaceState(null, '', '?left');
}`;

/**
 * Loads the address in the page that all tests of a browser share, because a new page takes twice as long to
 * show it. What an earlier test has stored is deleted. A test that changes anything else, such as the clock,
 * closes the page, and the next one gets a new page.
 */
export async function openPage(
  browser: Browser,
  address: string,
  display: Display = {},
): Promise<OpenedPage> {
  const { viewport = { width: 1280, height: 800 }, colorScheme = null, reducedMotion = null } = display;
  const last = openedPages.get(browser);
  const opened = last?.page.isClosed() === false ? last : await newPage(browser);
  openedPages.set(browser, opened);
  const { page } = opened;
  await page.evaluate(FORGET_SCRIPT);
  await page.mouse.move(-1, -1);
  await page.setViewportSize(viewport);
  await page.emulateMedia({ colorScheme, reducedMotion });
  const errors: string[] = [];
  // Until then, errors are those of the last address.
  page.once('framenavigated', () => (opened.errors = errors));
  await page.goto(address);
  return { page, errors };
}

/**
 * Runs in the page before its own code. A run that plays asks for each frame in the one before, and takes a
 * whole processor to draw 60 in a second. From the third frame on, such a chain pauses before each. The run
 * keeps its pace, because the page plays up to 100 ms in a frame.
 */
const FEWER_FRAMES_SCRIPT = `{
  const [request, cancel] = [requestAnimationFrame, cancelAnimationFrame];
  let framesInChain = 0;
  window.framePauseMs = 80;
  window.requestAnimationFrame = (draw) => {
    const before = framesInChain;
    const drawFrame = (nowMs = performance.now()) => {
      framesInChain = before + 1;
      try {
        draw(nowMs);
      } finally {
        framesInChain = 0;
      }
    };
    return before < 2 || framePauseMs === 0 ? request(drawFrame) : -setTimeout(drawFrame, framePauseMs);
  };
  window.cancelAnimationFrame = (id) => (id < 0 ? clearTimeout(-id) : cancel(id));
}`;

/** Runs in the page. CSS animations end at once, because one of them takes a quarter of a processor. */
const NO_ANIMATIONS_SCRIPT = `{
  const sheet = new CSSStyleSheet();
  sheet.replaceSync('* { animation-duration: 0s !important; transition-duration: 0s !important }');
  document.adoptedStyleSheets = [sheet];
}`;

/** A page beside the shared one. The caller closes it. */
export async function furtherPage(browser: Browser): Promise<Page> {
  const page = await browser.newPage();
  await page.addInitScript(FEWER_FRAMES_SCRIPT + NO_ANIMATIONS_SCRIPT);
  page.setDefaultTimeout(HUNG_MS);
  return page;
}

async function newPage(browser: Browser) {
  const page = await furtherPage(browser);
  const opened = { page, errors: [] as string[] };
  page.on('console', (said) => {
    if (said.type() === 'error') opened.errors.push(said.text());
  });
  page.on('pageerror', (error) => opened.errors.push(String(error)));
  return opened;
}
