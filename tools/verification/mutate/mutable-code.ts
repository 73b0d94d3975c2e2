/** Selects the code that Stryker mutates. Paths are relative to the repository. */

import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../build/repository.ts';
import { isSourceFile } from '../../lib/source-file.ts';

/** A chart is mutated through its generated code, because that is what the protocol tests run. */
const FOLDERS = ['spec/rules', 'generated/server', 'generated/follower-progress', 'generated/lock-request'];
/** These rules are checked by searches of their own, which the protocol tests do not include. */
const HAS_OWN_SEARCH = /^spec\/rules\/(migration|admission|cards)\.ts$/;
/** These tables describe the transitions for traces and tools, and decide nothing. */
const IS_TABLE = /^generated\/.*(branches|numbers)\.ts$/;

export function mutableFiles(): readonly string[] {
  const files = FOLDERS.flatMap((folder) =>
    readdirSync(join(repository, folder), { recursive: true, encoding: 'utf8' })
      .filter(isSourceFile)
      .map((name) => `${folder}/${name.replaceAll('\\', '/')}`),
  ).filter((path) => !HAS_OWN_SEARCH.test(path) && !IS_TABLE.test(path));
  return ['spec/boot.ts', 'spec/state.ts', ...files.sort()];
}

/** The untracked ones of `files`, and the functions of the others that differ, as `path:first-last`. */
export function changedCode(files: readonly string[], commit: string): readonly string[] {
  try {
    const untracked = git('ls-files', '--others', '--', ...files).match(/.+/g) ?? [];
    // Stryker makes only mutants that lie wholly inside a range, and a single line often has none.
    const format = ['--function-context', '--unified=0', '--no-color', '--no-ext-diff', '--no-prefix'];
    return [...untracked, ...rangesIn(git('diff', ...format, '--relative', commit, '--', ...files))];
  } catch (cause) {
    throw new Error(`Cannot compare with ${commit}: git does not know this commit. Name another one.`, {
      cause,
    });
  }
}

function rangesIn(diff: string): readonly string[] {
  const ranges: string[] = [];
  let path = '';
  for (const line of diff.split('\n')) {
    if (line.startsWith('+++ ')) path = line.slice(4);
    const [, first, count = '1'] = /^@@ -\S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
    if (first !== undefined && count !== '0')
      ranges.push(`${path}:${first}-${Number(first) + Number(count) - 1}`);
  }
  return ranges;
}

const git = (...words: readonly string[]) =>
  execFileSync('git', words, { cwd: repository, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 });
