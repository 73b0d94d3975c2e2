/** The commands at the top of the README, side by side, each with its page open. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { byTier } from '../../setup/tier.ts';
import { putKey } from '../server/gateway-client.ts';
import { eventually } from './eventually.ts';
import { furtherPage, sharedBrowser } from './opened-page.ts';
import { RARE_HEARTBEATS } from './shown-cluster.ts';
import { mockStately } from './stately-site.ts';

const read = (name: string) => readFileSync(join(repository, name), 'utf8');

/** Runs the last command of a script. The commands before it build dist/, which other tests are reading. */
function runScript(name: string, flags: readonly string[]): TestProcess {
  const command = JSON.parse(read('package.json')).scripts[name].split(' && ').at(-1).split(' ');
  return new TestProcess([...command, ...flags], { cwd: repository, killSignal: 'SIGTERM' });
}

/** Runs the README's command with this flag. Only the ports differ. Resolves with its address. */
async function inspect(flag: string, endpoints: readonly string[]) {
  const [, flags = ''] =
    new RegExp(`^npm run inspect -- (${flag} .*?) +#`, 'm').exec(read('README.md')) ?? [];
  const words = flags.replace(/--port \d+/, '--port 0').split(' ');
  const process = runScript('inspect', [...words, '--endpoints', endpoints.join()]);
  const address = await process.until(() => /The inspector is at (\S+)\n/.exec(process.stdout)?.[1]);
  return { process, address: String(address) };
}

async function newPage(errors: string[]): Promise<Page> {
  const page = await furtherPage(await sharedBrowser());
  onTestFinished(() => page.close());
  page.on('pageerror', (error) => errors.push(String(error)));
  return page;
}

/** Searches the whole run, and returns the events that the page lists. */
async function found(page: Page, text: string): Promise<string> {
  await page.fill('#search', text);
  return (await page.locator('.results li span').allTextContents()).join('; ');
}

const FAULTS = ['killed', 'stopped', 'refuses connections', 'unreachable', 'its trace', 'missing', 'cut off'];
const NO_FAULT = /killed|not a majority|\bdown\b|last known|no data|not responding/;

it('no page reports a fault until there is one, and then each reports what it knows', async () => {
  const timers = byTier({ system: RARE_HEARTBEATS, long: [] });
  const cluster = runScript('start', ['--base-port', '0', '--data-dir', newDirectory(), ...timers]);
  const address = await cluster.until(() => /in a browser: (\S+)\n/.exec(cluster.stdout)?.[1]);
  await cluster.prints('All servers are ready');
  const endpoints = [...cluster.stdout.matchAll(/ pid \d+ +(http\S+)/g)].map(([, url]) => String(url));
  // The system tier has no time for the generator that `--watch` runs, nor for more than two pages.
  const flags = byTier({ system: ['--stately'], long: ['--stately', '--watch'] });
  const inspectors = await Promise.all(flags.map((flag) => inspect(flag, endpoints)));
  const errors: string[] = [];
  const pages: Page[] = [];
  for (const url of [address, ...byTier({ system: [], long: inspectors.map((one) => one.address) })]) {
    const page = await newPage(errors);
    await page.goto(`${url}#view=now`);
    await eventually(() => page.locator('[data-server]').count()).toBe(3);
    pages.push(page);
  }
  const [own, ...others] = pages as [Page, ...Page[]];
  const stately = await newPage(errors);
  const model = await mockStately(stately);
  await stately.goto(`${inspectors[0]?.address}/stately`);
  const leaders = () =>
    model.running.filter((actor) => / leader\./.test(actor)).map((actor) => actor.slice(0, 2));
  await eventually(() => model.running.length).toBe(5);

  const endMs = performance.now() + byTier({ system: 0, long: 60_000 });
  for (let round = 0; round < 2 || performance.now() < endMs; round += 1) {
    await putKey(endpoints[round % 3] as string, 'k', `${round}`);
    for (const page of pages) {
      await eventually(() => page.locator('.entry.committed', { hasText: `k=${round}` }).count()).toBe(3);
      expect(await page.locator('.logs').innerText()).not.toMatch(NO_FAULT);
      expect(await page.locator('[role=alert]').allTextContents()).toEqual([]);
    }
  }

  for (const page of pages) {
    await page.getByRole('button', { name: /^Health/ }).click();
    await eventually(() => page.locator('.verdict h2').textContent()).toContain('The cluster is healthy');
    expect(await page.locator('main').innerText()).not.toMatch(NO_FAULT);
    await page.keyboard.press('2');
    expect(await found(page, 'k=1')).toContain('k=1');
    for (const fault of FAULTS) expect(await found(page, fault), page.url()).toBe('');
  }
  expect(await stately.getByRole('status').count()).toBe(0);

  const [leader] = leaders();
  await fetch(`${address}/commands`, { method: 'POST', body: `crash ${leader}` });

  await eventually(() => found(own, 'killed')).toBe(`${leader} is killed`);
  for (const page of others) {
    await eventually(() => found(page, 'refuses connections')).toBe(`${leader} refuses connections`);
    expect(await found(page, 'killed')).toBe('');
  }
  await eventually(() => leaders().join()).toMatch(new RegExp(`^(?!${leader})n\\d$`));
  expect(model.running.join()).not.toMatch(new RegExp(`(^|,)${leader}`));
  expect([...model.violations, ...errors]).toEqual([]);

  await inspectors[0]?.process.end('SIGTERM');

  await eventually(() => stately.getByRole('status').textContent()).toContain('out of date');
});
