/** `npm run inspect -- --watch` on a copy of the repository, in the terminal and on the page. */

import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { eventually } from './eventually.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';
import { CHART, RESULTS, unedited, WatchedCopy } from './watched-copy.ts';

const GUARDS = "'voteIsFree', 'logIsUpToDate'";
const ACTION = "actions: 'grantVote'";

let watched: WatchedCopy;
beforeAll(async () => {
  watched = await WatchedCopy.open();
  return () => watched.close();
});

it('each save shows the error of the generator, or the edited chart, the verdict and the counterexample', async () => {
  const browser = await sharedBrowser();
  onTestFinished(() => leavePage(browser));
  const { page, errors } = await openPage(browser, watched.address);
  const status = () => page.locator('.edit-bar [role=status]').textContent();
  await eventually(status).toContain('Save a file in spec/');

  await watched.save(unedited.replace(ACTION, "actions: 'askForNothing'"), /askForNothing/);

  await eventually(status).toContain('does not compile');
  expect(await page.locator('.edit-bar pre').innerText()).toMatch(/follower\.ts:\d+.*askForNothing/s);

  const unsafe = unedited.replace(GUARDS, "'logIsUpToDate'");
  const output = await watched.save(
    unsafe.replace(ACTION, "actions: ['grantVote', 'grantVote']"),
    ...RESULTS,
  );

  expect(output).toContain('SAFETY VIOLATION. This property does not hold: At most one leader');
  expect(output).not.toContain('verify is running');
  await eventually(status).toContain('safety violation');
  await eventually(() => page.locator('header .title').textContent()).toContain('Counterexample');
  expect(await page.locator('.edit-bar pre').textContent()).toContain('npm run validate-trace');
  await page.click('button:text-is("all transitions")');
  for (const shown of ['dialog fieldset', 'dialog .chart-picture'])
    await eventually(() => page.locator(shown).textContent()).toContain('grantVote, grantVote');
  expect(errors).toEqual([]);
});

// It comes before the last test, which then shows that the watcher recovers.
it('an error in loading the chart is reported with its line', async () => {
  const output = await watched.save(`${unedited}JSON.parse('{');\n`, /Fix|is up to date/);

  expect(output).toContain(`${CHART}:${unedited.split('\n').length}`);
});

it('a safe edit gets the tests of its transition, and the same code as from a new generator', async () => {
  const output = await watched.save(unedited.replace(GUARDS, "'logIsUpToDate', 'voteIsFree'"), ...RESULTS);
  await watched.stop();

  expect(output).toMatch(
    /edited transitions: 1 of 1 pass.\n {2}✓ follower RequestVoteRequest \[.*\] → follower/,
  );
  expect(output).toContain('has found no violation');
  expect(await watched.start('tools/generate/main.ts', '--check').succeeded()).toBe('');
});
