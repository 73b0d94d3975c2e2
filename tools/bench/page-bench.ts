/** Measures the inspector with a long trace: download, loading, scrubbing and memory. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { openBrowser } from '../inspect/browser/browser.ts';
import { firstLoad } from '../inspect/browser/first-load.ts';
import { liveTraffic } from '../inspect/browser/live-traffic.ts';
import { openSite } from '../inspect/browser/static-site.ts';
import { buildPage } from '../inspect/page-builder.ts';
import { Playground } from '../inspect/playground/playground.ts';
import type { TracedMoment } from '../inspect/protocol/inspection.ts';
import { progress } from './progress.ts';

export interface Frames {
  readonly perSecond: number;
  /** CPU time of the page's main thread. It depends less on machine load than the frame rate does. */
  readonly processorMs: number;
}

export async function benchPage(steps: number) {
  const folder = await mkdtemp(join(tmpdir(), 'raftchart-page-bench-'));
  progress('building the inspector');
  await buildPage(join(folder, 'page'));
  progress(`making a trace of ${steps} steps`);
  const files = await writeTraces(folder, steps);
  const site = await openSite(join(folder, 'page'));
  const browser = await openBrowser();
  try {
    const { page, firstLoadBytes } = await loadedPage(await browser.newPage(), site.address);
    progress('opening the trace');
    const spentMs = await cpuTime(page);
    const { openMs, wholeMs } = await open(page, files);
    const processorMs = await spentMs();
    progress('scrubbing and zooming');
    const { scrubbing, zooming } = await benchFrames(page);
    const heapBytes = await page.evaluate<number>(HEAP_SCRIPT);
    await page.close();
    progress('an hour of live traffic');
    const live = await benchLivePage(browser, site.address, 60);
    return { firstLoadBytes, steps, openMs, wholeMs, processorMs, scrubbing, zooming, heapBytes, live };
  } finally {
    await browser.close();
    await site.close();
    await rm(folder, { recursive: true });
  }
}

/** Writes the traces of three servers with heartbeats and a put per second. */
async function writeTraces(folder: string, steps: number): Promise<readonly string[]> {
  const lines = new Map<string, string[]>();
  let count = 0;
  const onMoment = (moment: TracedMoment) => {
    if (moment.type !== '@raftchart.step') return;
    count += 1;
    const written = lines.get(moment.server) ?? [];
    lines.set(moment.server, written);
    for (const line of moment.lines) written.push(JSON.stringify(line));
  };
  const playground = new Playground({ onMoment });
  for (const command of ['cluster n1 n2 n3', 'elect n1', 'settle']) playground.perform(command);
  for (let put = 0; count < steps; put += 1) {
    playground.perform(`propose n1 "put ${put}"`);
    playground.advance(1_000);
  }
  return await Promise.all(
    [...lines].map(async ([server, written]) => {
      const path = join(folder, `${server}.ndjson`);
      await writeFile(path, `${written.join('\n')}\n`);
      return path;
    }),
  );
}

async function loadedPage(page: Page, address: string) {
  const files = await firstLoad(page, address);
  return { page, firstLoadBytes: [...files.values()].reduce((sum, bytes) => sum + bytes, 0) };
}

async function open(page: Page, files: readonly string[]) {
  await page.evaluate(MARK_CHOICE_SCRIPT);
  await page.setInputFiles('input[type=file]', [...files]);
  await page.waitForSelector('header .title:has-text("ndjson")', { state: 'attached' });
  const openMs = await page.evaluate<number>(SINCE_CHOICE_SCRIPT);
  await page.waitForSelector('progress', { state: 'detached', timeout: 300_000 });
  return { openMs, wholeMs: await page.evaluate<number>(SINCE_CHOICE_SCRIPT) };
}

/** Returns a function that gives the CPU time since this call. */
async function cpuTime(page: Page): Promise<() => Promise<number>> {
  const chromium = await page.context().newCDPSession(page);
  await chromium.send('Performance.enable', { timeDomain: 'threadTicks' });
  const now = async () => {
    const { metrics } = await chromium.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? 0);
  };
  const before = await now();
  return async () => (await now()) - before;
}

async function benchFrames(page: Page) {
  await page.keyboard.press('1');
  await page.waitForSelector('[data-server=n3]');
  const now = await framesWhile(page, SCRUB_ACTION);
  await page.keyboard.press('2');
  await page.waitForSelector('.time-view:not(.strip) svg');
  const time = await framesWhile(page, SCRUB_ACTION);
  return { scrubbing: { now, time }, zooming: await framesWhile(page, ZOOM_ACTION) };
}

