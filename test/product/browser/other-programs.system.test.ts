/** XState programs that are not part of this project. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createWebSocketInspector } from '@statelyai/inspect';
import type { Browser } from 'playwright-core';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, createActor, createMachine } from 'xstate';
import { InspectorServer } from '../../../tools/inspect/serve/inspector-server.ts';
import { desk } from '../../tools/inspect/programs/desk.ts';
import { factory, factoryEvents, WORKERS } from '../../tools/inspect/programs/factory.ts';
import { player } from '../../tools/inspect/programs/player.ts';
import { orders, shop } from '../../tools/inspect/programs/shop.ts';
import { startInspector } from '../../tools/inspect/started-inspector.ts';
import { watchedNode } from '../../tools/inspect/watched-server.ts';
import { eventually } from './eventually.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';

let browser: Browser;

beforeAll(async () => {
  browser = await sharedBrowser();
});

/** Starts the program, and tells the inspector about it. */
function inspected(machine: AnyStateMachine, url: string) {
  const inspector = createWebSocketInspector({ url: `${url.replace('http', 'ws')}/inspect` });
  const actor = createActor(machine, { inspect: inspector.inspect });
  onTestFinished(() => {
    actor.stop();
    inspector.stop();
  });
  return actor;
}

/** The page of an inspector that also looks for servers at these addresses. */
async function openInspector(...endpoints: readonly string[]) {
  const servers = endpoints.map((endpoint) => ({ endpoint }));
  const server = await InspectorServer.start({ port: 0, servers, isAlwaysOn: true, stately: false });
  const { page, errors } = await openPage(browser, server.url);
  onTestFinished(async () => {
    await leavePage(browser);
    await server.close();
  });
  return { page, errors, server, url: server.url };
}

/** A page that shows this program. */
async function shown(machine: AnyStateMachine) {
  const opened = await openInspector();
  return { actor: inspected(machine, opened.url).start(), ...opened };
}

it('keeps nothing of an inspector that has been replaced by another', async () => {
  const { page, server, url } = await shown(shop);
  await page.waitForSelector('[data-actor=warehouse]');

  await server.close();
  const port = Number(new URL(url).port);
  const next = await InspectorServer.start({ port, servers: [], isAlwaysOn: true, stately: false });
  onTestFinished(() => next.close());
  inspected(createMachine({ id: 'newcomer' }), url).start();

  await page.waitForSelector('[data-actor=newcomer]');
  expect(await page.locator('[data-actor=warehouse]').count()).toBe(0);
});

it('shows two actors by name, with the messages between them and the guards that decided', async () => {
  const { actor, page, errors } = await shown(shop);

  for (const order of orders) actor.send(order);

  await eventually(() => page.locator('[data-actor=warehouse]').textContent()).toContain('empty');
  await eventually(() => page.locator('.chart-picture').count()).toBe(2);
  const reserve = page
    .locator('.program-events li', { hasText: /warehouse gets RESERVE .* from shop/ })
    .last();
  await eventually(() => reserve.textContent()).toContain('count: 4, item: lamp');
  await reserve.getByRole('button').click();
  const taken = page.locator('.chart-picture [data-taken]', { hasText: 'RESERVE [isOrdered]' });
  await eventually(() => taken.count()).toBe(1);
  const why = page.locator('[aria-label=Why]');
  await eventually(() => why.textContent()).toContain('RESERVE [isInStock] in open, not taken');
  await eventually(() => why.textContent()).toContain('shop gets ORDER');
  for (const key of ['2', '?']) await page.keyboard.press(key);
  await eventually(() => page.locator('dialog.help').innerText()).toContain('one step forward');
  expect(await page.locator('body').innerText()).not.toMatch(/\b(leader|heartbeats?|votes?|terms?|log)\b/i);
  expect(errors).toEqual([]);
});

it('draws a machine without states, under the name of its actor', async () => {
  const { actor, page, errors } = await shown(
    createMachine({ id: 'till', on: { PAY: { actions: 'book' } } }),
  );

  actor.send({ type: 'PAY' });

  await eventually(() => page.locator('[aria-label=Why]').textContent()).toContain('till gets PAY');
  expect(await page.locator('.program-charts h2').allTextContents()).toEqual(['Chart of till']);
  await page.locator('.chart-picture [data-taken]', { hasText: 'book' }).waitFor();
  expect(errors).toEqual([]);
});

