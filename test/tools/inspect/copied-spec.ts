/** A copy of spec/ and generated/ that one test edits, with the tools that work on them. */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');

export class CopiedSpec {
  readonly folder: string;

  /** Tools find the spec by their own real path, so a test that runs them needs copies, not links. */
  constructor(tools: 'linked' | 'copied' = 'linked') {
    const cache = join(root, '.cache');
    mkdirSync(cache, { recursive: true });
    this.folder = mkdtempSync(join(cache, 'copied-spec-'));
    for (const name of ['spec', 'generated'])
      cpSync(join(root, name), join(this.folder, name), { recursive: true });
    for (const name of ['runtime', 'tools'])
      if (tools === 'copied') cpSync(join(root, name), join(this.folder, name), { recursive: true });
      else symlinkSync(join(root, name), join(this.folder, name), 'junction');
    symlinkSync(join(root, 'node_modules'), join(this.folder, 'node_modules'), 'junction');
    for (const name of ['package.json', '.biome.json']) cpSync(join(root, name), join(this.folder, name));
  }

  /** Replaces a text, which must exist. */
  edit(path: string, from: string, to: string): void {
    const file = join(this.folder, path);
    const text = readFileSync(file, 'utf8');
    if (!text.includes(from)) throw new Error(`${path} does not hold: ${from}`);
    writeFileSync(file, text.replace(from, to));
  }

  read(path: string): string {
    return readFileSync(join(this.folder, path), 'utf8');
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
