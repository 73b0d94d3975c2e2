/** The built page on a web server. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openSite } from '../../../tools/inspect/browser/static-site.ts';
import { newDirectory } from '../../setup/new-directory.ts';

it('a browser keeps the parts of the page, whose names change with them, and asks for the page anew', async () => {
  const folder = newDirectory();
  mkdirSync(join(folder, 'assets'));
  writeFileSync(join(folder, 'index.html'), '<p>');
  writeFileSync(join(folder, 'assets/page-D6h1k4IS.js'), '');
  const site = await openSite(folder);
  onTestFinished(() => site.close());

  const rules = ['', 'assets/page-D6h1k4IS.js'].map(async (path) => {
    const response = await fetch(site.address + path);
    return response.headers.get('cache-control');
  });

  expect(await Promise.all(rules)).toEqual(['no-cache', 'max-age=31536000, immutable']);
});
