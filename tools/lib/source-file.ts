/** Tells source files from what editors leave beside them. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Emacs, for example, locks a file with a dangling link named `.#file.ts`. */
export const isEditorFile = (path: string) => /(^|[/\\])\.[^/\\]*$/.test(path);

export const isSourceFile = (path: string) => path.endsWith('.ts') && !isEditorFile(path);

/** The source files below a folder. A glob would take parentheses and brackets in its path for patterns. */
export function sourceFilesIn(folder: string): string[] {
  const names = existsSync(folder) ? readdirSync(folder).sort() : [];
  return names
    .filter((name) => !isEditorFile(name))
    .map((name) => join(folder, name))
    .flatMap((path) => (statSync(path).isDirectory() ? sourceFilesIn(path) : isSourceFile(path) ? path : []));
}
