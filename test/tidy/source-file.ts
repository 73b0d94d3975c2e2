/** The files of this repository, as text, and what they import. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';

export interface SourceFile {
  /** From the root of the repository, with forward slashes. */
  readonly path: string;
  readonly text: string;
}

/** Something that is not as CONTRIBUTING says it should be: where, and what to do. */
export interface Violation {
  readonly place: string;
  readonly rule: string;
}

/** Everything that git would track. An empty repository lists it, because an unpacked archive has none. */
export function repositoryPaths(root: string): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'raftchart-listing-'));
  const git = (...words: string[]) => execFileSync('git', ['--git-dir', folder, ...words], { cwd: root });
  try {
    git('init', '--quiet', '--bare');
    return git('--work-tree', '.', 'ls-files', '--others', '--exclude-standard')
      .toString()
      .trim()
      .split('\n');
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The files of the repository with the given ending. */
export function repositoryFiles(root: string, ending: RegExp): readonly SourceFile[] {
  return repositoryPaths(root)
    .filter((path) => ending.test(path) && existsSync(join(root, path)))
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));
}

export interface Import {
  /** A package name, or a path from the root of the repository. */
  readonly target: string;
}

const importPattern =
  /^\s*(?:import|export)\s+(?:type\s+)?(?:[^'"]*?\sfrom\s+)?['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]\s*\)/gm;

export function importsOf(file: SourceFile): readonly Import[] {
  const imports: Import[] = [];
  for (const [, named, dynamic] of file.text.matchAll(importPattern)) {
    const target = (named ?? dynamic) as string;
    const isRelative = target.startsWith('.');
    imports.push({ target: isRelative ? posix.join(posix.dirname(file.path), target) : target });
  }
  return imports;
}
