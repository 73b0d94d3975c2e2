/** A rename replaces a symbolic link itself, and would leave the file that it names stale. */

import { dirname, resolve } from 'node:path';
import type { BackupFiles } from '../system/environment.ts';

/** As on Linux. */
const MAX_LINKS = 40;

/** The path that the links lead to. Unlike `realpath`, this also works if no file is there yet. */
export async function linkTarget(files: BackupFiles, path: string, linksLeft = MAX_LINKS): Promise<string> {
  // This fails if the path is missing or is not a link. The write reports any other cause.
  const target = await files.readlink(path).catch(() => null);
  if (target === null) return path;
  if (linksLeft === 0) throw new Error('it leads through too many symbolic links');
  return await linkTarget(files, resolve(await files.realpath(dirname(path)), target), linksLeft - 1);
}
