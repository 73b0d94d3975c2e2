/**
 * Puts a backup into an empty data directory. The next `openNode` or `openHost` there starts a new cluster
 * from it, with the members, addresses and certificates of the program's own options.
 */

import { constants, createReadStream, createWriteStream, existsSync, readdirSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { formatValue } from '../../raft/format-value.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../raft/option-checks.ts';
import { messageOf } from '../../raft/value-kinds.ts';
import { readIdentity } from '../identity-file.ts';
import { makeDirectory, nodeFileSystem, openDataFile, VOTE_FILE } from '../storage/file-system.ts';
import { type Backup, type BackupContents, checkBackup, readBackup } from './backup-contents.ts';
import { BackupFileError, BackupReader } from './backup-file.ts';
import type { RestoreOptions } from './restore-table.ts';

export type RestoreBackupOptions = Omit<RestoreOptions, 'copies'>;

const restoreOptions: TypesOf<RestoreBackupOptions> = {
  allowMissing: 'flag',
  signal: 'any',
  onProgress: 'function',
};

/** The subdirectory with the files, and its names while it is written and while it is deleted. */
const STAGED = 'restore';
const UNFINISHED = 'restore.unfinished';
const USED = 'restore.used';

/**
 * Checks the backup, and copies it into `dataDir`. Do that for every member, with the same files, and then
 * start them as usual. `files` is one backup, or the files from several hosts of one cluster.
 *
 * Rejects with BackupFileError if a file is damaged or cannot be copied, and with InvalidOptionsError if
 * `dataDir` has data or the files are incomplete. See docs/library/backup.md.
 */
export async function restoreBackup(
  files: string | readonly string[],
  dataDir: string,
  options: RestoreBackupOptions = {},
): Promise<BackupContents> {
  validateOptions('restoreBackup', options, restoreOptions);
  validateSignal('restoreBackup', options.signal);
  const paths = [files].flat();
  if (paths.length === 0 || ![...paths, dataDir].every((path) => typeof path === 'string' && path !== ''))
    throw invalidArgument(
      `Cannot restore ${formatValue(files)} into ${formatValue(dataDir)}. Pass the paths of the backup and of ` +
        'the data directory.',
    );
  const contents = await checkBackup(paths, options);
  if (contents.missing.length > 0 && options.allowMissing !== true)
    throw invalidArgument(
      `Cannot restore everything: the backup lacks ${contents.missing.join(', ')}. Add the files of other ` +
        'hosts, or set allowMissing (--allow-missing) to restore the rest.',
    );
  if (
    existsSync(join(dataDir, VOTE_FILE)) ||
    existsSync(join(dataDir, STAGED)) ||
    readIdentity(dataDir) !== null
  )
    throw invalidArgument(
      `Cannot restore into ${dataDir}: it has the data of a member, or another backup. Stop the member and ` +
        'move the directory away, or name a new one.',
    );
  await copyInto(dataDir, paths).catch((cause: unknown) => {
    const message = `Cannot copy the backup into ${dataDir}: ${messageOf(cause)}. Correct that, and try again.`;
    throw new BackupFileError(message, { cause });
  });
  return contents;
}

async function copyInto(dataDir: string, paths: readonly string[]): Promise<void> {
  const directory = join(dataDir, UNFINISHED);
  await rm(directory, { recursive: true, force: true });
  makeDirectory(directory);
  for (const [at, path] of paths.entries()) {
    const fd = openDataFile(join(directory, `${at}.backup`), constants.O_WRONLY);
    await pipeline(createReadStream(path), createWriteStream('', { fd, flush: true }));
  }
  await nodeFileSystem.flushDirectory(directory);
  await rename(directory, join(dataDir, STAGED));
  for (const each of [dataDir, dirname(resolve(dataDir))]) await nodeFileSystem.flushDirectory(each);
}

/** Throws InvalidOptionsError after an interrupted `restoreBackup`: a start would create an empty cluster. */
export function hasStagedBackup(dataDir: string): boolean {
  if (!existsSync(join(dataDir, UNFINISHED))) return existsSync(join(dataDir, STAGED));
  throw invalidArgument(
    `Cannot start in ${dataDir}: a restore into it has not finished. Wait for it, or restore the backup again.`,
  );
}

/** Passes the staged backup to `restore`, and deletes it once that has succeeded. A crash repeats both. */
export async function useStagedBackup(
  { dataDir, joinExisting }: { readonly dataDir: string; readonly joinExisting?: boolean },
  restore: (backup: Backup) => Promise<void>,
): Promise<void> {
  const directory = join(dataDir, STAGED);
  if (joinExisting === true)
    throw invalidArgument(
      `Cannot join a cluster with ${dataDir}: it has a backup, which starts a new one. Omit joinExisting, or ` +
        'use an empty directory.',
    );
  const files = readdirSync(directory).map((name) => join(directory, name));
  await BackupReader.using(files, async (readers) => restore(await readBackup(readers, {})));
  // A crash must not leave only some of the files under the name that a start looks for.
  await rename(directory, join(dataDir, USED));
  await nodeFileSystem.flushDirectory(dataDir);
  await rm(join(dataDir, USED), { recursive: true });
}
