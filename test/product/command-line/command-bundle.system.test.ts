import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { currentBundle } from '../../../tools/command-line/command-bundle.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const BUNDLE = 'tools/command-line/serve.bundle.js';

test.each([
  ['is used in a package', { [BUNDLE]: 20 }, true],
  ['is used after a build', { [BUNDLE]: 20, '.build/node.json': 10 }, true],
  ['is ignored after a later compilation', { [BUNDLE]: 20, '.build/a.json': 10, '.build/b.json': 30 }, false],
  ['may be missing', { '.build/node.json': 10 }, false],
])('the bundle of `serve` %s', (_, writtenAt, isUsed) => {
  const dist = newDirectory();
  for (const [path, seconds] of Object.entries(writtenAt)) {
    mkdirSync(dirname(join(dist, path)), { recursive: true });
    writeFileSync(join(dist, path), '');
    utimesSync(join(dist, path), seconds, seconds);
  }

  const found = currentBundle('serve', pathToFileURL(join(dist, 'tools/command-line/main.js')).href);

  expect(found).toBe(isUsed ? pathToFileURL(join(dist, BUNDLE)).href : null);
});
