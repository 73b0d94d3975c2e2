/**
 * Records in generated/ which spec it was generated from. Even a new clone, which has no cache, can then
 * tell whether it is out of date without loading the generator.
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSources } from './diagnostics/spec-sources.ts';
import type { GeneratedFile } from './printer.ts';

/** `sources` are the paths and contents of the TypeScript files in spec/. */
export function emitSpecDigest(sources: Iterable<readonly [string, string]>): GeneratedFile {
  const inputs = [...sources]
    // Nothing is generated from the proof.
    .filter(([path]) => !/^spec\/(lemmas|proof)\//.test(path))
    // Git and editors may add carriage returns and a byte order mark.
    .map(([path, text]) => `${path}\0${text.replace(/^\uFEFF|\r/g, '')}`);
  const digest = createHash('sha256').update(inputs.sort().join('\0')).digest('hex');
  const header = '# A hash of spec/. Do not edit or merge: run `npm run generate`.';
  return { path: 'spec-digest.txt', text: `${header}\n${digest}\n` };
}

/** True if spec/ has changed since generated/ was written. `root` contains both. */
export function isOutOfDate(root: string): boolean {
  const { path, text } = emitSpecDigest(readSources(root));
  const file = join(root, 'generated', path);
  return !existsSync(file) || readFileSync(file, 'utf8').replaceAll('\r', '') !== text;
}
