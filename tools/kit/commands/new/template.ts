/** Writes the files of a new project. */

import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PackageSources } from './npm.ts';

export interface NewProject {
  /** The folder of the template. */
  readonly template: string;
  readonly folder: string;
  /** The name of the package. */
  readonly name: string;
  readonly packages: PackageSources;
}

export function writeProject({ template, folder, name, packages }: NewProject): void {
  cpSync(template, folder, { recursive: true });
  // npm omits .gitignore from packages, so the template stores it under another name.
  renameSync(join(folder, 'gitignore'), join(folder, '.gitignore'));
  const path = join(folder, 'package.json');
  const manifest = JSON.parse(readFileSync(path, 'utf8'));
  const devDependencies = { ...packages, ...manifest.devDependencies };
  writeFileSync(path, `${JSON.stringify({ ...manifest, name, devDependencies }, null, 2)}\n`);
}
