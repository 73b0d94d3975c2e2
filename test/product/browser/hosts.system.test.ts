import { expect, it } from 'vitest';
import { hostHealth } from '../../../runtime/node/metrics/host-health.ts';
import { BUILT_PAGE } from '../../../tools/inspect/built-page.ts';
import { OpenedHosts } from '../../runtime/groups/opened-hosts.ts';
import { serveHealth } from '../../tools/inspect/served-hosts.ts';
import { startInspector } from '../../tools/inspect/started-inspector.ts';
import { eventually } from './eventually.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';

it('the view Health shows the groups of hosts that have no leader, and which host to start', async () => {
  const hosts = await OpenedHosts.open();
  const host = hosts.host('h1');
  const stock = await host.openGroup('stock', { members: ['h1'] });
  await eventually(async () => stock.isReady()).toBe(true);
  await hosts.stop('h2');
  await host.openGroup('orders', { members: ['h1', 'h2'] });
  const inspector = await startInspector({
    hosts: [await serveHealth(() => hostHealth(host))],
    page: BUILT_PAGE,
  });
  const browser = await sharedBrowser();

  const { page, errors } = await openPage(browser, inspector.url);

  await eventually(() => page.locator('.verdict h2').textContent()).toContain(
    '1 of 3 groups has had no leader',
  );
  await eventually(() => page.locator('[data-member=h2] .now').textContent()).toContain('down');
  expect(await page.locator('.help-parts').textContent()).toContain('Restart h2');
  expect(await page.locator('.groups tr.is-off').textContent()).toBe('●✕ordersno leader');
  expect(await page.locator('[data-member=h1] .now').textContent()).toMatch(/leads [12] of 3/);
  expect(errors).toEqual([]);
  await leavePage(browser);
});
