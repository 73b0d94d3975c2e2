/** The first minute of a user: `npm start`, and the address that it prints. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../../tools/build/repository.ts';
import { newDirectory } from '../new-directory.ts';
import { TestProcess } from '../test-process.ts';
import { eventually } from './eventually.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';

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

it('two clicks put a value and kill the leader, and the chart of another server reaches leader', async () => {
  const { cluster, page, errors } = await openStartedCluster();
  const chartOfLeader = page.locator('.chart-section:has([data-active=leader]) h2');
  // Other clusters switch to Health when this sign appears.
  await page.getByRole('button', { name: /^Health [✓!]/ }).waitFor();
  await eventually(() => page.locator('[data-server]').count()).toBe(3);
  await chartOfLeader.waitFor();

  await page.getByRole('button', { name: 'Put' }).click();
  await eventually(() => page.locator('[data-log] .entry.committed', { hasText: 'x=1' }).count()).toBe(3);
  const leader = await page.getAttribute('[data-role=leader]', 'data-server');
  await page.getByRole('button', { name: 'Kill' }).click();

  await cluster.prints('ended by SIGKILL');
  expect(cluster.stdout).toMatch(new RegExp(`${leader} \\(pid \\d+\\) ended by SIGKILL`));
  await chartOfLeader.filter({ hasNotText: `Chart of ${leader}` }).waitFor();
  expect(await page.locator('[data-taken="candidate leader"]').count()).toBe(1);
  expect(await page.textContent('body')).not.toMatch(/missing|clients\/addre/);
  expect(errors).toEqual([]);
});

it('without a leader, a put goes to a server that runs', async () => {
  const { page } = await openStartedCluster();
  await eventually(() => page.locator('[data-server]').count()).toBe(3);

  for (const id of ['n1', 'n2']) {
    await page.click(`[data-server=${id}]`);
    await page.locator('.actions').getByRole('button', { name: 'Kill' }).click();
    await page.locator(`[data-server=${id}][data-role=down]`).waitFor();
  }

  await eventually(() => page.locator('[data-role=leader]').count()).toBe(0);
  expect(await page.getByRole('button', { name: 'Put' }).getAttribute('title')).toContain('Send it to n3');
});
