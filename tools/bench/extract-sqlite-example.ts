/** Takes the SQLite machine from its page of the manual, so that tests and benchmarks run what users copy. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { repository } from '../build/repository.ts';

/** Writes the page's modules into a folder, for `importSqliteExample`. */
export function extractSqliteExample(folder: string): void {
  if (Number.parseInt(process.versions.node, 10) < 24)
    throw new Error(`Cannot run the SQLite example on Node.js ${process.version}. Use Node.js 24 or later.`);
  const page = readFileSync(join(repository, 'docs/library/on-disk.md'), 'utf8');
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const [, name, source = ''] of page.matchAll(/^```ts\n\/\/ (\S+)\.ts\n(.*?)^```/gms)) {
    const { code } = transformSync(source, { loader: 'ts', target: 'es2022' });
    writeFileSync(join(folder, `${name}.js`), code);
  }
}
