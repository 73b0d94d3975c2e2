/** The rule by which old backups are deleted, both kept files and dated ones. See README.md. */

import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../base/value-kinds.ts';
import type { Environment } from '../system/environment.ts';
import { LaterFiles, type Outline } from './compare-files.ts';

export interface PrunedFiles {
  /** The old files that were deleted, each with what no later file has. The user had deleted that data. */
  readonly deleted: readonly { readonly file: string; readonly only: readonly string[] }[];
  /** The old files that stay whatever their age, such as the last copy of a lost group. */
  readonly retained: readonly { readonly file: string; readonly reason: string }[];
}

/** Resolves with null if the file is empty or gone. Only `verify` reads the data, and rejects for damage. */
export type ReadFile = (file: string, how: 'outline' | 'verify') => Promise<Outline | null>;

interface OldFile {
  readonly file: string;
  readonly outline: Outline;
  /** Reads the file at most once. */
  readonly verify: () => Promise<Outline | null>;
}

/**
 * Deletes what it can of `paths`, except for the last `keep`. They are sorted with the oldest first. Only
 * later files count as copies, or two jobs could each delete one of two equal files. Never rejects.
 */
export async function pruneFiles(
  { backupFiles }: Environment,
  paths: readonly string[],
  keep: number,
  read: ReadFile,
): Promise<PrunedFiles> {
  const files: OldFile[] = [];
  for (const file of paths) {
    let verified: Promise<Outline | null> | undefined;
    const outline = (await read(file, 'outline').catch(() => null)) ?? [];
    files.push({ file, outline, verify: () => (verified ??= read(file, 'verify')) });
  }
  const deleted = [];
  const retained = [];
  for (const [at, { file, verify, lastCopies, only }] of compared(files, keep).slice(0, -1).entries()) {
    try {
      // Outlines suffice to spare a file. So one that stays for years is not read every night.
      throwIfAny(lastCopies);
      if (only === null) continue;
      throwIfAny(await unprovenIn((await verify()) ?? [], files.slice(at + 1)));
      await backupFiles.rm(file, { force: true });
      deleted.push({ file, only });
    } catch (cause) {
      retained.push({ file, reason: messageOf(cause) });
    }
  }
  return { deleted, retained };
}

/** Compares each file with the later ones. `only` is null for a file within the limit. */
function compared(files: readonly OldFile[], keep: number) {
  const later = new LaterFiles();
  let completeCount = 0;
  const newestFirst = files.toReversed().map((file, laterCount) => {
    const { outline } = file;
    // Otherwise the retries of a job that fails would push out all good nights.
    const isSurplus = (isComplete(outline) ? completeCount++ : laterCount) >= keep;
    const lastCopies = later.lastCopiesIn(outline);
    const only = isSurplus ? later.onlyIn(outline) : null;
    later.add(outline);
    return { ...file, lastCopies, only };
  });
  return newestFirst.reverse();
}

function isComplete([first]: Outline): boolean {
  if (first === undefined || !('member' in first.header)) return true;
  const { missing, unknown = [], namesakes = [], isCut } = first.header;
  return isCut !== false && missing.length + unknown.length + namesakes.length === 0;
}

/** Like `lastCopiesIn`, but relies only on intact files. Usually the newest is the only one that it reads. */
async function unprovenIn(file: Outline, later: readonly OldFile[]): Promise<readonly string[]> {
  const intact: Outline[] = [];
  const lastCopiesBeside = (outlines: readonly Outline[]) => new LaterFiles(outlines).lastCopiesIn(file);
  let unproven = lastCopiesBeside([]);
  for (const { outline, verify } of later.toReversed()) {
    if (unproven.length === 0) break;
    if (isDeepStrictEqual(lastCopiesBeside([...intact, outline]), unproven)) continue;
    intact.push((await verify().catch(() => null)) ?? []);
    unproven = lastCopiesBeside(intact);
  }
  return unproven;
}

function throwIfAny(lastCopies: readonly string[]): void {
  if (lastCopies.length === 0) return;
  throw new Error(
    `No later backup continues its data of ${lastCopies.join(', ')}, or shows that you have deleted that. ` +
      'Restore the file if you need it. Otherwise delete it yourself.',
  );
}

/** What the commands say about old files. */
export function prunedLines({ deleted, retained }: PrunedFiles): readonly string[] {
  const lossOf = (only: readonly string[]) =>
    only.length > 0
      ? `It had the last copy of ${only.join(', ')}, which you have deleted`
      : 'Later files have its data';
  return [
    ...deleted.map(({ file, only }) => `DELETED: ${file}. ${lossOf(only)}.`),
    ...retained.map(({ file, reason }) => `RETAINED: ${file}. ${reason}`),
  ];
}
