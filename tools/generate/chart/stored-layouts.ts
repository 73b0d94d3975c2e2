/** Stores the last layout of each diagram in .cache/: ELK is slow, and an edit changes few diagrams. */

import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import type { ElkNode } from 'elkjs';
import { place } from './lay-out.ts';

const { version } = createRequire(import.meta.url)('elkjs/package.json');

/** Like `place`, but reuses the result in the file at `path` if ELK's version and input are the same. */
export async function placeOnce(path: string, unplaced: ElkNode): Promise<ElkNode> {
  const input = JSON.stringify([version, unplaced]);
  // The key covers the result too, so that a torn file counts as missing.
  const keyOf = (result: string) => hash('sha256', input + result);
  const [key, stored = ''] = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  if (key === keyOf(stored)) return JSON.parse(stored);
  const result = JSON.stringify(await place(unplaced));
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${keyOf(result)}\n${result}`);
  return JSON.parse(result);
}
