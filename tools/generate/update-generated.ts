/** One run of the generator: updates generated/, or reports how it differs from spec/. */

import { join } from 'node:path';
import { StatusLine } from '../lib/terminal/status-line.ts';
import type { ExplainOptions } from './diagnostics/diagnose.ts';
import type { Emitter } from './generate.ts';
import type { GeneratedFile } from './printer.ts';
import type { CachedRun, RunCache } from './run-cache.ts';
import { differenceLines, differences, isSame, writeFiles } from './write-files.ts';

export interface Run extends Pick<ExplainOptions, 'Source'> {
  /** The folder that contains spec/ and generated/. */
  readonly root: string;
  /** Only compare: write nothing, and fail if there is a difference. */
  readonly isCheck: boolean;
  readonly emitters: readonly Emitter[];
  readonly print: (line: string) => void;
  /**
   * All runs that share a cache must use the same `emitters`, because those are not part of the cache key.
   */
  readonly cache?: RunCache | undefined;
}

/**
 * Returns the exit code. Errors in the specification are printed without a stack trace, because they are not
 * bugs in the generator.
 */
export async function run(options: Run): Promise<0 | 1> {
  const { root, isCheck, print, cache } = options;
  const status = new StatusLine();
  const began = performance.now();
  try {
    const folder = join(root, 'generated');
    const cached = cache?.find() ?? null;
    // `--check` fails on warnings, with a message that is not in the cache.
    const isUsable = cached !== null && !(isCheck && cached.unfinished !== '');
    const { files, unfinished } = isUsable
      ? cached
      : await generateAndSave(options, status).finally(() => status.clear());
    const lines = differenceLines(isCheck ? differences(folder, files) : writeFiles(folder, files), isCheck);
    for (const line of lines) print(line);
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    if (!isCheck) print(`generated/ is up to date: ${files.length} files, in ${seconds} s.`);
    if (unfinished !== '') print(`Before a commit:\n${unfinished}`);
    if (!isCheck || lines.length === 0) return 0;
    print('generated/ does not match spec/. Run `npm run generate` and commit the result.');
  } catch (error) {
    const isNamed = error instanceof Error && error.name !== 'Error';
    print(isNamed ? error.message : String(error instanceof Error ? error.stack : error));
  }
  return 1;
}

async function generateAndSave(options: Run, status: StatusLine): Promise<CachedRun> {
  const { root, isCheck, emitters, cache, Source } = options;
  status.show('type-checking spec/');
  // Loading these modules takes longer than a whole cached run.
  const { generatedProblems, specProblems } = await import('./type-check.ts');
  // The compiler runs on another core while the generator is loaded.
  const [problems, { generateOrExplain }] = await Promise.all([
    specProblems(root),
    import('./diagnostics/diagnose.ts'),
  ]);
  const { ChartRefused, textOf } = await import('./refusal.ts');
  status.show('checking the charts, and generating the code');
  // With --check, skip the type check if generated/ is up to date, because the repository's own type check
  // covers that folder.
  let isTypeCheckSkipped = false;
  const areTyped = (code: readonly GeneratedFile[]) => {
    status.show('type-checking the code, and drawing the diagrams');
    const isCode = (path: string) => path.endsWith('.ts');
    isTypeCheckSkipped = isCheck && isSame(differences(join(root, 'generated'), code, isCode));
    return isTypeCheckSkipped;
  };
  const { files, unfinished } = await generateOrExplain({ root, emitters, areTyped, Source, problems });
  if (isCheck && unfinished.length > 0) throw new ChartRefused(unfinished);
  const result = { files, unfinished: unfinished.length > 0 ? textOf(unfinished) : '' };
  if (cache === undefined) return result;
  // Runs without --check also use the cached result, and they refuse files with type errors. So the files
  // must be type-checked before they are cached.
  const inFiles = isTypeCheckSkipped ? await generatedProblems(root, files).catch(() => null) : [];
  if (inFiles?.length === 0) cache.save(result);
  return result;
}