/** Runs the action before each frame, for five seconds. */
async function framesWhile(page: Page, action: string): Promise<Frames> {
  const spentMs = await cpuTime(page);
  const { frames, seconds } = await page.evaluate<{ frames: number; seconds: number }>(FRAMES_SCRIPT(action));
  return { perSecond: frames / seconds, processorMs: (await spentMs()) / frames };
}

// Browser code is kept in strings, because the DOM types are not available here.

const MARK_CHOICE_SCRIPT = `document.querySelector('input[type=file]')
  .addEventListener('change', () => performance.mark('chosen'), { capture: true })`;

const SINCE_CHOICE_SCRIPT = `performance.measure('open', { start: 'chosen', end: performance.now() }).duration`;

/** `action` is the source of a function that takes the elapsed fraction of the time, from 0 to 1. */
const FRAMES_SCRIPT = (action: string) => `(async () => {
  const act = ${action};
  const begin = performance.now();
  const seconds = () => (performance.now() - begin) / 1000;
  let frames = 0;
  for (; seconds() < 5; frames += 1) {
    act(Math.min(1, seconds() / 5));
    await new Promise((resolve) => requestAnimationFrame(resolve));
  }
  return { frames, seconds: seconds() };
})()`;

/** Moves the slider from the beginning to the end. */
const SCRUB_ACTION = `(fraction) => {
  const slider = document.querySelector('input[aria-label=Moment]');
  slider.value = String(Math.floor(Number(slider.max) * fraction));
  slider.dispatchEvent(new Event('input', { bubbles: true }));
}`;

/** Zooms with the mouse wheel in one direction, and then back. */
const ZOOM_ACTION = `(fraction) => {
  const area = (element) => element.clientWidth * element.clientHeight;
  const [diagram] = [...document.querySelectorAll('.time-view svg')].sort((one, other) => area(other) - area(one));
  const { left, top, width, height } = diagram.getBoundingClientRect();
  const position = { clientX: left + width / 2, clientY: top + height / 2 };
  const deltaY = fraction < 0.5 ? 100 : -100;
  diagram.dispatchEvent(new WheelEvent('wheel', { deltaY, ...position, bubbles: true, cancelable: true }));
}`;

const HEAP_SCRIPT = 'performance.memory.usedJSHeapSize';

/** Measures the memory after `minutes` of live traffic, sent as fast as possible. */
async function benchLivePage(browser: Browser, address: string, minutes: number) {
  const page = await browser.newPage();
  const traffic = liveTraffic();
  const rounds = Math.ceil((minutes * 60_000) / traffic.cycleMs);
  await page.addInitScript(`(${LIVE_SERVER_SCRIPT})(${JSON.stringify({ ...traffic, rounds })})`);
  await page.goto(address);
  await page.waitForFunction('window.isAllSent', undefined, { timeout: 1_200_000 });
  const chromium = await page.context().newCDPSession(page);
  await chromium.send('HeapProfiler.collectGarbage');
  const { usedSize: heapBytes } = await chromium.send('Runtime.getHeapUsage');
  const [first, last] = await page.$eval('input[aria-label=Moment]', (slider) =>
    ['min', 'max'].map((name) => Number(slider.getAttribute(name))),
  );
  await page.close();
  return { minutes, moments: Number(last) + 1, heldMoments: Number(last) - Number(first), heapBytes };
}

/** Runs first in the page: replaces WebSocket with one that sends the traffic. */
const LIVE_SERVER_SCRIPT = `({ beginning, cycle, rounds }) => {
  document.addEventListener('readystatechange', () => {
    if (document.querySelector('meta[name=watch]')) return;
    document.head.insertAdjacentHTML('beforeend', '<meta name="watch" content="inspect?watch">');
  });
  window.WebSocket = class {
    constructor() {
      setTimeout(() => {
        this.onopen();
        for (const data of beginning) this.onmessage({ data });
        this.emit(0);
      });
    }
    emit(round) {
      for (const data of cycle) this.onmessage({ data });
      if (round < rounds) setTimeout(() => this.emit(round + 1));
      else requestAnimationFrame(() => requestAnimationFrame(() => { window.isAllSent = true; }));
    }
    close() {}
  };
}`;
