/**
 * Puts a backup into an empty data directory. The next `openNode` or `openHost` there starts a new cluster
 * from it, with the members, addresses and certificates of the program's own options.
 */

import { dirname, join, resolve } from 'node:path';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { messageOf } from '../../base/value-kinds.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import { readIdentity } from '../data-directory/identity/identity-file.ts';
import type { Environment } from '../system/environment.ts';
import { VOTE_FILE } from '../system/file-system.ts';
import { systemEnvironment } from '../system/system-environment.ts';
import { type Backup, type BackupContents, contentsOf, readBackup } from './backup-contents.ts';
import { BackupFileError, BackupReader } from './backup-file.ts';
import { copyFile } from './copy-file.ts';
import type { RestoreTableOptions } from './restore-table.ts';

export type RestoreBackupOptions = Omit<RestoreTableOptions, 'copies' | 'replace'>;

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
 * `dataDir` has data or the files are incomplete. No member can start in an unused `dataDir` after that.
 * See docs/library/backup.md.
 */
export function restoreBackup(
  files: string | readonly string[],
  dataDir: string,
  options: RestoreBackupOptions = {},
): Promise<BackupContents> {
  return restoreBackupIn(systemEnvironment, files, dataDir, options);
}

export async function restoreBackupIn(
  environment: Environment,
  files: string | readonly string[],
  dataDir: string,
  options: RestoreBackupOptions,
): Promise<BackupContents> {
  validateOptions('restoreBackup', options, restoreOptions);
  validateSignal('restoreBackup', options.signal);
  const paths = [files].flat();
  if (paths.length === 0 || ![...paths, dataDir].every((path) => typeof path === 'string' && path !== ''))
    throw invalidArgument(
      `Cannot restore ${formatValue(files)} into ${formatValue(dataDir)}. Pass the paths of the backup and of ` +
        'the data directory.',
    );
  const isUsed = [VOTE_FILE, STAGED].some((name) => environment.files.exists(join(dataDir, name)));
  if (isUsed || readIdentity(environment.files, dataDir) !== null)
    throw invalidArgument(
      `Cannot restore into ${dataDir}: it has the data of a member, or another backup. Stop the member and ` +
        'move the directory away, or name a new one.',
    );
  const failed = (cause: unknown) => {
    throw new BackupFileError(
      `Cannot copy the backup into ${dataDir}: ${messageOf(cause)}. Correct that, and try again.`,
      { cause },
    );
  };
  await markUnfinished(environment, dataDir).catch(failed);
  const backup = await BackupReader.using(environment, paths, (readers) => readBackup(readers, options));
  const [contents, { mixture, lacking }] = [contentsOf(backup), backup];
  if (mixture !== null && options.allowMissing !== true)
    throw invalidArgument(
      `Cannot combine these backups: ${mixture}. Pass only the files of one backup. Or set allowMissing ` +
        '(--allow-missing), to take each group and table from the newest file that has it.',
    );
  if (lacking.length > 0 && options.allowMissing !== true)
    throw invalidArgument(
      `Cannot restore everything: the backup lacks ${lacking.join(', ')}. Add the files of other ` +
        'hosts or your last backup, or set allowMissing (--allow-missing) to restore the rest.',
    );
  await copyInto(environment, dataDir, paths).catch(failed);
  return contents;
}

/** From here on, a supervisor's start is refused, whether the restore fails or crashes. */
async function markUnfinished({ files }: Environment, dataDir: string): Promise<void> {
  files.makeDirectory(join(dataDir, UNFINISHED));
  for (const each of [dataDir, dirname(resolve(dataDir))]) await files.flushDirectory(each);
}

async function copyInto(environment: Environment, dataDir: string, paths: readonly string[]): Promise<void> {
  const { files, backupFiles } = environment;
  const directory = join(dataDir, UNFINISHED);
  for (const name of files.list(directory)) await backupFiles.rm(join(directory, name), { recursive: true });
  for (const [at, path] of paths.entries())
    await copyFile(environment, path, join(directory, `${at}.backup`));
  await files.flushDirectory(directory);
  await backupFiles.rename(directory, join(dataDir, STAGED));
  await files.flushDirectory(dataDir);
}

export function hasStagedBackup(environment: Environment, dataDir: string): boolean {
  throwIfRestoreIsUnfinished(environment, dataDir);
  return environment.files.exists(join(dataDir, STAGED));
}

/** Throws InvalidOptionsError after a failed `restoreBackup`: a start would create an empty cluster. */
export function throwIfRestoreIsUnfinished({ files }: Environment, dataDir: string): void {
  if (!files.exists(join(dataDir, UNFINISHED))) return;
  throw invalidArgument(
    `Cannot start in ${dataDir}: a restore into it has not finished. Wait for it, or restore the ` +
      `backup again. To start without the backup, delete ${join(dataDir, UNFINISHED)}.`,
  );
}

/** Passes the staged backup to `restore`, and deletes it once that has succeeded. A crash repeats both. */
export async function useStagedBackup(
  environment: Environment,
  { dataDir, joinExisting }: { readonly dataDir: string; readonly joinExisting?: boolean },
  restore: (backup: Backup) => Promise<void>,
): Promise<void> {
  const directory = join(dataDir, STAGED);
  if (joinExisting === true)
    throw invalidArgument(
      `Cannot join a cluster with ${dataDir}: it has a backup, which starts a new one. Omit joinExisting, or ` +
        'use an empty directory.',
    );
  const { files, backupFiles } = environment;
  const paths = files.list(directory).map((name) => join(directory, name));
  await BackupReader.using(environment, paths, async (readers) => restore(await readBackup(readers, {})));
  // A crash must not leave only some of the files under the name that a start looks for.
  await backupFiles.rename(directory, join(dataDir, USED));
  await files.flushDirectory(dataDir);
  await backupFiles.rm(join(dataDir, USED), { recursive: true });
}