it('draws parallel regions, a history state and an invoked actor', async () => {
  const { actor, page, errors } = await shown(player);

  actor.send({ type: 'LOAD' });
  await eventually(() => page.locator('[data-active][data-state="playback.playing.normal"]').count()).toBe(1);
  for (const type of ['FASTER', 'PAUSE', 'RESUME']) actor.send({ type });

  const active = (path: string) => page.locator(`[data-active][data-state="${path}"]`).count();
  await eventually(() => active('playback.playing.fast')).toBe(1);
  expect(await active('sound.on')).toBe(1);
  expect(await page.locator('.chart-picture text', { hasText: /^H$/ }).count()).toBe(1);
  await eventually(() => page.locator('[data-taken]', { hasText: 'RESUME' }).count()).toBe(1);
  // It has finished.
  expect(await page.locator('[data-actor=loadTrack]').count()).toBe(0);
  expect(errors).toEqual([]);
});

it('shows a program with 30 actors, deep states, a failed actor and large events', async () => {
  const { actor, page, errors } = await shown(factory);

  for (const event of factoryEvents) actor.send(event);

  await eventually(() => page.locator('[data-active][data-state="producing.repairing"]').count()).toBe(1);
  expect(await page.locator('[data-actor^=worker]').count()).toBe(WORKERS);
  expect((await page.locator('.program-charts').boundingBox())?.height).toBeGreaterThan(200);
  expect(await page.evaluate(isTimeOnScreen)).toBe(true);
  const order = page.locator('.program-events li', { hasText: 'ORDER_WITH_A_RATHER_LONG_NAME' });
  expect((await order.textContent())?.length).toBeLessThan(200);
  await page.locator('.program-events').getByRole('button', { name: 'NOT_HANDLED' }).click();
  const why = page.locator('[aria-label=Why]');
  await eventually(() => why.textContent()).toContain('has no transition for NOT_HANDLED');
  await order.getByRole('button').click();
  await eventually(() => why.textContent()).toContain('limit: 2, made: 0');
  expect(errors).toEqual([]);
});

it('keeps the time on the screen after many actors have finished', async () => {
  const { actor, page, errors } = await shown(desk);
  // Until it is connected, XState's inspector keeps only the last messages.
  await eventually(() => page.locator('[data-actor=desk]').count()).toBe(1);

  for (let number = 1; number <= 40; number += 1) actor.send({ type: 'ORDER', number });

  const notice = page.locator('.strip .lane-name', { hasText: 'order 40' });
  await eventually(() => notice.count()).toBe(1);
  await eventually(() => page.locator('[data-actor]').count()).toBe(1);
  const lanes = await page.locator('.strip .lane-name').allTextContents();
  expect([lanes[0], lanes.at(-1), lanes.length]).toEqual(['desk', 'order 40', 8]);
  expect(await page.evaluate(isTimeOnScreen)).toBe(true);
  expect(errors).toEqual([]);
});

/** Whether the window over the whole run is visible. It is the lowest part of the timeline. */
const isTimeOnScreen = `document.querySelector('.strip .whole-run').getBoundingClientRect().bottom <= innerHeight`;

it('has one lane for each actor, also of a program that runs twice, and none for clients', async () => {
  const { page, errors, url } = await shown(shop);

  inspected(shop, url).start();

  await eventually(() => page.locator('[data-actor="warehouse 2"]').count()).toBe(1);
  const lanes = () => page.locator('.strip .lane-name').allTextContents();
  await eventually(async () => (await lanes()).join()).toBe('shop,shop 2,warehouse,warehouse 2');
  expect(errors).toEqual([]);
});

it('draws what it has of a chart that was cut off, and names the option', async () => {
  const nested = (name: string, state: object) => ({ initial: name, states: { [name]: state } });
  const saving = { initial: 'idle', states: { idle: { on: { save: { target: 'busy' } } }, busy: {} } };

  const { page, errors } = await shown(
    createMachine(nested('user', nested('editor', nested('saving', saving)))),
  );

  await page.locator('[data-active][data-state="user.editor.saving.idle"]').waitFor();
  expect(await page.locator('.program-charts').textContent()).toContain('serializationDepthLimit');
  expect(errors).toEqual([]);
});

