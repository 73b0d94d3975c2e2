/** `npm run inspect -- --watch`, with the real generator and one real run of `verify`. */

import { expect, it, onTestFinished } from 'vitest';
import { InspectorServer } from '../../../tools/inspect/serve/inspector-server.ts';
import { SpecWatch } from '../../../tools/inspect/watch/spec-watch.ts';
import { believeEveryLog, CopiedSpec } from '../../tools/inspect/copied-spec.ts';
import { eventually } from './eventually.ts';
import { leavePage, openPage, sharedBrowser } from './opened-page.ts';

const CHART = 'spec/machines/candidates.ts';

it('each save shows the error of the generator, or the edited chart, the verdict and the counterexample', async () => {
  const spec = new CopiedSpec('copied');
  const watch = new SpecWatch(spec.folder);
  const options = { port: 0, servers: [], isAlwaysOn: true, stately: false };
  const server = await InspectorServer.start({ ...options, spec: watch });
  const browser = await sharedBrowser();
  onTestFinished(async () => {
    await leavePage(browser);
    await Promise.all([server.close(), watch.close()]);
    spec.remove();
  });
  const { page, errors } = await openPage(browser, `${server.url}/#simulation`);
  const status = () => page.locator('.edit-bar [role=status]').textContent();
  await eventually(status).toContain('Save a file in spec/');

  spec.edit(CHART, "actions: 'countVote'", "actions: 'askForNothing'");

  await eventually(status).toContain('does not compile');
  expect(await page.locator('.edit-bar pre').innerText()).toMatch(/candidates\.ts:\d+.*askForNothing/s);

  spec.edit(CHART, "'askForNothing'", "['countVote', 'countVote']");
  believeEveryLog(spec);

  await eventually(status).toContain('safety violation');
  await eventually(() => page.locator('header .title').textContent()).toContain('Counterexample');
  expect(await page.locator('.edit-bar pre').textContent()).toContain('npm run validate-trace');
  await page.click('button:text-is("all transitions")');
  for (const shown of ['dialog fieldset', 'dialog .chart-picture'])
    await eventually(() => page.locator(shown).textContent()).toContain('countVote, countVote');
  expect(errors).toEqual([]);
});
