/** The first minute of a user: `npm start`, and the address that it prints. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { eventually } from './eventually.ts';
import { askEveryQuestion } from './offered-questions.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';
import { RARE_HEARTBEATS, ShownCluster } from './shown-cluster.ts';

/**
 * Runs the last command of the script, on free ports, and opens the address. The commands before it build
 * dist/, which other tests are reading.
 */
async function openStartedCluster() {
  const { scripts } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));
  const command = scripts.start.split(' && ').at(-1).split(' ');
  const cluster = new TestProcess([...command, '--base-port', '0', '--data-dir', newDirectory()], {
    cwd: repository,
    killSignal: 'SIGTERM',
  });
  const address = await cluster.until(() => /in a browser: (\S+)\n/.exec(cluster.stdout)?.[1]);
  const browser = await sharedBrowser();
  onTestFinished(() => leavePage(browser));
  return { cluster, ...(await openPage(browser, String(address))) };
}

/** The same cluster from the tests' bundle, which starts sooner. */
async function openBundledCluster(...flags: readonly string[]) {
  const cluster = await ShownCluster.start('--allow-faults', '--view', 'now', ...flags);
  onTestFinished(() => cluster.end());
  return cluster.openFirstView();
}

const caption = (page: Page) => page.locator('[aria-label=Introduction] .story').textContent();
const slider = (page: Page) => page.locator('input[aria-label=Moment]');
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

it('two clicks put a value and kill the leader, and the chart of another server reaches leader', async () => {
  const { cluster, page, errors } = await openStartedCluster();
  const chartOfLeader = page.locator('.chart-section:has([data-active=leader]) h2');
  // Other clusters switch to Health when this sign appears.
  await page.getByRole('button', { name: /^Health [✓!]/ }).waitFor();
  await eventually(() => page.locator('[data-server]').count()).toBe(3);
  await chartOfLeader.waitFor();
  await eventually(() => caption(page)).toContain('Press Put');
  await eventually(() => page.locator('.heartbeat').count()).toBe(2);

  await page.getByRole('button', { name: 'Put' }).click();
  await eventually(() => page.locator('[data-log] .entry.committed', { hasText: 'x=1' }).count()).toBe(3);
  const leader = await page.getAttribute('[data-role=leader]', 'data-server');
  await eventually(() => caption(page)).toMatch(new RegExp(`^x=1 is committed.* kill the leader, ${leader}`));
  expect(await page.textContent('.logs')).not.toMatch(/port of|address of|transaction/);
  await page.getByRole('button', { name: 'Kill' }).click();

  await cluster.prints('ended by SIGKILL');
  expect(cluster.stdout).toMatch(new RegExp(`${leader} \\(pid \\d+\\) ended by SIGKILL`));
  await chartOfLeader.filter({ hasNotText: `Chart of ${leader}` }).waitFor();
  expect(await page.locator('[data-taken="candidate leader"]').count()).toBe(1);
  expect(await page.textContent('body')).not.toMatch(/missing|clients\/addre/);
  expect(errors).toEqual([]);
});

it('every question has its answer: at first, after a put at a follower, and in an election', async () => {
  const { page, errors } = await openBundledCluster(...RARE_HEARTBEATS);
  await eventually(() => caption(page)).toContain('Press Put');
  const leader = await page.getAttribute('[data-role=leader]', 'data-server');
  await askEveryQuestion(page);

  await button(page, 'More').click();
  await page.fill('#command', `propose ${leader === 'n1' ? 'n2' : 'n1'} "hello=world"`);
  await button(page, 'Run').click();
  await page.keyboard.press('Escape');
  await eventually(() => caption(page)).toContain('hello=world is committed');
  expect(await page.textContent('body')).not.toMatch(/refuses hello|is refused/);
  await askEveryQuestion(page);
  await slider(page).blur();
  while (!/gets hello/.test(await page.innerText('output[data-moment]')))
    await page.keyboard.press('ArrowLeft');
  expect((await askEveryQuestion(page)).join()).toMatch(/hello=world not committed|no response/);

  await page.click(`[data-server=${leader}]`);
  await button(page, 'Kill').click();
  await page.locator(`[data-role=leader]:not([data-server=${leader}])`).waitFor();
  await eventually(() => page.locator('.entry.committed.noop').count()).toBeGreaterThan(1);
  // A step whose causes include the election shows that answer, and not the question. So go on to another.
  const askAtNextStep = async () => {
    await slider(page).press('ArrowRight');
    return (await askEveryQuestion(page)).join();
  };
  await eventually(askAtNextStep).toMatch(/Why does n\d lead term/);

  const told = await askThroughElection(page);
  expect(told).toMatch(/asks for votes in term.*leads term \d+\. A majority has voted for it/);
  expect(told).toMatch(/Why is the no-op of term \d+ not committed/);
  expect(errors).toEqual([]);
});

/** Asks the questions at each step of the slow motion. Resolves with the captions and the questions. */
async function askThroughElection(page: Page): Promise<string> {
  // Clicks and reads in one go, because the replay moves on by itself.
  const first = await button(page, 'See the election in slow motion').evaluate(async (start) => {
    start.click();
    await new Promise((resolve) => setTimeout(resolve));
    return start.ownerDocument.querySelector('output[data-moment]').dataset.moment;
  });
  await page.locator(`output[data-moment]:not([data-moment="${first}"])`).waitFor();
  await slider(page).fill(first);
  const told = [];
  for (;;) {
    told.push(await caption(page), ...(await askEveryQuestion(page)));
    if ((await button(page, 'Next').count()) === 0) return told.join();
    await button(page, 'Next').click();
  }
}

it('without a leader, the question why stays, and so does the error of a put after an election', async () => {
  const { page } = await openBundledCluster();
  await eventually(() => page.locator('[data-server]').count()).toBe(3);

  for (const id of ['n1', 'n2']) {
    await page.click(`[data-server=${id}]`);
    await page.locator('.actions').getByRole('button', { name: 'Kill' }).click();
    await page.locator(`[data-server=${id}][data-role=down]`).waitFor();
  }

  await eventually(() => page.locator('[data-role=leader]').count()).toBe(0);
  expect(await page.getByRole('button', { name: 'Put' }).getAttribute('title')).toContain('Send it to n3');
  const question = await button(page, 'Why is there no leader?').elementHandle();
  await button(page, 'Put').click();
  await page.getByRole('alert').waitFor();
  expect.soft(await question?.evaluate(({ isConnected }) => isConnected)).toBe(true);

  // Not with the button, because each command of the page clears its last error.
  await page.evaluate(`fetch('commands', { method: 'POST', body: 'restart n1' })`);
  await page.locator('[data-role=leader]').waitFor();
  await eventually(() => page.locator('.client-answer').textContent()).toMatch(/^put x=1 on n3: error: /);
  expect(await page.getByRole('alert').count()).toBe(1);
});