it('says that a chart is too large to draw', async () => {
  const states = Object.fromEntries(Array.from({ length: 501 }, (_, number) => [`s${number}`, {}]));

  const { page } = await shown(createMachine({ initial: 's0', states }));

  await eventually(() => page.locator('.program-charts').textContent()).toContain('more than 500 states');
});

it('shows actors without a chart, and their events, not as servers', async () => {
  const { page, errors, url } = await openInspector();
  const inspector = createWebSocketInspector({ url: url.replace('http', 'ws') });
  onTestFinished(() => inspector.stop());

  for (const name of ['speaker', 'listener']) inspector.actor(name);
  inspector.event('listener', 'question', { source: 'speaker' });

  await eventually(() => page.locator('.program-events').textContent()).toContain(
    'listener gets question from speaker',
  );
  expect(await page.locator('[data-actor]').count()).toBe(2);
  expect(await page.locator('[data-server]').count()).toBe(0);
  expect(errors).toEqual([]);
});

it('draws no actor of a program as a server beside a cluster, and opens them on request', async () => {
  const { page, errors, url } = await openInspector((await watchedNode()).url);
  // The page switches to Health when the first sample arrives.
  await page.waitForSelector('.verdict h2');
  await page.click('button:text-is("Now")');
  await page.waitForSelector('[data-server=n1]');
  const inspector = createWebSocketInspector({ url: url.replace('http', 'ws') });
  onTestFinished(() => inspector.stop());

  inspector.actor('speaker');
  const show = await page.waitForSelector('button:text-is("Show the other XState programs")');

  expect(await page.locator('[data-server]').count()).toBe(1);
  await show.click();
  await page.waitForSelector('[data-actor=speaker]');
  await page.click('[data-actor=n1]');
  await page.waitForSelector('[data-server=n1]');
  expect(errors).toEqual([]);
});

it('/stately says if stately.ai cannot be reached, and links to our own view', async () => {
  const { url } = await startInspector({ stately: true });
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  await page.route('https://stately.ai/**', (route) => route.abort('internetdisconnected'));

  await page.goto(`${url}/stately`);

  await eventually(() => page.getByRole('status').textContent()).toContain('check your internet connection');
  expect(await page.getByRole('link', { name: "raftchart's own inspector" }).getAttribute('href')).toBe('./');
});

it('says why no server is shown, and has no lane for its address', async () => {
  const other = createServer((_, response) => response.writeHead(404).end());
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void other.close());
  const address = `http://127.0.0.1:${(other.address() as AddressInfo).port}`;
  const { page, errors, url } = await openInspector(address);
  await eventually(() => page.locator('main').textContent()).toContain(
    `${address} is not sending its trace: /trace responds with status 404.`,
  );

  inspected(shop, url).start();

  const lanes = () => page.locator('.strip .lane-name').allTextContents();
  await eventually(async () => (await lanes()).join()).toBe('shop,warehouse');
  expect(errors).toEqual([]);
});

it('opens a chart with its start, and leads no arrow through a word', async () => {
  const { actor, page, errors } = await shown(player);
  await page.setViewportSize({ width: 390, height: 844 });

  actor.send({ type: 'LOAD' });

  await eventually(() => page.locator('[data-active][data-state="playback.playing.normal"]').count()).toBe(1);
  const chart = page.locator('.chart-picture');
  expect(await chart.evaluate(({ scrollLeft, scrollTop }) => [scrollLeft, scrollTop])).toEqual([0, 0]);
  expect(await chart.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
  expect(await page.evaluate(crossedWords)).toEqual([]);
  await page.setViewportSize({ width: 1440, height: 900 });
  expect(await page.evaluate(crossedWords)).toEqual([]);
  expect(errors).toEqual([]);
});

/** The words of the chart that an arrow crosses. It runs in the page. */
const crossedWords = `(() => {
  const lines = [...document.querySelectorAll('.chart-picture .pic-line')];
  const points = lines.flatMap((line) =>
    Array.from({ length: line.getTotalLength() / 2 }, (_, step) => line.getPointAtLength(step * 2)));
  const isCrossed = ({ x, y, width, height }) =>
    points.some((one) => one.x > x && one.x < x + width && one.y > y + 2 && one.y < y + height - 2);
  const words = [...document.querySelectorAll('.chart-picture text')];
  return words.filter((word) => isCrossed(word.getBBox())).map((word) => word.textContent);
})()`;
