import { expect, it } from 'vitest';
import { type Installer, installBrowser } from '../../../tools/inspect/browser/install.ts';

const nodeWith = (script: string): [string, ...string[]] => [process.execPath, '-e', script];
const broken: Installer = {
  name: 'packages',
  commands: [nodeWith('console.error("no such package"); process.exit(1)')],
};

it('a browser is installed from the next source if the first one fails', async () => {
  const working: Installer = { name: 'a download', commands: [nodeWith('')] };

  const installed = installBrowser([broken, working]);

  await expect(installed).resolves.toBeUndefined();
});

it('a failed installation says why, and what to do next', async () => {
  const installed = installBrowser([broken]);

  await expect(installed).rejects.toThrow(/packages: .*no such package.*or set CHROME_PATH/s);
});
