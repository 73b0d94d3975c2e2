import { expect, it } from 'vitest';
import { coveragePage } from '../../../tools/paths/page/coverage-page.ts';
import { linkTo, stepsOf } from '../../../tools/paths/server/path-steps.ts';
import { pathToTarget } from '../../../tools/paths/server/path-to-target.ts';
import { serverTransitions } from '../../../tools/paths/server/server-model.ts';
import { eventually } from './eventually.ts';
import { openPage } from './opened-page.ts';
import { SimulatedPages } from './simulated-page.ts';

it('the page about path tests opens a path in the inspector', async () => {
  const { browser, address } = await SimulatedPages.start();
  const transition = serverTransitions.find(
    ({ name }) => name === 'follower ElectionRequested [isVoter && diskHasRoom && leasesBindOperators]',
  );
  const path = pathToTarget(transition?.name ?? '');
  if (transition === undefined || path === null) throw new Error('The chart has no such transition.');
  const link = linkTo(path, address.replace(/\/$/, ''));
  const rows = [{ transition, edgeCount: 1, reason: null, steps: stepsOf(path), link }];
  const { page, errors } = await openPage(browser, 'about:blank');
  await page.setContent(coveragePage([{ name: 'server', rows, picture: '' }]));

  await page.click('summary');
  await page.click('text=Play in the inspector');

  await eventually(() => page.locator('header .title').textContent()).toBe('linked trace');
  await page.keyboard.press('End');
  await eventually(() => page.getAttribute('[data-server=n1]', 'data-role')).toContain('candidate');
  expect(errors).toEqual([]);
});

/** Made with "Share" of the first release: n2 leads, stores x=1 and crashes, and n1 is elected. */
const releasedLink =
  'rZM9a8MwEIb3_AqRPZST5gQ6ZOhWQumu2AcR2CdVkk3774No6g9VlpW0m-DeOz338VZN5zxaRsCIMxIbbLDyjPjGyR7r8KixUX2Q' +
  '8N2BgJ3wo0Pn37XH23OuECnFrRj8PMSYA7sD8XmOM5ocJgjEojZCeDYGqT6StwpdEhPSmoFvIDZWG-0wjGf7uYdtTBOVWWSHjLqE' +
  'fiDzqkXdhR2xC0rrzyj9C3m0vWyKeixq4I5hwX3TLxpEkSjHX1npLmEBw7iAtYpU27XHcOJK09t3ZFSIVQUwjEIzYsFeLU7vflI6' +
  'm8jjxFmPMEbTI4iSf-8lqpLcSM7YsGTspfbnNhAxScbusHIEyX_zjok-Tx_MZMcZW_0R6Z9JHrLaYyTrzjBWn_GE3n49Eb8C';

it('a link to a run that the first release made opens the same run', async () => {
  const { browser, address } = await SimulatedPages.start();

  const { page, errors } = await openPage(browser, `${address}#run=${releasedLink}`);

  await eventually(() => page.getAttribute('[data-server=n1]', 'data-role')).toBe('leader');
  expect(await page.getAttribute('[data-server=n2]', 'data-role')).toBe('down');
  expect(await page.getAttribute('[data-server=n3]', 'data-role')).toBe('follower');
  expect(await page.locator('[data-log=n3]').textContent()).toContain('x=1');
  expect(errors).toEqual([]);
});
