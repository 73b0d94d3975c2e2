/** Updates generated/: writes changed files, and deletes files that are no longer generated. */

import { mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { GeneratedFile } from './printer.ts';

/** The differences between the folder and the generated files. */
export interface Difference {
  readonly missing: readonly string[];
  readonly changed: readonly string[];
  readonly stale: readonly string[];
}

/** One line per file that differs. `isCheck` is true if the folder was only compared. */
export function differenceLines(
  { missing, changed, stale }: Difference,
  isCheck: boolean,
): readonly string[] {
  return [
    ...missing.map((path) => `${isCheck ? 'missing' : 'new'} generated/${path}`),
    ...changed.map((path) => `changed generated/${path}`),
    ...stale.map((path) => `${isCheck ? 'stale' : 'removed'} generated/${path}`),
  ];
}

export const isSame = ({ missing, changed, stale }: Difference) =>
  missing.length + changed.length + stale.length === 0;

const ownsAll = (_path: string) => true;

/** By default the generator owns the whole folder, so every file that it no longer generates is stale. */
export function differences(folder: string, files: readonly GeneratedFile[], isOwn = ownsAll): Difference {
  const present = new Set(filesIn(folder));
  const expected = new Set(files.map((file) => file.path));
  const isChanged = (file: GeneratedFile) => readFileSync(join(folder, file.path), 'utf8') !== file.text;
  return {
    missing: files.filter((file) => !present.has(file.path)).map((file) => file.path),
    changed: files.filter((file) => present.has(file.path) && isChanged(file)).map((file) => file.path),
    stale: [...present].filter((path) => !expected.has(path) && isOwn(join(folder, path))).sort(),
  };
}

export function writeFiles(folder: string, files: readonly GeneratedFile[], isOwn = ownsAll): Difference {
  const difference = differences(folder, files, isOwn);
  const written = new Set([...difference.missing, ...difference.changed]);
  for (const file of files.filter(({ path }) => written.has(path))) {
    mkdirSync(dirname(join(folder, file.path)), { recursive: true });
    writeFileSync(join(folder, file.path), file.text);
  }
  for (const path of difference.stale) {
    rmSync(join(folder, path));
    for (let at = dirname(path); at !== '.' && readdirSync(join(folder, at)).length === 0; at = dirname(at))
      rmdirSync(join(folder, at));
  }
  return difference;
}

/**
 * Lists the files in the folder, except tsconfig.json. That file is handwritten, and defines what generated
 * code may import.
 */
function filesIn(folder: string): readonly string[] {
  if (statSync(folder, { throwIfNoEntry: false }) === undefined) return [];
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile() && entry.name !== 'tsconfig.json')
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)).replaceAll('\\', '/'));
}
