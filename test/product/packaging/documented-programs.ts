/** Extracts the example programs from documents, and compiles them as the manual tells its readers to. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { nativeCompiler } from '../../../tools/generate/native-compiler.ts';
import { typeScriptBlocks } from '../../tidy/documents.ts';
import type { SourceFile } from '../../tidy/source-file.ts';
import { linkPackage } from './packed-package.ts';

/** A block that begins with a file name is a program of its own. The other blocks of a page form one. */
export function programsIn({ path: page, text }: SourceFile): readonly SourceFile[] {
  // test/tools/kit/commands follows this tutorial in a real project.
  if (page === 'docs/kit.md') return [];
  const blocks = typeScriptBlocks(text).filter(({ isExcerpt }) => !isExcerpt);
  const named = blocks.flatMap(({ file, code }) =>
    file === undefined ? [] : [{ path: join(dirname(page), file), text: code }],
  );
  const rest = blocks.flatMap(({ file, code }) => (file === undefined ? [code] : [])).join('\n');
  return rest === '' ? named : [...named, { path: `${page}.ts`, text: rest }];
}

/**
 * Compiles the programs with the settings that `tsc --init` writes, in a folder from which `raftchart`
 * resolves and that has no other TypeScript. Returns the compiler's errors.
 */
export function compilePrograms(
  folder: string,
  programs: readonly SourceFile[],
  types = '@types/node',
): string {
  linkPackage(folder, '@types/node', types);
  for (const name of ['@statelyai/inspect', 'xstate', 'zod']) linkPackage(folder, name);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const { path, text } of programs) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  execFileSync(nativeCompiler, ['--init'], { cwd: folder });
  const flags = ['--singleThreaded', '--pretty', 'false'];
  return spawnSync(nativeCompiler, flags, { cwd: folder, encoding: 'utf8' }).stdout;
}
